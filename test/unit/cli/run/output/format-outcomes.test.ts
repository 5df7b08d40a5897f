import assert from 'node:assert/strict';
import {
  formatProblemRuns as formatProblems,
  formatPassedSummary,
  formatPassNotes,
} from '../../../../../src/cli/run/output/format-outcomes.ts';
import { getRunProblems } from '../../../../../src/orchestration/batch/decision/distrust.ts';
import { applyDistrust } from '../../../../../src/orchestration/batch/decision/outcomes.ts';
import { listBatchEntries } from '../../../../../src/orchestration/batch/decision/explain-problems.ts';
import { listBatchProblems } from '../../../../../src/results/report/batch/batch-problems.ts';
import { ChaosError } from '../../../../../src/base/errors/chaos-error.ts';
import { renderReports } from '../../../../../src/results/report/render-reports.ts';
import { formatHeadlineWithChecks } from '../../../../../src/results/report/run-headline.ts';
import { renderBatchMarkdown } from '../../../../../src/results/report/batch/batch-markdown.ts';
import { flakyWanRun } from '../../../../golden/flaky-wan-run.ts';

const { report } = renderReports(flakyWanRun(1));
const pages = {
  locateRun: (directory) => ({ path: `${directory.slice(1)}/report.json` }),
  locateCheck: () => undefined,
};

const formatProblemRuns = (results, locator) =>
  formatProblems(listBatchProblems(listBatchEntries(results), []), locator);

function finishedRun(seed: number, outcome = 'fail', overrides = {}) {
  const verdict = { ...report.verdict, outcome, answer: `Recovered after ${String(seed)} s` };
  return {
    type: 'finished',
    run: { label: `x seed ${String(seed)}`, scenario: 'x', variant: [], seed },
    code: 0,
    outcome,
    directory: `/out/x-${String(seed)}`,
    readReport: () => ({ ...report, verdict }),
    isBug: false,
    ...overrides,
  };
}

const toResults = (outcomes) => {
  const verdict = outcomes.every(({ outcome }) => outcome === 'pass') ? 'pass' : 'fail';
  return { outcomes, rejected: [], checks: [], verdict };
};

