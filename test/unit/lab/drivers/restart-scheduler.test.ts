import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { RestartScheduler } from '../../../../src/lab/drivers/supervise/restart-scheduler.ts';
import type { RestartPolicy } from '../../../../src/model/topology/topology.ts';

const CRASH = { hasFailed: true, uptimeMs: 5 };

function setUp(policy: RestartPolicy = 'on-failure') {
  const delays: number[] = [];
  const loops: string[] = [];
  const scheduler: RestartScheduler = new RestartScheduler(policy, {
    onDue: () => delays.push(scheduler.take()?.delayMs ?? NaN),
    onCrashLoop: (message) => loops.push(message),
  });
  const exitAndWait = (exit = CRASH): void => {
    scheduler.onExit(exit);
    mock.timers.tick(60_000);
  };
  return { scheduler, delays, loops, exitAndWait };
}

describe('RestartScheduler', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  it('restarts after a success only with always and unless-stopped', () => {
    const counts = (['on-failure', 'always', 'unless-stopped'] as const).map((policy) => {
      const { delays, exitAndWait } = setUp(policy);
      exitAndWait({ hasFailed: false, uptimeMs: 5 });
      return delays.length;
    });
    assert.deepEqual(counts, [0, 1, 1]);
  });

  it('waits for the back-off', () => {
    const { scheduler, delays } = setUp();
    scheduler.onExit(CRASH);
    mock.timers.tick(99);
    assert.deepEqual([delays, scheduler.isPending], [[], true]);
    mock.timers.tick(1);
    assert.deepEqual([delays, scheduler.isPending], [[100], false]);
  });

  it('doubles the delay up to a minute, resets it after 10 s of uptime, and reports the loop once', () => {
    const { delays, loops, exitAndWait } = setUp();
    for (let exit = 1; exit <= 12; exit++) {
      exitAndWait();
      assert.equal(loops.length, exit < 5 ? 0 : 1);
    }
    exitAndWait({ hasFailed: true, uptimeMs: 10_000 });
    assert.deepEqual(delays, [100, 200, 400, 800, 1600, 3200, 6400, 12_800, 25_600, 51_200, 60_000, 60_000, 100]);
  });

  it('restarts only when every hold has been released', () => {
    const { scheduler, delays, exitAndWait } = setUp();
    const [first, second] = [scheduler.hold(), scheduler.hold()];
    exitAndWait();
    first();
    first();
    assert.deepEqual([delays, scheduler.take()], [[], undefined]);
    second();
    assert.deepEqual(delays, [100]);
  });

  it('does not restart a service that a fault has started', () => {
    const { scheduler, delays, loops, exitAndWait } = setUp();
    for (let kill = 0; kill < 6; kill++) {
      const release = scheduler.hold();
      exitAndWait();
      scheduler.cancel();
      release();
    }
    assert.deepEqual([delays, loops], [[], []]);
  });
});
