import assert from 'node:assert/strict';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import { selectEvents } from '../../../../src/model/events/select-events.ts';

describe('selectEvents', () => {
  const events = Array.from({ length: 4 }, (): RunEvent[] => [
    { t: 0, type: 'ready' },
    { t: 0, type: 'phase', phase: 'timeline' },
    { t: 0, type: 'recovered', since: 0 },
  ]).flat();

  it('keeps the order of the log for events of different types at the same time', () => {
    assert.deepEqual(
      selectEvents(events, 'recovered', 'ready'),
      events.filter(({ type }) => type !== 'phase'),
    );
  });

  it('finds the events that were added after an earlier call', () => {
    const growing = events.slice(0, 3);
    assert.equal(selectEvents(growing, 'ready').length, 1);
    growing.push(...events);
    assert.equal(selectEvents(growing, 'ready').length, 5);
  });

  it('returns no events for a type that the log does not have', () => {
    assert.deepEqual(selectEvents(events, 'gap'), []);
  });
});
