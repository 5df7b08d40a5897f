import { createRandomStream, uniform } from '../../../../src/plugins/fault/random.ts';
import { createNoiseSources } from '../../results/history/noise-sources.ts';
import { assertRateAtMost, countTrials, SEED } from '../../simulated-rate.ts';
import { routedLab, runModeledReview } from './modeled-review.ts';

describe('the error rate of a review in simulations @slow', () => {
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
      const scenarios = Array.from({ length: scenarioCount }, (_, i) => ({
        label: `s${i}`,
        source: { name: 'mine', about: `s${i}` },
      }));
      await assertRateAtMost(0.05, countTrials(better === 'neither' ? 100 : 10), async () => {
        const labs = { old: createLab(missingRatio), new: createLab(0) };
        return (await runModeledReview(labs, { scenarios, kinds: [] })).report.outcome === 'fail';
      });
    });
  }

  // A measure with two equally likely values is the worst case for a prediction, and further ones offer more choice.
  it('fails at most 5 % of reviews of equal labs whose results are like coin flips', async () => {
    const random = createRandomStream(SEED, 'coin');
    const lab = measuring(() => (uniform(random) < 0.5 ? 1 : 30), 4);
    await assertRateAtMost(0.05, countTrials(10), async () => (await review(lab, lab, 8)).outcome === 'fail');
  });

  it('fails at most 5 % of reviews of equal labs whose routes are like coin flips', async () => {
    const lab = routedLab((seed) => uniform(createRandomStream(seed, SEED, 'path')) < 0.5);
    let seed = 0;
    await assertRateAtMost(0.05, countTrials(20), async () => {
      const options = { kinds: ['black-hole'], moments: 1, seeds: { old: ++seed, new: ++seed } };
      return (await runModeledReview({ old: lab, new: lab }, options)).report.outcome === 'fail';
    });
  });

  it('misses at most 5 % of the changes that make an outage of 30 to 40 s longer by 15 s', async () => {
    const random = createRandomStream(SEED, 'phase');
    const [before, after] = [30, 45].map((least) => measuring(() => least + 10 * uniform(random), 1));
    await assertRateAtMost(0.05, countTrials(30), async () => (await review(before, after, 1)).outcome !== 'fail');
  });
});

function measuring(getValue: () => number, count: number) {
  const createMeasure = (_, i) => ({ name: `m${i}`, unit: 's', notes: [], better: 'neither', value: getValue() });
  return {
    report: (_failures, name) => ({ measures: Array.from({ length: name === 'mine' ? count : 0 }, createMeasure) }),
  };
}

async function review(before, after, scenarioCount: number) {
  const scenarios = Array.from({ length: scenarioCount }, (_, i) => ({
    label: `s${i}`,
    source: { name: 'mine', about: `s${i}` },
  }));
  return (await runModeledReview({ old: before, new: after }, { scenarios, kinds: [] })).report;
}
