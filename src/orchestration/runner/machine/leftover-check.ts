import { startLabChangeCheck } from '../attached/node-snapshot.ts';
import type { PreparedRun } from '../directory/fill-run-directory.ts';
import type { HostLog } from '../directory/host-log.ts';
import {
  withoutUnrelatedChanges,
  hashHostState,
  readHostState,
  readStateAfterRun,
  type SandboxProcessTracker,
} from './host-state.ts';

/** For consecutive runs, the sysctl values after one run also serve as the values before the next. */
const MAX_SYSCTL_AGE_MS = 1000;

/**
 * Takes a snapshot of the host before a run. For an existing lab, also takes a snapshot of its nodes. Call the returned
 * function after the run: it records in host.ndjson anything that the run left behind.
 */
export async function startLeftoverCheck(
  { directory, run }: PreparedRun,
  hostLog: HostLog,
): Promise<(processTracker: SandboxProcessTracker) => Promise<void>> {
  const { attached } = run.plan.topology;
  const state = await readHostState(directory, MAX_SYSCTL_AGE_MS);
  // Docker and privileged vendor containers change kernel settings, such as IPv6 forwarding and the core pattern.
  const before = attached?.deploy === undefined ? state : { ...state, facts: {} };
  hostLog.add({ type: 'fingerprint', when: 'before', digest: hashHostState(before) });
  const findLabChanges =
    attached && !attached.deploy ? await startLabChangeCheck(attached, run.plan.topology) : undefined;
  return async (processTracker) => {
    const after = await readStateAfterRun(before, directory, processTracker);
    const leftovers = [...after.leftovers, ...((await findLabChanges?.()) ?? [])];
    const digest = hashHostState(withoutUnrelatedChanges(before, after.state));
    hostLog.add({ type: 'fingerprint', when: 'after', digest });
    if (leftovers.length > 0) hostLog.add({ type: 'left-behind', what: leftovers });
  };
}
