import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { MS, simulateWatch } from './simulated-watch.ts';

describe('Coverage', () => {
  let run;
  beforeEach(() => {
    run = simulateWatch(['db.x', 'db.y'].map((path) => ({ path, resolutionNs: 100 * MS })));
  });
  afterEach(() => mock.timers.reset());

  const closeAt = (ms) => {
    run.coverage.endNs = ms * MS;
    run.coverage.close();
  };

  describe('of a feed', () => {
    let feed;
    const cover = (toMs, value) =>
      feed.covered(() => {
        if (value !== undefined) run.context.set('db.x', value, toMs * MS);
        return toMs * MS;
      });
    beforeEach(() => {
      feed = run.context.openFeed(200 * MS);
      cover(0, 1);
      run.context.set('db.y', 1, 0);
    });

    it('hides the live values while the feed is overdue, and logs no gap if the data arrives later', async () => {
      const seen = [];
      run.board.onChange((ns) => seen.push([ns / MS, run.board.get('db.x'), run.board.get('db.y')]));
      await run.runUntil(300);
      cover(300);
      closeAt(300);
      assert.deepEqual(seen, [[200, null, 1], [300, 1, 1]]); // prettier-ignore
      assert.deepEqual(run.history('db.x'), ['1@0']);
    });

    it('logs its signals as unknown from the last covered time to the end', async () => {
      await run.runUntil(50);
      cover(40);
      closeAt(50);
      assert.deepEqual([run.history('db.x'), run.history('db.y')], [['1@0', 'null@40'], ['1@0']]);
    });
  });

  describe('of a sampler', () => {
    let sampler;
    /** Leaves out an unchanged value, as reducers do. */
    const sample = async (fromMs, toMs, value) => {
      await run.runUntil(toMs);
      sampler.sampled({ fromNs: fromMs * MS, toNs: toMs * MS }, () => {
        if (value !== undefined) run.context.set('db.x', value, toMs * MS);
      });
    };
    beforeEach(async () => {
      sampler = run.context.openSampler(100 * MS);
      await sample(0, 0, 1);
    });

    it('keeps the resolution for prompt responses', async () => {
      await sample(100, 101, 2);
      await sample(200, 201);
      assert.deepEqual([run.history('db.x'), run.resolutionMs('db.x')], [['1@0', '2@101'], 100]);
    });

    for (const lateMs of [0, 2, 20, 49, 60]) {
      for (const responseMs of [0, 2, 30, 80]) {
        it(`fits an unseen outage into the resolution if a query is ${lateMs} ms late and takes ${responseMs} ms`, async () => {
          // The daemon can have read its state at the start of the first query, and at the end of the second one.
          const longestOutageMs = 100 + lateMs + responseMs;
          await sample(100 + lateMs, longestOutageMs);
          assert.equal(run.resolutionMs('db.x'), Math.ceil(longestOutageMs / 10) * 10);
        });
      }
    }

    it('widens the resolution of a signal that changes in a slow response', async () => {
      await sample(100, 125, 2);
      assert.deepEqual([run.resolutionMs('db.x'), run.resolutionMs('db.y')], [130, 100]);
    });

    it('widens the resolution if a slow response has delayed the next query', async () => {
      await sample(100, 240);
      await sample(300, 440);
      assert.deepEqual([run.history('db.x'), run.resolutionMs('db.x')], [['1@0'], 340]);
    });

    it('does not widen the resolution before the lab is ready', async () => {
      run.coverage.isReady = false;
      await sample(100, 190, 2);
      assert.equal(run.resolutionMs('db.x'), 100);
    });

    it('has no value for the time in which polls were skipped', async () => {
      await sample(500, 500);
      assert.deepEqual([run.history('db.x'), run.resolutionMs('db.x')], [['1@0', 'null@100', '1@500'], 100]);
    });

    it('has no value after the polls have stopped', async () => {
      await run.runUntil(500);
      assert.equal(run.board.get('db.x'), null);
      closeAt(500);
      assert.deepEqual(run.history('db.x'), ['1@0', 'null@100']);
    });

    it('dates only a prompt response to the last poll at the end', async () => {
      run.coverage.endNs = 50 * MS;
      await sample(50, 51, 2);
      await sample(51, 90, 3);
      assert.deepEqual(run.history('db.x'), ['1@0', '2@50', '3@90']);
    });
  });
});
