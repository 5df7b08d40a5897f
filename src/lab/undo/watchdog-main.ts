import { readActiveRun } from './active-runs.ts';
import { cleanUpAbandonedRun } from './clean-up-abandoned.ts';

/**
 * The entry point of the watchdog process: `watchdog-main.js <run file>`. It waits until its standard input closes,
 * which happens when the parent closes it or dies, and then cleans up the run. It prints one JSON line when it is
 * ready, and one with the result. The watchdog runs in a separate session, so it survives when the terminal closes.
 */
async function main(): Promise<void> {
  const [, , file = ''] = process.argv;
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.on(signal, () => undefined);
  // Ignore write errors, because the parent process may be gone.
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
// An undo step that has timed out can still hold a connection.
process.stdout.write('', () => process.exit());
