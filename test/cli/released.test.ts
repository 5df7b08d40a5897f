import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { ARCHIVE_PATHS } from '../../src/orchestration/archive/format.ts';
import { unpackArchive } from '../../src/orchestration/archive/unpack.ts';
import { TrialJournal } from '../../src/orchestration/trials/trial-journal.ts';
import { listProblemPages } from '../../src/results/history/headline.ts';
import { readLabLock } from '../../src/lab/image/locks/lab-lock.ts';
import { findHistory, readHistory } from '../../src/orchestration/runner/history/read-history.ts';
import { useTempDirectory } from '../scratch.ts';
import { unpackFixture } from '../unpack-fixture.ts';
import { chaos, runInProcess } from './chaos.ts';

/**
 * Each file in released/COMMIT/ was written by that release, and is never changed. The expected values come from the
 * release's own reports. scripts/release/record-formats.mjs adds a release.
 */
const RELEASED = fileURLToPath(new URL('released/', import.meta.url));

const ALL_FORMATS = ['run', 'batches', 'lock', 'summaries', 'shards', 'archive', 'hunt', 'review'];
const FORMATS_BY_RELEASE = {
  e948fe0: ['run'],
  '67cb207': ['run'],
  f0dc46d9: ['run', 'batches', 'lock'],
  '837b6b6c': ALL_FORMATS,
  c5eb067f: ALL_FORMATS,
  a4286e31: ALL_FORMATS,
  '99a9767c': ALL_FORMATS,
};

/**
 * These releases measured a ledger's outage from the last acknowledgment. It now starts when the next write was due, so
 * it is shorter by up to one request interval. The values are in ms, by scenario.
 */
const LEDGER_OUTAGES = {
  'postgres-two-primaries': { 23143.985151999997: 22999.770624, 6889.282048: 6800.821247999999 },
  'redis-two-masters': { 29000.092999999997: 28800, 7000.049: 6800 },
};

/** Returns the facts of a report that must survive an upgrade. Its wording may change. */
function getResult({ run, digest, verdict, checks, measures, faults }) {
  return {
    run: [run.id, run.seed, digest, verdict.outcome],
    checks: checks.map(({ name, outcome }) => [name, outcome]),
    measures: measures.map(({ name, value, unit }) => [name, LEDGER_OUTAGES[run.scenario]?.[value] ?? value, unit]),
    faults: faults.map(({ step, target }) => [step, target]),
  };
}

