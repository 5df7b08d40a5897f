import { join } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { setFairTimeout } from '../../../experiment/kernel/fair-timeout.ts';
import type { Sandbox } from '../../../experiment/kernel/sandbox.ts';
import type { EngineMessage } from '../../../model/events/engine-message.ts';
import type { Caller } from '../caller.ts';
import { startEngine } from '../engine/start-engine.ts';
import { readRunFile } from '../directory/run-directory.ts';
import { removeLab, writeOwnerRecord } from './lab-directory.ts';
import { LabSocketRelay } from './relay.ts';

/** The time that a lab gets to shut down before it is killed. Each container takes about a second to stop. */
const SHUTDOWN_GRACE_MS = 60_000;

/** Starts the lab in `directory` and keeps it running until it is asked to stop. Then removes the directory. */
export async function runLabUntilStopped(directory: string, caller: Caller, onReady: () => void): Promise<void> {
  const startedAt = new Date().toISOString();
  writeOwnerRecord(directory, startedAt);
  try {
    await superviseLab(directory, caller, onReady);
  } catch (error) {
    // The directory stays, so that `chaos lab list` can show the failure.
    writeOwnerRecord(directory, startedAt, errorMessage(error));
    throw error;
  }
}

async function superviseLab(directory: string, caller: Caller, onReady: () => void): Promise<void> {
  const { environment, interrupts, log } = caller;
  const run = readRunFile(directory);
  const program = { module: 'experiment/engine/lab-main.js', stallAfterMs: Infinity };
  await using engine = await startEngine({ directory, run }, program, environment);
  const { sandbox } = engine;
  using _listener = stopOnInterrupt(sandbox, caller);
  const relay = run.kernel === 'embedded' ? new LabSocketRelay(sandbox) : undefined;
  const state = { ready: false };
  const markReady = (): void => {
    state.ready = true;
    onReady();
  };
  sandbox.onLine((line) => {
    const message = JSON.parse(line) as EngineMessage;
    if (message.type === 'progress') log(`  ${message.text}`);
    relay?.handleMessage(message);
    if (message.type === 'event' && message.event.type === 'ready') {
      if (relay === undefined) markReady();
      else relay.listen(join(directory, 'control.sock')).then(markReady, () => sandbox.kill());
    }
  });
  const exit = await sandbox.exited;
  for (const failure of (await engine.end()).failures) log(`cleanup failed: ${failure}`);
  const output = sandbox.getRecentOutput().trim();
  if (!state.ready && interrupts.receivedSignal === undefined) {
    throw new ChaosError('lab-failed', `the lab failed to start: ${output}`, {
      hint: `see the logs in ${join(directory, 'logs')}`,
    });
  }
  if (exit.code !== 0 && interrupts.receivedSignal === undefined) {
    const status = exit.signal ?? `exit code ${String(exit.code)}`;
    throw new ChaosError('lab-failed', `the lab stopped unexpectedly (${status}) ${output}`.trimEnd());
  }
  removeLab(directory);
}

/** The first signal requests a stop with a grace period. The second one kills the lab. */
function stopOnInterrupt(sandbox: Sandbox, { interrupts, log }: Caller): Disposable {
  const stack = new DisposableStack();
  stack.use(
    interrupts.listen({
      onFirstInterrupt: () => {
        log('stopping the lab (press Ctrl-C again to kill it)');
        sandbox.send('interrupt');
        stack.use(setFairTimeout(sandbox.pid, SHUTDOWN_GRACE_MS, () => sandbox.kill()));
      },
      onSecondInterrupt: () => sandbox.kill(),
    }),
  );
  return stack;
}
