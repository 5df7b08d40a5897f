import assert from 'node:assert/strict';
import { generateBursts } from '../../../../../src/plugins/fault/impair/burst.ts';
import { createRandomStream } from '../../../../../src/plugins/fault/random.ts';

const span = { fromNs: 0, toNs: 1000e9 };
const model = { mean: 0.3, lengthNs: 200e6 };

describe('generateBursts', () => {
  const bursts = generateBursts(model, span, createRandomStream(1, 'burst'));
  const lengths = bursts.map(({ fromNs, toNs }) => toNs - fromNs);
  const total = lengths.reduce((a, b) => a + b, 0);

  it('covers the configured fraction of the time', () => {
    // With 1500 bursts, the standard error of the fraction is sqrt(2 * 0.3 * 0.7 * 0.14 / 1000) = 0.0077.
    assert.ok(Math.abs(total / span.toNs - 0.3) < 4 * 0.0077, String(total / span.toNs));
  });

  it('draws exponential lengths, whose mean and standard deviation equal the configured length', () => {
    const mean = total / lengths.length;
    const sd = Math.sqrt(lengths.reduce((sum, x) => sum + (x - mean) ** 2, 0) / lengths.length);
    const standardError = model.lengthNs / Math.sqrt(lengths.length);
    assert.ok(Math.abs(mean - model.lengthNs) < 4 * standardError, String(mean));
    assert.ok(Math.abs(sd - model.lengthNs) < 6 * standardError, String(sd));
  });

  it('returns sorted bursts in whole nanoseconds', () => {
    let previousEndNs = 0;
    for (const { fromNs, toNs } of bursts) {
      assert.ok(Number.isInteger(fromNs) && Number.isInteger(toNs) && fromNs >= previousEndNs && toNs > fromNs);
      previousEndNs = toNs;
    }
  });

  it('starts inside a burst with the configured probability', () => {
    const short = { fromNs: 0, toNs: 1000 };
    const hits = Array.from({ length: 2000 }, (_, i) => i).filter(
      (i) => generateBursts(model, short, createRandomStream(i, 'begin')).length > 0,
    ).length;
    assert.ok(Math.abs(hits / 2000 - 0.3) < 4 * Math.sqrt((0.3 * 0.7) / 2000), String(hits));
  });

  it('returns no bursts for 0 %, and the whole span for 100 %', () => {
    assert.deepEqual(generateBursts({ ...model, mean: 0 }, span, createRandomStream(1)), []);
    assert.deepEqual(generateBursts({ ...model, mean: 1 }, span, createRandomStream(1)), [span]);
  });
});
