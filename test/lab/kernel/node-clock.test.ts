import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';

/** The reference is the kernel's own clock, which the same program sets in the same ways. */
describe("a node's clock in the embedded kernel", function () {
  this.timeout(600_000);
  let result;

  before(async () => {
    const runDirectory = mkdtempSync(join(tmpdir(), 'node-clock-'));
    try {
      cpSync(fileURLToPath(new URL('programs', import.meta.url)), runDirectory, { recursive: true });
      const sandbox = await startSandbox({
        kernel: 'embedded',
        clock: 'warp',
        seed: 1,
        runDirectory,
        module: '/run-dir/compare-clocks.mjs',
        args: [],
        memoryMb: 1024,
        stallAfterMs: 60_000,
      });
      sandbox.onLine((line) => (result = JSON.parse(line)));
      assert.equal((await sandbox.exited).code, 0, sandbox.getRecentOutput());
    } finally {
      rmSync(runDirectory, { recursive: true });
    }
  });

  it("does not move the engine's clock", () => {
    assert.ok(Math.abs(result.engineStepMs) < 2, String(result.engineStepMs));
  });

  it("reacts to steps, slews and leap seconds like Linux's own clock", () => {
    const { node, linux } = result;
    const isClose = (a, b) => typeof a === 'number' && Math.abs(a - b) <= 0.1 + Math.abs(b) / 100;
    const closest = Object.keys(linux).map((key) => [key, isClose(node[key], linux[key]) ? linux[key] : node[key]]);
    assert.deepEqual(Object.fromEntries(closest), linux);
    assert.equal(linux['semaphore after a step back'], 8.5);
  });
});
