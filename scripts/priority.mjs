/**
 * Manages a cgroup whose processes get CPU priority. `nice` is not enough, because Linux shares the CPU between
 * sessions (autogroup in sched(7)), and every run has its own sessions.
 */
import { existsSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * The weight is sixteen times that of a session. Cgroup v1 has one hierarchy per controller, and v2 has a single one.
 */
const { root, file, weight } = existsSync('/sys/fs/cgroup/cpu')
  ? { root: '/sys/fs/cgroup/cpu', file: 'cpu.shares', weight: '16384' }
  : { root: '/sys/fs/cgroup', file: 'cpu.weight', weight: '1600' };

/** Passes the path of the cgroup to mocha's workers. */
const VARIABLE = 'CHAOS_TESTS_PRIORITY';
/** Interrupted runs need time to stop their labs. */
const REMOVE_TIMEOUT_MS = 20_000;

/** @returns whether the cgroup was created, which needs root and does not work in every container */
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

// Each mocha worker loads this file first (`require`) and joins the cgroup. Its child processes inherit it.
if (process.env.MOCHA_WORKER_ID !== undefined) {
  writeFileSync(join(process.env[VARIABLE], 'cgroup.procs'), String(process.pid));
}
