import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { faultKinds } from '../../../src/plugins/fault/registry.ts';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import {
  NODE_FAULT_CHECKS,
  type NodeFaultCheckName,
  type NodeFaultCheckResult,
} from '../../contract/node-fault-checks.ts';
import { findTestGuestDocker } from './find-guest-docker.ts';

const tests = fileURLToPath(new URL('../../', import.meta.url));
const RUN_ENVIRONMENT = { driver: 'containerlab', kernel: 'embedded', clock: 'real' } as const;

/** Faults that are rejected before a run, and therefore not tested. */
const REJECTED_FAULTS: readonly string[] = [];

/** Runs the node fault contract (test/lab/fault/node-contract.test.ts) in a lab of two containers. */
describe('node fault contract in containers @extended', function () {
  this.timeout(900_000);
  const results = new Map<string, NodeFaultCheckResult>();

  before(async function () {
    const docker = findTestGuestDocker();
    if (docker === undefined) this.skip();
    const runDirectory = mkdtempSync(join(tmpdir(), 'contract-'));
    try {
      for (const name of ['daemons', 'r1.frr.conf', 'r2.frr.conf']) {
        copyFileSync(join(tests, 'lab/fault/routing', name), join(runDirectory, name));
      }
      const programs = join(tests, 'contract/programs');
      for (const name of readdirSync(programs)) {
        copyFileSync(join(programs, name), join(runDirectory, name));
      }
      const sandbox = await startSandbox({
        kernel: 'embedded',
        clock: 'real',
        seed: 1,
        memoryMb: 2048,
        stallAfterMs: 60_000,
        runDirectory,
        module: '/run-dir/node-faults.mjs',
        docker,
        args: ['containerlab', '/chaos/dist'],
      });
      sandbox.onLine((line) => {
        const result = JSON.parse(line) as NodeFaultCheckResult;
        results.set(result.kind ?? '', result);
      });
      const { code } = await sandbox.exited;
      assert.equal(code, 0, sandbox.getRecentOutput());
    } finally {
      rmSync(runDirectory, { recursive: true, force: true });
    }
  });

  it('rejects only the listed faults', () => {
    const rejected = Object.values(faultKinds).filter(
      (kind) => kind.scope === 'node' && kind.checkSupport?.({}, RUN_ENVIRONMENT) !== undefined,
    );
    assert.deepEqual(rejected.map(({ name }) => name).sort(), REJECTED_FAULTS);
  });

  for (const { name, scope } of Object.values(faultKinds)) {
    if (scope !== 'node' || REJECTED_FAULTS.includes(name)) continue;
    it(name, () => {
      const result = results.get(name);
      assert.equal(result?.failed, undefined, name);
      for (const [checkName, description] of Object.entries(NODE_FAULT_CHECKS)) {
        // Journal replay is tested without containers (test/lab/fault/node-contract.test.ts).
        if (checkName === 'replayed') continue;
        assert.equal(result?.[checkName as NodeFaultCheckName], 'yes', description);
      }
    });
  }
});
