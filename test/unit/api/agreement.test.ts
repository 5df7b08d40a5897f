import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { mock } from 'node:test';
// The next two modules are loaded on demand, which would count toward the timeout of the first test.
import '../../../src/api/batch-parts.ts';
import '../../../src/cli/command/run.ts';
import { dispatch } from '../../../src/cli/dispatch.ts';
import { openBatch, planRequests, run } from '../../../src/index.ts';
import { QueueExecutor } from '../../../src/orchestration/queue/client/queue-executor.ts';
import { localRunner } from '../../../src/orchestration/runner/run.ts';
import { renderReports } from '../../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../../scratch.ts';
import { createFakeIo } from '../cli/run/fake-io.ts';

const SCENARIO = resolve('scenarios/two-nodes.yml');
/** Nothing connects to this URL, because the tests replace the queue's executor. */
const QUEUE = 'redis://queue.invalid';
const PLACE = { kernel: 'host', clock: 'real' };
const { report: recorded } = renderReports(flakyWanRun(1));

const ENGINE_ERROR = { internalErrorLog: 'engine-output.log' };
const WRITE_ERROR = { writeError: Object.assign(new Error('disk full'), { code: 'ENOSPC', path: 'report.html' }) };
const MISMATCH = 'worker a and worker b gave different checksums';

/** Ends a run with a recorded report, without starting a lab. */
function finishRun(directory: string, outcome: string, problems = {}) {
  const report = { ...recorded, verdict: { ...recorded.verdict, outcome } };
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'report.json'), JSON.stringify(report));
  const evaluation = { outcome, reason: report.verdict.judgement, claims: report.claims };
  return { directory, report, evaluation, internalErrorLog: null, ...problems };
}

function replaceLab(outcome: string, problems = {}) {
  mock.method(localRunner, 'run', async (_request, _caller, directory) => {
    const { evaluation, ...finished } = finishRun(directory, outcome, problems);
    return { ...finished, result: evaluation };
  });
}

/** Replaces the queue with one whose workers disagree, before or after the run's result. */
function replaceQueue(outcome: string, time: 'before' | 'after') {
  mock.method(QueueExecutor, 'connect', async () => {
    let link;
    let mismatch;
    return {
      name: 'the queue',
      slotCount: 1,
      lost: new AbortController().signal,
      canStart: () => true,
      join: (batch) => (link = batch),
      async run({ label, run: { name } }, { directory }) {
        mismatch = { type: 'mismatch', name, label, description: MISMATCH };
        if (time === 'before') link.emit(mismatch);
        return finishRun(directory, outcome);
      },
      finish: () => time === 'after' && link.emit(mismatch),
      [Symbol.asyncDispose]: async () => {},
    };
  });
}

describe('the library and chaos run', () => {
  const { path } = useTempDirectory();
  afterEach(() => mock.restoreAll());

  /** Returns the report that `--json` prints. */
  async function runCommand(...options: string[]) {
    const { io, output } = createFakeIo();
    let json = '';
    const argv = ['run', SCENARIO, '--kernel', 'host', '--clock', 'real', '--json', '--quiet', ...options];
    const out = (text) => (json += text);
    await dispatch([...argv, '--out', join(path(), 'command')], { ...io, cwd: path(), out });
    assert.notEqual(json, '', output());
    return JSON.parse(json);
  }

  /** Returns each form in which a batch gives out a result. */
  async function runBatch(options = {}) {
    const results = [];
    const onEvent = (event) => event.type === 'result' && results.push(event.result);
    const batch = await openBatch({ out: join(path(), 'batch'), onEvent, ...options });
    for await (const result of batch.map(planRequests(SCENARIO, PLACE))) results.push(result);
    for await (const request of planRequests(SCENARIO, { ...PLACE, seeds: [2] }))
      results.push(await batch.submit(request));
    await batch.close();
    assert.equal(results.length, 4);
    return results;
  }

  const toJson = (value) => JSON.parse(JSON.stringify(value));
  const runOnce = () => run(SCENARIO, { ...PLACE, out: join(path(), 'single') });

  function assertAgreement(results, printed, expected: string) {
    assert.equal(printed.verdict.outcome, expected);
    for (const { report, evaluation } of results) {
      assert.deepEqual([report.verdict.outcome, evaluation.outcome], [expected, expected]);
      assert.equal(evaluation.reason, printed.verdict.judgement);
      assert.deepEqual(toJson(report), printed);
    }
  }

  for (const [title, outcome, problems, expected] of [
    ['a pass', 'pass', {}, 'pass'],
    ['a pass with an engine error', 'pass', ENGINE_ERROR, 'inconclusive'],
    ['a failure with an engine error', 'fail', ENGINE_ERROR, 'fail'],
    ['a pass whose reports were not written', 'pass', WRITE_ERROR, 'inconclusive'],
  ]) {
    it(`openBatch agrees on ${title}`, async () => {
      replaceLab(outcome, problems);
      assertAgreement(await runBatch(), await runCommand(), expected);
    });

    if (problems === WRITE_ERROR) continue;
    it(`run agrees on ${title}`, async () => {
      replaceLab(outcome, problems);
      const { verdict } = await runOnce();
      assert.equal(verdict.outcome, expected);
      assert.deepEqual(toJson(verdict), (await runCommand()).verdict);
    });
  }

  it('chaos run does not print a pass with an engine error as a pass', async () => {
    replaceLab('pass', ENGINE_ERROR);
    const { io, output } = createFakeIo();
    let summary = '';
    const out = (text) => (summary += text);
    const argv = ['run', SCENARIO, '--kernel', 'host', '--clock', 'real', '--quiet', '--out', join(path(), 'command')];
    await dispatch(argv, { ...io, cwd: path(), out, writeRaw: out });
    assert.match(summary, /^INCONCLUSIVE .*the engine had an internal error/imu, summary + output());
  });

  it('run throws if the reports were not written', async () => {
    replaceLab('pass', WRITE_ERROR);
    await assert.rejects(runOnce(), /disk/u);
  });

  it('openBatch agrees on a pass with a checksum mismatch', async () => {
    replaceQueue('pass', 'before');
    assertAgreement(await runBatch({ queue: QUEUE }), await runCommand('--queue', QUEUE), 'inconclusive');
  });

  it('close throws if a checksum mismatch follows a pass that was already returned', async () => {
    replaceQueue('pass', 'after');
    assert.equal((await runCommand('--queue', QUEUE)).verdict.outcome, 'inconclusive');
    await assert.rejects(runBatch({ queue: QUEUE }), {
      code: 'lab-failed',
      message: /two-nodes seed 2.*different checksums/u,
    });
  });

  it('close does not throw if a checksum mismatch follows a failure', async () => {
    replaceQueue('fail', 'after');
    assert.equal((await runCommand('--queue', QUEUE)).verdict.outcome, 'fail');
    for (const { report } of await runBatch({ queue: QUEUE })) assert.equal(report.verdict.outcome, 'fail');
  });
});
