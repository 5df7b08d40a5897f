import { spawnSync } from 'node:child_process';
import { chainBenchmark } from './chain.ts';
import { createMeasurement, median, type Benchmark, type Measurement } from './benchmark.ts';

const ROUNDS = 3;
const SIZES = [10, 100];

/** Compares start and stop times with Mininet's linear topology (hosts behind a line of switches). It needs `mn`. */
export const mininetBenchmark: Benchmark = {
  name: 'mininet',
  skip() {
    const found = spawnSync('mn', ['--version'], { stdio: 'ignore' }).error === undefined;
    return found ? chainBenchmark.skip?.() : 'mininet is not installed';
  },
  async run() {
    const measurements = await chainBenchmark.run();
    return SIZES.flatMap((n): Measurement[] => {
      const chaosResult = measurements.find(({ name }) => name === `chain of ${n} bare nodes, up and down`);
      if (chaosResult === undefined) return [];
      const times = Array.from({ length: ROUNDS }, () => {
        const started = performance.now();
        const argv = ['--topo', `linear,${n}`, '--switch', 'lxbr', '--controller', 'none', '--test', 'none'];
        const { status, stderr } = spawnSync('mn', argv, { encoding: 'utf8' });
        if (status !== 0) throw new Error(`mn: ${stderr}`);
        return performance.now() - started;
      });
      const against = { name: `mn --topo linear,${n}`, value: median(times) };
      return [
        createMeasurement(
          `chain of ${n} bare nodes, up and down, compared with mininet`,
          chaosResult.value,
          'ms',
          against,
        ),
      ];
    });
  },
};
