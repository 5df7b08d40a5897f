import { passed, Rack, whyNoRack } from '../test/lab/remote/rack.ts';
import { figure, median, type Benchmark, type Figure } from './benchmark.ts';

const ROUNDS = 5;

/** What `--on` adds to a run, by an sshd on the loopback; in turns with the same run at home. */
export const labHost: Benchmark = {
  name: 'lab-host',
  skip: whyNoRack,
  async run() {
    const rack = await Rack.start();
    const seconds = async (words: string): Promise<number> => {
      const started = performance.now();
      passed(await rack.chaos(words));
      return (performance.now() - started) / 1000;
    };
    try {
      const figures: Figure[] = [];
      for (const scenario of ['two-nodes', 'flaky-wan']) {
        const [home, there]: [number[], number[]] = [[], []];
        for (let round = 0; round < ROUNDS; round++) {
          home.push(await seconds(`run ${scenario}`));
          there.push(await seconds(`run ${scenario} --on labhost`));
        }
        figures.push(
          figure(`${scenario} --on`, median(there), 's', {
            name: 'local run',
            value: median(home),
          }),
        );
      }
      return figures;
    } finally {
      await rack.remove();
    }
  },
};
