import assert from 'node:assert/strict';
import { formatFaultName, parseFaultName } from '../../../../../src/plugins/fault/fault-name.ts';
import { computeBoundaries } from '../../../../../src/experiment/engine/timeline/boundaries.ts';
import type { PlacedStep } from '../../../../../src/experiment/engine/timeline/place-steps.ts';
import type { PlannedFault } from '../../../../../src/plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../../../src/plugins/fault/registry.ts';
import type { WireDirection } from '../../../../../src/model/desired-state/desired-effect.ts';

const aToB: WireDirection = { link: 'dci', direction: 'a>b' };
const bToA: WireDirection = { link: 'dci', direction: 'b>a' };

function fault(kind: string, input: unknown, directions = [aToB], endpoints: string[] = []): PlannedFault {
  return { kind, params: faultKinds[kind]?.schema.parse(input), target: { directions, endpoints } };
}

function step(
  id: string,
  startS: number,
  endS: number,
  faults: PlannedFault[],
  active?: [number, number][],
): PlacedStep {
  const spans = active ?? [[startS, endS]];
  return {
    id,
    startNs: startS * 1e9,
    endNs: endS * 1e9,
    active: spans.map(([from, to]) => ({ fromNs: from * 1e9, toNs: to * 1e9 })),
    faults,
  };
}

const blackHole = fault('black-hole', {});
const bursts = fault('impair', { delay: '20ms', loss: { burst: { mean: '30%', length: '200ms' } } }, [aToB, bToA]);

/** Formats each boundary as its time, its desired states and its changes. */
function summarize(steps: PlacedStep[], seed = 1): string[] {
  return computeBoundaries(steps, seed).map(({ atNs, effects, stepChanges, nodeChanges }) =>
    [
      `${String(atNs / 1e9)}s`,
      effects.map((desired) => `${desired.fault}=${desired.kind}`).join('+') || '-',
      ...stepChanges.map((change) => `${change.step}.${change.edge}`),
      ...nodeChanges.map((change) => `${change.faultName}:${change.isInjection ? 'inject' : 'heal'}`),
    ].join(' '),
  );
}

describe('computeBoundaries', () => {
  it('returns the complete desired state and the step changes at each time', () => {
    const steps = [step('one', 10, 30, [blackHole]), step('two', 20, 40, [fault('drop', { protocol: 'vrrp' })])];
    assert.deepEqual(summarize(steps), [
      '10s one=cut one.start one.on',
      '20s one=cut+two=drop two.start two.on',
      '30s two=drop one.off one.end',
      '40s - two.off two.end',
    ]);
  });

  it('merges the end of one step and the start of the next', () => {
    assert.deepEqual(summarize([step('one', 0, 10, [blackHole]), step('two', 10, 20, [blackHole])]), [
      '0s one=cut one.start one.on',
      '10s two=cut one.off one.end two.start two.on',
      '20s - two.off two.end',
    ]);
  });

  it('switches a flapping step on and off within its window', () => {
    const flapping = step(
      'flap',
      0,
      10,
      [blackHole],
      [
        [0, 2],
        [6, 8],
      ],
    );
    assert.deepEqual(summarize([flapping]), [
      '0s flap=cut flap.start flap.on',
      '2s - flap.off',
      '6s flap=cut flap.on',
      '8s - flap.off',
      '10s - flap.end',
    ]);
  });

  it('names the faults of a step separately', () => {
    assert.deepEqual(summarize([step('both', 0, 1, [blackHole, fault('carrier-loss', {}, [bToA])])]), [
      '0s both#0=cut+both#1=carrier both.start both.on',
      '1s - both.off both.end',
    ]);
  });

  it('injects and heals a node fault', () => {
    const down = fault('admin-down', {}, [], ['r1:eth1']);
    assert.deepEqual(summarize([step('down', 1, 2, [down])]), [
      '1s - down.start down.on down:inject',
      '2s - down.off down.end down:heal',
    ]);
  });

  it('adds independent burst boundaries for each direction', () => {
    const boundaries = computeBoundaries([step('bursts', 0, 60, [bursts])], 1);
    const inner = boundaries.slice(1, -1);
    assert.ok(inner.length > 100);
    assert.ok(inner.every(({ stepChanges }) => stepChanges.length === 0));
    for (const { effects } of inner) {
      assert.deepEqual(effects.map(({ kind }) => kind).sort(), ['drop', 'drop', 'impair', 'impair']);
    }
    const lossRatios = (direction: string): number[] =>
      inner
        .map(({ effects }) => effects.find((effect) => effect.kind === 'drop' && effect.direction === direction))
        .map((desired) => (desired?.kind === 'drop' ? desired.ratio : NaN));
    assert.notDeepEqual(lossRatios('a>b'), lossRatios('b>a'));
  });

  it('is deterministic for a seed, and differs between seeds', () => {
    const steps = [step('bursts', 0, 60, [bursts])];
    assert.deepEqual(computeBoundaries(steps, 7), computeBoundaries(steps, 7));
    assert.notDeepEqual(
      computeBoundaries(steps, 7).map((e) => e.atNs),
      computeBoundaries(steps, 8).map((e) => e.atNs),
    );
  });

  it("does not move a step's boundaries when another step is added", () => {
    const alone = computeBoundaries([step('bursts', 0, 60, [bursts])], 7).map(({ atNs }) => atNs);
    const both = computeBoundaries([step('other', 5, 6, [blackHole]), step('bursts', 0, 60, [bursts])], 7);
    const inBoth = new Set(both.map(({ atNs }) => atNs));
    assert.ok(alone.every((atNs) => inBoth.has(atNs)));
  });
});

describe('fault names', () => {
  it('uses the step ID, with an index if the step has several faults', () => {
    assert.equal(formatFaultName({ id: 'cut[2]', faults: [blackHole] }, 0), 'cut[2]');
    assert.equal(formatFaultName({ id: 'cut[2]', faults: [blackHole, blackHole] }, 1), 'cut[2]#1');
    assert.deepEqual(parseFaultName('cut[2]#1'), { step: 'cut[2]', index: 1 });
    assert.deepEqual(parseFaultName('cut[2]'), { step: 'cut[2]', index: 0 });
  });
});
