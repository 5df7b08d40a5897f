import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import {
  readArgv,
  handlesSignal,
  processesSharingNetns,
  processesInNetns,
  isSuspended,
} from '../../../../../src/base/linux/process/processes.ts';

describe('process information from /proc', () => {
  it('returns the arguments of a running process, and none after it exits', async () => {
    // `cat` blocks on its standard input.
    const child = spawn('cat', ['-', '/a b', '']);
    try {
      // The kernel reports the new program before it has stored the arguments.
      while (readArgv(child.pid ?? 0).length === 0) await new Promise(setImmediate);
      assert.deepEqual(readArgv(child.pid ?? 0), ['cat', '-', '/a b', '']);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    assert.deepEqual(readArgv(child.pid ?? 0), []);
  });

  it('distinguishes a stopped process from a sleeping one', async () => {
    const child = spawn('sleep', ['60']);
    const pid = child.pid ?? 0;
    try {
      await once(child, 'spawn');
      assert.equal(isSuspended(pid), false);
      child.kill('SIGSTOP');
      while (!isSuspended(pid)) await new Promise(setImmediate);
      child.kill('SIGCONT');
      while (isSuspended(pid)) await new Promise(setImmediate);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    assert.equal(isSuspended(pid), false);
  });

  it('finds the processes in a network namespace by pid or by descriptor', async () => {
    const child = spawn('sleep', ['60']);
    const fd = openSync('/proc/self/ns/net', 'r');
    try {
      await once(child, 'spawn');
      for (const found of [processesSharingNetns(process.pid), processesInNetns(fd)]) {
        const pids = found.map(({ pid }) => pid);
        assert.ok(pids.includes(child.pid ?? 0) && !pids.includes(process.pid));
      }
    } finally {
      closeSync(fd);
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    assert.throws(() => processesSharingNetns(child.pid ?? 0), { code: 'ENOENT' });
  });
});

describe('handlesSignal', () => {
  it('detects which signals have a handler', async () => {
    const program = "process.on('SIGUSR2', () => undefined); console.log('ready'); setInterval(() => undefined, 1000);";
    const child = spawn(process.execPath, ['-e', program], { stdio: ['ignore', 'pipe', 'ignore'] });
    try {
      await once(child.stdout, 'data');
      assert.equal(handlesSignal(child.pid, 'SIGUSR2'), true);
      assert.equal(handlesSignal(child.pid, 'SIGHUP'), false);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    assert.equal(handlesSignal(child.pid, 'SIGUSR2'), false);
  });
});
