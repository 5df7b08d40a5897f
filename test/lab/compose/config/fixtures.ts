/** A small project. `files` is the text of compose.yaml, or several files of which the first is named. */
export interface ConfigFixture {
  readonly title: string;
  readonly files: string | Readonly<Record<string, string>>;
  readonly variables?: Readonly<Record<string, string>>;
  readonly isRejected?: true;
  /** Set if Compose 2 behaves differently. */
  readonly needsVersion5?: true;
}

const service = (keys: string) => `services:\n  app:\n    image: box\n${keys.replace(/^/gm, '    ')}\n`;
const commands = (lines: readonly string[]) =>
  `services:\n${lines.map((line, i) => `  s${i}: { image: box, command: ${JSON.stringify(line)} }\n`).join('')}`;
const rejects = (title: string, files: ConfigFixture['files'], more = {}): ConfigFixture => ({
  title,
  files,
  isRejected: true,
  ...more,
});
const rejectsKeys = (keys: string, more = {}) => rejects(keys.replaceAll('\n', ', '), service(keys), more);
const v5 = { needsVersion5: true } as const;

export const CONFIG_FIXTURES: readonly ConfigFixture[] = [
  {
    title: 'YAML scalars',
    files:
      service(`environment: { A: 0755, B: 0o17, C: 0x1F, D: 1_000, E: 1.10, F: 1e3, G: 1000000.0, H: 0.00001, I: yes,
  J: True, K: ~, L: 089, M: +1, N: .5, O: 12:30, P: 9007199254740993, Q: !!str 010, R: _1, S: 0b11, T: 1.2.3, U: "", V: 1., "1": x }
restart: no
labels:
  folded: >-
    one
    two
  literal: |
    one
      two
  empty:`),
  },
  {
    title: 'dates',
    files: service(
      'environment: { A: 2024-01-02, B: 2024-01-02T03:04:05Z, C: 2024-02-30, D: 2024-1-2 3:04:05.10, E: 2024-01-02t03:04:05-02:30, F: 2024-01-02T03:04:05 }',
    ),
    ...v5,
  },
  {
    title: 'unknown tags',
    files: service('environment: { A: !text 5, B: !override 010, C: !!float 3, D: !!int "7" }'),
  },
  {
    title: 'anchors and merge keys',
    files: `x-a: &a { image: a, user: a, environment: &env { A: 1 } }
x-b: &b { <<: *a, image: b, tty: true }
services:
  one: { <<: [*b, *a], x-note: 1 }
  two: { user: two, <<: *a, environment: { <<: *env, B: 2 } }
  x-three: *b
  constructor: { image: c, environment: [__proto__=1, toString], depends_on: [one] }`,
  },
  {
    title: 'a byte order mark, CRLF and unindented brackets',
    files:
      '\uFEFFservices:\r\n  app:\r\n    image: "box"# note\r\n    command: [\r\n    a,\r\n    "b\r\n c"\r\n    ]\r\n',
  },
  { title: 'a lone dash in brackets', files: service('command: [wget, -O, -, url, -]\nenvironment: ["${NONE:-}"]') },
  { title: 'a block scalar without a final line break', files: service('user: >\n  a\n  b').trimEnd() },
  { title: 'tabs and trailing spaces', files: 'services:\t\n  app: \n    image:\tbox\t# note\n\n    user: "1"\t\n' },
  {
    title: 'several documents',
    files: `---\n${service('user: a\ntty: true')}---\nname: second\n${service('user: b')}...\n`,
  },
  {
    title: 'interpolation',
    variables: { SET: 'value', EMPTY: '', YES: 'yes', N: '3' },
    files: `name: My-\${SET}.App\n${service(`init: $YES
scale: \${N}
healthcheck: { retries: "$N", interval: "\${N}s" }
command:
  - $SET/\${SET}$$SET $$$SET $ $1 $(x) 5$
  - \${UNSET-a}\${EMPTY-b}\${EMPTY:-c} \${UNSET+d}\${EMPTY+e}\${EMPTY:+f}\${SET:+g} \${EMPTY?h}\${SET:?i}
  - \${UNSET:-\${EMPTY:-\${SET}}-x} \${SET:-a-b:?c} } \${UNSET:-{"a":{"b":1}}} $UNSET
  - \${UNSET:-{}}
  - \${UNSET:-$$} $COMPOSE_PROJECT_NAME $PWD`)}`,
  },
  {
    title: 'an unused default that requires a variable',
    variables: { A: 'a' },
    files: service('user: ${A:-${B:?}}'),
    ...v5,
  },
  {
    title: 'dotenv syntax',
    variables: { OUTER: 'outer', BOTH: 'environment' },
    files: {
      'compose.yaml': service('env_file: [a.env, b.env]\nenvironment: [OWN=own, DOT, BOTH, MISSING, LAST=own]'),
      '.env': 'DOT=$OUTER-dot\nBOTH=dotenv\n',
      'a.env': String.raw`# comment
export A = a b # comment
B: b#c
C='$A \' \n \\'
D="$A \" \n \$A \\ \t \q \0101 \01" # comment
E="one
two" F=f
OUTER
UNSET
G= # empty
a.b-c[0]=$BOTH
1H=
LAST=file
`,
      'b.env': '\uFEFFA=${A}2\r\nI="i"\r\n\r\nJ=\r\nOUTER\r\nK=k',
    },
  },
  {
    title: 'optional, raw and label files',
    variables: { OUTER: 'outer' },
    files: {
      'compose.yaml':
        service(`env_file: [{ path: none, required: false }, { path: raw, format: raw }, own.env, /dev/null]
environment: { OWN: own, GONE: }
label_file: labels
labels: [b=own, c]`),
      raw: '  A="$B" # c \n#x\nOUTER\nUNSET\n',
      'own.env': 'B=$OWN\nGONE=file\n',
      labels: 'a=1\nb=2\nd=$a$OUTER\n',
    },
    ...v5,
  },
  {
    title: 'commands',
    files: commands([
      '',
      `a "b c" 'd "e' f\\ g`,
      'a && b',
      'a 2>b',
      'a|b',
      'a # b',
      'a `b c` d',
      'a\n  b\tc',
      `a"b"'c'`,
    ]),
  },
  {
    title: 'escapes in commands',
    files: commands(['a\\nb "c\\td" \'e\\n\'', `a "" ''`, 'a $$(b "c" d) e', 'a b2>c', 'a \\\n b']),
    ...v5,
  },
  {
    title: 'ports',
    files:
      service(`ports: [80, "81:82", "8-11:8-11/UDP", "127.0.0.1::83", "[::1]:84:85", "86:87/sctp", "90-95:96", 97-98, ":99",
  { target: "100", published: 101 }, { target: 102, published: 103-104, host_ip: 0.0.0.0, mode: host }, 22:22, "0:23", "80"]`),
  },
  {
    title: 'mounts',
    files: `${service(`tmpfs: /run:size=1m
shm_size: 1.5 GiB
volumes:
  - /anonymous/
  - data:/data//x/..:nocopy,ro
  - ./here/:/here:z,rshared,cached
  - ..:/up:ro,rw
  - ~/home:/home
  - /abs/../x/:/abs
  - { type: bind, source: plain, target: /plain, read_only: "true" }
  - { type: tmpfs, target: /t, tmpfs: { size: 1k, mode: 01777 } }
  - { type: volume, source: old, target: /old, volume: { subpath: x } }
  - bound:/bound`)}volumes:
  data:
  unused:
  old: { external: { name: older } }
  bound: { driver: local, driver_opts: { o: bind, type: none, device: ./device } }`,
  },
  {
    title: 'binds that do not create their source',
    files: service(
      'volumes: [{ type: bind, source: ., target: /a/, bind: { create_host_path: false } }, "c:/b", ".:c:/d"]',
    ),
    ...v5,
  },
  {
    title: 'secrets and configs',
    variables: { TOKEN: 't' },
    files: `${service(`secrets: [a, { source: b, target: other, uid: "1", mode: 0440 }]\nconfigs: [c, { source: d, target: /d }]`)}
secrets: { a: { file: ./a }, b: { environment: TOKEN }, unused: { external: true } }
configs: { c: { content: "$TOKEN $$x" }, d: { file: /d, name: named } }`,
  },
  {
    title: 'networks and implicit dependencies',
    files: `services:
  a: { image: box, networks: { front: { aliases: [x], priority: 2 }, default: }, extra_hosts: ["z:::1", "y=[::2]"], dns: 10.0.0.1 }
  b: { image: box, network_mode: "service:a", volumes_from: ["c:ro", "container:x"], sysctls: [a.b=1] }
  c: { image: box, links: ["a:alias"], networks: [], extra_hosts: { h: 10.0.0.2 }, ulimits: { core: 0, nofile: { soft: 1, hard: "2" } } }
networks:
  front: { enable_ipv6: false, driver_opts: { mtu: 1400 }, ipam: { config: [{ subnet: 10.1.0.0/24, aux_addresses: { r: 10.1.0.2 } }] } }
  default: { name: shared, external: true }
  unused:`,
  },
  {
    title: 'profiles',
    files: {
      'compose.yaml': `services:
  a: { image: box, depends_on: { c: { condition: service_healthy, required: false } } }
  b: { image: box, profiles: [one, two] }
  c: { profiles: [three], volumes: ["undefined:/x"], networks: [other] }
networks: { other: }`,
      '.env': 'COMPOSE_PROFILES=zero,two\nCOMPOSE_PROJECT_NAME=forced\n',
    },
  },
  {
    title: '!reset and !override',
    files: {
      'compose.yaml': `${service(`ports: [1]\ncap_add: [A]\nuser: a\ncommand: a\nenvironment: { A: 1, B: 2 }\nlabels: [a=1, b=2]`)}  gone: { image: box }`,
      'compose.override.yaml': `${service(`ports: !override [2]
cap_add: !reset []
user:
command:
environment: { A: !reset null }
labels: { a: !reset null }`)}  gone: !reset`,
    },
    ...v5,
  },
  {
    title: 'overridden address pools',
    files: {
      'compose.yaml': `${service('')}networks: { default: { ipam: { config: [{ subnet: 10.0.0.0/24, gateway: 10.0.0.9 }] } } }`,
      'compose.override.yml':
        'networks: { default: { ipam: { config: [{ subnet: 10.0.0.0/24, ip_range: 10.0.0.0/25 }] } } }',
    },
  },
  {
    title: 'COMPOSE_FILE',
    files: {
      'compose.yaml': service('volumes: [./a:/a]\nuser: $WHO'),
      '.env': 'COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=base/first.yml,compose.yaml\n',
      'base/first.yml': service('build: .'),
      'base/.env': 'WHO=base\n',
      'compose.override.yml': service('tty: true'),
    },
    ...v5,
  },
  {
    title: 'a file with another name',
    files: { 'other.yml': service(''), 'compose.override.yml': service('tty: true') },
  },
  { title: 'an empty override file', files: { 'compose.yaml': service(''), 'compose.override.yml': '# nothing\n' } },
  { title: 'a directory named .env', files: { 'compose.yaml': service(''), '.env/bin/python': '' } },
  {
    title: 'extends',
    files: {
      'compose.yaml': `services:
  a: { extends: { file: lib/one.yml, service: one }, environment: [A=a], ports: [2] }
  b: { extends: a, healthcheck: { test: [CMD, b] }, build: { target: b } }`,
      'lib/one.yml': `services:
  one: { extends: { file: deep/two.yml, service: two }, env_file: one.env, ports: [1], healthcheck: { test: one, retries: 0 } }
  broken: { imgae: x }`,
      'lib/one.env': 'FILE=1\n',
      'lib/deep/two.yml': 'services: { two: { build: ., volumes: [./x:/x], environment: { A: two, B: two } } }',
    },
  },
  {
    title: 'include',
    files: {
      'compose.yaml': `include: [a/compose.yaml, { path: [b/one.yml, b/two.yml], env_file: b.env, project_directory: a }]\n${service('depends_on: [a, b]')}`,
      '.env': 'BOTH=outer\n',
      'a/compose.yaml':
        'name: ignored\nservices: { a: { build: { target: $OWN-$BOTH }, volumes: [./x:/x, data:/data] } }\nvolumes: { data: }',
      'a/.env': 'OWN=a\nBOTH=a\n',
      'b.env': 'OWN=b\n',
      'b/one.yml': 'services: { b: { image: $OWN, volumes: [./x:/x] } }',
      'b/two.yml': 'services: { b: { tty: true } }',
    },
    ...v5,
  },
  {
    title: 'changes to an included service',
    variables: { OUTER: 'outer' },
    files: {
      'compose.yaml': 'include: [a/a.yml]\nservices: { a: { ports: !override [2], tty: true }, b: { extends: a } }',
      'a/a.yml': 'services: { a: { image: box, ports: [1], environment: [OWN, OUTER], labels: { a: 1 } } }',
      'a/.env': 'OWN=a\n',
    },
    ...v5,
  },
  {
    title: 'scale with deploy',
    files: service('scale: 2\ndeploy: { restart_policy: { delay: 1m, max_attempts: 0 } }'),
  },
  {
    title: 'long durations',
    files: service('stop_grace_period: 1d1.5h\nhealthcheck: { timeout: "0", interval: 1ms5us }'),
    ...v5,
  },
  { title: 'a project without services', files: 'volumes: { a: }', ...v5 },

  rejects('an empty file', '# nothing\n'),
  rejects('an empty last document', `${service('')}---\n`),
  rejects('a list', '- a'),
  rejects('format version 1', 'web: { image: box }'),
  rejects('a version number', `version: 3\n${service('')}`, v5),
  rejects('two merge keys', `x-a: &a { tty: true }\n${service('<<: *a\n<<: *a')}`),
  rejects('an empty service', 'services: { app: }'),
  rejects('no image', 'services: { app: { tty: true } }'),
  rejects('a service name with a space', 'services: { a b: { image: box } }'),
  rejects('an empty section', `${service('')}volumes:`),
  rejects('a circular include', 'include: [compose.yaml]'),
  rejects('a disabled dependency', `${service('depends_on: [b]')}  b: { image: box, profiles: [x] }`),
  rejects('a repeated container name', `${service('container_name: xy')}  b: { image: box, container_name: xy }`, v5),
  rejects('a secret without a source', `${service('')}secrets: { a: {} }`),
  rejects('an external volume with a driver', `${service('')}volumes: { a: { external: true, driver: x } }`),
  rejects('an invalid project name', service(''), { variables: { COMPOSE_PROJECT_NAME: 'Upper' } }),
  ...['A B=1\n', 'A="1\n', 'A$=1\n', 'A=${B:?}\n'].map((text) =>
    rejects(`${text.trim()} in .env`, { 'compose.yaml': service(''), '.env': text }),
  ),
  ...[
    'image: twice',
    'imgae: box',
    'user: 1000',
    'user: ${A:?}',
    'user: ${A',
    'user: ${A B}',
    'user: ${}',
    'tty: maybe',
    'tty: 1',
    'environment:',
    'environment: { 1: a }',
    'environment: { A: [] }',
    'environment: [{ A: b }]',
    'env_file: missing',
    'command: [1]',
    'command: a "b',
    'ports: 80',
    'ports: ["70000"]',
    'ports: ["1-2:3-5"]',
    'ports: ["host:1:2"]',
    'ports: ["1/icmp"]',
    'volumes: ["undefined:/x"]',
    'volumes: ["./a::ro"]',
    'volumes: ["./a:/b:ro:z"]',
    'volumes: [{ target: /x }]',
    'networks: [undefined]',
    'networks: [default]\nnetwork_mode: none',
    'secrets: [undefined]',
    'depends_on: [app]',
    'depends_on: [undefined]',
    'extends: app',
    'extends: undefined',
    'healthcheck: { test: [curl] }',
    'healthcheck: { interval: 5 }',
    'extra_hosts: [name]',
    'group_add: [a, a]',
    'ulimits: { nofile: { soft: 1 } }',
    'shm_size: large',
    'scale: 2\ncontainer_name: xy',
    'scale: 2\ndeploy: { replicas: 3 }',
  ].map((keys) => rejectsKeys(keys)),
  ...['command: a (b)', 'environment: ["A =b"]', 'tmpfs: /a\nvolumes: [/a]', 'scale: -1', 'pull_policy: often'].map(
    (keys) => rejectsKeys(keys, v5),
  ),
];
