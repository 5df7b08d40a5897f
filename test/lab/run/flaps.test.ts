import assert from 'node:assert/strict';
import type { RunEvent } from '../../../src/model/events/events.ts';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

type BoundaryEvent = Extract<RunEvent, { type: 'edge' }>;

describe('random flaps, multi-fault steps and repetitions', function () {
  this.timeout(600_000);
  let events: readonly RunEvent[] = [];
  let report: ReturnType<typeof onlyReport>;

  before(async () => {
    const run = await chaosRun(...['test/lab/run/scenarios/flaps.yml', '--kernel', 'embedded', '--clock', 'warp']);
    report = onlyReport(run);
    const lines = (run.logs[0] ?? '').trimEnd().split('\n');
    events = lines.map((line) => JSON.parse(line) as RunEvent);
  });

  function findBoundaries(step: string, ...kinds: readonly BoundaryEvent['edge'][]): readonly BoundaryEvent[] {
    return events.filter(
      (e): e is BoundaryEvent & { t: number } => e.type === 'edge' && e.step === step && kinds.includes(e.edge),
    );
  }

  it('toggle at random times and end in the off state', () => {
    const changes = findBoundaries('flapping', 'on', 'off');
    assert.ok(changes.length > 10);
    assert.deepEqual(
      changes.map(({ edge }) => edge),
      changes.map((_, i) => (i % 2 === 0 ? 'on' : 'off')),
    );
    assert.equal(changes.at(-1)?.edge, 'off');
    const gaps = changes.slice(1).map(({ scheduled }, i) => scheduled - (changes[i]?.scheduled ?? 0));
    const off = gaps.filter((_, i) => i % 2 === 1).map((ns) => ns / 1e6);
    assert.ok(
      off.every((ms) => ms >= 200 && ms <= 800),
      off.join(' '),
    );
    assert.equal(new Set(gaps).size, gaps.length);
    // One clock tick is 20 µs, and changes in the link namespace take no lab time.
    for (const { scheduled, from, to } of changes) {
      assert.ok(from >= scheduled && to - scheduled <= 20e3, `${from - scheduled} ${to - scheduled} ns`);
    }
  });

  it('apply several faults in one transaction', () => {
    const on = findBoundaries('flapping', 'on')[1];
    assert.ok(on);
    const readBacks = events.flatMap((e) =>
      e.type === 'in-force' && e.step === 'flapping' && e.t === on.to ? [e.readBack] : [],
    );
    assert.equal(readBacks.length, 2, 'both directions');
    for (const text of readBacks) assert.match(text, /5ms|5 ms|delay/);
  });

  it('lose packets for exactly as long as the fault is active', () => {
    const [on, off] = [findBoundaries('flapping', 'on'), findBoundaries('flapping', 'off')];
    const activeS = on.reduce((sum, { from }, i) => sum + ((off[i]?.to ?? 0) - from) / 1e9, 0);
    const lostS = getMeasure(report, 'lost[flapping]');
    // Packets are evaluated individually at 100/s, so allow one interval at each end of a flap.
    assert.ok(Math.abs(lostS - activeS) <= on.length * 0.02, `${lostS} s of ${activeS} s`);
  });

  it('repeat at exact intervals, each with a separate window', () => {
    const starts = [1, 2, 3, 4, 5].map((n) => findBoundaries(`cut[${n}]`, 'start')[0]?.scheduled ?? NaN);
    assert.deepEqual(
      starts,
      [24, 26, 28, 30, 32].map((s) => s * 1e9),
    );
    for (const n of [1, 2, 3, 4, 5]) {
      assert.ok(Math.abs(getMeasure(report, `lost[cut[${n}]]`) - 0.5) < 0.03);
    }
  });
});
