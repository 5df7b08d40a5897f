import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectHostIsolation } from '../../../src/kernel/host-isolation.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

describe('a lab that root starts on the host kernel', function () {
  this.timeout(600_000);
  let runtimeDirectory = '';

  function chaos(...argv: readonly string[]): {
    readonly code: number | null;
    readonly output: string;
  } {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['dist/cli/main.js', ...argv], {
      cwd: root,
      encoding: 'utf8',
      env: { ...process.env, XDG_RUNTIME_DIR: runtimeDirectory },
    });
    return { code: status, output: stdout + stderr };
  }

  before(function () {
    if (detectHostIsolation()?.method !== 'root') {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'needs root');
      this.skip();
    }
    runtimeDirectory = mkdtempSync(join(tmpdir(), 'host-root-'));
    const up = chaos('lab', 'up', '-d', 'labs/two-nodes/two-nodes.clab.yml');
    assert.equal(up.code, 0, up.output);
  });
  after(() => {
    if (runtimeDirectory === '') return;
    chaos('lab', 'down', 'two-nodes');
    rmSync(runtimeDirectory, { recursive: true, force: true });
  });

  it('cannot change machine-wide kernel settings', () => {
    const pattern = readFileSync('/proc/sys/kernel/core_pattern', 'utf8').trim();
    // Write the current values, so that a failure of this test changes nothing.
    for (const [path, value] of [
      ['/proc/sys/kernel/core_pattern', pattern],
      ['/proc/sys/vm/swappiness', readFileSync('/proc/sys/vm/swappiness', 'utf8').trim()],
    ] as const) {
      const { code, output } = chaos('lab', 'exec', 'left', '--', 'sh', '-c', `echo '${value}' >${path}`);
      assert.notEqual(code, 0);
      assert.match(output, /Read-only file system/);
    }
  });

  it('can change the settings of its network namespace', () => {
    const { code, output } = chaos('lab', 'exec', 'left', '--', 'sysctl', '-w', 'net.ipv4.ip_forward=0');
    assert.equal(code, 0, output);
  });

  it('lacks the capabilities to load modules, set the clock or reboot', () => {
    const { output } = chaos('lab', 'exec', 'left', '--', 'grep', 'CapBnd', '/proc/self/status');
    const bounding = BigInt(`0x${/CapBnd:\s+([0-9a-f]+)/.exec(output)?.[1] ?? ''}`);
    // The bit numbers of CAP_SYS_ADMIN, then of CAP_SYS_MODULE, CAP_SYS_RAWIO, CAP_SYS_BOOT and CAP_SYS_TIME.
    const [sysAdmin, ...dropped] = [21n, 16n, 17n, 22n, 25n];
    assert.ok((bounding >> sysAdmin) & 1n, 'a node must be able to mount');
    for (const capability of dropped) assert.equal((bounding >> capability) & 1n, 0n);
  });
});
