import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { SyncWatch } from '../../../src/lab/sync-watch.ts';

describe('SyncWatch', () => {
  let syncCount: number;
  let nowMs: number;
  let watch: SyncWatch;
  const waitSeconds = (seconds: number): void => {
    for (let second = 0; second < seconds; second++) {
      nowMs += 1000;
      mock.timers.tick(1000);
    }
  };

  beforeEach(() => {
    mock.timers.enable({ apis: ['setInterval'] });
    [syncCount, nowMs] = [0, 0];
    watch = new SyncWatch(
      () => syncCount,
      () => nowMs,
    );
  });
  afterEach(() => {
    watch.stop();
    mock.timers.reset();
  });

  it('ignores a sync before the lab is ready', () => {
    syncCount++;
    watch.start();
    assert.doesNotThrow(() => watch.assertNoRecentSync());
  });

  it('reports a sync since the last poll to every node that asks', () => {
    watch.start();
    syncCount++;
    assert.throws(() => watch.assertNoRecentSync(), /called sync less than 35 s before/);
    assert.throws(() => watch.assertNoRecentSync(), /called sync/);
  });

  it('reports a sync until background writeback would have saved the same data', () => {
    watch.start();
    syncCount++;
    waitSeconds(35);
    assert.throws(() => watch.assertNoRecentSync(), /called sync/);
    waitSeconds(2);
    assert.doesNotThrow(() => watch.assertNoRecentSync());
  });
});
