import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { toFileError } from '../../../base/linux/fs/file-error.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import type { DecidedBatch } from '../../../orchestration/batch/decision/decide-batch.ts';
import { listFinished, type FinishedOutcome } from '../../../orchestration/batch/decision/outcomes.ts';
import { findReportPath } from '../../../orchestration/runner/directory/run-directory.ts';
import { readStaticPageAssets } from '../../../orchestration/runner/evaluate-run-directory.ts';
import { withDashboardLink } from '../../../orchestration/runner/history/link-dashboard.ts';
import { describeProblems } from '../../../results/history/problem-page/problem-document.ts';
import type { ExplainedProblem, RunLinker } from '../../../results/history/problem-page/problem-document.ts';
import { formatSubject, type BatchCheck } from '../../../results/report/batch/batch-checks.ts';
import { gatePageName, RUN_GATE_PAGE } from '../../../results/report/batch/batch-files.ts';
import { formatBatchTitle } from '../../../results/report/batch/batch-markdown.ts';
import type { PageAddress } from '../../../results/report/batch/batch-pages.ts';
import type { BatchEntry } from '../../../results/report/batch/batch-problems.ts';
import { link } from '../../../results/report/document/document.ts';
import { renderHtml } from '../../../results/report/document/html.ts';
import { formatUtcTime } from '../../../results/report/format-values.ts';
import { withGateNotice } from '../../../results/report/html/gate-notice.ts';
import type { Io } from '../../io.ts';
import type { OutputSettings } from '../run-settings.ts';
import { checkWritable } from './check-writable.ts';
import { toRealPath } from './report-url.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

/** Checks that `--html FILE` is writable before the first run starts, and clears the page of an earlier command. */
export function prepareProblemsPage({ html, junit, summary }: OutputSettings): void {
  if (html === undefined) return;
  const stats = checkWritable('--html', html, 'problems.html');
  const isShared = [junit, summary].some((other) => other !== undefined && resolve(other) === resolve(html));
  if (isShared && stats?.isFile() !== false) {
    throw new ChaosError('usage', '--html cannot write to the same file as --junit or --summary');
  }
  if (stats?.isFile() === true) writeFileSync(html, '');
}

/** Writes all problems of a batch into one file. It can be moved anywhere, so it links only to URLs. */
export function writeProblemsPage(
  file: string,
  problems: readonly ExplainedProblem[],
  { entries, batch }: { readonly entries: readonly BatchEntry[]; readonly batch: DecidedBatch },
  locateRun: (directory: string) => PageAddress,
): void {
  const linkRun: RunLinker = (directory, text) => {
    const { path, url } = locateRun(directory);
    return url === undefined ? `${text} (${path})` : link(path, { text, url });
  };
  const facts = [formatUtcTime(batch.invokedAt), formatBatchTitle(entries, batch.checks)];
  const document = describeProblems(problems, { outcome: batch.verdict, facts }, linkRun);
  writeFileSync(file, renderHtml(document, readStaticPageAssets()));
}

/**
 * Writes a page for each scenario whose gate check did not pass against a baseline, and links it from the reports of
 * the runs. A failure to write it is printed, and does not affect the result.
 * @returns the file for each of these checks
 */
export function writeGatePages(
  problems: readonly ExplainedProblem[],
  batch: DecidedBatch,
  io: Io,
): ReadonlyMap<BatchCheck, string> {
  const files = new Map<BatchCheck, string>();
  const finished = listFinished(batch.outcomes);
  const runsByName = Map.groupBy(finished, ({ run }) => formatSubject(run));
  const gateChecks = batch.checks.filter(({ kind }) => kind === 'gate');
  // Without a run, the batch has no directory that `--keep` would remove.
  if (finished[0] === undefined || gateChecks.length === 0) return files;
  const { directory: first } = finished[0];
  const getFile = ({ scenario }: BatchCheck): string =>
    batch.batchDirectory === undefined ? join(first, RUN_GATE_PAGE) : join(dirname(first), gatePageName(scenario));
  const problemsByCheck = new Map(problems.flatMap((problem) => problem.checks.map((check) => [check, problem])));
  for (const [file, checks] of Map.groupBy(gateChecks, getFile)) {
    const shown = checks.filter((check) => batch.gateEvidence.has(check));
    if (shown.length === 0 && !exists(file)) continue;
    try {
      const own = new Set(shown.map((check) => problemsByCheck.get(check)));
      writeGatePage(
        file,
        problems.filter((problem) => own.has(problem)),
        batch,
      );
      for (const check of shown) files.set(check, file);
      for (const check of checks) {
        const notice = shown.includes(check) ? { file, check } : undefined;
        for (const run of runsByName.get(formatSubject(check)) ?? []) setGateNotice(run, notice);
      }
    } catch (error) {
      io.err(`${file} was not written: ${errorMessage(toFileError(error, { operation: 'write' }) ?? error)}\n`);
    }
  }
  return files;
}

function writeGatePage(file: string, problems: readonly ExplainedProblem[], { invokedAt }: DecidedBatch): void {
  // The page is from an earlier command with the same directory.
  if (problems[0] === undefined) return rmSync(file);
  const directory = dirname(file);
  const linkRun: RunLinker = (run, text) => {
    const page = findReportPath(run);
    return link(relative(toRealPath(directory), toRealPath(page)), { text });
  };
  const overview = { outcome: problems[0].outcome, facts: [formatUtcTime(invokedAt)] };
  const html = renderHtml(describeProblems(problems, overview, linkRun), readStaticPageAssets());
  replaceFile(file, withDashboardLink(html, directory));
}

function setGateNotice(
  { directory }: FinishedOutcome,
  notice: { readonly file: string; readonly check: BatchCheck } | undefined,
): void {
  const page = join(directory, 'report.html');
  if (!exists(page)) return;
  const target = notice && { path: relative(directory, notice.file), isWorse: notice.check.outcome === 'fail' };
  replaceFile(page, withGateNotice(readFileSync(page, 'utf8'), target));
}
