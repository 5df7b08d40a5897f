import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { collectCommandResult } from '../../../../src/base/linux/process/spawn.ts';
import { readArgv, readProcess } from '../../../../src/base/linux/process/processes.ts';
import { executeUndo } from '../../../../src/lab/undo/execute.ts';
import { startPrograms } from '../../../../src/lab/undo/programs.ts';
import { saveProgram } from '../../../../src/lab/undo/saved-program.ts';
import { RestartTracker } from '../../../../src/lab/undo/restart-tracker.ts';

/** A fake node that uses this machine's network namespace. */
const node = {
  name: 'srv',
  initPid: null,
  inNet: (body) => body(),
  exec: (argv, options) => collectCommandResult(spawn(argv[0], argv.slice(1)), argv, options),
};

describe('startPrograms', () => {
  it('restores the arguments, environment and directory, and skips a running program', async () => {
    const env = { PATH: process.env.PATH, WORDS: "it's a $test" };
    // Use a duration that no other sleep process on this machine has.
    const argv = ['sleep', `98.${process.pid}`];
    const child = spawn(argv[0], argv.slice(1), { env, cwd: '/usr' });
    while (readArgv(child.pid)[0] !== 'sleep') await wait(5);
    const saved = saveProgram(readProcess(child.pid), null);
    const action = { do: 'start-programs', node: { name: 'srv', init: null }, programs: [saved] };
    assert.match(await startPrograms(action, node), new RegExp(`sleep \\(pid ${child.pid}\\) is running`));
    child.kill('SIGKILL');
    await once(child, 'exit');
    const message = await startPrograms(action, node);
    const pid = Number(/pid (\d+)\) is running again/.exec(message)[1]);
    try {
      assert.notEqual(pid, child.pid);
      assert.deepEqual(readArgv(pid), argv);
      assert.equal(readlinkSync(`/proc/${pid}/cwd`), '/usr');
      assert.match(readFileSync(`/proc/${pid}/environ`, 'utf8'), /WORDS=it's a \$test\0/);
    } finally {
      process.kill(pid, 'SIGKILL');
    }
  });

  it('restarts a script under its original process name', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const script = join(directory, 'a-script-with-a-name');
    writeFileSync(script, '#!/bin/sh -e\nsleep 95\n', { mode: 0o755 });
    const program = {
      command: 'a-script-with-a',
      argv: ['/bin/sh', '-e', script],
      env: [],
      directory: '/',
    };
    const action = { do: 'start-programs', node: { name: 'srv', init: null }, programs: [program] };
    try {
      const message = await startPrograms(action, node);
      const pid = Number(/a-script-with-a \(pid (\d+)\) is running again/.exec(message)[1]);
      const name = readFileSync(`/proc/${pid}/comm`, 'utf8');
      process.kill(-pid, 'SIGKILL');
      assert.equal(name, 'a-script-with-a\n');
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it('fails if the program exits immediately @slow', async () => {
    const exiting = { command: 'false', argv: ['false'], env: [], directory: '/' };
    const action = { do: 'start-programs', node: { name: 'srv', init: null }, programs: [exiting] };
    await assert.rejects(startPrograms(action, node), /srv: false failed to restart/);
  });

  describe('with a program that exits after its restart', () => {
    const program = {
      command: 'sleep',
      argv: ['sleep', `97.${process.pid}`],
      env: [],
      directory: '/',
    };
    const nodeRef = { name: 'srv', init: null };
    const action = { do: 'start-programs', node: nodeRef, programs: [program] };
    const context = { engine: null, node: () => Promise.resolve(node) };

    /** Restarts the program with an undo action, and then kills it. */
    async function restartAndKill(): Promise<RestartTracker> {
      const tracker = new RestartTracker(context);
      const message = await executeUndo(action, context);
      await tracker.track(action);
      process.kill(Number(/pid (\d+)\) is running again/.exec(message)[1]), 'SIGKILL');
      return tracker;
    }

    it('restarts it even if it was still visible a moment ago', async () => {
      for (let i = 0; i < 5; i++) await restartAndKill();
    });

    it('reports the exit', async () => {
      const tracker = await restartAndKill();
      assert.deepEqual(
        (await tracker.findExited()).map(({ message }) => message),
        ['srv: sleep was restarted but is no longer running'],
      );
      assert.deepEqual(await tracker.findExited(), [], 'reported only once');
    });

    it('does not report it if a fault terminated it permanently', async () => {
      const tracker = await restartAndKill();
      await tracker.track({ do: 'nothing', ended: [{ node: 'srv', name: 'sleep' }] });
      assert.deepEqual(await tracker.findExited(), []);
    });

    it('does not report it after its node has rebooted', async () => {
      const tracker = await restartAndKill();
      await tracker.track({ do: 'turn-on', node: 'srv' });
      assert.deepEqual(await tracker.findExited(), []);
    });
  });
});
