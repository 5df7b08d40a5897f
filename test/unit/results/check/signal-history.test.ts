import assert from 'node:assert/strict';
import {
  listLoggedValues,
  buildSignalHistories,
  formatUnknownSignals,
  getSignalValueAt,
} from '../../../../src/results/check/log/signal-history.ts';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import type { SignalValue } from '../../../../src/model/signal/expression.ts';

const signalEvent = (t: number, value: SignalValue, since?: number, signal = 'gw.x'): RunEvent => ({
  t,
  type: 'signal',
  signal,
  value,
  ...(since !== undefined && { since }),
});
const gapEvent = (since: number, t: number, source: string): RunEvent => ({
  t,
  type: 'gap',
  source,
  lost: 3,
  since,
});
/** Returns the history of a signal as [start time, value] pairs. */
const getSteps = (events: RunEvent[], signal = 'gw.x'): readonly (readonly [number, SignalValue])[] => {
  const history = buildSignalHistories(events, new Set(['gw', 'tree'])).get(signal);
  assert.ok(history);
  return history.fromNs.map((fromNs, i) => [fromNs, history.values[i] ?? null]);
};

describe('buildSignalHistories', () => {
  it('builds a step function without redundant steps', () => {
    assert.deepEqual(getSteps([signalEvent(1, 5), signalEvent(2, 5), signalEvent(3, 6)]), [[1, 5], [3, 6]]); // prettier-ignore
  });

  it('backdates a value with since, and replaces later values', () => {
    const events = [signalEvent(1, 1), signalEvent(5, 2), signalEvent(7, 1), signalEvent(9, 3, 4)];
    assert.deepEqual(getSteps(events), [[1, 1], [4, 3]]); // prettier-ignore
  });

  it('backdates a value to before the first step', () => {
    assert.deepEqual(getSteps([signalEvent(5, 1), signalEvent(6, 2, 2)]), [[2, 2]]);
  });

  it('keeps the last of several values at one instant', () => {
    assert.deepEqual(getSteps([signalEvent(1, 1), signalEvent(4, 2), signalEvent(4, 3)]), [[1, 1], [4, 3]]); // prettier-ignore
  });

  it('marks a signal unknown during a gap of its source, and then restores the latest value', () => {
    const events = [signalEvent(1, 1), signalEvent(5, 2), gapEvent(4, 6, 'gw'), signalEvent(9, 3)];
    assert.deepEqual(getSteps(events), [[1, 1], [4, null], [6, 2], [9, 3]]); // prettier-ignore
  });

  it('marks all observers but no probes unknown when the capture lost frames', () => {
    const events = [signalEvent(1, 1), signalEvent(1, true, undefined, 'users.ok'), gapEvent(4, 6, 'capture')];
    assert.deepEqual(getSteps(events), [[1, 1], [4, null], [6, 1]]); // prettier-ignore
    assert.deepEqual(getSteps(events, 'users.ok'), [[1, true]]);
  });

  it('ignores an empty gap', () => {
    assert.deepEqual(getSteps([signalEvent(1, 1), gapEvent(4, 4, 'gw')]), [[1, 1]]);
  });
});

describe('getSignalValueAt and listLoggedValues', () => {
  const history = buildSignalHistories([signalEvent(2, 7), signalEvent(5, null), signalEvent(8, 9)], new Set()).get(
    'gw.x',
  );

  for (const [atNs, value] of [[0, null], [2, 7], [4.9, 7], [5, null], [8, 9], [99, 9]] as const) {
    it(`is ${String(value)} at ${String(atNs)}`, () => {
      assert.equal(getSignalValueAt(history, atNs), value);
    });
  } // prettier-ignore

  it('lists the value at the start of a span and the changes in it', () => {
    assert.deepEqual(listLoggedValues(history, { fromNs: 3, toNs: 8 }), [[2, 7], [5, null]]); // prettier-ignore
    assert.deepEqual(listLoggedValues(history, { fromNs: 0, toNs: 3 }), [[-Infinity, null], [2, 7]]); // prettier-ignore
  });

  it('treats a missing signal as unknown', () => {
    assert.equal(getSignalValueAt(undefined, 1), null);
  });
});

describe('formatUnknownSignals', () => {
  it('explains why a probe has no value', () => {
    const events = [
      signalEvent(1, 'refused', undefined, 'web.problem'),
      signalEvent(1, 'none', undefined, 'db.problem'),
      signalEvent(1, 'fw-a', undefined, 'gw.problem'),
    ];
    const text = formatUnknownSignals(
      ['web.latency', 'db.latency', 'gw.x'],
      buildSignalHistories(events, new Set()),
      9,
      (id) => id !== 'gw',
    );
    const reason = 'the last request of web failed: refused';
    assert.equal(text, `web.latency (${reason}), db.latency and gw.x`);
  });
});
