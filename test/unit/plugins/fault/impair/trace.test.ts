import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { computeBoundaries } from '../../../../../src/experiment/engine/timeline/boundaries.ts';
import type { FaultPhase } from '../../../../../src/plugins/fault/fault.ts';
import { impair } from '../../../../../src/plugins/fault/impair/impair.ts';
import type { ImpairParams } from '../../../../../src/plugins/fault/impair/impair-schema.ts';
import { readTraceCsv } from '../../../../../src/plugins/fault/impair/trace-csv.ts';
import { needsNetem } from '../../../../../src/model/desired-state/compose.ts';
import { faultLab } from '../fault-lab.ts';

const linkDirection = { link: 'dci', direction: 'a>b' } as const;
const csv = 'time in s,delay in ms,loss in %\n0,20,0\n1,50,10\n3,0,0\n';

/** Resolves the parameters of an impair fault whose trace file contains `text`. */
function resolveWithCsv(input: Record<string, unknown>, text = csv): ImpairParams {
  const resolved = impair.resolve?.(impair.schema.parse(input), {
    topology: faultLab.star,
    nodes: () => undefined,
    random: xoroshiro128plus(1),
    read: () => ({ text, refuse: (_, { message }) => assert.fail(message) }),
  });
  assert.ok(resolved !== undefined && 'params' in resolved, JSON.stringify(resolved));
  return resolved.params;
}

function getPhases(params: ImpairParams, fromS: number, toS: number): readonly FaultPhase[] {
  const span = { fromNs: fromS * 1e9, toNs: toS * 1e9 };
  return impair.phases?.(params, linkDirection, 'f', span, xoroshiro128plus(1)) ?? [];
}

/** Formats each phase as `from-to row`, in seconds. */
function formatPhases(phases: readonly FaultPhase[]): readonly string[] {
  return phases.map(({ fromNs, toNs, row }) => `${String(fromNs / 1e9)}-${String(toNs / 1e9)} ${String(row)}`);
}

