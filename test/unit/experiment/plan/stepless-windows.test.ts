import assert from 'node:assert/strict';
import { LAST_FAULT } from '../../../../src/experiment/plan/time/last-fault.ts';
import { getProblemAtMark, plan } from './fixture.ts';

const S = 1e9;
const CUT = '{ id: cut, at: 10s, for: 5s, black-hole: { link: dci } }';

const scenario = (rest: string, timeline = CUT): string => `name: x
lab: lab.clab.yml
observe: { gw: { vrrp: { group: 51 } } }
timeline: [${timeline}]
recovery: 1s
${rest}
`;
const expecting = (keys: string, timeline = CUT): string => scenario(`expect: [{ ${keys} }]`, timeline);

function getWindow(text: string, timeline = CUT) {
  const [check] = plan(expecting(`always: gw.masters == 1, during: ${text}`, timeline)).checks;
  assert.equal(check?.form, 'always');
  return { ...check.during, text: '' };
}

describe('windows that do not name a step', () => {
  it('reads "after the last fault" as a range to the end of the run', () => {
    assert.deepEqual(getWindow('after the last fault + 30s'), getWindow('last-fault.end + 30s .. run.end'));
  });

  it('observes for 10 s after the last fault and the grace period', () => {
    for (const text of ['after the last fault + 30s', 'while no fault is active + 30s']) {
      const { watchUntilNs, longestNs } = plan(expecting(`never: gw.masters > 1, during: ${text}`));
      assert.deepEqual([watchUntilNs, longestNs], [55 * S, 55 * S]);
    }
  });

  it('allows time for the latest end of a triggered step', () => {
    const step = CUT.replace('at: 10s', 'when: { that: gw.masters == 1, at-most: 20s }');
    const { watchUntilNs, longestNs } = plan(expecting('back: gw.masters == 1, of: last-fault.end, within: 60s', step));
    assert.deepEqual([watchUntilNs, longestNs], [0, 86 * S]);
  });

  it('prefers a step with the ID last-fault, except in the phrase', () => {
    const step = CUT.replace('cut', 'last-fault');
    assert.equal(getWindow('last-fault', step).from.of, 'last-fault');
    assert.equal(getWindow('after the last fault', step).from.of, LAST_FAULT);
  });

  it('still accepts steps with the IDs after and while', () => {
    for (const id of ['after', 'while']) assert.equal(getWindow(`${id} + 1s`, CUT.replace('cut', id)).from.of, id);
  });

  it('accepts an empty timeline', () => {
    assert.equal(getWindow('while no fault is active + 2s', '').graceNs, 2 * S);
    assert.equal(getWindow('after the last fault', '').from.of, LAST_FAULT);
  });

  it('rejects the end of the last fault if a fault is kept', () => {
    for (const text of ['last-fault', 'after the last fault', 'while no fault is active']) {
      const marked = expecting(`never: gw.masters > 1, during: ¶${text}`, CUT.replace('5s', '5s, keep: true'));
      assert.match(getProblemAtMark(marked).message, /never ends, because step 'cut' has 'keep: true'/);
    }
  });

  it('rejects "while no fault is active" in measures and may-exit', () => {
    for (const rest of [
      'measure: { m: { time: gw.masters > 1, during: ¶while no fault is active } }',
      'may-exit: [{ node: fw-a, program: x, during: ¶while no fault is active }]',
    ]) {
      assert.match(getProblemAtMark(scenario(rest)).message, /works only with always, never and reached/);
    }
  });

  it('points at the wrong word of a phrase, and at a negative grace period', () => {
    const getMessage = (text: string) => getProblemAtMark(expecting(`never: gw.masters > 1, during: ${text}`)).message;
    assert.match(getMessage('after ¶last fault'), /expected 'the' in 'after the last fault'/);
    assert.match(getMessage('while no fault is active - ¶1s'), /must not be negative/);
  });
});

describe('planning reached', () => {
  it('keeps the entries apart from the checks, with unique default names', () => {
    const { checks, reached } = plan(expecting('reached: gw.masters > 1, only: 1 > 2 }, { reached: gw.masters > 1'));
    assert.deepEqual([checks, reached?.map(({ name }) => name)], [[], ['reached gw.masters > 1 (2)']]);
    assert.equal(plan(scenario('')).reached, undefined);
  });

  it('rejects the keys of other checks, and each step', () => {
    for (const keys of ['¶known: bug', '¶formerly: x', '¶within: 1s', '¶budget: { total: 1s }', 'during: ¶each step']) {
      assert.match(getProblemAtMark(expecting(`reached: gw.masters > 1, ${keys}`)).message, /'reached'/);
    }
  });
});
