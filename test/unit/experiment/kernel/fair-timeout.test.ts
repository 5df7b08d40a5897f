import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFairTimeout } from '../../../../src/experiment/kernel/fair-timeout.ts';

const TIMEOUT_MS = 100;
const BUSY_LOOP = ['sh', '-c', 'while :; do :; done'];

describe('setFairTimeout', () => {
  const children: ChildProcess[] = [];
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  /** All processes share one CPU. */
  function start(...argv: readonly string[]): ChildProcess {
    const [, cpu] = /^Cpus_allowed_list:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'));
    children.push(spawn('taskset', ['--cpu-list', cpu, ...argv]));
    return children.at(-1);
  }

  const waitForTimeout = ({ pid }: ChildProcess, maxExtension = Infinity) =>
    new Promise((resolve) => setFairTimeout(pid, TIMEOUT_MS, () => resolve('expired'), maxExtension));

  it('expires for a process that sleeps, but not while it is suspended', async () => {
    const child = start('sleep', '600');
    child.kill('SIGSTOP');
    const timeout = waitForTimeout(child);
    assert.equal(await Promise.race([timeout, sleep(5 * TIMEOUT_MS, 'pending')]), 'pending');
    child.kill('SIGCONT');
    await timeout;
  });

  it('expires after the longest extension for a process that stays suspended', async () => {
    const child = start('sleep', '600');
    child.kill('SIGSTOP');
    await waitForTimeout(child, 2);
  });

  it('gives a process on a busy CPU the whole time @slow', async () => {
    const [child] = Array.from({ length: 5 }, () => start(...BUSY_LOOP));
    await waitForTimeout(child);
    const fields = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(' ');
    const cpuMs = 10 * (Number(fields[13]) + Number(fields[14]));
    assert.ok(cpuMs >= TIMEOUT_MS, `${cpuMs} ms`);
  });
});