describe('impair with a trace', () => {
  it('starts with the fault, and applies each row until the next one', () => {
    const phases = getPhases(resolveWithCsv({ trace: 'drive.csv' }), 10, 13.5);
    assert.deepEqual(formatPhases(phases), ['10-11 1', '11-13 2', '13-13.5 3']);
    assert.deepEqual(
      phases.map(({ wants }) => wants),
      [{ delayNs: 20e6, lossRatio: 0 }, { delayNs: 50e6, lossRatio: 0.1 }, { lossRatio: 0 }].map((impairment) => [
        { ...linkDirection, kind: 'impair', fault: 'f', match: {}, impairment, changes: true },
      ]),
    );
  });

  it('holds the last row, or loops after giving it the length of the previous row', () => {
    const holding = resolveWithCsv({ trace: { file: 'drive.csv', 'at-end': 'hold' } });
    assert.deepEqual(formatPhases(getPhases(holding, 0, 100)), ['0-1 1', '1-3 2', '3-100 3']);
    const looping = resolveWithCsv({ trace: { file: 'drive.csv', 'at-end': 'loop' } });
    const expectedPhases = ['0-1 1', '1-3 2', '3-5 3', '5-6 1', '6-8 2', '8-9 3'];
    assert.deepEqual(formatPhases(getPhases(looping, 0, 9)), expectedPhases);
    const maxDurationsNs = [resolveWithCsv({ trace: 'drive.csv' }), holding, looping].map(
      (params) => impair.getMaxDuration?.(params).ns,
    );
    assert.deepEqual(maxDurationsNs, [5e9, Infinity, 5e9 * Math.floor(20_000 / 3)]);
  });

  it('creates one boundary per row for all directions, and clears the state at the end', () => {
    const directions = [linkDirection, { link: 'dci', direction: 'b>a' } as const];
    const params = resolveWithCsv({ trace: 'drive.csv' });
    const span = { fromNs: 2e9, toNs: 6e9 };
    const step = { id: 's', startNs: span.fromNs, endNs: span.toNs, active: [span] };
    const faults = [{ kind: 'impair', params, target: { directions, endpoints: [] } }];
    const boundaries = computeBoundaries([{ ...step, faults }], 1);
    assert.deepEqual(
      boundaries.map(({ atNs, effects, stepChanges }) => [
        atNs / 1e9,
        effects.length,
        stepChanges.map(({ edge, row }) => `${edge}${row === undefined ? '' : ` ${String(row)}`}`),
      ]),
      [
        [2, 2, ['start', 'on', 'row 1']],
        [3, 2, ['row 2']],
        [5, 2, ['row 3']],
        [6, 0, ['off', 'end']],
      ],
    );
  });

  it('expects the time-weighted mean of each column', () => {
    assert.deepEqual(impair.getExpectedEffects(resolveWithCsv({ trace: 'drive.csv' })), [
      { quantity: 'loss', ratio: (0.1 * 2) / 5 },
      { quantity: 'delay', ns: (20e6 + 2 * 50e6) / 5 },
      { quantity: 'impair', ratio: null },
    ]);
  });

  it('describes the trace without its directory', () => {
    const params = resolveWithCsv({ trace: { file: '/home/a/drive.csv', 'at-end': 'loop' }, match: 'udp' });
    assert.equal(
      impair.describe(params),
      'trace drive.csv (3 rows, 5s, then repeats): delay 0s to 50ms, loss 0% to 10% (udp only)',
    );
    assert.ok(!JSON.stringify(params).includes('home'));
  });

  it('rejects other impairments next to a trace', () => {
    const errorPaths = (input: unknown): readonly string[] =>
      impair.schema.safeParse(input).error?.issues.map(({ path }) => path.join('.')) ?? [];
    assert.deepEqual(errorPaths({ trace: 'a.csv', delay: '1ms', loss: '1%', duplicate: '1%' }), [
      'delay',
      'loss',
      'duplicate',
    ]);
    assert.deepEqual(errorPaths({ trace: { file: 'a.csv', 'at-end': 'stop' } }), ['trace.at-end']);
    assert.deepEqual(errorPaths({ trace: 'a.csv', match: 'udp', distribution: 'normal' }), []);
  });

  it('needs netem for delays, and for a rate limit on a class', () => {
    const usesNetem = (text: string, input = {}): boolean =>
      impair.getDesiredEffects(resolveWithCsv({ trace: 'a.csv', ...input }, text), linkDirection, 'f').some(needsNetem);
    assert.equal(usesNetem(csv), true);
    const rates = 'time in s,rate in mbit\n0,10\n1,20\n';
    assert.equal(usesNetem(rates), false);
    assert.equal(usesNetem(rates, { match: 'tcp' }), true);
  });
});

describe('scenarios/traces/lte-drive.csv', () => {
  it('follows its documented formula', () => {
    const file = join(import.meta.dirname, '../../../../../scenarios/traces/lte-drive.csv');
    const { rows, problems } = readTraceCsv(readFileSync(file, 'utf8'));
    assert.deepEqual(problems, []);
    assert.equal(rows.length, 60);
    for (const [t, row] of rows.entries()) {
      const q = Math.sin((Math.PI * (t % 15)) / 15) ** 2;
      const assertNear = (value: number | undefined, expected: number, step: number): void => {
        assert.ok(Math.abs((value ?? NaN) - expected) <= step * 0.5001, `row ${String(t + 1)}`);
      };
      assert.equal(row.atNs, t * 1e9);
      assertNear(row.delayNs, (100 - 60 * q) * 1e6, 1e5);
      assertNear(row.jitterNs, (20 - 15 * q) * 1e6, 1e5);
      assertNear(row.lossRatio, (5 * (1 - q) ** 2) / 100, 1e-4);
      assertNear(row.rateBitPerSec, (1 + 8 * q) * 1e6, 1e5);
    }
  });
});
