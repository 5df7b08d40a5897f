import assert from 'node:assert/strict';
import { serializeEngineFile } from '../../../../src/experiment/run-file/engine-file.ts';
import type { RunFile } from '../../../../src/experiment/run-file/run-file.ts';
import { baseScenario, plan, getProblemAtMark } from './fixture.ts';

/** Returns the base scenario with one more check for each entry. */
function withChecks(...entries: string[]): string {
  return baseScenario + entries.map((entry) => `  - { always: users-a.ok, ${entry} }\n`).join('');
}

/** Returns the [name, former names] of each added check. */
function formerNames(...entries: string[]): unknown[] {
  const [, ...checks] = plan(withChecks(...entries)).checks;
  return checks.map(({ name, formerly }) => [name, formerly]);
}

describe('formerly', () => {
  it('accepts one name or a list', () => {
    assert.deepEqual(formerNames('name: a, formerly: x', 'name: b, formerly: [y, z]'), [
      ['a', ['x']],
      ['b', ['y', 'z']],
    ]);
  });

  it('is absent from the plan of a check that was not renamed', () => {
    assert.ok(!('formerly' in plan(baseScenario).checks[0]));
  });

  it('adds the step to the former name of a check for each step', () => {
    assert.deepEqual(formerNames('name: a, formerly: x, during: each step'), [
      ['a[bursts]', ['x[bursts]']],
      ['a[flapping]', ['x[flapping]']],
      ['a[deaf]', ['x[deaf]']],
    ]);
  });

  it('matches the numbered name of the second of two unnamed checks', () => {
    const old = plan(withChecks('during: each step', 'during: each step')).checks.slice(4);
    const renamed = plan(
      withChecks('during: each step', 'name: a, formerly: always users-a.ok (2), during: each step'),
    ).checks.slice(4);
    assert.equal(old[0].name, 'always users-a.ok[bursts] (2)');
    for (const [i, { name }] of old.entries()) assert.ok(renamed[i].formerly.includes(name), name);
  });

  it('explains that an unnamed check has taken over the former name', () => {
    const { hint = '' } = getProblemAtMark(withChecks('name: a, formerly: ¶always users-a.ok', 'during: run'));
    assert.match(hint, /^the other check has no 'name'.* such as 'always users-a.ok \(2\)'$/);
    const renamed = formerNames('name: a, formerly: always users-a.ok', 'name: b, formerly: always users-a.ok (2)');
    assert.deepEqual(renamed, [
      ['a', ['always users-a.ok']],
      ['b', ['always users-a.ok (2)']],
    ]);
  });

  it("does not change the engine's input file", () => {
    const [plain, renamed] = ['name: a', 'name: a, formerly: x'].map((entry) =>
      serializeEngineFile({ plan: plan(withChecks(entry)) } as RunFile),
    );
    assert.equal(renamed, plain);
  });

  const rejected: readonly (readonly [string, string[], RegExp])[] = [
    ['the name of another check', ['name: a, formerly: ¶one master'], /name of another check/],
    ['the name of an unnamed check', ['name: a, formerly: ¶always users-a.ok', 'during: run'], /name of another check/],
    ['the name of an excluded check', ['name: a, formerly: ¶b', 'name: b, only: $n > 5'], /name of another check/],
    [
      'the name of another check for one step',
      ['name: a, formerly: ¶"b[deaf]"', 'name: b, during: each step'],
      /name of another check/,
    ],
    ['the current name of the same check', ['name: a, formerly: [x, ¶a]'], /current name of this check/],
    ['a name that another check claims', ['name: a, formerly: x', 'name: b, formerly: [y, ¶x]'], /'x' is listed twice/],
    [
      'a name that another check claims for one step',
      ['name: a, formerly: "x[deaf]"', 'name: b, formerly: ¶x, during: each step'],
      /'x\[deaf\]' is listed twice/,
    ],
    ['the name of a built-in check', ['name: a, formerly: ¶settled'], /built-in check/],
  ];
  for (const [title, entries, message] of rejected) {
    it(`rejects ${title}, with the position`, () => {
      assert.match(getProblemAtMark(withChecks(...entries)).message, message);
    });
  }
});
