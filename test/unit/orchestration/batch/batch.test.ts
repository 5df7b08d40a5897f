import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { Batch } from '../../../../src/orchestration/batch/batch.ts';
import { createBatchRequest } from '../../../../src/orchestration/batch/request.ts';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { Interrupts } from '../../../../src/orchestration/runner/interrupts.ts';
import { readHistory } from '../../../../src/orchestration/runner/history/read-history.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { upgradeReport } from '../../../../src/results/report/upgrade-report.ts';

const stored = flakyWanRun(1);
const { report } = renderReports(stored);
const topology = { ...stored.run.plan.topology, nodes: [] };

function request(seed: number, keep = 'all') {
  const run = { name: `run-${seed}`, plan: { ...stored.run.plan, topology, seed }, place: {} };
  return createBatchRequest(run, `seed ${seed}`, keep);
}

const requests = (count: number, keep = 'all') => Array.from({ length: count }, (_, index) => request(index + 1, keep));

function reportOf(seed: number, outcome = 'pass', host = 'valid') {
  const run = { ...report.run, seed, id: `run-${seed}` };
  return upgradeReport({
    ...report,
    claims: undefined,
    run,
    verdict: { ...report.verdict, outcome },
    host: { ...report.host, outcome: host },
  });
}

/** An executor that starts no lab. `behave` returns the report of a run, or throws. */
function createExecutor(name: string, slots = 1, behave = (seed, _executor) => reportOf(seed)) {
  const loss = new AbortController();
  const executor = {
    name,
    seeds: [],
    lost: loss.signal,
    lose: () => loss.abort(new ChaosError('cannot-run-here', `lost ${name}`)),
    canStart: (_demand, running) => running.length < slots,
    hasSameSetup: async () => true,
    async run({ run }, { directory }) {
      executor.seeds.push(run.plan.seed);
      await nextTurn();
      const result = await behave(run.plan.seed, executor);
      loss.signal.throwIfAborted();
      if (directory !== undefined) {
        mkdirSync(directory, { recursive: true });
        for (const file of ['run.json', 'engine.json', 'report.json'])
          writeFileSync(join(directory, file), JSON.stringify(result));
      }
      return { report: result, directory, internalErrorLog: null };
    },
  };
  return executor;
}

function openBatch(executors, options = {}) {
  const events = [];
  const interrupts = new Interrupts();
  const caller = { environment: {}, interrupts, log: () => undefined };
  const batch = new Batch({ executors, caller, onEvent: (event) => events.push(event), ...options });
  const eventsOf = (type: string) => events.filter((event) => event.type === type);
  const resultTypes = () => Object.fromEntries(eventsOf('result').map(({ result }) => [result.name, result.type]));
  return { batch, interrupts, eventsOf, resultTypes };
}

