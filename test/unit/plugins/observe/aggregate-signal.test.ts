import assert from 'node:assert/strict';
import { buildSignalHistories } from '../../../../src/results/check/log/signal-history.ts';
import { SignalBoard } from '../../../../src/experiment/engine/signal-board.ts';
import { AggregateSignal } from '../../../../src/plugins/observe/aggregate-signal.ts';

describe('AggregateSignal', () => {
  it('is unknown in the log from the earlier of two retractions, in either order', () => {
    const events = [];
    const log = { add: (t, event) => events.push({ t, ...event }) };
    const board = new SignalBoard(log, [{ path: 'core.up' }]);
    const signal = new AggregateSignal('core.up', board.set.bind(board));
    signal.set(true, 1, 1);
    signal.retract(5, 4);
    signal.retract(6, 3);
    const { values, fromNs } = buildSignalHistories(events, new Set()).get('core.up');
    assert.deepEqual({ values, fromNs }, { values: [true, null], fromNs: [1, 3] });
  });
});
