import assert from 'node:assert/strict';
import { runInEmbeddedKernel } from './run-in-embedded-kernel.ts';

interface NetemResult {
  readonly sent: number;
  readonly received: number;
  readonly corrupted: number;
  readonly meanNs: number;
  readonly autocorrelation: number;
}

describe('netem with the encoded options', () => {
  let results: ReadonlyMap<string, unknown>;
  before(async () => {
    results = await runInEmbeddedKernel('measure-netem.ts');
  });
  const resultFor = (name: string): NetemResult => results.get(name) as NetemResult;

  /** Returns the netem options that tc printed for a case, without `limit` and `ecn`. */
  const options = (name: string): unknown => {
    const [first] = results.get(`read ${name}`) as { options: Record<string, unknown> }[];
    const { limit: _, ecn: __, ...rest } = first?.options ?? {};
    return rest;
  };
  const assertNear = (actual: number, expected: number, relative: number): void => {
    assert.ok(
      Math.abs(actual / expected - 1) < relative,
      `expected ${String(actual)} to be close to ${String(expected)}`,
    );
  };

  it('matches the tc output and keeps nothing from the previous change', () => {
    const rate = (bytes: number): unknown => ({
      rate: bytes,
      packetoverhead: 0,
      cellsize: 0,
      celloverhead: 0,
    });
    const delay = (seconds: number, jitter = 0): unknown => ({
      delay: seconds,
      jitter,
      correlation: 0,
    });
    const hitlessRate = rate(1_250_000_000);
    assert.deepEqual(options('neutral'), { gap: 0 });
    // The tc output is rounded down to whole microseconds.
    assert.deepEqual(options('delay'), { delay: delay(0.010499), rate: hitlessRate, gap: 0 });
    assert.deepEqual(options('jitter'), { delay: delay(0.02, 0.005), rate: hitlessRate, gap: 0 });
    const gemodel = { p: 0.02, r: 0.25, '1-h': 0.75, '1-k': 0.125 };
    assert.deepEqual(options('gemodel'), { 'loss-gemodel': gemodel, gap: 0 });
    const states = { p13: 0.02, p31: 0.2, p32: 0.1, p23: 0.3, p14: 0.01 };
    assert.deepEqual(options('four-state'), { 'loss-state': states, gap: 0 });
    assert.deepEqual(options('others'), {
      delay: delay(0.001),
      reorder: { reorder: 0.25, correlation: 0 },
      corrupt: { corrupt: 0.1, correlation: 0 },
      rate: rate(1_000_000),
      slot: { 'min-delay': 0.001, 'max-delay': 0.002, packets: 0, bytes: 0 },
      gap: 5,
    });
    assert.deepEqual(options('neutral again'), { gap: 0 });
  });

  it('delays every frame by the configured time without loss', () => {
    assert.equal(resultFor('neutral').received, 200);
    assert.ok(resultFor('neutral').meanNs < 20_000);
    assertNear(resultFor('delay 20ms').meanNs, 20e6, 0.001);
    assert.equal(resultFor('delay 20ms').received, 500);
  });

  it('corrupts and reorders the configured fraction of frames', () => {
    // Only 96 of a frame's 114 bytes are checked.
    const { corrupted, sent } = resultFor('corrupt');
    assert.ok(Math.abs(corrupted / sent - (0.1 * 96) / 114) < 5 * Math.sqrt(0.08 / sent), String(corrupted));
    // A reordered frame skips the 10 ms delay, so the mean delay gives the fraction of such frames.
    const reorderedRatio = 1 - resultFor('reorder').meanNs / 10e6;
    assert.ok(Math.abs(reorderedRatio - 0.2) < 5 * Math.sqrt(0.16 / 2000), String(reorderedRatio));
    assert.equal(resultFor('reorder').received, 2000);
  });

  it('ignores delay correlation, which is why impair rejects it', () => {
    assert.ok(Math.abs(resultFor('correlation 90%').autocorrelation) < 5 / Math.sqrt(4000));
  });
});
