import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { planLastFailed } from '../../../../../src/orchestration/batch/planning/last-failed.ts';
import { renderReports } from '../../../../../src/results/report/render-reports.ts';
import { writeDashboard } from '../../../../../src/orchestration/runner/history/write-dashboard.ts';
import { useTempDirectory } from '../../../../scratch.ts';
import { flakyWanRun } from '../../../../golden/flaky-wan-run.ts';

const { run } = flakyWanRun(1);
const { report } = renderReports(flakyWanRun(1));
const batchStart = (day) => `2026-12-0${String(day)}T01:00:00.000Z`;

describe('--last-failed', () => {
  const directory = useTempDirectory();
  const messages = [];
  const context = {
    cwd: process.cwd(),
    environment: {},
    log: (line) => messages.push(line),
    onRejected: (error) => messages.push(error.message),
    createInstaller: () => async (read) => read(),
  };
  const settings = (overrides = {}) => ({
    file: [],
    tag: [],
    set: [],
    variant: [],
    image: [],
    out: directory.path(),
    quiet: false,
    driver: 'netns',
    kernel: 'auto',
    clock: 'auto',
    'no-faults': false,
    ...overrides,
  });
  beforeEach(() => messages.splice(0));

  /** Writes a finished run that started on the given day of the month. */
  function writeRun(name, day, { outcome, seed = 1, set = [], minute = 0, place = {}, scenario = 'two-nodes' }) {
    const path = join(directory.path(), name);
    mkdirSync(path, { recursive: true });
    const file = `scenarios/${scenario}.yml`;
    const command = [
      'chaos',
      'run',
      file,
      '--seed',
      String(seed),
      ...set.flatMap((assignment) => ['--set', assignment]),
    ];
    const startedAt = new Date(Date.parse(batchStart(day)) + minute * 60e3).toISOString();
    const times = { id: name, startedAt, invokedAt: startedAt, command };
    const plan = { ...run.plan, file, seed };
    writeFileSync(join(path, 'run.json'), JSON.stringify({ ...run, ...times, ...place, plan }));
    writeFileSync(join(path, 'engine.json'), '{}');
    const verdict = { ...report.verdict, outcome };
    const reportRun = { ...report.run, ...times, ...place, seed, scenario, file };
    writeFileSync(join(path, 'report.json'), JSON.stringify({ ...report, run: reportRun, verdict }));
  }

  it('selects every seed that did not pass, and scenarios that could not run', async () => {
    writeRun('a', 1, { outcome: 'fail', seed: 9 });
    writeRun('b', 2, { outcome: 'pass', seed: 2 });
    writeRun('c', 2, { outcome: 'fail', seed: 3 });
    writeRun('d', 2, { outcome: 'inconclusive', seed: 4 });
    const file = 'scenarios/missing.yml';
    const notRun = { scenario: 'missing', file, variant: [], seed: null, invokedAt: batchStart(2), reason: 'r' };
    writeDashboard(directory.path(), [notRun]);
    const { runs, rejected } = await planLastFailed(settings(), context);
    assert.deepEqual(
      runs.map(({ scenario, seed }) => [scenario, seed]),
      [
        ['two-nodes', 9],
        ['two-nodes', 3],
        ['two-nodes', 4],
      ],
    );
    assert.deepEqual(
      rejected.map((entry) => entry.file),
      [file],
    );
    assert.match(messages[0], /^Rerunning 4 runs that did not pass/u);
  });

  it('selects the failures of all commands in a batch, with their original settings', async () => {
    writeRun('a', 1, { outcome: 'fail', place: { kernel: 'host', clock: 'real', noFaults: true } });
    writeRun('b', 1, { outcome: 'fail', seed: 2, minute: 5 });
    writeRun('c', 1, { outcome: 'pass', seed: 3, minute: 10 });
    const { runs } = await planLastFailed(settings(), context);
    assert.deepEqual(
      (await Promise.all(runs.map((rerun) => rerun.plan()))).map(({ plan, place, noFaults }) => [
        plan.seed,
        place.kernel,
        place.clock,
        noFaults,
      ]),
      [
        [1, 'host', 'real', true],
        [2, 'embedded', 'warp', false],
      ],
    );
  });

  it('reports that there are no runs, or nothing to rerun', async () => {
    await assert.rejects(planLastFailed(settings(), context), /there are no runs in /);
    writeRun('a', 1, { outcome: 'fail' });
    writeRun('b', 2, { outcome: 'pass' });
    assert.deepEqual((await planLastFailed(settings(), context)).runs, []);
    assert.match(messages.join(''), /Nothing to rerun/u);
  });

  const names = ({ runs }) => runs.map(({ scenario, seed }) => `${scenario} ${seed}`);

  it('still selects a failure after another scenario was rerun', async () => {
    writeRun('a', 1, { outcome: 'fail' });
    writeRun('b', 1, { outcome: 'fail', scenario: 'flaky-wan' });
    writeRun('c', 1, { outcome: 'fail', scenario: 'flaky-wan', minute: 5 });
    const selected = await planLastFailed(settings({ file: ['scenarios/two-nodes.yml'] }), context);
    assert.deepEqual(names(selected), ['two-nodes 1']);
  });

  it('repeats the failed run, not the run that took its directory', async () => {
    writeRun('a', 1, { outcome: 'fail', seed: 7, place: { noFaults: true } });
    writeDashboard(directory.path());
    writeRun('a', 2, { outcome: 'pass', seed: 8 });
    const selected = await planLastFailed(settings(), context);
    assert.deepEqual(names(selected), ['two-nodes 7']);
    assert.equal((await selected.runs[0].plan()).noFaults, true);
  });

  it('reports a FILE that does not exist instead of finding nothing to rerun', async () => {
    writeRun('a', 1, { outcome: 'fail' });
    const { rejected } = await planLastFailed(settings({ file: ['scenarios/tow-nodes.yml'] }), context);
    assert.equal(rejected.length, 1);
  });

  it('does not repeat a deleted scenario with the bundled scenario of the same name', async () => {
    writeRun('a', 1, { outcome: 'fail' });
    const { runs, rejected } = await planLastFailed(settings(), {
      ...context,
      cwd: directory.path(),
    });
    assert.deepEqual(runs, []);
    assert.deepEqual(
      rejected.map((entry) => entry.file),
      ['scenarios/two-nodes.yml'],
    );
  });

  it('rejects --no-faults unless the failed runs were control runs', async () => {
    writeRun('a', 1, { outcome: 'fail', place: { noFaults: true } });
    assert.equal((await planLastFailed(settings({ 'no-faults': true }), context)).runs.length, 1);
    writeRun('b', 2, { outcome: 'fail', seed: 2, place: { noFaults: false } });
    await assert.rejects(planLastFailed(settings({ 'no-faults': true }), context), /--no-faults cannot be used/u);
  });

  it('rejects --tag without files instead of ignoring it', async () => {
    writeRun('a', 1, { outcome: 'fail' });
    await assert.rejects(planLastFailed(settings({ tag: ['nightly'] }), context), /--tag needs a FILE/u);
  });

  it('narrows the selection to the given files, and rejects --seeds', async () => {
    writeRun('a', 1, { outcome: 'fail' });
    const otherFile = await planLastFailed(settings({ file: ['scenarios/flaky-wan.yml'] }), context);
    assert.deepEqual(otherFile.runs, []);
    const sameFile = await planLastFailed(settings({ file: ['./scenarios/two-nodes.yml'] }), context);
    assert.equal(sameFile.runs.length, 1);
    assert.equal(sameFile.out, join(directory.path(), 'two-nodes-1'));
    await assert.rejects(
      planLastFailed(settings({ seeds: '1..3' }), context),
      /--seeds cannot be used with --last-failed/u,
    );
  });
});