describe('Batch', () => {
  it('takes a request only when the previous one has started', async () => {
    let takenCount = 0;
    function* endless() {
      for (;;) yield request(++takenCount);
    }
    const { batch } = openBatch([createExecutor('a', 2)]);
    let resultCount = 0;
    for await (const _result of batch.map(endless())) {
      assert.ok(takenCount <= ++resultCount + 3, `${takenCount} requests for ${resultCount} results`);
      if (resultCount === 50) break;
    }
    await batch.finish();
    assert.ok(takenCount <= 54);
  });

  it('yields results while the source of requests waits for one', async () => {
    let release;
    async function* search() {
      yield request(1);
      await new Promise((resolve) => (release = resolve));
      yield request(2);
    }
    const names = [];
    for await (const { name } of openBatch([createExecutor('a', 4)]).batch.map(search())) {
      names.push(name);
      while (release === undefined) await nextTurn();
      release();
    }
    assert.deepEqual(names, ['run-1', 'run-2']);
  });

  it('throws an error of the source after the results of the runs that have started', async () => {
    function* broken() {
      yield request(1);
      throw new Error('broken source');
    }
    const { batch, resultTypes } = openBatch([createExecutor('a')]);
    await assert.rejects(batch.runAll(broken()), /broken source/);
    assert.deepEqual(resultTypes(), { 'run-1': 'finished' });
  });

  it('gives each run exactly one result, whenever executors are lost @slow', () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(fc.tuple(fc.integer({ min: 1, max: 3 }), fc.nat(12)), { maxLength: 4 }),
        async (hosts) => {
          const failing = hosts.map(([slots, lastRun], index) =>
            createExecutor(`host ${index}`, slots, (seed, self) => {
              if (self.seeds.length > lastRun) self.lose();
              return reportOf(seed);
            }),
          );
          const { batch, eventsOf } = openBatch([...failing, createExecutor('survivor')]);
          await batch.runAll(requests(20));
          const seeds = eventsOf('result').map(({ result }) => result.report.run.seed);
          assert.deepEqual(
            seeds.toSorted((a, b) => a - b),
            requests(20).map(({ run }) => run.plan.seed),
          );
          assert.equal(eventsOf('executor-lost').length, failing.filter(({ lost }) => lost.aborted).length);
        },
      ),
      { seed: 1, numRuns: 50 },
    ));

  it('reports runs as lost, with the reason, when the last executor is gone', async () => {
    const executors = ['a', 'b'].map((name) => createExecutor(name, 1, (_seed, self) => self.lose()));
    const { batch, eventsOf } = openBatch(executors);
    const results = await Promise.all(requests(3).map((each) => batch.submit(each)));
    assert.deepEqual(
      results.map(({ type, error }) => `${type}: ${error.message}`),
      Array(3).fill('lost: lost b'),
    );
    assert.deepEqual(
      eventsOf('executor-lost').map(({ executor }) => executor),
      ['a'],
    );
  });

  it('moves a run to another executor only if the first one lacks a requirement', async () => {
    const broken = createExecutor('broken', 1, (seed) => {
      throw new ChaosError(seed === 1 ? 'invalid' : 'cannot-run-here', 'no kernel');
    });
    const working = createExecutor('working');
    const { batch, resultTypes, eventsOf } = openBatch([broken, working]);
    await batch.runAll(requests(6));
    assert.equal(resultTypes()['run-1'], 'rejected');
    assert.deepEqual(working.seeds.toSorted(), [2, 3, 4, 5, 6]);
    assert.equal(eventsOf('declined').length, broken.seeds.length - 1);
    assert.equal((await openBatch([broken]).batch.submit(request(2))).error.message, 'no kernel');
  });

  it('reports a mounted file that changes between two runs', async () => {
    const { batch, eventsOf } = openBatch([createExecutor('a')]);
    await batch.runAll(
      ['old', 'old', 'new', 'new'].map((digest, i) => ({ ...request(i), files: [{ path: '/f', digest }] })),
    );
    assert.deepEqual(eventsOf('file-changed'), [{ type: 'file-changed', path: '/f', label: 'seed 2' }]);
  });

  it('cancels the waiting runs after an interrupt', async () => {
    const executor = createExecutor('a');
    const { batch, interrupts } = openBatch([executor]);
    const results = requests(3).map((each) => batch.submit(each));
    interrupts.interrupt('SIGINT');
    assert.deepEqual(
      (await Promise.all(results)).map(({ type }) => type),
      ['finished', 'cancelled', 'cancelled'],
    );
    assert.deepEqual(executor.seeds, [1]);
  });

  describe('with a directory', () => {
    const { path } = useTempDirectory();
    const list = (name = '') => readdirSync(join(path(), name)).sort();

    it('repeats only runs that the host made invalid, and keeps them', async () => {
      const executor = createExecutor('a', 1, (seed) =>
        seed === 1 ? reportOf(seed, 'inconclusive', 'spoiled') : reportOf(seed, 'fail', 'spoiled'),
      );
      await openBatch([executor], { directory: path(), retries: 2 }).batch.runAll(requests(2));
      assert.deepEqual(executor.seeds, [1, 1, 1, 2]);
      assert.deepEqual(list(), ['run-1', 'run-1-stalled-1', 'run-1-stalled-2', 'run-2']);
    });

    it('keeps only the summary of a passing run, and lists it in the history', async () => {
      const executor = createExecutor('a', 1, (seed) => reportOf(seed, seed === 2 ? 'inconclusive' : 'pass'));
      const { batch } = openBatch([executor], { directory: path() });
      await batch.runAll([...requests(2, 'failed'), request(3, 'none')]);
      assert.deepEqual(list(), ['run-1', 'run-2']);
      assert.deepEqual(
        [list('run-1'), list('run-2')],
        [['run-summary.json'], ['engine.json', 'report.json', 'run.json']],
      );
      assert.deepEqual(
        readHistory(path()).map((entry) => [entry.outcome, entry.report, entry.measures.length]),
        [
          ['pass', 'run-summary.json', report.measures.length],
          ['inconclusive', 'report.json', report.measures.length],
        ],
      );
    });

    it('gives a request that is submitted twice two directories', async () => {
      await openBatch([createExecutor('a', 2)], { directory: path() }).batch.runAll([request(1), request(1)]);
      assert.deepEqual(list(), ['run-1', 'run-1-2']);
    });

    async function interruptAfterTwoRuns() {
      const { batch, interrupts } = openBatch([createExecutor('a')], { directory: path() });
      for (const each of requests(2, 'failed')) await batch.submit(each);
      interrupts.interrupt('SIGINT');
      await batch.finish();
    }

    async function listExecutedSeeds(batchRequests, overrides = {}) {
      const executor = createExecutor('a');
      await openBatch([{ ...executor, ...overrides }], { directory: path() }).batch.runAll(batchRequests);
      return executor.seeds;
    }

    it('resumes an interrupted batch, and repeats a finished one', async () => {
      await interruptAfterTwoRuns();
      assert.deepEqual(await listExecutedSeeds(requests(3, 'failed')), [3]);
      assert.deepEqual(await listExecutedSeeds(requests(3, 'failed')), [1, 2, 3]);
      assert.deepEqual(list(), ['run-1', 'run-2', 'run-3']);
    });

    it('does not reuse a run that two machines disagree about, even if that turns out later', async () => {
      let link;
      const { batch, interrupts } = openBatch([{ ...createExecutor('a'), join: (each) => (link = each) }], {
        directory: path(),
      });
      link.emit({ type: 'mismatch', name: 'run-1' });
      for (const each of requests(3, 'failed')) await batch.submit(each);
      link.emit({ type: 'mismatch', name: 'run-3' });
      interrupts.interrupt('SIGINT');
      await batch.finish();
      assert.deepEqual(await listExecutedSeeds(requests(3, 'failed')), [1, 3]);
    });

    it("keeps the user's files in the directory of a run that it replaces", async () => {
      await listExecutedSeeds(requests(1, 'failed'));
      writeFileSync(join(path(), 'run-1/notes.txt'), 'mine');
      await listExecutedSeeds(requests(1, 'failed'));
      assert.deepEqual([list(), list('run-1')], [['run-1'], ['notes.txt', 'run-summary.json']]);
    });

    const changes = [
      ['the request has changed', () => listExecutedSeeds([{ ...request(1, 'failed'), key: 'other' }])],
      ['the whole directory is requested', () => listExecutedSeeds([request(1)])],
      [
        'the kernel or the images have changed',
        () => listExecutedSeeds([request(1, 'failed')], { hasSameSetup: async () => false }),
      ],
    ];
    for (const [change, resume] of changes) {
      it(`does not reuse a summary if ${change}`, async () => {
        await interruptAfterTwoRuns();
        assert.deepEqual(await resume(), [1]);
      });
    }
  });
});
