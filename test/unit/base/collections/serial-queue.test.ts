import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { SerialQueue } from '../../../../src/base/collections/serial-queue.ts';

describe('SerialQueue', () => {
  it('starts a task after the caller has handled the previous result, even a failure', async () => {
    const queue = new SerialQueue();
    const events = [];
    const fail = async () => {
      events.push('first');
      await setImmediate();
      throw new Error('failed');
    };
    queue.run(fail).catch((error) => events.push(error.message));
    const second = queue.run(() => events.push('second'));
    assert.deepEqual(events, []);
    await queue.settled();
    assert.deepEqual(events, ['first', 'failed', 'second']);
    assert.equal(await second, 3);
  });
});
