import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { createMeasurement, median, type Benchmark } from './benchmark.ts';

const main = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));
const ROUNDS = 15;

function measureStartMs(argv: readonly string[]): number {
  const started = performance.now();
  spawnSync(process.execPath, argv, { stdio: 'ignore' });
  return performance.now() - started;
}

/** Compares the response time of quick commands with the startup time of Node, in alternating rounds. */
export const startUpBenchmark: Benchmark = {
  name: 'start-up',
  run() {
    const kinds = {
      node: ['-e', '0'],
      version: [main, '--version'],
      help: [main, '--help'],
      validate: [main, 'validate', fileURLToPath(new URL('../scenarios', import.meta.url))],
    };
    const times: Record<keyof typeof kinds, number[]> = {
      node: [],
      version: [],
      help: [],
      validate: [],
    };
    for (let round = 0; round < ROUNDS; round++) {
      for (const kind of Object.keys(kinds) as (keyof typeof kinds)[]) {
        times[kind].push(measureStartMs(kinds[kind]));
      }
    }
    const node = { name: 'node -e 0', value: median(times.node) };
    return Promise.resolve([
      createMeasurement('chaos --version', median(times.version), 'ms', node),
      createMeasurement('chaos --help', median(times.help), 'ms', node),
      createMeasurement('chaos validate scenarios/', median(times.validate), 'ms', node),
    ]);
  },
};
