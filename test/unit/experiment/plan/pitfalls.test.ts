import assert from 'node:assert/strict';
import { findPitfalls } from '../../../../src/experiment/plan/pitfalls.ts';
import { baseScenario, replaceInBase, plan } from './fixture.ts';

const getPitfallMessages = (text) => findPitfalls(plan(text)).map(({ message }) => message);
const withCheck = (check) => `${baseScenario}  - { name: check, ${check} }\n`;

describe('conditions that ready already makes true', () => {
  const cases = [
    ['an eventually check from the start of a fault', withCheck('eventually: users-a.ok, of: deaf.start, within: 5s'), /'eventually' tests users-a.ok at deaf.start/],
    ['a conjunction of ready conditions', withCheck('eventually: gw.masters == 1 and users-a.ok, of: bursts.start, within: 5s'), /tests .* already makes it true/],
    ['a that check at the start of a fault', withCheck('that: users-a.ok, at: deaf.start'), /'that' tests/],
    ['a step that lasts until a ready condition', replaceInBase('for: 5m', 'until: { that: users-a.ok, at-most: 5m }'), /'bursts' lasts until users-a.ok/],
    ['a trigger that is armed at the start of a fault', replaceInBase('after: bursts + 20s', 'when: { that: users-a.ok, after: bursts.start }'), /'flapping' waits for users-a.ok/],
  ]; // prettier-ignore
  for (const [name, text, message] of cases) {
    it(`warns about ${name}`, () => {
      assert.match(getPitfallMessages(text).join('\n'), message);
    });
  }

  it('accepts a check shortly before a fault if an earlier fault came first', () => {
    assert.deepEqual(getPitfallMessages(withCheck('that: users-a.ok, at: deaf.start - 1s')), []);
    assert.deepEqual(getPitfallMessages(withCheck('that: users-a.ok, at: bursts.start - 1s')), [
      "'that' tests users-a.ok at bursts.start - 1s, but 'ready' already makes it true at that time",
    ]);
  });

  it('does not claim that ready still applies after an earlier fault', () => {
    assert.deepEqual(getPitfallMessages(withCheck('that: users-a.ok, at: deaf.start')), [
      "'that' tests users-a.ok at deaf.start, before this fault has any effect, so it is probably true already",
    ]);
  });

  it('does not warn after the fault, for a new condition, or with back', () => {
    assert.deepEqual(getPitfallMessages(baseScenario), []);
    assert.deepEqual(getPitfallMessages(withCheck('eventually: users-a.ok, of: deaf.end, within: 5s')), []);
    assert.deepEqual(getPitfallMessages(withCheck('eventually: gw.masters == 2, of: deaf.start, within: 5s')), []);
    assert.deepEqual(getPitfallMessages(withCheck('back: users-a.ok, of: deaf.start, within: 5s')), []);
  });
});

describe('a failover check whose limit outlasts its fault', () => {
  it('gets a warning', () => {
    for (const form of ['back', 'eventually']) {
      const messages = getPitfallMessages(withCheck(`${form}: users-a.ok, of: bursts.start + 1m, within: 4m`));
      assert.match(messages.join('\n'), /^'within' \(4m\) outlasts step 'bursts'/);
    }
  });

  it('gets a warning if the limit is a budget', () => {
    const withBudget = (limit) =>
      getPitfallMessages(withCheck(`always: users-a.ok, during: bursts, budget: {longest: ${limit}}`));
    assert.match(withBudget('5m').join('\n'), /^the budget \(5m\) is as long as its window/);
    assert.deepEqual(withBudget('4m'), []);
  });

  it('gets no warning if it counts from the end of the fault, or waits for a new event', () => {
    assert.deepEqual(getPitfallMessages(withCheck('back: users-a.ok, of: bursts.end, within: 6m')), []);
    assert.deepEqual(getPitfallMessages(withCheck('eventually: gw.masters == 2, of: bursts.start, within: 6m')), []);
  });
});

describe('checks that cannot fail', () => {
  for (const check of [
    'always: gw.masters >= 0',
    'always: users-a.loss <= 100%',
    'never: not (gw.masters >= 0)',
    'always: users-a.ok or gw.masters + 1 >= 1',
    'back: gw.masters >= 0, of: deaf.end, within: 5s',
  ]) {
    it(`warns about ${check}`, () => {
      assert.match(getPitfallMessages(withCheck(check)).join('\n'), /^this check cannot fail, because/);
    });
  }

  for (const check of ['always: gw.masters <= 1', 'always: users-a.ok and gw.masters >= 0', 'never: gw.masters <= 2']) {
    it(`accepts ${check}`, () => {
      assert.deepEqual(getPitfallMessages(withCheck(check)), []);
    });
  }
});

describe('a time limit below the resolution', () => {
  it('gets a warning, unless it allows no outage at all', () => {
    for (const check of [
      'back: users-a.ok, of: bursts.start, within: 1ms',
      'always: users-a.ok, budget: {total: 1ms}',
    ]) {
      assert.match(
        getPitfallMessages(withCheck(check)).join(),
        /\(1ms\) is shorter than the time between two samples of users-a.ok/u,
      );
    }
    assert.deepEqual(getPitfallMessages(withCheck('always: users-a.ok, budget: {total: 0s}')), []);
  });
});

describe('a share of a repeated step', () => {
  it('gets a warning if its window includes the pauses without naming the repetitions', () => {
    const getMessages = (during) =>
      getPitfallMessages(
        replaceInBase('for: 45s', 'for: 45s, times: 3, every: 1m').replace(
          'measure:',
          `measure:\n  lost: { percent: not users-a.ok, during: '${during}' }`,
        ),
      );
    for (const during of ['deaf', 'deaf + 1s', 'deaf.start + 1s .. deaf.end', 'deaf[2] .. deaf']) {
      assert.match(getMessages(during).join(), /'lost' includes the pauses between the repetitions of step 'deaf'/);
    }
    for (const during of ['each step', 'deaf[1] .. deaf[3]', 'deaf[2]', 'bursts .. deaf', 'bursts']) {
      assert.deepEqual(getMessages(during), [], during);
    }
  });
});
