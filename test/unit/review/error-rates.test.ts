import { createNoiseSources } from '../history/noise-sources.ts';
import { assertRateAtMost, countTrials, SEED } from '../simulated-rate.ts';
import { runModeledReview } from './modeled-review.ts';

describe('the error rate of a review in simulations', () => {
  for (const [scenarioCount, measureCount, better, missingRatio] of [
    [1, 50, 'neither', 0],
    [1, 50, 'lower', 0.3],
    [10, 8, 'lower', 0],
  ] as const) {
    const design = `${scenarioCount} × ${measureCount} measures, better: ${better}, ${100 * missingRatio} % of the old values missing`;
    it(`fails at most 5 % of reviews of equal labs: ${design}`, async () => {
      const { exponential } = createNoiseSources(SEED);
      const createLab = (ratio: number) => ({
        report: (_failures, name) => ({
          measures: Array.from({ length: name === 'mine' ? measureCount : 0 }, (_, i) => {
            const isMissing = Math.exp(-1 - exponential()) < ratio;
            // The spread of the measures ranges from 10 % to 100 % of their mean.
            const value = 1 + (exponential() * (1 + (i % 10))) / 10;
            return { name: `m${i}`, unit: 's', notes: [], better, value, ...(isMissing && { status: 'unknown' }) };
          }),
        }),
      });
      const scenarios = Array.from({ length: scenarioCount }, (_, i) => ({ label: `s${i}`, source: { name: 'mine' } }));
      await assertRateAtMost(0.05, countTrials(better === 'neither' ? 100 : 10), async () => {
        const labs = { old: createLab(missingRatio), new: createLab(0) };
        return (await runModeledReview(labs, { scenarios, kinds: [] })).report.outcome === 'fail';
      });
    });
  }
});