describe('the summary of a batch', () => {
  it('counts the passed runs that have each note, in the terminal and in Markdown', () => {
    const [missed, idle] = ["a random fault hit no packet in 'a' (loss)", "no traffic hit the fault in 'b'"];
    const runs = [[], [missed], [idle, missed], [missed]].map((notes, i) => {
      const verdict = { outcome: 'pass', judgement: '1 check passed', passNotes: notes };
      return finishedRun(i + 1, 'pass', { readReport: () => ({ verdict, checks: [] }) });
    });
    assert.deepEqual(formatPassNotes(toResults(runs)).split('\n'), [
      `note: in x seed 2 and 2 more runs, ${missed}`,
      `note: in x seed 3, ${idle}`,
    ]);
    const entries = runs.map(({ run, readReport }) => ({ label: run.label, report: readReport() }));
    const markdown = renderBatchMarkdown(entries, { verdict: 'pass', checks: [], comparisons: [] }, pages);
    assert.match(markdown.split('|')[0], /Note: in x seed 2 and 2 more runs, a random fault hit no packet/);
  });

  it('lists failed runs with their answer, failed checks and report path', () => {
    const results = toResults([finishedRun(1, 'pass'), finishedRun(2), finishedRun(3, 'pass')]);
    assert.deepEqual(formatProblemRuns(results, pages).split('\n'), [
      'FAIL  x seed 2  Recovered after 2 s',
      '      ✗  dual master stays within budget: gw.masters <= 1 was false for 5.74 s in 7 episodes during bursts + 10s, longest 2.39 s',
      '      ✗  the tree never loops: tree.roots > 1 was true for 26.2 s in 1 episode',
      '      out/x-2/report.json',
    ]);
    assert.equal(formatPassedSummary(results), 'FAIL  1 run failed. 2 of 3 runs passed.');
    const checks = ['fail', 'inconclusive'].map((outcome) => ({ kind: 'gate', outcome }));
    assert.equal(
      formatPassedSummary({ ...results, checks }),
      'FAIL  1 run failed, 1 gate check failed and 1 gate check is inconclusive. 2 of 3 runs passed.',
    );
    assert.equal(formatPassedSummary(toResults([finishedRun(1, 'pass'), finishedRun(2, 'pass')])), 'Both runs passed.');
  });

  it('prints only two lines per run when many runs fail', () => {
    const results = toResults(Array.from({ length: 20 }, (_, seed) => finishedRun(seed)));
    assert.equal(formatProblemRuns(results, pages).split('\n').length, 40);
    assert.equal(formatPassedSummary(results), 'FAIL  No run passed.');
  });

  it('names the failed checks in the line of each run when many runs fail', () => {
    const withoutAnswer = { readReport: () => ({ ...report, verdict: { ...report.verdict, answer: undefined } }) };
    const runs = Array.from({ length: 6 }, (_, seed) => finishedRun(seed, 'fail', seed === 0 ? withoutAnswer : {}));
    const lines = formatProblemRuns(toResults(runs), pages).split('\n');
    const names = '"dual master stays within budget" and "the tree never loops"';
    assert.equal(lines[0], `FAIL  x seed 0  2 of 7 checks failed: ${names}`);
    assert.equal(lines[2], `FAIL  x seed 1  Recovered after 1 s (failed: ${names})`);
  });

  it('does not hide a fault without effect behind the answer of a run that passed', () => {
    const format = (answer, ...passNotes) => {
      const judgement = ['1 check passed', ...passNotes].join('; ');
      return formatHeadlineWithChecks({ ...report, verdict: { outcome: 'pass', answer, judgement, passNotes } });
    };
    const idle = "no traffic hit the fault in 'cut'";
    assert.equal(format('No outage', idle), `No outage (${idle})`);
    assert.equal(format(undefined, idle), `1 check passed; ${idle}`);
    assert.equal(format('No outage'), 'No outage');
  });

  it('lists the first 100 runs that did not pass, and counts the others', () => {
    const lines = formatProblemRuns(
      toResults(Array.from({ length: 130 }, (_, seed) => finishedRun(seed))),
      pages,
    ).split('\n');
    assert.deepEqual([lines.length, lines.at(-1)], [201, 'and 30 more runs that did not pass']);
  });

  it('prints a shared reason for not running once, and does not count those runs as passed', () => {
    const notStarted = { type: 'cancelled' };
    const results = toResults([
      finishedRun(1, 'pass'),
      finishedRun(2, 'pass', notStarted),
      finishedRun(3, 'pass', notStarted),
    ]);
    assert.equal(formatProblemRuns(results, pages), 'NOT RUN  2 runs  not started: interrupted');
    assert.equal(
      formatPassedSummary({ ...results, verdict: 'inconclusive' }),
      'INCONCLUSIVE  2 runs have no result. 1 of 3 runs passed.',
    );
  });

  it('gives the result of the checks and the path if the reports were not written', () => {
    const writeError = Object.assign(new Error('disk full'), { code: 'ENOSPC', path: 'x-1/report.html' });
    const problems = getRunProblems({ internalErrorLog: null, writeError });
    const format = (outcome) =>
      formatProblemRuns(toResults([applyDistrust(finishedRun(1, outcome, problems))]), pages).split('\n')[0];
    const cause = 'reports not written: no space left: x-1/report.html';
    assert.equal(format('pass'), `INCONCLUSIVE  x seed 1  ${cause} (the checks passed)`);
    assert.equal(format('fail'), `FAIL  x seed 1  Recovered after 1 s (${cause})`);
  });

  it('notes that a failed run was reused', () => {
    const note = 'kept from an interrupted batch, started 2026';
    const failed = toResults([{ ...finishedRun(1), reuseNote: note }]);
    assert.match(formatProblemRuns(failed, pages), / \(kept from an interrupted batch, started 2026\)\n/);
  });

  it('lists an unreadable scenario and a reused run', () => {
    const rejected = [{ scenario: 'bad', file: 'bad.yml', error: new ChaosError('invalid', 'bad.yml:1:1: invalid') }];
    assert.equal(formatProblemRuns({ outcomes: [], rejected }, pages), 'NOT RUN  bad.yml:1:1: invalid');
    const note = 'kept from an interrupted batch, started 2026';
    const reused = toResults([finishedRun(1, 'pass', { reuseNote: note }), finishedRun(2, 'pass')]);
    assert.equal(formatProblemRuns(reused, pages), '');
    assert.equal(formatPassedSummary(reused), `Both runs passed.\nx seed 1  ${note}`);
  });
});
