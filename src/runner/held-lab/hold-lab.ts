import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError, messageOf } from '../../errors.ts';
import type { Sandbox } from '../../kernel/sandbox.ts';
import type { EngineMessage } from '../../record/engine-message.ts';
import type { Caller } from '../caller.ts';
import { startEngine } from '../engine/start-engine.ts';
import { readRunFile } from '../run-directory.ts';
import { removeLab, type Holder } from './lab-directory.ts';
import { Relay } from './relay.ts';

/** containers take a second each */
const GRACE_MS = 60_000;

/** Bring the lab in `directory` up and stay until it is told to end; then its directory is removed. */
export async function holdLab(
  directory: string,
  caller: Caller,
  onReady: () => void,
): Promise<void> {
  const holder: Holder = { pid: process.pid, startedAt: new Date().toISOString(), failure: null };
  writeHolder(directory, holder);
  try {
    await hold(directory, caller, onReady);
  } catch (error) {
    // its directory stays: `lab list` says what became of it
    writeHolder(directory, { ...holder, failure: messageOf(error) });
    throw error;
  }
}

function writeHolder(directory: string, holder: Holder): void {
  writeFileSync(join(directory, 'holder.json'), JSON.stringify(holder));
}

async function hold(directory: string, caller: Caller, onReady: () => void): Promise<void> {
  const { environment, interrupts, say } = caller;
  const run = readRunFile(directory);
  const program = { module: 'engine/lab-main.js', stallAfterMs: Infinity };
  await using engine = await startEngine({ directory, run }, program, environment);
  const { sandbox } = engine;
  const stop = endOnInterrupt(sandbox, caller);
  const relay = run.kernel === 'embedded' ? new Relay(sandbox) : undefined;
  const seen = { ready: false };
  const ready = (): void => {
    seen.ready = true;
    onReady();
  };
  sandbox.onLine((line) => {
    const message = JSON.parse(line) as EngineMessage;
    if (message.type === 'progress') say(`  ${message.text}`);
    relay?.hear(message);
    if (message.type === 'event' && message.event.type === 'ready') {
      if (relay === undefined) ready();
      else relay.listen(join(directory, 'control.sock')).then(ready, () => sandbox.kill());
    }
  });
  const exit = await sandbox.exited;
  for (const failure of (await engine.end()).failures) say(`cleanup failed: ${failure}`);
  stop();
  const output = sandbox.output().trim();
  if (!seen.ready && interrupts.seen === undefined) {
    throw new ChaosError('lab-failed', `the lab failed to start: ${output}`, {
      hint: `see the logs in ${join(directory, 'logs')}`,
    });
  }
  if (exit.code !== 0 && interrupts.seen === undefined) {
    const how = exit.signal ?? `exit code ${String(exit.code)}`;
    throw new ChaosError('lab-failed', `the lab stopped unexpectedly (${how}) ${output}`.trimEnd());
  }
  removeLab(directory);
}

/** The first signal asks, then there is a grace; the second one kills. */
function endOnInterrupt(sandbox: Sandbox, { interrupts, say }: Caller): () => void {
  let grace: NodeJS.Timeout | undefined;
  const stopListening = interrupts.listen({
    first: () => {
      say('stopping the lab (press Ctrl-C again to kill it)');
      sandbox.send('interrupt');
      grace = setTimeout(() => sandbox.kill(), GRACE_MS);
    },
    second: () => sandbox.kill(),
  });
  return () => {
    clearTimeout(grace);
    stopListening();
  };
}
