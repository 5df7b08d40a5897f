import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { SEED } from '../run/chaos-run.ts';
import { useTestImages } from './test-images.ts';

const COMPOSE = `name: shop
x-box: &box { image: acme/box:1, init: true }
services:
  db:
    <<: *box
    volumes:
      - data:/data
      - ./conf:/conf:ro
      - ./work/inner:/inner
      - ./missing:/missing
      - sockets:/lib64/db
      - { type: volume, source: plain, target: /seeded, volume: { nocopy: true } }
      - { type: tmpfs, target: /data/cache, tmpfs: { size: 1m } }
    secrets: [key, { source: token, uid: '7', mode: 0400 }]
  app:
    <<: *box
    depends_on: [db]
    read_only: true
    shm_size: 2m
    tmpfs: ['/tmp:exec']
    volumes:
      - .:/app
      - /app/conf
      - { type: volume, source: data, target: /part, read_only: true, volume: { subpath: sub } }
  backup: { <<: *box, volumes_from: ['db:ro'] }
  solo: { <<: *box, volumes: ['own:/data', '../solo.conf:/etc/solo.conf:ro'] }
volumes: { data: {}, plain: {}, own: {}, sockets: { driver_opts: { type: tmpfs, device: tmpfs, o: size=1m } } }
secrets: { key: { file: conf/key }, token: { environment: TOKEN } }
`;

const FILES = {
  'conf/key': 'key\r\n',
  'work/inner/old': 'old\n',
  '../solo.conf': 'good\n',
  '.git/HEAD': '',
  '.env': 'TOKEN=t0k3n',
};

const IMAGE = {
  config: { Cmd: ['sleep', 'infinity'], Volumes: { '/anonymous': {} } },
  files: {
    '/data/': { uid: 7, gid: 50, mode: 0o750 },
    '/data/sub/seed': 'seed\n',
    '/seeded/seed': 'seed\n',
    '/conf/hidden': '',
  },
};

const WRITE_EVERYWHERE =
  'for d in / /tmp /run /data /anonymous /inner /data/cache /dev/shm /lib/db; do echo x >$d/mark; done';
const LIST_MARKS =
  'for d in / /tmp /run /data /anonymous /inner /data/cache /dev/shm /lib/db; do [ -e $d/mark ] && echo $d; done; true';
const write = (path) => `(echo x >${path}) 2>&1 | sed "s/.*: //"`;

/** Each item is a fault, or a command with its node and its expected output. */
const STEPS = [
  [
    'db',
    'stat -c "%u:%g %a" /data /missing; cat /data/sub/seed; ls /seeded /missing',
    '7:50 750 0:0 755 seed /missing: /seeded:',
  ],
  [
    'db',
    `ls /conf; readlink /conf/outside; ${write('/conf/key')}; wc -c </conf/key`,
    'key outside /etc/passwd Read-only file system 5',
  ],
  ['db', 'cd /run/secrets; stat -c "%u %a" key token; cat token', `${process.getuid()} 600 7 400 t0k3n`],
  ['db', 'df -k /dev/shm /data/cache /data | awk "NR > 1 { print \\$2 }"', '65536 1024 16777216'],
  ['db', `${WRITE_EVERYWHERE}; echo new >/inner/old; echo y >/data/sub/y; ln -s / /inner/root`, ''],
  [
    'app',
    'ls -A /app /app/conf | grep -v -e yml -e lock; cat /app/work/inner/old',
    '/app: .env compose.yaml conf missing work /app/conf: new',
  ],
  [
    'app',
    `ls /part; ${write('/part/z')}; ${write('/z')}; ${write('/tmp/z')}`,
    'seed y Read-only file system Read-only file system',
  ],
  ['backup', `cat /anonymous/mark /lib/db/mark; ${write('/data/z')}`, 'x x Read-only file system'],
  { for: '0.5s', 'node-stop': { node: ['db', 'backup'] } },
  ['db', LIST_MARKS, '/ /tmp /run /data /anonymous /inner'],
  { for: '1.5s', 'disk-full': { node: 'solo', path: '/anonymous' } },
  ['solo', `${write('/anonymous/z')}; ${write('/z')}`, 'No space left on device'],
  ['solo', write('/anonymous/z'), ''],
];

