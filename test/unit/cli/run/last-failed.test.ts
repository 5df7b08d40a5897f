import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { failedCells } from '../../../../src/cli/run/last-failed.ts';
import { askedOf } from '../../../../src/cli/run/run-cell.ts';
import { renderReports } from '../../../../src/report/render-reports.ts';
import { writeIndex } from '../../../../src/runner/write-index.ts';
import { scratch } from '../../../scratch.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const { run } = flakyWanRun(1);
const { report } = renderReports(flakyWanRun(1));
const night = (day) => `2026-12-0${String(day)}T01:00:00.000Z`;

describe('--last-failed', () => {
  const directory = scratch();
  const said = [];
  const io = { cwd: process.cwd(), env: {}, out: () => {}, err: (text) => said.push(text) };
  const settings = (more = {}) => ({
    ...{ file: [], tag: [], set: [], image: [], out: directory.path(), quiet: false },
    ...{ driver: 'netns', kernel: 'auto', clock: 'auto', 'no-faults': false, ...more },
  });
  beforeEach(() => said.splice(0));

  function make(
    name,
    day,
    { outcome, seed = 1, set = [], minute = 0, place = {}, scenario = 'two-nodes' },
  ) {
    const path = join(directory.path(), name);
    mkdirSync(path, { recursive: true });
    const file = `scenarios/${scenario}.yml`;
    const command = ['chaos', 'run', file, '--seed', String(seed), ...set.flatMap((one) => ['--set', one])]; // prettier-ignore
    const startedAt = new Date(Date.parse(night(day)) + minute * 60e3).toISOString();
    const times = { id: name, startedAt, invokedAt: startedAt, command };
    const plan = { ...run.plan, file, seed };
    writeFileSync(join(path, 'run.json'), JSON.stringify({ ...run, ...times, ...place, plan }));
    writeFileSync(join(path, 'engine.json'), '{}');
    const verdict = { ...report.verdict, outcome };
    const own = { ...report.run, ...times, ...place, seed, scenario, file };
    writeFileSync(join(path, 'report.json'), JSON.stringify({ ...report, run: own, verdict }));
  }

  it('selects every seed that did not pass, and scenarios that could not run', async () => {
    make('a', 1, { outcome: 'fail', seed: 9 });
    make('b', 2, { outcome: 'pass', seed: 2 });
    make('c', 2, { outcome: 'fail', seed: 3 });
    make('d', 2, { outcome: 'inconclusive', seed: 4 });
    const file = 'scenarios/not-there.yml';
    const notRun = { scenario: 'not-there', file, variant: [], seed: null, invokedAt: night(2), reason: 'r' }; // prettier-ignore
    writeIndex(directory.path(), [notRun]);
    const { cells, refused } = await failedCells(settings(), io);
    assert.deepEqual(
      cells.map(({ inputs }) => [inputs.plan.name, inputs.plan.seed]),
      [['two-nodes', 9], ['two-nodes', 3], ['two-nodes', 4]], // prettier-ignore
    );
    assert.deepEqual(refused.map((one) => one.file), [file]); // prettier-ignore
    assert.match(said[0], /^Rerunning 4 runs that did not pass/u);
  });

  it('selects the failures of all commands in a batch, with their original settings', async () => {
    make('a', 1, { outcome: 'fail', place: { kernel: 'host', clock: 'real', noFaults: true } });
    make('b', 1, { outcome: 'fail', seed: 2, minute: 5 });
    make('c', 1, { outcome: 'pass', seed: 3, minute: 10 });
    const { cells, settings: own } = await failedCells(settings(), io);
    assert.deepEqual(
      cells
        .map((cell) => askedOf(cell, own))
        .map(({ plan, place, noFaults }) => [plan.seed, place.kernel, place.clock, noFaults]),
      [
        [1, 'host', 'real', true],
        [2, 'embedded', 'warp', false],
      ],
    );
  });

  it('reports that there are no runs, or nothing to rerun', async () => {
    await assert.rejects(failedCells(settings(), io), /there are no runs in /);
    make('a', 1, { outcome: 'fail' });
    make('b', 2, { outcome: 'pass' });
    assert.deepEqual((await failedCells(settings(), io)).cells, []);
    assert.match(said.join(''), /Nothing to rerun/u);
  });

  const names = ({ cells }) => cells.map(({ inputs: { plan } }) => `${plan.name} ${plan.seed}`);

  it('still selects a failure after another scenario was rerun', async () => {
    make('a', 1, { outcome: 'fail' });
    make('b', 1, { outcome: 'fail', scenario: 'flaky-wan' });
    make('c', 1, { outcome: 'fail', scenario: 'flaky-wan', minute: 5 });
    const selected = await failedCells(settings({ file: ['scenarios/two-nodes.yml'] }), io);
    assert.deepEqual(names(selected), ['two-nodes 1']);
  });

  it('repeats the failed run, not the run that took its directory', async () => {
    make('a', 1, { outcome: 'fail', seed: 7, place: { noFaults: true } });
    writeIndex(directory.path());
    make('a', 2, { outcome: 'pass', seed: 8 });
    const selected = await failedCells(settings(), io);
    assert.deepEqual(names(selected), ['two-nodes 7']);
    assert.equal(askedOf(selected.cells[0], selected.settings).noFaults, true);
  });

  it('reports a FILE that does not exist instead of finding nothing to rerun', async () => {
    make('a', 1, { outcome: 'fail' });
    const { refused } = await failedCells(settings({ file: ['scenarios/tow-nodes.yml'] }), io);
    assert.equal(refused.length, 1);
  });

  it('does not repeat a deleted scenario with the bundled scenario of the same name', async () => {
    make('a', 1, { outcome: 'fail' });
    const { cells, refused } = await failedCells(settings(), { ...io, cwd: directory.path() });
    assert.deepEqual(cells, []);
    assert.deepEqual(refused.map((one) => one.file), ['scenarios/two-nodes.yml']); // prettier-ignore
  });

  it('narrows the selection to the given files, and rejects --seeds', async () => {
    make('a', 1, { outcome: 'fail' });
    const other = await failedCells(settings({ file: ['scenarios/flaky-wan.yml'] }), io);
    assert.deepEqual(other.cells, []);
    const own = await failedCells(settings({ file: ['./scenarios/two-nodes.yml'] }), io);
    assert.equal(own.cells.length, 1);
    assert.equal(own.settings.out, join(directory.path(), 'two-nodes-1'));
    await assert.rejects(
      failedCells(settings({ seeds: '1..3' }), io),
      /--seeds cannot be used with --last-failed/u,
    );
  });
});
