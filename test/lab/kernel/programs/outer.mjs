// Stands in for the CLI: starts a sandbox, forwards its messages, and exits with it. Tests kill this process or a
// descendant.
import { startSandbox } from '../../../../dist/experiment/kernel/start-sandbox.js';

const [kernel, clock, runDirectory, program, seed, stallAfterMs] = process.argv.slice(2);
console.log(JSON.stringify({ starting: kernel }));
const sandbox = await startSandbox({
  kernel,
  clock,
  seed: Number(seed ?? 1),
  runDirectory,
  module: kernel === 'host' ? `${runDirectory}/${program}` : `/run-dir/${program}`,
  args: [],
  memoryMb: 1024,
  stallAfterMs: Number(stallAfterMs ?? 60_000),
});
console.log(JSON.stringify({ sandbox: sandbox.pid }));
sandbox.onLine((line) => console.log(line));
const exit = await sandbox.exited;
console.log(JSON.stringify({ exit }));
