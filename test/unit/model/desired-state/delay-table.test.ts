import assert from 'node:assert/strict';
import { buildDelayTable, TABLE_LENGTH, TABLE_SCALE } from '../../../../src/model/desired-state/delay-table.ts';
import type { JitterPart } from '../../../../src/model/desired-state/delay-table.ts';

/** Returns the mean, standard deviation and third central moment of the delays from a table, in nanoseconds. */
function moments(parts: readonly JitterPart[]): { mean: number; sd: number; third: number } {
  const { jitterNs, table } = buildDelayTable(parts);
  const delays = [...table].map((t) => (t / TABLE_SCALE) * jitterNs);
  const mean = delays.reduce((a, b) => a + b, 0) / delays.length;
  const central = (power: number): number => delays.reduce((sum, x) => sum + (x - mean) ** power, 0) / delays.length;
  return { mean, sd: Math.sqrt(central(2)), third: central(3) };
}

function assertNear(actual: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(actual - expected) <= tolerance, `expected ${String(actual)} to be close to ${String(expected)}`);
}

describe('buildDelayTable', () => {
  it('matches the first, middle and last entries of the iproute2 6.1 tables', () => {
    const tableFor = (distribution: JitterPart['distribution']): Int16Array =>
      buildDelayTable([{ jitterNs: TABLE_SCALE * 1000, distribution }]).table;
    const expected: readonly [JitterPart['distribution'], readonly number[]][] = [
      ['normal', [-32768, -28307, -26871, -5, 5, 26164, 27159, 28858]],
      ['pareto', [-5461, -5460, -5460, -2625, -2620, 32767, 32767, 32767]],
      ['paretonormal', [-12305, -11171, -10812, -1970, -1963, 31116, 31365, 31789]],
    ];
    for (const [distribution, entries] of expected) {
      const table = tableFor(distribution);
      for (const [i, k] of [0, 1, 2, 2047, 2049, 4093, 4094, 4095].entries()) {
        assertNear(table[k] ?? NaN, entries[i] ?? NaN, 1);
      }
    }
  });

  it('uses the jitter as the half-range for uniform and as the standard deviation for normal', () => {
    const uniform = moments([{ jitterNs: 5e6, distribution: 'uniform' }]);
    assertNear(uniform.mean, 0, 1000);
    assertNear(uniform.sd, 5e6 / Math.sqrt(3), 5000);
    const normal = moments([{ jitterNs: 5e6, distribution: 'normal' }]);
    assertNear(normal.mean, 0, 5000);
    assertNear(normal.sd, 5e6, 25_000);
  });

  it('preserves the moments of a sum of jitters', () => {
    const parts: JitterPart[] = [
      { jitterNs: 3e6, distribution: 'uniform' },
      { jitterNs: 2e6, distribution: 'pareto' },
      { jitterNs: 4e6, distribution: 'normal' },
    ];
    const sum = moments(parts);
    const partMoments = parts.map((part) => moments([part]));
    const total = (select: (m: (typeof partMoments)[number]) => number): number =>
      partMoments.reduce((all, m) => all + select(m), 0);
    const sd = Math.sqrt(total((m) => m.sd ** 2));
    assertNear(
      sum.mean,
      total((m) => m.mean),
      sd / 200,
    );
    assertNear(sum.sd, sd, sd / 100);
    assertNear(Math.cbrt(sum.third), Math.cbrt(total((m) => m.third)), sd / 20);
  });

  it('gives a triangular distribution for two equal uniform jitters', () => {
    const part: JitterPart = { jitterNs: 5e6, distribution: 'uniform' };
    const { jitterNs, table } = buildDelayTable([part, part]);
    for (const p of [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99]) {
      const k = Math.round(p * TABLE_LENGTH - 0.5);
      const probability = (k + 0.5) / TABLE_LENGTH;
      const exact =
        probability < 0.5 ? 1e7 * (Math.sqrt(2 * probability) - 1) : 1e7 * (1 - Math.sqrt(2 * (1 - probability)));
      assertNear(((table[k] ?? NaN) / TABLE_SCALE) * jitterNs, exact, 10_000);
    }
  });

  it('returns an empty table without jitter', () => {
    assert.deepEqual(buildDelayTable([]), { jitterNs: 0, table: new Int16Array(0) });
  });
});
