import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { readBoundNodeFiles, writeNodeFiles } from '../../../../src/lab/drivers/node-files.ts';
import { getBoundFileNotices } from '../../../../src/orchestration/runner/bound/bound-files.ts';
import { matchesPlan, fillRunDirectory } from '../../../../src/orchestration/runner/directory/fill-run-directory.ts';
import { asUser } from '../../../as-user.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('copying bound files into a run directory', () => {
  const scratchDirectory = useTempDirectory();
  const position = { file: 'a.clab.yml', line: 3, column: 5 };
  const createTopology = (...sources) => ({
    file: position.file,
    nodes: [
      {
        name: 'r1',
        position,
        env: {},
        binds: sources.map((source, index) => ({ source, target: `/b${index}`, readOnly: false })),
      },
    ],
    links: [],
    notHonoured: [],
  });
  const fill = (topology, name) =>
    fillRunDirectory(join(scratchDirectory.path(), name), {
      id: name,
      plan: { topology, checks: [] },
    });

  it('keeps dangling and cyclic links as links, and skips special files', () => {
    const lab = join(scratchDirectory.path(), 'lab');
    mkdirSync(join(lab, 'conf/sites'), { recursive: true });
    writeFileSync(join(lab, 'common'), 'shared');
    writeFileSync(join(lab, 'conf/frr.conf'), '!');
    symlinkSync('../common', join(lab, 'conf/daemons'));
    symlinkSync('somebody@host.123', join(lab, 'conf/.#frr.conf'));
    symlinkSync('/etc/nginx/in-the-node', join(lab, 'conf/sites/default'));
    for (const name of ['a', 'b']) symlinkSync('..', join(lab, 'conf/sites', name));
    execFileSync('mkfifo', [join(lab, 'conf/pipe')]);
    const topology = createTopology(join(lab, 'conf'), join(lab, 'conf/pipe'));

    const notices = getBoundFileNotices(topology).map(({ message }) => message);
    assert.equal(notices.length, 1);
    assert.match(notices[0], /conf\/pipe is a socket, pipe or device, so it is not available/);

    const { directory, run } = fill(topology, 'run');
    const [node] = run.plan.topology.nodes;
    assert.deepEqual(
      node.binds.map(({ source }) => source),
      ['lab/0/conf'],
    );
    const root = join(scratchDirectory.path(), 'node');
    writeNodeFiles(readBoundNodeFiles(node, directory).map((file) => ({ ...file, path: join(root, file.path) })));
    const bindTarget = join(root, 'b0');
    assert.deepEqual(readdirSync(bindTarget).sort(), ['.#frr.conf', 'daemons', 'frr.conf', 'sites']);
    assert.equal(readFileSync(join(bindTarget, 'daemons'), 'utf8'), 'shared');
    assert.ok(lstatSync(join(bindTarget, 'daemons')).isFile());
    assert.equal(readlinkSync(join(bindTarget, 'sites/default')), '/etc/nginx/in-the-node');
    assert.equal(readlinkSync(join(bindTarget, 'sites/b')), '..');
  });

  it('skips run directories inside a bound lab directory', () => {
    const lab = join(scratchDirectory.path(), 'all');
    mkdirSync(lab);
    writeFileSync(join(lab, 'a.clab.yml'), 'name: a');
    for (const name of ['one', 'two']) {
      const { directory } = fill(createTopology(lab), `all/reports/${name}`);
      const copy = join(directory, 'lab/0/all');
      assert.deepEqual(readdirSync(copy).sort(), ['a.clab.yml', 'reports']);
      assert.deepEqual(readdirSync(join(copy, 'reports')), []);
    }
  });

  it('distinguishes a run with the same inputs from one with other files or another plan', () => {
    const lab = join(scratchDirectory.path(), 'lab');
    mkdirSync(lab);
    const path = join(lab, 'r1.conf');
    writeFileSync(path, 'router ospf\r\n');
    const topology = createTopology(lab);
    const { directory, run } = fill(topology, 'run');
    const isSame = (plan = {}) => matchesPlan(directory, run, { topology, checks: [], ...plan });
    assert.ok(isSame());
    const [node] = topology.nodes;
    const moved = { ...topology, nodes: [{ ...node, position: { ...position, line: 9 } }] };
    assert.ok(isSame({ topology: moved }));
    assert.ok(!isSame({ steps: [] }));
    writeFileSync(path, 'router ospf6\r\n');
    assert.ok(!isSame());
    writeFileSync(path, 'router ospf\n');
    assert.ok(isSame());
    writeFileSync(join(lab, 'r2.conf'), '');
    assert.ok(!isSame());
  });

  it('keeps file modes, including those of read-only directories', () => {
    const closed = join(scratchDirectory.path(), 'closed');
    mkdirSync(closed);
    writeFileSync(join(closed, 'key'), 'k', { mode: 0o400 });
    chmodSync(closed, 0o555);
    const { directory } = fill(createTopology(closed), 'modes');
    const copy = join(directory, 'lab/0/closed');
    const modes = [copy, join(copy, 'key')].map((path) => lstatSync(path).mode & 0o777);
    for (const path of [closed, copy]) chmodSync(path, 0o755);
    assert.deepEqual(modes, [0o555, 0o400]);
  });

  it('makes the copies private to the owner, even if the files are world-readable', () => {
    const closed = join(scratchDirectory.path(), 'closed');
    mkdirSync(closed, { mode: 0o700 });
    writeFileSync(join(closed, 'key'), 'k', { mode: 0o644 });
    const { directory } = fill(createTopology(join(closed, 'key')), 'private');
    assert.deepEqual(readFileSync(join(directory, 'lab/0/key'), 'utf8'), 'k');
    for (const name of ['lab', 'logs']) {
      assert.equal(lstatSync(join(directory, name)).mode & 0o777, 0o700, name);
    }
  });

  it('rejects a file larger than 2 GiB', () => {
    const path = join(scratchDirectory.path(), 'disk.qcow2');
    writeFileSync(path, '');
    truncateSync(path, 2 ** 31 - 1);
    assert.deepEqual(getBoundFileNotices(createTopology(scratchDirectory.path())), []);
    truncateSync(path, 2 ** 31);
    assert.throws(() => getBoundFileNotices(createTopology(scratchDirectory.path())), {
      code: 'invalid',
      problems: [
        {
          position,
          message: `binds of 'r1': ${path} is larger than 2 GiB`,
          hint: 'bind only the files that the node needs, not their whole directory',
        },
      ],
    });
  });

  it('reports an unreadable file at the position of its node', () => {
    const secret = join(scratchDirectory.path(), 'secret');
    mkdirSync(secret);
    // Set the modes explicitly, regardless of the umask.
    for (const path of [scratchDirectory.path(), secret]) chmodSync(path, 0o755);
    writeFileSync(join(secret, 'key'), 'k');
    for (const path of [join(secret, 'key'), secret]) {
      chmodSync(path, 0);
      const check = () => getBoundFileNotices(createTopology(secret));
      try {
        // Root can read everything, so switch to another user.
        assert.throws(process.geteuid() === 0 ? () => asUser(65534, check) : check, {
          code: 'invalid',
          problems: [
            {
              position,
              message: `binds of 'r1': ${path} is not accessible: permission denied`,
            },
          ],
        });
      } finally {
        if (path === secret) chmodSync(path, 0o755);
      }
    }
  });
});
