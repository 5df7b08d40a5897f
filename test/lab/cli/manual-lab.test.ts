import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectHostFeatures } from '../../../src/experiment/kernel/host/host-features.ts';
import { layerDirectory, listUsableImages } from '../../../src/lab/image/store/store.ts';
import { findMissingHostFeatures } from '../../../src/experiment/kernel/choose-kernel.ts';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

describe('a manually managed lab', function () {
  this.timeout(600_000);
  let runtimeDirectory = '';

  before(function () {
    if (findMissingHostFeatures({ netem: false }, detectHostFeatures()).length > 0) {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'the host kernel cannot run labs');
      this.skip();
    }
    runtimeDirectory = mkdtempSync(join(tmpdir(), 'manual-lab-'));
  });

  after(() => {
    if (runtimeDirectory === '') return;
    chaos(['lab', 'down', 'manual']);
    rmSync(runtimeDirectory, { recursive: true, force: true });
  });

  const chaos = (argv: readonly string[], input = ''): { code: number | null; out: string; err: string } => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], {
      input,
      encoding: 'utf8',
      env: { ...process.env, XDG_RUNTIME_DIR: runtimeDirectory },
    });
    return { code: status, out: stdout, err: stderr };
  };
  const file = join(root, 'labs/two-nodes/two-nodes.clab.yml');

  it('starts in the background, is listed, runs commands, and stops without leftovers', () => {
    const up = chaos(['lab', 'up', '-d', '--name', 'manual', file]);
    assert.equal(up.code, 0, up.err);
    const [lab] = JSON.parse(chaos(['lab', 'list', '--json']).out) as {
      name: string;
      nodes: { name: string; addresses: string[] }[];
    }[];
    assert.equal(lab?.name, 'manual');
    assert.deepEqual(
      lab.nodes.map((node) => node.name),
      ['left', 'right'],
    );
    assert.match(lab.nodes[0]?.addresses.join() ?? '', /eth1 10\.0\.0\.1\/24/);

    assert.match(chaos(['lab', 'exec', 'left', '--', 'ping', '-c1', '-W2', '10.0.0.2']).out, /1 received/);
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'sh', '-c', 'exit 7']).code, 7);
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'cat'], 'piped input\n').out, 'piped input\n');
    const background = chaos(['lab', 'exec', 'left', '--', 'sh', '-c', 'sleep 1000 & echo started']);
    assert.deepEqual([background.code, background.out], [0, 'started\n']);
    const misspelled = chaos(['lab', 'exec', 'lfet', '--', 'true']);
    assert.equal(misspelled.code, 64);
    assert.match(misspelled.err, /no node 'lfet' in this lab; available nodes: left, right/);
    assert.equal(chaos(['lab', 'up', '-d', '--name', 'manual', file]).code, 64);

    const down = chaos(['lab', 'down']);
    assert.equal(down.code, 0, down.err);
    assert.equal(chaos(['lab', 'list', '--json']).out, '[]\n');
    assert.deepEqual(readdirSync(join(runtimeDirectory, 'chaos-labs')), []);
  });

  it('works the same in the embedded kernel as on the host kernel', async function () {
    if ((await findKernel()) === undefined) {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'there is no embedded kernel');
      this.skip();
    }
    const up = chaos(['lab', 'up', '-d', '--name', 'manual', '--kernel', 'embedded', file]);
    assert.equal(up.code, 0, up.err);
    assert.match(chaos(['lab', 'list']).out, /left .* eth1 10\.0\.0\.1\/24/);
    const netem = 'tc qdisc replace dev eth1 root netem delay 1ms; sleep 1000 & exit 7';
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'sh', '-c', netem]).code, 7);
    // This is more data than the relay's terminal can buffer, in both directions.
    const lines = Array.from({ length: 5000 }, (_, k) => `line ${String(k)}\n`).join('');
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'cat'], lines).out, lines);
    assert.equal(chaos(['lab', 'exec', 'right', '--', 'ping', '-c1', '10.0.0.1']).code, 0);
    assert.equal(chaos(['lab', 'down']).code, 0);
    assert.deepEqual(readdirSync(join(runtimeDirectory, 'chaos-labs')), []);
  });

  it('starts only once when several commands start it concurrently @extended', async () => {
    const argv = [main, 'lab', 'up', '-d', '--name', 'manual', file];
    const env = { ...process.env, XDG_RUNTIME_DIR: runtimeDirectory };
    const codes = await Promise.all(
      [1, 2, 3].map(
        () =>
          new Promise((resolve) => {
            spawn(process.execPath, argv, { env, stdio: 'ignore' }).once('exit', resolve);
          }),
      ),
    );
    assert.deepEqual(codes.sort(), [0, 64, 64]);
    assert.equal((JSON.parse(chaos(['lab', 'list', '--json']).out) as unknown[]).length, 1);
    assert.equal(chaos(['lab', 'down']).code, 0);
    assert.deepEqual(readdirSync(join(runtimeDirectory, 'chaos-labs')), []);
  });

  it('prints the output of its commands, and names those that failed to start @extended', () => {
    const up = (keys: string, extraNodes = '') => {
      const path = join(runtimeDirectory, 'output.clab.yml');
      const node = `{kind: linux, image: linux, ${keys}}`;
      writeFileSync(path, `name: output\ntopology:\n  nodes:\n    a: ${node}\n${extraNodes}`);
      return chaos(['lab', 'up', '-d', '--name', 'manual', path]);
    };
    const started = up('exec: [\'sh -c "nowhere; echo stderr text >/dev/stderr; cat </dev/stdin"\']');
    assert.equal(started.code, 0, started.err);
    assert.match(started.err, /nowhere: not found\n\s*stderr text/);
    assert.equal(chaos(['lab', 'down']).code, 0);
    const failed = up('cmd: \'sh -c "exec /opt/nowhere"\'');
    assert.equal(failed.code, 2);
    const reason = /node 'a': service 'cmd' exited \(exit code 127\)/;
    assert.match(failed.err, reason);
    const [first = '', second = '', ...others] = chaos(['lab', 'list']).out.trimEnd().split('\n');
    assert.match(first, /^manual {2}not running: /);
    assert.match(first, reason);
    assert.match(second, /its logs are in .*chaos-labs\/manual\/logs; chaos cleanup removes them/);
    assert.deepEqual(others, []);
    // `chaos lab down` also removes the files of a lab that failed.
    assert.match(chaos(['lab', 'down', 'manual']).err, /^manual was no longer running; removed its logs/);
    assert.deepEqual(readdirSync(join(runtimeDirectory, 'chaos-labs')), []);
    const script = join(runtimeDirectory, 'begin.sh');
    writeFileSync(script, '#!/bin/sh\nsleep 9\n', { mode: 0o644 });
    const notExecutable = up(`binds: [${script}:/begin.sh], cmd: /begin.sh`);
    assert.match(notExecutable.err, /begin\.sh is not executable; run chmod \+x .*begin\.sh/);
    assert.match(notExecutable.err, /service 'cmd' exited \(\/begin\.sh is not executable/);
    const config = join(runtimeDirectory, 'keepalived.conf');
    const text = `vrrp_script up {
  script "nowhere -0 nginx"
}
vrrp_instance a {
  interface eth0
  virtual_router_id 5
  virtual_ipaddress {
    10.9.9.9
  }
  track_script {
    up
  }
}
`;
    writeFileSync(config, text);
    const keepalivedNode = `    b: {kind: linux, image: keepalived, binds: [${config}:/etc/keepalived/keepalived.conf]}\n`;
    const exited = up(`cmd: sh -c 'echo last output; exit 3'`, keepalivedNode);
    assert.match(exited.err, /a: cmd: exited \(exit code 3\): last output/);
    assert.match(exited.err, /b: keepalived: Cannot find script nowhere in path - disabling/);
    assert.equal(chaos(['lab', 'down']).code, 0);
  });

  it('starts 80 nodes without root privileges on the host @extended', () => {
    const names = Array.from({ length: 80 }, (_, k) => `n${String(k)}`);
    const nodes = Object.fromEntries(names.map((name) => [name, { kind: 'linux', image: 'linux' }]));
    const links = names.slice(1).map((name, k) => ({ endpoints: [`n${String(k)}:eth2`, `${name}:eth1`] }));
    const path = join(runtimeDirectory, 'chain.clab.yml');
    writeFileSync(path, JSON.stringify({ name: 'chain', topology: { nodes, links } }));
    // Root in a user namespace is still subject to the host's limits.
    const user = ['--user', '--map-root-user', process.execPath, main];
    const up = spawnSync('unshare', [...user, 'lab', 'up', '-d', '--name', 'manual', path], {
      encoding: 'utf8',
      env: { ...process.env, XDG_RUNTIME_DIR: runtimeDirectory },
    });
    assert.equal(up.status, 0, up.stderr);
    assert.doesNotMatch(up.stderr, /hostname/);
    assert.equal(chaos(['lab', 'down']).code, 0);
  });

  it('keeps the files that a node writes inside that node', () => {
    const path = `/tmp/node-file-${String(process.pid)}`;
    assert.equal(chaos(['lab', 'up', '-d', '--name', 'manual', file]).code, 0);
    const writeEverywhere =
      'for d in $(find /etc /opt /srv /usr /var -xdev -type d | head -60); do echo x >"$d/node-file" || exit 1; done';
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'sh', '-c', writeEverywhere]).code, 0);
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'touch', path]).code, 0);
    assert.equal(chaos(['lab', 'exec', 'left', '--', 'ls', path]).code, 0);
    assert.equal(chaos(['lab', 'exec', 'right', '--', 'ls', path]).code, 2);
    const written = [path, '/node-file', '/etc/node-file', '/usr/node-file'];
    assert.deepEqual(
      written.filter((hostPath) => existsSync(hostPath)),
      [],
    );
    const layers = listUsableImages(process.env).flatMap((image) => image.layers);
    for (const layer of layers) {
      const etc = join(layerDirectory(layer, process.env) ?? '', 'etc/node-file');
      assert.equal(existsSync(etc), false, etc);
    }
    assert.equal(chaos(['lab', 'down']).code, 0);
  });

  it('is listed as not running after a kill, and chaos cleanup removes its files', () => {
    assert.equal(chaos(['lab', 'up', '-d', '--name', 'manual', file]).code, 0);
    const [lab] = JSON.parse(chaos(['lab', 'list', '--json']).out) as { pid: number }[];
    process.kill(lab?.pid ?? 0, 'SIGKILL');
    assert.match(chaos(['lab', 'list']).out, /manual {2}not running: it was killed/);
    assert.match(chaos(['cleanup', '--dry-run']).out, /would remove .*chaos-labs\/manual/);
    assert.match(chaos(['cleanup']).out, /removed .*chaos-labs\/manual/);
    assert.equal(chaos(['lab', 'list', '--json']).out, '[]\n');
  });
});
