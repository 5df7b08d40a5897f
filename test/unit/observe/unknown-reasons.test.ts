import assert from 'node:assert/strict';
import { UnknownReasons } from '../../../src/observe/unknown-reasons.ts';

describe('UnknownReasons', () => {
  it('announces each reason once, unless it ended before the lab was ready', () => {
    const notices = [];
    let onReady;
    const { report } = new UnknownReasons({
      id: 'core',
      linkNamespace: { now: () => 0 },
      beforeTimeline: (body) => (onReady = body),
      emit: (_tNs, { message }) => notices.push(message),
    });
    report('r1', 'starting');
    report('r1', undefined);
    report('r2', 'lasting');
    onReady();
    for (const reason of ['later', undefined, 'later']) report('r1', reason);
    assert.deepEqual(notices, ['core: some signals are unknown: lasting', 'core: some signals are unknown: later']);
  });
});
