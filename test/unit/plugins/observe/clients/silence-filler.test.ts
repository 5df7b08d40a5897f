import assert from 'node:assert/strict';
import { buildSignalHistories, getSignalValueAt } from '../../../../../src/results/check/log/signal-history.ts';
import { SilenceFiller } from '../../../../../src/plugins/observe/clients/silence-filler.ts';

const S = 1e9;

/** A daemon is frozen from 2 s to 20 s, answers with an unchanged session, and drops it at `droppedS`. */
function readSignals(droppedS: number, atS: number) {
  const events = [];
  const filler = new SilenceFiller((signal, value, t, since) =>
    events.push({ type: 'signal', signal, value, t, since }),
  );
  const deliver = (tS, values, isUnchanged = false) =>
    filler.deliver({ node: 'r1', isKnown: values.up !== null, isUnchanged }, () => {
      for (const [path, value] of Object.entries(values)) filler.set(path, value, tS * S);
    });
  deliver(0, { sessions: 1, up: true, other: 'up' });
  deliver(2, { sessions: null, up: null, other: null });
  deliver(20, { sessions: 1, up: true, other: 'up' }, true);
  deliver(droppedS, { sessions: 0, up: false });
  return [...buildSignalHistories(events, new Set()).values()].map((history) => getSignalValueAt(history, atS * S));
}

describe('the signals of a daemon that reports unchanged sessions after a freeze', () => {
  it('keep their values for the time of the freeze', () => {
    assert.deepEqual(readSignals(25, 10), [1, true, 'up']);
  });

  it('stay unknown if the daemon answered just before its expired timers ran', () => {
    assert.deepEqual(readSignals(20.002, 10), [null, null, null]);
    assert.deepEqual(readSignals(20.002, 21), [0, false, 'up']);
  });
});
