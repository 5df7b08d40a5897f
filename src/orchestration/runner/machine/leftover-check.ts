import { readFileSync, realpathSync } from 'node:fs';
import { parseMountinfo } from '../../../base/linux/fs/mountinfo.ts';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import { startLostPathCheck } from '../attached/lost-path-check.ts';
import { startLabChangeCheck } from '../attached/node-snapshot.ts';
import type { PreparedRun } from '../directory/fill-run-directory.ts';
import type { HostLog } from '../directory/host-log.ts';
import type { SandboxProcessTracker } from './sandbox-processes.ts';
import { startSysctlCheck } from './sysctl-check.ts';

/**
 * Call this before a run, and the returned function after it. That function records in host.ndjson what the run left
 * behind: its processes, mounts in its directory, and changes to the nodes of an existing lab. The undo journal accounts
 * for everything else that a run creates outside its sandbox. The rest of the machine belongs to other programs.
 */
export async function startLeftoverCheck(
  { directory, run }: PreparedRun,
  hostLog: HostLog,
  print: (line: string) => void,
): Promise<(processTracker: SandboxProcessTracker) => Promise<void>> {
  const { attached } = run.plan.topology;
  const realDirectory = realpathSync(directory);
  const earlierMounts = listMountsIn(realDirectory);
  // The evaluation takes the two fingerprints as proof that this check has run.
  const addFingerprint = (when: 'before' | 'after', leftovers: readonly string[]): void =>
    hostLog.add({ type: 'fingerprint', when, digest: shortChecksum(JSON.stringify(leftovers)) });
  addFingerprint('before', []);
  const hasPrivilegedContainers = run.driver === 'containerlab' && run.kernel === 'host' && process.getuid?.() === 0;
  const findSysctlChanges = hasPrivilegedContainers ? startSysctlCheck() : undefined;
  const existingLab = attached?.deploy === undefined ? attached : undefined;
  const findLabChanges = existingLab && (await startLabChangeCheck(existingLab, run.plan));
  const findLostPaths = existingLab && (await startLostPathCheck(existingLab, run.plan.topology));
  return async (processTracker) => {
    const processes = await processTracker.waitForExit(findLabChanges !== undefined);
    const leftovers = [
      ...processes.map(({ pid, command }) => `process ${pid} (${command})`),
      ...listMountsIn(realDirectory).flatMap((path) => (earlierMounts.includes(path) ? [] : [`mount ${path}`])),
      ...((await findLabChanges?.()) ?? []),
    ];
    addFingerprint('after', leftovers);
    if (leftovers.length > 0) hostLog.add({ type: 'left-behind', what: leftovers });
    const lostPaths = await findLostPaths?.();
    if (lostPaths !== undefined) {
      hostLog.add({ type: 'paths-lost', what: lostPaths });
      print(`warning: an equal-cost path has not returned after the run: ${lostPaths}`);
    }
    for (const change of findSysctlChanges?.() ?? []) {
      print(`warning: a container of the lab or another program changed the machine's ${change}`);
    }
  };
}

function listMountsIn(directory: string): readonly string[] {
  return parseMountinfo(readFileSync('/proc/self/mountinfo', 'utf8'))
    .map(({ mountPoint }) => mountPoint)
    .filter((path) => `${path}/`.startsWith(`${directory}/`));
}
