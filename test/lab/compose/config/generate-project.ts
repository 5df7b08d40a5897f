import { createRandomStream, uniform } from '../../../../src/plugins/fault/random.ts';

/**
 * Generates a project whose services are spread over an override file, extended files and anchors. The values come
 * from small sets, so that merges often meet the same key or list item.
 */
export function generateProject(seed: number, isVersion5: boolean): Record<string, string> {
  const random = createRandomStream(seed, 'compose');
  const pick = <T>(...choices: readonly T[]) => choices[Math.floor(uniform(random) * choices.length)];
  const some = <T>(choices: readonly T[], share = 0.5) => choices.filter(() => uniform(random) < share);
  const reference = (depth = 0) => {
    const name = pick('SET', 'EMPTY', 'UNSET', 'DOT');
    const operand = depth < 2 && uniform(random) < 0.4 ? reference(depth + 1) : pick('', 'x', 'a-b', 'a:+b');
    return pick(`$${name}`, `\${${name}}`, `\${${name}${pick('-', ':-', '+', ':+')}${operand}}`);
  };
  // Each text is unique, because Compose 5.5 loses a repeated NAME=value in a chain of extends.
  let serial = 0;
  const text = () => `${pick('a', 'b c', '$$', '=', '#')}${reference()}.${serial++}`;
  const dictionary = (names: readonly string[]) =>
    pick<unknown>(
      some(names).map((name) => `${name}=${text()}`),
      Object.fromEntries(some(names).map((name) => [name, pick<unknown>(text(), serial++, serial++ + 0.5)])),
    );
  const command = () => pick<unknown>([text(), 'b'], `run "${text()}" '${text()}'`, [], '');
  const keys = {
    command,
    entrypoint: command,
    user: text,
    tty: () => pick<unknown>(true, false, '${UNSET:-true}'),
    init: () => pick(true, false),
    environment: () => dictionary(['A', 'B', 'C']),
    labels: () => dictionary(['a', 'b.c']),
    sysctls: () => dictionary(['net.a', 'net.b']),
    env_file: () => pick<unknown>('one.env', ['one.env'], [{ path: 'none.env', required: false }]),
    cap_add: () => some(['A', 'B', 'C']),
    dns: () => pick<unknown>('10.0.0.1', some(['10.0.0.1', '10.0.0.2'])),
    tmpfs: () => some(['/run', '/tmp']),
    ports: () => some([80, '81:80', '127.0.0.1:81:80/udp', '90-91:90-91', { target: 82, published: '83' }]),
    volumes: () => some([pick('./a', '../b', 'data') + `:/data/${serial++ % 2}`, '/cache', `./c${serial++}:/c:ro`]),
    networks: () => pick<unknown>(['front'], ['front', 'back'], { back: { aliases: some(['x', 'y']) } }),
    depends_on: () => pick<unknown>(['db'], { db: { condition: 'service_healthy', restart: true } }),
    healthcheck: () => pick<unknown>({ test: text() }, { test: ['CMD', text()], retries: 2 }, { interval: '1m5s' }),
    build: () => pick<unknown>('./src', { context: '.', args: dictionary(['A', 'B']) }, { context: '..', target: 't' }),
    secrets: () => some(['token', { source: 'key', target: '/key' }]),
    ulimits: () => ({ [pick('nofile', 'nproc')]: pick<unknown>(5, { soft: 1, hard: 2 }) }),
    extra_hosts: () => [`h${serial++}${pick(':', '=')}10.0.0.1`],
  };
  const body = (fixed: readonly string[], hasTags = false) => {
    const entries = some(Object.entries(keys), 0.3).map(([key, create]) => {
      const tag = hasTags && isVersion5 ? pick('', '', '', '!reset ', '!override ') : '';
      const value = create();
      return `${key}: ${typeof value === 'object' || tag === '!reset ' ? tag : ''}${JSON.stringify(value)}`;
    });
    return `{ ${[...fixed, ...entries].join(', ')} }`;
  };
  const names = Array.from({ length: 12 }, (_, i) => `s${i}`);
  const parent = (index: number) =>
    pick(
      [],
      ['<<: *shared'],
      [`extends: { file: lib/base.yml, service: ${pick('base', 'child')} }`],
      index > 0 ? [`extends: ${pick(...names.slice(0, index))}`] : [],
    );
  const lines = (entries: readonly string[]) => `services:\n${entries.map((entry) => `  ${entry}\n`).join('')}`;
  return {
    'compose.yaml': `x-shared: &shared ${body([])}
${lines(['db: { image: db }', ...names.map((name, i) => `${name}: ${body(['image: box', ...parent(i)], true)}`)])}
networks: { front: {}, back: { internal: true } }
volumes: { data: {} }
secrets: { token: { file: token }, key: { environment: SET } }`,
    'compose.override.yaml': lines(['db: {}', ...some(names).map((name) => `${name}: ${body([], true)}`)]),
    'lib/base.yml': lines([`base: ${body([])}`, `child: ${body(['extends: { service: base }'])}`]),
    '.env': 'SET=set\nEMPTY=\nDOT="${SET}-dot"\n',
    'one.env': `A=${reference()}\nD='${reference()}'\nE="${reference()}"\n`,
    'lib/one.env': `F=${reference()}\n`,
  };
}
