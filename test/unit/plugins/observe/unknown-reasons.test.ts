import assert from 'node:assert/strict';
import { UnknownReasons } from '../../../../src/plugins/observe/unknown-reasons.ts';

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
    report('r1', 'transient reason');
    report('r1', undefined);
    report('r2', 'persistent reason');
    onReady();
    for (const reason of ['repeated reason', undefined, 'repeated reason']) report('r1', reason);
    assert.deepEqual(notices, [
      'core: some signals are unknown: persistent reason',
      'core: some signals are unknown: repeated reason',
    ]);
  });
});
