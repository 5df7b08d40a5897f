import assert from 'node:assert/strict';
import { placeSteps, type StepPlacementInputs } from '../../../../../src/experiment/engine/timeline/place-steps.ts';
import { allKinds } from '../../../../../src/experiment/plan/kinds.ts';
import { getPlanError, plan } from '../fixture.ts';

const toScenario = (...steps: string[]): string =>
  ['name: s', 'lab: lab.clab.yml', 'timeline:', ...steps.map((step) => `  - { ${step} }`)].join('\n');
const KEPT = 'id: kept, at: 1s, for: 2s, keep: true';

describe('a step with keep', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['node-stop: { node: server }', /applies only to link faults/],
    ['impair: { link: dci, loss: { burst: { mean: 10%, length: 1s } } }', /cannot be kept/],
    ['storm: { link: dci, rate: 10/s }', /cannot be kept/],
    ['black-hole: { link: dci }, flap: { on: 1s, off: 1s }', /'flap' is not allowed here/],
  ];
  for (const [rest, message] of cases) {
    it(`rejects ${rest}`, () => {
      assert.match(getPlanError(toScenario(`${KEPT}, ${rest}`), { kinds: allKinds }).problems[0]!.message, message);
    });
  }

  it('conflicts with later steps', () => {
    const fault = 'impair: { link: dci, model: { p: 1% } }';
    for (const start of ['at: 1m', 'after: kept']) {
      const { problems } = getPlanError(toScenario(`${KEPT}, ${fault}`, `id: later, ${start}, for: 1s, ${fault}`));
      assert.match(problems[0]!.message, /cannot be active at the same time/);
    }
  });

  it('ends on time, but its faults stay active until the run ends or a guard stops the timeline', () => {
    const { steps } = plan(toScenario(`${KEPT}, black-hole: { link: dci }`));
    const place = (inputs: Partial<StepPlacementInputs>): readonly unknown[] => {
      const placed = placeSteps(steps, {
        nowNs: 0,
        getTriggerTimeNs: () => undefined,
        getEarlyEndNs: () => undefined,
        stop: null,
        faults: ({ faults }) => ({ faults }),
        startTimesNs: new Map(),
        endTimesNs: new Map(),
        skipped: new Map(),
        ...inputs,
      }).get('kept');
      assert.ok(placed?.type === 'placed');
      return [placed.step.endNs, placed.step.active[0]?.toNs];
    };
    assert.deepEqual(place({}), [3e9, Infinity]);
    assert.deepEqual(place({ releaseNs: 9e9 }), [3e9, 9e9]);
    assert.deepEqual(place({ releaseNs: 9e9, stop: { atNs: 5e9, guard: 'g', hasTripped: true } }), [3e9, 5e9]);
  });
});