describe('the storage of a Compose lab', () => {
  const { path } = useTempDirectory();
  const store = useTestImages({ 'acme/box:1': IMAGE });
  const project = () => join(path(), 'project');
  beforeEach(() => {
    for (const [name, text] of Object.entries({ ...FILES, 'compose.yaml': COMPOSE })) {
      mkdirSync(dirname(join(project(), name)), { recursive: true });
      writeFileSync(join(project(), name), text, { mode: name === 'conf/key' ? 0o600 : 0o644 });
    }
    symlinkSync('/etc/passwd', join(project(), 'conf/outside'));
  });

  const run = (name, steps, { compose = 'compose.yaml', kernel = 'embedded' } = {}) => {
    const timeline = steps.map((step, index) => ({
      id: `step-${index}`,
      at: `${index + 1}s`,
      ...(Array.isArray(step)
        ? { act: { as: step[0], argv: ['sh', '-c', step[1].replaceAll('$', () => '$$')] } }
        : step),
    }));
    writeFileSync(join(project(), `${name}.yml`), JSON.stringify({ name, lab: compose, timeline, recovery: '1s' }));
    const argv = ['run', `${name}.yml`, '--kernel', kernel, '--seed', SEED, '--out', `reports/${name}`];
    const { code, stdout, stderr } = warmChaos(argv, project(), { env: store().env });
    const directory = join(project(), 'reports', name);
    const assertOutputs = () => {
      assert.equal(code, 0, stdout + stderr);
      const events = readFileSync(join(directory, 'events.ndjson'), 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const outputs = events
        .filter((event) => event.type === 'act')
        .map((event) => event.output.trim().replaceAll(/\s+/g, ' '));
      assert.deepEqual(
        outputs,
        steps.filter((step) => Array.isArray(step)).map((step) => step[2]),
      );
    };
    return { code, output: stdout + stderr, directory, assertOutputs };
  };

  const assertFilesUnchanged = (directory) => {
    const copies = readdirSync(join(directory, 'lab'), { recursive: true }).map((name) => join(directory, 'lab', name));
    const files = [...copies, join(project(), 'work/inner/old')].filter((file) => statSync(file).isFile());
    for (const file of files.filter((each) => each.endsWith('/old'))) assert.equal(readFileSync(file, 'utf8'), 'old\n');
    assert.deepEqual(
      files.filter((file) => /mark|outside/.test(file)),
      [],
    );
    assert.deepEqual(readdirSync(join(project(), 'work/inner')), ['old']);
  };

  it('shares, hides and keeps files as Docker does, and changes no file of the user', () => {
    const { assertOutputs, directory } = run('files', STEPS);
    assertOutputs();
    assertFilesUnchanged(directory);
  });

  it('loses unsynced data in a power failure, restores a changed bound file, and replays', () => {
    const { assertOutputs, directory } = run('power', [
      ['solo', 'echo x >/kept; echo x >/data/kept; sync; for d in / /data /anonymous; do echo x >$d/lost; done', ''],
      { for: '0.5s', 'node-stop': { node: 'solo', unsynced: 'lose' } },
      ['solo', 'cat /kept /data/kept /lost /data/lost /anonymous/lost 2>/dev/null; true', 'x x'],
      { for: '1.5s', config: { node: 'solo', file: '/etc/solo.conf', text: 'bad' } },
      ['solo', 'cat /etc/solo.conf', 'bad'],
      ['solo', 'cat /etc/solo.conf', 'good'],
      ['db', 'echo x >/data/kept; sync; echo x >/data/lost', ''],
      { for: '0.5s', 'node-stop': { node: ['db', 'app', 'backup'], unsynced: 'lose' } },
      ['db', 'cat /data/kept /data/lost 2>/dev/null; true', 'x'],
    ]);
    assertOutputs();
    const { code, stdout, stderr } = warmChaos(['replay', directory], project(), { env: store().env });
    assert.equal(code, 0, stdout + stderr);
  });

  const POWER_FAILURE = { for: '0.5s', 'node-stop': { node: 'db', unsynced: 'lose' } };
  const CHANGES = { file: 'echo x >/data/lost', 'empty file': ': >/data/lost', directory: 'mkdir /data/lost' };
  for (const [name, command] of Object.entries(CHANGES)) {
    it(`is inconclusive if a volume that keeps running has an unsynced ${name}`, () => {
      const { code, output } = run(name.replace(' ', '-'), [['db', command, ''], POWER_FAILURE]);
      assert.equal(code, 2, output);
      assert.match(output, /cannot lose its unsynced data/);
    });
  }

  it('lets a container lose power if its shared volume has not changed', () => {
    const { code, output } = run('unchanged', [['db', 'ls /data >/dev/null', ''], POWER_FAILURE]);
    assert.equal(code, 0, output);
  });

  it('does the same on the host kernel @soak', () => {
    const { assertOutputs, directory } = run('host', STEPS, { kernel: 'host' });
    assertOutputs();
    assertFilesUnchanged(directory);
  });
});
