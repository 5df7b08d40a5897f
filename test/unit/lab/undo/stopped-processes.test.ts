import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { readProcess } from '../../../../src/base/linux/process/processes.ts';
import { resumeProcesses, setStopped } from '../../../../src/lab/undo/processes.ts';

describe('a process that two faults have stopped', () => {
  it('continues only when both have ended', async () => {
    const child = spawn('sleep', ['600']);
    try {
      const processes = [readProcess(child.pid)];
      const isStopped = () => readProcess(child.pid).state === 'T';
      const [first, second] = [{}, {}];
      for (const fault of [first, second]) setStopped(fault, processes, true);
      while (!isStopped()) await sleep(1);
      setStopped(first, processes, false);
      resumeProcesses({ do: 'go-on', processes, group: null });
      assert.equal(isStopped(), true);
      setStopped(second, processes, false);
      assert.equal(isStopped(), false);
    } finally {
      child.kill('SIGKILL');
    }
  });
});
