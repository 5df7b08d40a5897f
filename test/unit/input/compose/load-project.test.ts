import assert from 'node:assert/strict';
import { relative, resolve } from 'node:path';
import { ChaosError, type Problem, type SourcePosition } from '../../../../src/base/errors/chaos-error.ts';
import { loadProject } from '../../../../src/input/compose/load/load-project.ts';

type Files = string | Readonly<Record<string, string>>;

/** Loads the first file from the relative directory `shop`. */
function load(files: Files, environment = {}, reads: string[] = []) {
  const texts = new Map(Object.entries(typeof files === 'string' ? { 'compose.yaml': files } : files));
  const [[name, text]] = texts;
  const readFile = (path: string) => {
    reads.push(relative('shop', path));
    return texts.get(relative('shop', path));
  };
  return loadProject(text, `shop/${name}`, { environment, readFile });
}

const at = ({ file, line, column }: SourcePosition) => `${file}:${line}:${column}`;
const format = ({ position, message, near }: Problem) => `${at(position)} ${message}${near ? ` (${near}?)` : ''}`;

function listProblems(files: Files, environment = {}) {
  try {
    load(files, environment);
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    assert.equal(error.code, 'invalid');
    return error.problems.map(format);
  }
  return assert.fail('the project was accepted');
}

const APP = 'services:\n  app:\n    image: box\n';
const repeat = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');

