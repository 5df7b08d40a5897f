import { strict as assert } from 'node:assert';
import { chooseMoment, findUnfinishedSteps } from '../../../../../src/orchestration/runner/debug/moment.ts';

const edge = (seconds, step, edge) => ({ t: seconds * 1e9, type: 'edge', step, edge });
const events = [
  { t: 0, type: 'ready' },
  ...[edge(2, 'drop', 'start'), edge(2, 'drop', 'on'), edge(4, 'drop', 'off'), edge(4, 'drop', 'end')],
  ...[edge(10, 'flap', 'start'), edge(10, 'flap', 'on'), edge(11, 'flap', 'off')],
  ...[edge(12, 'flap', 'on'), edge(13, 'flap', 'off'), edge(14, 'flap', 'end')],
  { t: 16e9, type: 'act', step: 'reload', from: 15e9, to: 16e9 },
  { t: 20e9, type: 'phase', phase: 'settled' },
  { t: 21e9, type: 'phase', phase: 'tear-down' },
];
const run = { events, stepIds: ['drop', 'flap', 'reload', 'skipped'], checks: [] };
const check = (name, outcome, fromMs, toMs) => ({ name, outcome, violations: [{ fromMs, toMs }] });
const chooseMs = (moment, stored = run) => chooseMoment(stored, moment).atNs / 1e6;
const choices = 'use --at with a time from 0 s to 20 s, or with a step: drop, flap, reload';

describe('the moment of chaos debug', () => {
  it('accepts times as scenarios and reports write them, and stops just after them', () => {
    assert.deepEqual(
      ['2s', '1.272 s', '+850 ms', '0m3s'].map((moment) => chooseMs(moment)),
      [2001, 1273, 851, 3001],
    );
  });

  it('counts STEP+TIME from the first start of the step', () => {
    assert.deepEqual(
      ['drop+1s', 'flap + 2.5s', 'reload+0s'].map((moment) => chooseMs(moment)),
      [3001, 12_501, 15_001],
    );
    assert.throws(() => chooseMs('skipped+1s'), /never started/);
    assert.throws(() => chooseMs('drop+1h'), /after the end/);
  });

  it('resolves the name of a repeated step to its last repetition that started', () => {
    const edges = [
      edge(2, 'cut[1]', 'on'),
      edge(3, 'cut[1]', 'end'),
      edge(4, 'cut[2]', 'on'),
      edge(5, 'cut[2]', 'end'),
    ];
    const repeated = {
      events: [events[0], ...edges, events.at(-1)],
      stepIds: ['cut[1]', 'cut[2]', 'cut[3]'],
      checks: [],
    };
    assert.equal(chooseMs('cut', repeated), 4900);
  });

  it('stops before the lab is torn down', () => {
    assert.deepEqual(chooseMoment(run, '21s'), {
      atNs: 19_900e6,
      description: 'just before the end of the run',
    });
  });

  it('stops near the end of the last active period of a step', () => {
    assert.deepEqual(
      ['drop', 'flap', 'reload'].map((moment) => chooseMs(moment)),
      [3900, 12_900, 15_900],
    );
  });

  it('stops inside the earliest violation of a failed check by default', () => {
    const checks = [
      check('within its budget', 'pass', 1000, 1500),
      check('expected', 'known', 2000, 2500),
      check('late', 'fail', 12_000, 13_000),
      check('brief', 'fail', 3000, 3040),
    ];
    assert.deepEqual(chooseMoment({ ...run, checks }, undefined), {
      atNs: 3020e6,
      description: 'in the first violation of "brief"',
    });
    assert.equal(chooseMs(undefined, { ...run, checks: checks.slice(0, 2) }), 2100);
  });

  it('stops at ready if an assertion was violated before that', () => {
    assert.deepEqual(chooseMoment({ ...run, checks: [check('early', 'fail', -500, -500)] }, undefined), {
      atNs: 0,
      description: 'after the first violation of "early"',
    });
  });

  for (const [moment, message] of [
    [undefined, /no violation/],
    ['22s', /after the end/],
    ['skipped', /never started/],
    ['-1s', /neither a step nor a time/],
    ['30%', /neither a step nor a time/],
  ]) {
    it(`rejects ${moment ?? 'a run without violations'} and lists the choices`, () => {
      assert.throws(() => chooseMs(moment), { code: 'usage', message, hint: choices });
    });
  }

  it('asks for the unit of a bare number', () => {
    assert.throws(() => chooseMs('41'), {
      code: 'usage',
      hint: 'a time needs a unit, such as 41s',
    });
  });

  it('counts from the start or the end of a step', () => {
    assert.deepEqual(
      ['drop.start', 'drop.end', 'drop.end+1s'].map((moment) => chooseMs(moment)),
      [2001, 4001, 5001],
    );
  });

  it('stops a run that never became ready at the ready timeout', () => {
    const stored = { ...run, events: [{ t: 0, type: 'never-ready', conditions: [] }] };
    assert.equal(chooseMs(undefined, stored), 0);
    assert.throws(() => chooseMs('drop', stored), /never became ready/);
    assert.throws(() => chooseMs(undefined, { ...run, events: [] }), /no lab to enter/);
  });

  it('finds the unfinished steps, and whether a flapping step is on', () => {
    const unfinishedStepsAt = (seconds) => findUnfinishedSteps(events.filter(({ t }) => t <= seconds * 1e9));
    assert.deepEqual(unfinishedStepsAt(3), [{ id: 'drop', isActive: true }]);
    assert.deepEqual(unfinishedStepsAt(5), []);
    assert.deepEqual(unfinishedStepsAt(11.5), [{ id: 'flap', isActive: false }]);
  });
});

describe('a step with keep', () => {
  const after = (...edges: string[]) => findUnfinishedSteps(edges.map((edge) => ({ type: 'edge', step: 'cut', edge })));

  it('is unfinished until its fault is cleared', () => {
    assert.deepEqual(after('start', 'on', 'end'), [{ id: 'cut', isActive: true }]);
    assert.deepEqual(after('start', 'on', 'end', 'off'), []);
  });
});
