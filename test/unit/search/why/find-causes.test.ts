import assert from 'node:assert/strict';
import { findCauses } from '../../../../src/search/why/find-causes.ts';
import { describeFinding, formatTrialName } from '../../../../src/search/why/format-finding.ts';

const steps = [
  { id: 'a', faults: [{ kind: 'kill' }] },
  { id: 'b', faults: [{ kind: 'impair' }, { kind: 'drop' }] },
  { id: 'c', faults: [] },
];

/**
 * Runs `findCauses` with simulated trials. `fails(has, draw)` returns whether a trial fails, or null if it is
 * inconclusive. `has` tells whether the trial still has a step ('a') or a fault ('b#1'). `draw` numbers the tries from
 * 0. A third argument is true if the steps start earlier.
 */
async function find(fails, tries = 3, late = undefined) {
  const runs = [];
  const run = async ({ without: removed, earlierMs }, draw) => {
    runs.push(`${removed} ${draw} ${earlierMs}`);
    const has = (name) => !removed.includes(name) && !removed.includes(name[0]);
    const outcome = { true: 'fails', false: 'holds', null: 'unknown' }[fails(has, draw, earlierMs !== undefined)];
    return { outcome, observed: '', directory: '' };
  };
  const finding = await findCauses(steps, tries, run, late);
  assert.equal(new Set(runs).size, runs.length, 'a run was executed twice');
  return { ...finding, runs, text: describeFinding(finding, { steps }).join(' ') };
}

describe('findCauses', () => {
  // Each case has the `fails` function, the expected answer followed by its causes, and the expected text.
  const cases = {
    'one needed step': [
      (has) => has('a'),
      'needed a',
      /^The failure is caused by step a \(kill\): the check passes without it\.$/,
    ],
    'one needed fault of a step': [(has) => has('b#1'), 'needed b#1', /b#1 \(drop\)/],
    'a step in which either fault causes the failure': [
      (has) => has('b#0') || has('b#1'),
      'needed b',
      /b \(impair, drop\)/,
    ],
    'two steps that are both needed': [(has) => has('a') && has('c'), 'needed a c', /c \(action\) together/],
    'two steps that are each sufficient': [
      (has) => has('a') || has('c'),
      'sufficient a c',
      /^Each of the steps a .* is enough/,
    ],
    'a combination of any two of three steps': [
      (has) => ['a', 'b', 'c'].filter(has).length >= 2,
      'combined',
      /combination of steps/,
    ],
    'no cause if the check fails without any step': [() => true, 'no-fault', /also fails without any step/],
    'the needed step if a trial without another step passes by chance': [
      (has, draw) => has('a') && (has('c') || draw > 0),
      'needed a',
      /passes without it/,
    ],
    'no cause if the failure is too rare': [(has, draw) => has('a') && draw === 0, 'luck', /only 1 of 3 runs/],
    'no cause if the trials are inconclusive': [(has) => has('a') || null, 'unknown', /without a was inconclusive/],
    'no cause if the last try is inconclusive': [
      (has, draw) => has('a') || (draw === 2 ? null : false),
      'unknown',
      /^No cause/,
    ],
    'no cause if the control is inconclusive': [
      (has) => ['a', 'b', 'c'].every(has) && null,
      'unknown',
      /every step was inconclusive/,
    ],
    'no cause if a step may still be needed': [(has) => has('a') || (has('b') && null), 'unknown', /^No cause/],
  };
  for (const [name, [fails, expected, sentence]] of Object.entries(cases)) {
    it(`finds ${name}`, async () => {
      const { answer, causes, text } = await find(fails);
      assert.equal([answer, ...causes].join(' '), expected);
      assert.match(text, sentence);
    });
  }

  it('finds the cause of a failure that occurs in every other run, given more tries', async () => {
    const fails = (has, draw) => has('a') && draw % 2 === 0;
    assert.equal((await find(fails)).answer, 'luck');
    assert.deepEqual((await find(fails, 8)).causes, ['a']);
  });

  it('spends one run on a step that is not needed', async () => {
    assert.equal((await find((has) => has('a'))).runs.length, 3 + 1 + 1 + 3);
  });

  describe('with a short timeline', () => {
    const late = { without: ['a', 'b'], earlierMs: 1000 };
    const conclude = ({ answer, causes }) => [answer, ...causes].join(' ');
    const listTrials = ({ trials }) =>
      trials.map((trial) => `${formatTrialName(trial, { steps })}: ${trial.samples.length}`);

    it('makes only one long run if the cause is a late step', async () => {
      const finding = await find((has) => has('b#1'), 3, { ...late, without: ['a'] });
      assert.equal(conclude(finding), 'needed b#1');
      assert.deepEqual(listTrials(finding), [
        'without a (1 s earlier): 3',
        'with only c (1 s earlier): 3',
        'with only b (1 s earlier): 1',
        'with only b and c, without b#0 (1 s earlier): 1',
        'with only b and c, without b#1 (1 s earlier): 3',
        'without b#1: 1',
      ]);
    });

    it('gives the same answer as without it, for every way in which added steps can cause a failure', async () => {
      const sets = ['', 'a', 'b', 'c', 'ab', 'ac', 'bc', 'abc'];
      for (let mask = 1; mask < 2 ** sets.length; mask++) {
        const causes = sets.filter((_, index) => mask & (1 << index));
        const fails = (has) => causes.some((cause) => [...cause].every(has));
        for (const without of [['a'], ['a', 'b']]) {
          assert.equal(
            conclude(await find(fails, 3, { ...late, without })),
            conclude(await find(fails)),
            causes.join(),
          );
        }
      }
    });

    it('does not take a pass by chance for a cause', async () => {
      assert.equal(conclude(await find((has, draw) => has('c') && draw === 0, 3, late)), 'luck');
    });

    for (const [title, early] of [
      ['fails only because it is early', true],
      ['is inconclusive', null],
    ]) {
      it(`ignores a short run that ${title}`, async () => {
        const both = (has, _, isEarly) => (isEarly ? early : has('a') && has('c'));
        assert.equal(conclude(await find(both, 3, late)), 'needed a c');
        const either = (has, _, isEarly) => (isEarly ? early : has('a') || has('c'));
        assert.equal(conclude(await find(either, 3, late)), 'sufficient a c');
      });
    }
  });
});
