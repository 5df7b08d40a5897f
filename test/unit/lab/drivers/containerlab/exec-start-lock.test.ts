import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ExecStartLock } from '../../../../../src/lab/drivers/containerlab/containers/exec-start-lock.ts';

function defer() {
  const deferred = {};
  deferred.promise = new Promise((resolve, reject) => Object.assign(deferred, { resolve, reject }));
  return deferred;
}

describe('the lock between docker exec and docker pause', () => {
  let lock, log;
  const record = (name, promise) => () => {
    log.push(name);
    return promise;
  };

  async function assertLog(...expected) {
    await nextTurn();
    assert.deepEqual(log, expected);
  }

  beforeEach(() => {
    lock = new ExecStartLock();
    log = [];
  });

  it('pauses when the process of a command exists, without waiting for its exit', async () => {
    const spawned = defer();
    void lock.runExec((onRequested) => {
      onRequested(record('poll', spawned.promise));
      return defer().promise;
    });
    await assertLog();
    void lock.runPause(record('pause'));
    await assertLog('poll');
    spawned.resolve();
    await assertLog('poll', 'pause');
  });

  it('lets starts overlap, but keeps their order with a pause, also if they fail', async () => {
    const [first, second, pause] = [defer(), defer(), defer()];
    const results = Promise.all([
      lock.runExec(record('first', first.promise)),
      assert.rejects(lock.runExec(record('second', second.promise)), /no start/u),
      assert.rejects(lock.runPause(record('pause', pause.promise)), /no pause/u),
      lock.runExec(record('third')),
    ]);
    first.resolve();
    await assertLog('first', 'second');
    second.reject(new Error('no start'));
    await assertLog('first', 'second', 'pause');
    pause.reject(new Error('no pause'));
    await assertLog('first', 'second', 'pause', 'third');
    await results;
  });
});
