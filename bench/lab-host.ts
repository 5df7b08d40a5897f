import { assertPassed, SshTestbed, findTestbedProblem } from '../test/lab/remote/ssh-testbed.ts';
import { createMeasurement, median, type Benchmark, type Measurement } from './benchmark.ts';

const ROUNDS = 5;

/** Measures the overhead of `--on` with an sshd on the loopback interface, alternating with the same local run. */
export const labHostBenchmark: Benchmark = {
  name: 'lab-host',
  skip: findTestbedProblem,
  async run() {
    const host = await SshTestbed.start();
    const seconds = async (command: string): Promise<number> => {
      const started = performance.now();
      assertPassed(await host.chaos(command));
      return (performance.now() - started) / 1000;
    };
    try {
      const measurements: Measurement[] = [];
      for (const scenario of ['two-nodes', 'flaky-wan']) {
        const [local, remote]: [number[], number[]] = [[], []];
        for (let round = 0; round < ROUNDS; round++) {
          local.push(await seconds(`run ${scenario}`));
          remote.push(await seconds(`run ${scenario} --on labhost`));
        }
        measurements.push(
          createMeasurement(`${scenario} --on`, median(remote), 's', {
            name: 'local run',
            value: median(local),
          }),
        );
      }
      return measurements;
    } finally {
      await host.remove();
    }
  },
};
