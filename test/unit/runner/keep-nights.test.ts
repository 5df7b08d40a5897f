import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { lockRunDirectory } from '../../../src/runner/run-directory.ts';
import { keepNights } from '../../../src/runner/keep-nights.ts';
import { writeIndex } from '../../../src/runner/write-index.ts';
import { readHistory } from '../../../src/runner/read-history.ts';
import { renderReports } from '../../../src/report/render-reports.ts';
import { scratch } from '../../scratch.ts';
import { flakyWanRun } from '../../golden/flaky-wan-run.ts';

const { run } = flakyWanRun(1);
const { report } = renderReports(flakyWanRun(1));
const dayOf = (night) => `2026-12-${String(night).padStart(2, '0')}T01:00:00.000Z`;

describe('pruneBatches', () => {
  const directory = scratch();
  const at = (...below) => join(directory.path(), ...below);
  const keep = (nights) => {
    const env = { XDG_RUNTIME_DIR: directory.path() };
    return keepNights(directory.path(), nights, env, (name) => [`table-${name}.md`]);
  };

  /** As a run leaves it. */
  function make(
    path,
    night,
    { outcome = 'pass', scenario = 'flaky-wan', minute = 0, seed = 1 } = {},
  ) {
    mkdirSync(at(path, 'logs'), { recursive: true });
    const startedAt = new Date(Date.parse(dayOf(night)) + minute * 60e3).toISOString();
    const times = { id: path, startedAt, invokedAt: startedAt };
    const own = { ...report.run, ...times, scenario, seed };
    writeFileSync(at(path, 'run.json'), JSON.stringify({ ...run, ...times }));
    writeFileSync(at(path, 'engine.json'), '{}');
    writeFileSync(at(path, 'logs/daemon'), 'said');
    const verdict = { ...report.verdict, outcome };
    writeFileSync(at(path, 'report.json'), JSON.stringify({ ...report, run: own, verdict }));
  }

  it('removes whole batches with their tables, and keeps their history', () => {
    for (const night of [1, 2, 3]) {
      for (const seed of [1, 2]) make(`n${String(night)}/flaky-wan-${String(seed)}`, night);
      writeFileSync(at(`n${String(night)}/table-flaky-wan.md`), 'a table');
    }
    const { removed, left } = keep(2);
    assert.deepEqual([removed, left], [['n1/flaky-wan-1', 'n1/flaky-wan-2'], []]);
    assert.ok(!existsSync(at('n1')));
    assert.ok(existsSync(at('n2/table-flaky-wan.md')));
    const figures = readHistory(directory.path());
    assert.equal(figures.length, 6);
    assert.equal(figures[0].report, null);
    // what is gone is no night that could be removed
    assert.deepEqual(keep(2).removed, []);
  });

  it('keeps a whole batch that consists of one command per scenario', () => {
    for (const night of [1, 2]) {
      for (const [minute, scenario] of ['a', 'b', 'c'].entries())
        make(`${scenario}${String(night)}`, night, { scenario, minute });
    }
    assert.deepEqual(keep(1).removed, ['a1', 'b1', 'c1']);
  });

  it('does not remove a run that reuses the directory of an old run', () => {
    make('nightly/flaky-wan-1', 1);
    writeIndex(directory.path());
    make('nightly/flaky-wan-1', 2);
    assert.equal(readHistory(directory.path()).length, 2);
    assert.deepEqual(keep(1).removed, []);
    assert.ok(existsSync(at('nightly/flaky-wan-1/report.json')));
  });

  it('keeps the last failure of each scenario', () => {
    make('a', 1, { outcome: 'fail' });
    make('b', 2, { outcome: 'fail' });
    make('c', 3, { outcome: 'fail', scenario: 'other' });
    make('d', 4);
    const { removed, left } = keep(1);
    assert.deepEqual(removed, ['a']);
    assert.deepEqual(
      left.map(({ why }) => why),
      ['it is the last failure of other', 'it is the last failure of flaky-wan'],
    );
  });

  it('keeps every seed whose latest run did not pass', () => {
    make('a', 1, { outcome: 'fail', seed: 1 });
    make('b', 1, { outcome: 'not-clean', seed: 2 });
    make('c', 1, { outcome: 'inconclusive', seed: 3 });
    make('d', 1, { outcome: 'fail', seed: 4, minute: 1 });
    make('e', 2, { seed: 3 });
    assert.deepEqual(keep(1).removed, ['c']);
  });

  it('does not touch other directories, foreign files or link targets', () => {
    for (const night of [1, 2, 3]) make(`r${String(night)}`, night);
    writeFileSync(at('r1/notes.txt'), 'mine');
    mkdirSync(at('data'));
    writeFileSync(at('data/run.json'), 'no run of ours');
    mkdirSync(at('elsewhere'));
    renameSync(at('r2'), at('elsewhere/.hidden'));
    symlinkSync(at('elsewhere/.hidden'), at('r2'));
    assert.deepEqual(keep(1).removed, ['r1']);
    assert.equal(readFileSync(at('r1/notes.txt'), 'utf8'), 'mine');
    assert.ok(!existsSync(at('r1/run.json')));
    assert.ok(existsSync(at('data/run.json')));
    assert.ok(existsSync(at('elsewhere/.hidden/run.json')));
  });

  it('keeps a run that is in use or has changes to undo', () => {
    for (const night of [1, 2, 3]) make(`r${String(night)}`, night);
    mkdirSync(at('chaos-runs'), { mode: 0o700 });
    const acting = { runDirectory: at('r2'), runner: { pid: 1, startTicks: 1 }, engine: null };
    writeFileSync(at('chaos-runs/1-1-1'), JSON.stringify(acting), { mode: 0o600 });
    using _writer = lockRunDirectory(at('r1'));
    const { removed, left } = keep(1);
    assert.deepEqual(removed, []);
    assert.deepEqual(new Set(left.map(({ why }) => why)), new Set(['another process is writing to it', 'its changes have not been undone yet (run chaos cleanup)'])); // prettier-ignore
    assert.ok(existsSync(at('r1/run.json')) && existsSync(at('r2/run.json')));
  });
});
