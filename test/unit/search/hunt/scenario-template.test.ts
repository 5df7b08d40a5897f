import assert from 'node:assert/strict';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { prepare } from './modeled-hunt.ts';

const SCENARIO = `name: sites
lab: { file: sites.clab.yml, env: { LIMIT: $limit in s } }
params:
  limit: { default: 5s, min: 1s }
  version: 10.10
observe:
  copies: { replication: {} }
  app: { assertions: { nodes: client } }
ready: { that: &healthy [copies.in-sync] }
settled: *healthy
timeline:
  - { id: step-1, at: 1s, for: 1s, black-hole: { link: a1~sw } }
measure:
  outage: { time: not copies.in-sync, during: step-1 }
expect:
  - { name: of the step, back: copies.in-sync, of: step-1.end, within: 5s }
  - { name: expected, always: copies.in-sync, known: it is not }
  - { name: recovers, back: copies.in-sync, of: last-fault.end, within: $limit }
  - { name: each, always: copies.primaries <= 1, during: each step }
  - { name: split, reached: copies.primaries == 0 }
may-exit:
  - { node: a1, program: redis, during: step-1 }
  - { node: a2, program: redis }
sweep: { limit: [1s, 2s], seeds: 1..5 }
`;
const SCHEDULE = {
  seed: 42,
  steps: [{ fault: { kind: 'node-pause', settings: { node: 'a1' } }, atMs: 1500, forMs: 20 }],
};

describe('the scenarios of a hunt @slow', () => {
  const { path } = useTempDirectory();
  const open = async () => (await prepare(path(), '', { scenario: SCENARIO, set: { limit: '7s' } })).subject;

  it('lists the checks that depend on the replaced timeline, even if a generated step has the same ID', async () => {
    assert.deepEqual((await open()).template.unusedChecks, [
      { name: 'of the step', reason: 'it refers to a step of the timeline' },
      { name: 'expected', reason: 'it is marked as an expected failure' },
    ]);
  });

  it('keeps may-fail', async () => {
    const { subject } = await prepare(path(), 'may-fail: [{ node: client }]\n', { scenario: SCENARIO });
    assert.deepEqual(subject.planSchedule(SCHEDULE).allowedFailures, [{ node: ['client'] }]);
  });

  it('keeps the measures that its checks read, unless they name a step', async () => {
    const scenario = SCENARIO.replace(
      'expect:',
      `  late: { time: not copies.in-sync, of: last-fault.end }
expect:
  - { name: short, that: outage < 2s }
  - { name: not late, that: late < $limit }
  - { name: as before, that: copies.primaries == copies.primaries at last-fault.start, at: run.end }`,
    );
    const { template } = (await prepare(path(), '', { scenario })).subject;
    assert.deepEqual(template.unusedChecks[0], { name: 'short', reason: 'it refers to a step of the timeline' });
    const read = (steps) => readScenario(template.render({ ...SCHEDULE, steps }), 'hunt.yml').data;
    const [faulty, faultless] = [read(SCHEDULE.steps), read([])];
    assert.deepEqual(faulty.measure, { late: { time: 'not copies.in-sync', of: 'last-fault.end' } });
    assert.deepEqual(faultless.measure, { late: { time: 'not copies.in-sync', of: 'recovery.start' } });
    assert.deepEqual(
      [faulty, faultless].map(({ expect }) => expect[1].name),
      ['as before', 'recovers'],
    );
  });

  it('writes the selected variant into the scenario', async () => {
    const scenario = `${SCENARIO.replace('name: each,', 'name: each, only: old,').replace('name: recovers,', 'name: recovers, only: new,')}
variants: { old: {}, new: { params: { version: 11 } } }
compare: { baseline: old }`;
    const { subject } = await prepare(path(), '', { scenario, set: { variant: 'new' } });
    const { params, checks } = subject.planSchedule(SCHEDULE);
    assert.deepEqual([params.variant, params.version.text], ['new', '11']);
    assert.deepEqual(
      checks.map(({ name }) => name),
      ['recovers'],
    );
  });

  it('keeps the other checks, the parameters and the allowed exits', async () => {
    const plan = (await open()).planSchedule(SCHEDULE);
    assert.deepEqual(
      plan.checks.map(({ name, withinNs }) => [name, withinNs]),
      [
        ['recovers', 7e9],
        ['each[step-1]', undefined],
      ],
    );
    assert.equal(plan.params.version.text, '10.10');
    assert.deepEqual(plan.allowedExits, [{ nodes: ['a2'], program: 'redis' }]);
    assert.equal(plan.observers[1].params.optional, true);
    assert.equal(plan.reached.length, 1);
  });

  it('counts from t = 0 instead of the last fault if there is no fault', async () => {
    const { checks, recovery } = (await open()).planSchedule({ seed: 1, steps: [], idleMs: 90_000 });
    assert.deepEqual(
      checks.map(({ name, of }) => [name, of]),
      [['recovers', { of: 'recovery', edge: 'start', offsetNs: 0 }]],
    );
    assert.deepEqual(recovery, { type: 'time', forNs: 90e9 });
  });

  it('leaves reached checks and reactions to a fault out of a run without faults', async () => {
    const checks = `  - { name: alarm, eventually: not copies.in-sync, of: last-fault.start, within: 2s }
  - { name: during, always: not copies.in-sync, during: last-fault.start .. last-fault.end }
  - { name: failover, back: copies.in-sync, of: last-fault.start, within: 9s }
  - { name: recovered, reached: copies.in-sync, during: after the last fault + 2s }
`;
    const { subject } = await prepare(path(), checks);
    const listNames = ({ checks, reached = [] }) => [...checks, ...reached].map(({ name }) => name);
    assert.deepEqual(listNames(subject.planSchedule({ seed: 1, steps: [] })), ['safe', 'failover']);
    assert.deepEqual(listNames(subject.planSchedule(SCHEDULE)), ['safe', 'alarm', 'during', 'failover', 'recovered']);
  });

  it('lists the allowed exits that depend on the replaced timeline', async () => {
    assert.deepEqual((await open()).template.unusedExits, ['{node: a1, program: redis, during: step-1}']);
  });

  it('keeps an empty list of settled conditions', async () => {
    const { subject } = await prepare(path(), 'settled: []\n');
    assert.deepEqual(subject.planSchedule(SCHEDULE).settled, []);
  });

  it('starts a run without faults in the same way as one with faults', async () => {
    const subject = await open();
    const { ready } = subject.planSchedule({ seed: 42, steps: [] });
    assert.equal(ready.leadIn, 'full');
    assert.deepEqual(ready, subject.planSchedule(SCHEDULE).ready);
  });

  it('saves a scenario with its seed, a relative lab path and no reached check', async () => {
    const { data } = readScenario((await open()).template.renderSaved(SCHEDULE, { name: 'x', about: 'y' }), 'x.yml');
    assert.deepEqual(data.sweep, { seeds: 42 });
    assert.deepEqual(data.lab, { file: '../sites.clab.yml', env: { LIMIT: '$limit in s' } });
    assert.deepEqual(data.timeline, [{ id: 'step-1', at: '1.5s', for: '20ms', 'node-pause': { node: 'a1' } }]);
    assert.deepEqual(
      data.expect.map(({ name }) => name),
      ['recovers', 'each'],
    );
  });
});
