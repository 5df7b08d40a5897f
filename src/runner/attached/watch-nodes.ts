import { setTimeout as sleep } from 'node:timers/promises';
import type { AttachedLab } from '../../lab/topology.ts';
import { diffLabSnapshots, readLabSnapshot, type LabSnapshot } from './node-snapshot.ts';

const GRACE_MS = 3000;
const POLL_INTERVAL_MS = 200;

/**
 * Takes snapshots of a lab's nodes. The returned function lists the changes since then, after giving the daemons time
 * to settle.
 */
export async function watchNodes(lab: AttachedLab): Promise<() => Promise<readonly string[]>> {
  const before = [await readLabSnapshot(lab)];
  await sleep(POLL_INTERVAL_MS);
  before.push(await readLabSnapshot(lab));
  return async () => {
    const deadline = performance.now() + GRACE_MS;
    const after: LabSnapshot[] = [];
    for (;;) {
      after.push(await readLabSnapshot(lab));
      const changes = diffLabSnapshots(before, after);
      if (changes.length === 0 || performance.now() > deadline) return changes;
      await sleep(POLL_INTERVAL_MS);
    }
  };
}
