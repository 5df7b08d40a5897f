import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const UNSHARE = ['--user', '--map-root-user'];

describe('the host kernel in a user namespace with a single ID @extended', function () {
  this.timeout(600_000);
  before(function () {
    if (spawnSync('unshare', [...UNSHARE, '--net', 'true']).status !== 0) this.skip();
  });

  function run(image: string) {
    const cwd = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    try {
      const timeline = [{ id: 'who', at: '0s', act: { as: 'a', argv: ['id'] } }];
      writeFileSync(
        join(cwd, 'a.clab.yml'),
        JSON.stringify({ name: 'a', topology: { nodes: { a: { kind: 'linux', image } } } }),
      );
      writeFileSync(join(cwd, 'a.yml'), JSON.stringify({ name: 'a', lab: 'a.clab.yml', timeline }));
      const argv = [...UNSHARE, process.execPath, main, 'run', 'a.yml', '--kernel', 'host', '--out', 'out'];
      const { status, stdout, stderr } = spawnSync('unshare', argv, { cwd, encoding: 'utf8' });
      return { status, output: stdout + stderr, events: readFileSync(join(cwd, 'out/events.ndjson'), 'utf8') };
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  }

  it('runs programs as root', () => {
    assert.match(run('chaos/linux').events, /uid=0\(root\)/);
  });

  it('explains why a daemon cannot have its own user', () => {
    const { status, output } = run('chaos/frr');
    assert.equal(status, 2, output);
    assert.match(output, /the user namespace has only one ID/);
  });
});
