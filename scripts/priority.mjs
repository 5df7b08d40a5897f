/**
 * A control group whose processes get the processor before others do. `nice` does not do that: Linux gives each session its
 * share (sched(7), autogroup), and every run has sessions of its own.
 */
import { existsSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Sixteen times what a session gets. Of version 1 there is a hierarchy for each controller, of version 2 one for all. */
const {
  root,
  file,
  share: weight,
} = existsSync('/sys/fs/cgroup/cpu')
  ? { root: '/sys/fs/cgroup/cpu', file: 'cpu.shares', share: '16384' }
  : { root: '/sys/fs/cgroup', file: 'cpu.weight', share: '1600' };

/** where the group is, for the processes that mocha starts */
const VARIABLE = 'CHAOS_TESTS_PRIORITY';
/** Runs that were interrupted take their labs down first. */
const REMOVE_TIMEOUT_MS = 20_000;

/** @returns whether there is such a group: it takes root, and not every container has control groups of its own */
export async function createPriorityGroup() {
  try {
    process.env[VARIABLE] = mkdtempSync(join(root, 'lab-tests-'));
    writeFileSync(join(process.env[VARIABLE], file), weight, { flag: 'r+' });
    return true;
  } catch {
    await removePriorityGroup();
    return false;
  }
}

export async function removePriorityGroup() {
  const group = process.env[VARIABLE] ?? '';
  for (let waitedMs = 0; existsSync(group) && waitedMs < REMOVE_TIMEOUT_MS; waitedMs += 100) {
    try {
      rmdirSync(group);
    } catch {
      await sleep(100);
    }
  }
}

// a worker of mocha, which loads this file first (`require`): whatever it starts stays in the group
if (process.env.MOCHA_WORKER_ID !== undefined) {
  writeFileSync(join(process.env[VARIABLE], 'cgroup.procs'), String(process.pid));
}