describe('files that a release has written @slow', () => {
  const directory = useTempDirectory();
  const path = (...names) => join(directory.path(), ...names);
  const read = (...names) => readFileSync(path(...names), 'utf8');
  const readJson = (...names) => JSON.parse(read(...names));
  const readReports = (parent) =>
    globSync(`${parent}/**/{report,run-summary}.json`, { cwd: path() })
      .map((file) => ({ directory: dirname(file), ...readJson(file) }))
      .sort((a, b) => a.run.id.localeCompare(b.run.id));

  async function run(commandLine, expectedCode = 0) {
    const { code, stdout, stderr } = await runInProcess(commandLine.split(' '), path());
    assert.equal(code, expectedCode, `chaos ${commandLine}\n${stdout}${stderr}`);
    return stdout;
  }

  async function assertSameResult(runDirectory) {
    const stored = readJson(runDirectory, 'report.json');
    const evaluated = await run(`check ${runDirectory} --json`, stored.verdict.outcome === 'pass' ? 0 : 1);
    assert.deepEqual(getResult(JSON.parse(evaluated)), getResult(stored));
  }

  /** Checks that the history, the comparison and the gate have every run of both batches, with its values. */
  async function assertBatchesCount(reports) {
    const entries = readHistory(path('reports')).toSorted((a, b) => a.id.localeCompare(b.id));
    const listValues = (measures) => measures.map(({ name, value }) => [name, value]);
    assert.deepEqual(
      entries.map(({ id, digest, outcome, measures }) => [id, digest, outcome, listValues(measures)]),
      reports.map(({ run, digest, verdict, measures }) => [run.id, digest, verdict.outcome, listValues(measures)]),
    );
    const [{ before, after }] = JSON.parse(await run('compare reports --json')).scenarios;
    assert.deepEqual([before.runs.length, after.runs.length], [reports.length / 2, reports.length / 2]);
    await run(`gate reports@${entries.at(-1).invokedAt} --baseline reports@${entries[0].invokedAt}`);
  }

  /** The second half is what a CI job sees, which restores only the history file. */
  async function assertHistoryOpens() {
    const reports = readReports('reports');
    assert.ok(reports.length >= 4);
    const history = read('reports/history.ndjson');
    await assertBatchesCount(reports);
    for (const batch of new Set(reports.map((report) => dirname(report.directory)))) {
      rmSync(path(batch), { recursive: true });
    }
    assert.equal(read('reports/history.ndjson'), history);
    await assertBatchesCount(reports);
    // The current version rewrites the history with the dashboard.
    await run('report reports');
    await assertBatchesCount(reports);
  }

  /** A hunt or a review resumes only with the same build. Another build must keep its journal, and start again. */
  async function assertSearchOpens(kind, scenarioFile) {
    const out = `reports/${kind}`;
    assert.ok(chaos(['open', out], path()).stdout.includes(`${out}/${kind}.html`));
    const problemPages = listProblemPages(findHistory(path('reports')).readPages());
    assert.deepEqual(
      problemPages.map((page) => page.path),
      [`${kind}/${kind}.html`],
    );
    await run(`validate ${out}/${scenarioFile}`);

    const journal = path(out, `${kind}.ndjson`);
    // A review of 837b6b6c has no journal.
    if (kind === 'review' && !existsSync(journal)) return;
    const text = readFileSync(journal, 'utf8');
    const { results, foreignCount } = await TrialJournal.open(journal, 'another build');
    assert.deepEqual([results.size, foreignCount], [0, text.match(/^\{"setup":"\w+","schedule":/gmu).length]);
    assert.ok(readFileSync(journal, 'utf8').startsWith(text));
  }

  const TESTS = {
    run: [
      'a run keeps its result, and gets new reports',
      async () => {
        const stored = getResult(readJson('report.json'));
        await assertSameResult('.');
        rmSync(path('report.html'));
        await run('report .');
        assert.deepEqual(getResult(readJson('report.json')), stored);
        assert.ok(read('report.html').includes(stored.run[2]));
      },
    ],
    batches: [
      'the runs of two batches keep their results, and their history counts without them',
      async () => {
        for (const report of readReports('reports')) await assertSameResult(report.directory);
        await assertHistoryOpens();
      },
    ],
    summaries: ['runs that were kept as summaries count', assertHistoryOpens],
    lock: [
      'a lock file keeps its versions',
      () => {
        const { packages } = readJson('lock.clab.lock.json');
        assert.match(packages['bookworm-amd64'].hello.version, /^2\./u);
        assert.deepEqual(readLabLock(path('lock.clab.yml')).packages, packages);
      },
    ],
    shards: [
      'shards are merged, unless one is missing',
      async () => {
        assert.match(await run('merge shards/1 --batch-id night --out partial', 64), /shard 2\/2 is missing/u);
        const merged = JSON.parse(await run('merge shards --batch-id night --json'));
        const stored = readReports('shards').sort((a, b) => a.run.seed - b.run.seed);
        assert.equal(stored.length, 3);
        assert.deepEqual(merged.map(getResult), stored.map(getResult));
      },
    ],
    archive: [
      'an archive is verified and unpacked, and its run keeps its result',
      async () => {
        const manifest = await unpackArchive(path('run.tgz'), path(), new AbortController().signal);
        assert.equal(manifest.run.digest, readJson('chaos-archive/run/report.json').digest);
        for (const program of [ARCHIVE_PATHS.main, `${ARCHIVE_PATHS.layers}/${manifest.nodeLayer}/bin/node`]) {
          assert.ok(existsSync(path('chaos-archive', program)), program);
        }
        await assertSameResult('chaos-archive/run');
      },
    ],
    hunt: [
      'a failed hunt opens, counts in the dashboard, and its finding still fails',
      async () => {
        await assertSearchOpens('hunt', 'finding-1.yml');
        assert.equal(readJson('reports/hunt/finding-1/report.json').verdict.outcome, 'fail');
        await assertSameResult('reports/hunt/finding-1');
      },
    ],
    review: ['a failed audit opens, and counts in the dashboard', () => assertSearchOpens('review', 'failure-1.yml')],
  };

  it('are all tested', () => {
    const stored = globSync('*/*', { cwd: RELEASED }).map((file) => [dirname(file), basename(file, '.tar.xz')]);
    const tested = Object.entries(FORMATS_BY_RELEASE).flatMap(([release, formats]) =>
      formats.map((format) => [release, format]),
    );
    assert.deepEqual(stored.sort(), tested.sort());
  });

  for (const [release, formats] of Object.entries(FORMATS_BY_RELEASE)) {
    for (const format of formats) {
      const [title, test] = TESTS[format];
      it(`${release}: ${title}`, () => {
        unpackFixture(join(RELEASED, release, `${format}.tar.xz`), path());
        return test();
      });
    }
  }
});