describe('loadProject', () => {
  it('locates each value in the file that set it', () => {
    const project = load({
      'compose.yaml': `include: [../db/db.yml]
x-shared: &shared
  user: a
services:
  app:
    <<: *shared
    extends: { file: lib/base.yml, service: base }
    env_file: app.env
    ports: [80-81]
    links: [db]`,
      'compose.override.yaml': 'services:\r\n  app:\r\n    ports:\r\n      - 82\r\n    environment: [B=2]',
      'lib/base.yml': '\uFEFFservices: { base: { image: box } }',
      'app.env': '# comment\n  A=1\nB=1\n',
      '../db/db.yml': 'services:\n  db:\n    command: [\n    a]\n    image: db',
    });
    const locate = (path: string, part?: 'key') => at(project.positionOf(['services', ...path.split('.')], part));
    assert.equal(locate('app', 'key'), 'shop/compose.yaml:5:3');
    assert.equal(locate('app.user'), 'shop/compose.yaml:3:9');
    assert.equal(locate('app.image', 'key'), 'shop/lib/base.yml:1:21');
    assert.equal(locate('app.ports.1.target'), 'shop/compose.yaml:9:13');
    assert.equal(locate('app.ports.2'), 'shop/compose.override.yaml:4:9');
    assert.equal(locate('app.environment.A'), 'shop/app.env:2:3');
    assert.equal(locate('app.environment.B'), 'shop/compose.override.yaml:5:19');
    assert.equal(locate('app.depends_on.db'), 'shop/compose.yaml:10:13');
    assert.equal(locate('app.missing'), 'shop/compose.yaml:5:3');
    assert.equal(locate('db.command.0'), 'db/db.yml:4:5');
    assert.equal(project.directory, resolve('shop'));
    assert.equal(project.files.size, 5);
  });

  it('reports the problems of all files at once, with suggestions', () => {
    const problems = listProblems({
      'compose.yaml': `services:
  app:
    imgae: box
    user: 1000
    hostname: a\${HOST:?name it}
    networks: [frnt]
    depends_on: [tools]
  tools: { image: box, profiles: [debug] }
networks: { front: }`,
      'compose.override.yml':
        'services:\n  app:\n    healthcheck: { intervall: 1s, timeout: 5 }\n    env_file: [a.env, b.env]',
      'a.env': 'A=1\nB="secret\n',
    });
    assert.deepEqual(problems, [
      'shop/a.env:2:3 this quote is never closed',
      "shop/compose.override.yml:3:20 unknown key 'intervall' in healthcheck (interval?)",
      "shop/compose.override.yml:3:44 timeout cannot be '5'",
      'shop/compose.override.yml:4:23 shop/b.env was not found',
      "shop/compose.yaml:3:5 unknown key 'imgae' in app (image?)",
      "shop/compose.yaml:4:11 user cannot be '1000'",
      'shop/compose.yaml:5:16 the required variable HOST has no value: name it',
      "shop/compose.yaml:6:16 the network 'frnt' is not defined (front?)",
      "shop/compose.yaml:7:18 'app' depends on 'tools', whose profile is not enabled",
    ]);
  });

  it('reports an invalid value in an anchor once', () => {
    const text = 'x-a: &a { image: box, tty: 2 }\nservices: { a: *a, b: { <<: *a } }';
    assert.deepEqual(listProblems(text), ["shop/compose.yaml:1:28 tty cannot be '2'"]);
  });

  it('reports a value of the wrong type at any key, and never crashes @slow', () => {
    const project = {
      name: 'shop',
      include: [{ path: ['empty.yml'], env_file: ['empty.yml'], project_directory: '.' }],
      services: {
        base: { image: 'box', profiles: ['a'] },
        app: {
          extends: { service: 'base' },
          build: { context: '.', args: { A: 'a' }, secrets: ['s'] },
          command: ['a'],
          environment: { A: 'a' },
          env_file: [{ path: 'empty.yml', required: true }],
          labels: ['a=b'],
          deploy: { replicas: 1 },
          scale: 1,
          depends_on: { base: { condition: 'service_started' } },
          healthcheck: { test: ['CMD', 'a'], interval: '1s' },
          ulimits: { nofile: { soft: 1, hard: 2 } },
          volumes: [{ type: 'bind', source: '.', target: '/a', bind: {} }, 'vv:/v'],
          secrets: [{ source: 's', mode: '400' }],
          networks: { n: { aliases: ['a'] } },
          dns: ['a'],
          extra_hosts: { a: ['b'] },
          ports: [{ target: 1, published: '1' }],
        },
      },
      networks: { n: { ipam: { config: [{ subnet: 'a' }] } } },
      volumes: { vv: { driver: 'local', driver_opts: { o: 'bind', device: '.' } } },
      secrets: { s: { environment: 'A' } },
    };
    const loadCurrent = () =>
      load({ 'compose.yaml': JSON.stringify(project), 'empty.yml': '' }, { A: 'a', COMPOSE_PROFILES: 'a' });
    loadCurrent();
    const visit = (parent) => {
      for (const [key, original] of Object.entries(parent)) {
        for (const wrong of [null, true, 1.5, 'text', [], [[]], {}, { a: { b: [] } }, '${U:?}']) {
          parent[key] = wrong;
          try {
            loadCurrent();
            assert.ok(!['"${U:?}"', '[[]]'].includes(JSON.stringify(wrong)), `${key} was accepted`);
          } catch (error) {
            if (!(error instanceof ChaosError)) throw error;
            assert.ok(error.problems.length > 0 && error.problems.every(({ message }) => message !== ''));
          }
        }
        parent[key] = original;
        if (typeof original === 'object') visit(original);
      }
    };
    visit(project);
  });

  it('warns about an unset variable, and about the part of a command that Compose ignores', () => {
    assert.deepEqual(load(`${APP}    user: |\n      a\n      b $WHO\n    command: a && b`).warnings.map(format), [
      'shop/compose.yaml:6:9 the variable WHO is not set, so it is replaced with an empty string',
      "shop/compose.yaml:7:14 Compose ignores the rest of command from '&' on",
    ]);
  });

  it('warns about a no-break space in a command, and keeps it as Compose does', () => {
    const { model, warnings } = load(`${APP}    command: sleep\u00A0100`);
    assert.deepEqual(model.services['app'].command, ['sleep\u00A0100']);
    assert.deepEqual(warnings.map(format), [
      'shop/compose.yaml:4:14 command contains a no-break space, which does not separate words',
    ]);
  });

  it('warns about an override file or a COMPOSE_FILE that is not used', () => {
    const project = load({ 'test.yml': APP, 'compose.override.yml': `${APP}    tty: true` }, { COMPOSE_FILE: 'a.yml' });
    assert.equal(project.model.services['app'].tty, undefined);
    assert.deepEqual(project.warnings.map(format), [
      'shop/test.yml:1:1 COMPOSE_FILE is ignored, because it does not list test.yml',
      'shop/test.yml:1:1 the override file shop/compose.override.yml is not used',
    ]);
  });

  it('merges the files of COMPOSE_FILE if it lists a file with another name', () => {
    const files = {
      'test.yml': 'services: { app: { tty: true } }',
      'a.yml': APP,
      '.env': 'COMPOSE_FILE=a.yml:test.yml',
    };
    const { image, tty } = load(files).model.services['app'];
    assert.deepEqual([image, tty], ['box', true]);
  });

  it('resolves the variable of a secret or a config into its content', () => {
    const text = `${APP}    secrets: [a, b]\n    configs: [c]
secrets: { a: { environment: A }, b: { environment: UNSET } }\nconfigs: { c: { environment: EMPTY } }`;
    const { secrets, configs } = load(text, { A: 'a', EMPTY: '' }).model;
    assert.deepEqual([secrets['a'].content, secrets['b'].content, configs['c'].content], ['a', undefined, '']);
  });

  it('keeps the values that the output of Compose leaves out', () => {
    const { app } = load(`${APP}    ulimits: { core: 0, nofile: { soft: 0, hard: 1 } }\n    volumes: [.:/a]`).model
      .services;
    assert.deepEqual(app.ulimits, { core: 0, nofile: { hard: 1, soft: 0 } });
    assert.deepEqual(app.volumes[0].bind, { create_host_path: true });
  });

  it('reads a shared file once', () => {
    const reads: string[] = [];
    const services = repeat(5, (i) => `  s${i}: { extends: { file: a.yml, service: app }, env_file: a.env }`);
    load({ 'compose.yaml': `services:\n${services}`, 'a.yml': APP, 'a.env': 'A=1' }, {}, reads);
    assert.deepEqual(
      reads.filter((name) => name.startsWith('a.')),
      ['a.yml', 'a.env'],
    );
  });

  const doubled = (i: number) => [`${i}.yml`, i < 40 ? `include: [${i + 1}.yml, ${i + 1}.yml]` : APP];
  const rejected: readonly [string, Files, RegExp][] = [
    ['an override file alone', { 'compose.override.yml': APP }, /:1:1 this is an override file/],
    ['format version 1', 'web:\n  build: .', /:1:1 this file has the Compose format version 1/],
    ['a remote include', 'include: [oci://registry.invalid/app]', /:1:11 remote Compose files are not supported/],
    ['a remote extends', `${APP}    extends: { file: "git@host.invalid:a", service: a }`, /:4:22 remote Compose files/],
    ['a syntax error in another file', { 'compose.yaml': 'include: [a.yml]', 'a.yml': '\na: b: c' }, /^shop\/a.yml:2:/],
    [
      'a circular include',
      { 'compose.yaml': 'include: [a.yml]', 'a.yml': 'include: [compose.yaml]' },
      /^shop\/a.yml:1:11 circular include: shop\/compose.yaml -> shop\/a.yml -> shop\/compose.yaml$/,
    ],
    [
      'circular extends across files',
      {
        'compose.yaml': `${APP}    extends: { file: a.yml, service: app }`,
        'a.yml': `${APP}    extends: { file: compose.yaml, service: app }`,
      },
      /:4:\d+ circular extends/,
    ],
    [
      'a circular dependency',
      `${APP}    links: [b]\n  b: { image: box, depends_on: [app] }`,
      /:5:33 circular dependency: app -> b -> app$/,
    ],
    ['a name that every object inherits', `${APP}    networks: [__proto__]`, /the network '__proto__' is not defined/],
    ['a NUL character in an env file', { 'compose.yaml': APP, '.env': 'A=a\0b' }, /^shop\/.env:1:1 .*NUL/],
    ['an alias bomb', `x-0: &a0 a\n${repeat(40, (i) => `x-${i + 1}: &a${i + 1} [*a${i}, *a${i}]`)}`, /aliases expand/],
    ['a variable bomb', { 'compose.yaml': APP, '.env': `A=a\n${repeat(40, () => 'A=$A$A')}` }, /expands to more/],
    ['an include bomb', Object.fromEntries(Array.from({ length: 41 }, (_, i) => doubled(i))), /expands to more/],
    ['many huge port ranges', `${APP}    ports:\n${repeat(99, () => '      - 1-65535')}`, /expands to more/],
    ['deeply nested variables', `${APP}    user: ${'${A:-'.repeat(9000)}${'}'.repeat(9000)}`, /expands to more/],
  ];
  for (const [title, files, expected] of rejected) {
    it(`rejects ${title} @slow`, () => assert.match(listProblems(files).join('\n'), expected));
  }
});
