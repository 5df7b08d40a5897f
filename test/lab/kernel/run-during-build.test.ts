import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

/**
 * Starts a real build in a mount namespace without kernels, and stops it when it first reports progress. It then uses
 * no CPU but keeps its lock.
 */
const START_BUILD_SCRIPT = `
  set -e
  mount -t tmpfs none /var/cache/chaos/kernel
  "$NODE" "$MAIN" kernel build >/dev/null 2>&1 &
  build=$!
  trap 'kill -KILL $build 2>/dev/null || true' EXIT
  until [ -s /var/cache/chaos/kernel/progress.json ]; do sleep 0.1; done
  kill -STOP $build
`;

describe('a run while the embedded kernel is being built', function () {
  this.timeout(600_000);
  let out = '';

  before(function () {
    out = mkdtempSync(join(tmpdir(), 'before-the-kernel-'));
    if (process.getuid?.() === 0) return;
    assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'mounting needs root');
    this.skip();
  });

  after(() => rmSync(out, { recursive: true, force: true }));

  function whileBuilding(script: string): { status: number | null; output: string } {
    const argv = ['--mount', '--propagation', 'private', 'bash', '-c', START_BUILD_SCRIPT + script];
    const { status, stdout, stderr } = spawnSync('unshare', argv, {
      cwd: root,
      encoding: 'utf8',
      // Use a home directory without kernels.
      env: { PATH: process.env['PATH'], HOME: out, NODE: process.execPath, MAIN: main, OUT: out },
    });
    return { status, output: stdout + stderr };
  }

  it('uses the host kernel when that is faster, and gives the reason', () => {
    const { status, output } = whileBuilding('"$NODE" "$MAIN" run scenarios/vrrp-silent-cut.yml --out "$OUT/run"');
    assert.equal(status, 0, output);
    assert.match(output, /; host kernel, real time: the embedded kernel is still being built/u);
  });

  it('waits for a requested kernel, but not for a build that was killed', () => {
    const { status, output } = whileBuilding(`
      "$NODE" "$MAIN" run scenarios/two-nodes.yml --kernel embedded --out "$OUT/none" 2>"$OUT/stderr" &
      run=$!
      until grep -q 'waiting for the embedded kernel' "$OUT/stderr"; do kill -0 $run; sleep 0.1; done
      kill -KILL $build
      code=0; wait $run || code=$?
      cat "$OUT/stderr"; exit $code`);
    assert.equal(status, 69, output);
    assert.match(output, /the build has ended\n.*no embedded kernel.*\n.*chaos kernel build/su);
  });
});
