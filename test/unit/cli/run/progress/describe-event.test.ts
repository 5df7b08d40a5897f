import assert from 'node:assert/strict';
import { describeEvent } from '../../../../../src/cli/run/progress/describe-event.ts';
import type { RunEventBody } from '../../../../../src/model/events/events.ts';

const cases: readonly (readonly [RunEventBody, string | undefined])[] = [
  [{ type: 'signal', signal: 'gw.masters', value: 2 }, 'gw.masters = 2'],
  [{ type: 'signal', signal: 'gw.masters', value: null }, 'gw.masters = unknown'],
  [{ type: 'ready' }, 'ready'],
  [{ type: 'phase', phase: 'recovery' }, 'recovery'],
  // These phases have separate events with more detail.
  [{ type: 'phase', phase: 'ready' }, undefined],
  [{ type: 'phase', phase: 'settled' }, undefined],
  [{ type: 'edge', step: 'cut', edge: 'start', scheduled: 0, from: 0, to: 0 }, 'step cut starts'],
  [{ type: 'edge', step: 'cut', edge: 'on', scheduled: 0, from: 0, to: 0 }, '  cut on'],
  [
    {
      type: 'never-ready',
      conditions: [
        { text: 'gw.masters == 1', value: false, signals: { 'gw.masters': 2 } },
        { text: 'ping.ok', value: true, signals: { 'ping.ok': true } },
      ],
    },
    'never ready: gw.masters == 1 is false (gw.masters = 2)',
  ],
  [
    { type: 'service-exited', node: 'fw-a', service: 'keepalived', code: 1, signal: null },
    'fw-a: keepalived exited (code 1)',
  ],
  [
    {
      type: 'act',
      step: 'a',
      node: 'r1',
      argv: ['nope'],
      expected: 0,
      rc: null,
      output: '',
      problem: "nope: 'nope' was not found in the node",
      from: 0,
      to: 0,
    },
    "  nope (as r1): 'nope' was not found in the node",
  ],
  [{ type: 'run-ended', reason: 'completed' }, 'completed'],
  [{ type: 'run-ended', reason: 'lab-failed', message: 'r-a: zebra is not ready' }, 'ended: r-a: zebra is not ready'],
  [{ type: 'node-up', node: 'a', level: 'net' }, undefined],
];

describe('describeEvent', () => {
  for (const [event, line] of cases) {
    it(`${event.type}: ${line ?? '(none)'}`, () => {
      assert.equal(describeEvent({ t: 0, ...event }), line);
    });
  }

  it('shows when a signal changed if the change was detected later', () => {
    const change = { type: 'signal', signal: 'ping.answered', value: false, t: 3.5e9 } as const;
    assert.equal(describeEvent({ ...change, since: 2e9 }), 'ping.answered = false (since +0:02.000)');
    assert.equal(describeEvent({ ...change, since: 3.5e9 - 100 }), 'ping.answered = false');
  });
});
