import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

const IS_LEADER = 'db.*.responds and db.*.state == leader';
const setRole = (id, atS, node, role) => ({
  id,
  at: `${atS}s`,
  act: { as: node, argv: ['sh', '-c', `echo ${role} > /tmp/new && mv /tmp/new /tmp/role`] },
});

/** The first leader is paused and replaced. When it resumes, it still says that it is the leader. */
const scenario = {
  name: 'derived',
  lab: fileURLToPath(new URL('bonds/bonds.clab.yml', import.meta.url)),
  observe: {
    db: {
      values: {
        nodes: ['left', 'right', 'plain'],
        run: ['sh', '-c', 'cat /tmp/role 2>/dev/null || echo follower'],
        poll: '500ms',
        signals: { state: { match: '(\\w+)', type: 'state', states: ['leader', 'follower'] } },
        derived: { leaders: `count(${IS_LEADER})`, leader: `which(${IS_LEADER})` },
      },
    },
  },
  ready: { hold: '1s', that: ['all(db.*.responds)'] },
  timeline: [
    setRole('elect', 0, 'right', 'leader'),
    { id: 'pause', at: '2s', for: '4s', 'node-pause': { node: { now: 'db.leader' } } },
    setRole('replace', 2.1, 'left', 'leader'),
    { id: 'fence', when: { that: ['db.leaders == 2'], hold: '2s' }, act: setRole('', 0, 'right', 'follower').act },
    { id: 'again', after: 'fence + 2s', for: '2s', 'node-pause': { node: { now: `which(${IS_LEADER})` } } },
  ],
  recovery: '2s',
  expect: [
    { name: 'while paused', always: 'db.leaders <= 1', during: 'pause' },
    { name: 'derived', always: 'db.leaders <= 1' },
    { name: 'written out', always: `count(${IS_LEADER}) <= 1` },
  ],
};

describe('derived signals of the values observer', () => {
  let run;

  before(() => {
    run = new RunEvents(scenario);
  });

  it('pauses the current leader', () => {
    const targets = run.events.filter(({ type }) => type === 'target').map(({ names }) => names);
    assert.deepEqual(targets, [['right'], ['left']], run.output);
  });

  it('logs the leader and the number of leaders', () => {
    const valuesAt = (atS) => `${run.signalAt('db.leaders', atS)} ${run.signalAt('db.leader', atS)}`;
    assert.deepEqual([1.5, 5, 7.5].map(valuesAt), ['1 right', '1 left', '2 several']);
  });

  it('fails only for the real overlap, and names both leaders', () => {
    assert.equal(run.exitCode, 1, run.output);
    assert.doesNotMatch(run.output, /while paused/u);
    const durations = [...run.output.matchAll(/observed .* <= 1 was false for (.*) in 1 episode/gu)].map(
      ([, text]) => text,
    );
    assert.deepEqual(durations, [durations[0], durations[0]], run.output);
    assert.match(run.output, /= 2 \(true for left, right\)/u);
  });
});
