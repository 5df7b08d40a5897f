import { readActiveRun } from './active-runs.ts';
import { cleanUpAbandonedRun } from './clean-up-abandoned.ts';

/**
 * Runs `watchdog-main.js <run file>`. Waits until its standard input closes, on purpose or because the parent died, and
 * then cleans up the run. Prints one line when it is ready, and one with the result. It runs in a separate session, so
 * it survives the end of the terminal session.
 */
async function main(): Promise<void> {
  const [, , file = ''] = process.argv;
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => undefined);
  // The reader may be gone.
  process.stdout.on('error', () => undefined);
  const stdinClosed = new Promise<void>((resolve) => {
    for (const event of ['end', 'close', 'error']) process.stdin.once(event, () => resolve());
    process.stdin.resume();
  });
  process.stdout.write('{"type":"ready"}\n');
  await stdinClosed;
  const run = readActiveRun(file);
  if (run === undefined) return;
  const result = await cleanUpAbandonedRun(file, run, 'watchdog');
  process.stdout.write(`${JSON.stringify({ type: 'undone', ...result })}\n`);
}

await main();
