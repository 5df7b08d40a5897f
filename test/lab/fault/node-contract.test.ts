import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { faultKinds } from '../../../src/plugins/fault/registry.ts';
import { detectHostIsolation } from '../../../src/experiment/kernel/host-isolation.ts';
import { distDirectory } from '../../../src/experiment/kernel/package-paths.ts';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import type { TopologyNode } from '../../../src/model/topology/topology.ts';
import { prepareLabImages } from '../../lab-images.ts';
import { writeDistWithExampleFaults, readDocExamples } from '../../unit/docs/examples.ts';
import {
  NODE_FAULT_CHECKS,
  type NodeFaultCheckName,
  type NodeFaultCheckResult,
} from '../../contract/node-fault-checks.ts';

const testDirectory = fileURLToPath(new URL('.', import.meta.url));
const kinds = [
  ...Object.values(faultKinds).filter(({ scope }) => scope === 'node'),
  ...[...readDocExamples().keys()].flatMap((path) => {
    const [, name] = /\/src\/plugins\/fault\/(.+)\/\1-runtime\.ts$/.exec(path) ?? [];
    return name === undefined ? [] : [{ name }];
  }),
];

/**
 * Tests every node fault, including the example from the guide, on two real routers with the host kernel and the real
 * clock.
 */
describe('node fault contract', function () {
  const results = new Map<string, NodeFaultCheckResult>();

  before(async function () {
    if (detectHostIsolation() === undefined) this.skip();
    const runDirectory = mkdtempSync(join(tmpdir(), 'contract-'));
    try {
      const configDirectory = join(testDirectory, 'routing');
      for (const name of ['daemons', 'r1.frr.conf', 'r2.frr.conf']) {
        const text = readFileSync(join(configDirectory, name), 'utf8');
        // Reconnect quickly, because most kinds end the BGP session and each check needs an established one.
        writeFileSync(join(runDirectory, name), text.replace('connect 5', 'connect 1'));
      }
      const module = join(testDirectory, '../../contract/programs/node-faults.mjs');
      const sandboxOptions = { kernel: 'host', clock: 'real', seed: 1, memoryMb: 512 } as const;
      const dist = join(runDirectory, 'dist');
      mkdirSync(dist);
      writeDistWithExampleFaults(distDirectory(), dist);
      const args = ['netns', dist];
      const routers = ['r1', 'r2'].map((name) => ({ name, image: 'frr', mappedImage: 'frr' }));
      const layers = await prepareLabImages({ nodes: routers as unknown as TopologyNode[] }, runDirectory);
      const programOptions = { runDirectory, module, args, layers, stallAfterMs: 60_000 };
      // Use a restrictive umask, to check that nodes do not inherit it.
      const umask = process.umask(0o077);
      const sandbox = await startSandbox({ ...sandboxOptions, ...programOptions }).finally(() => process.umask(umask));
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

  for (const { name } of kinds) {
    describe(name, () => {
      for (const [check, description] of Object.entries(NODE_FAULT_CHECKS)) {
        it(description, () => {
          const result = results.get(name);
          assert.equal(result?.failed, undefined, name);
          assert.equal(result?.[check as NodeFaultCheckName], 'yes', name);
        });
      }
    });
  }
});
