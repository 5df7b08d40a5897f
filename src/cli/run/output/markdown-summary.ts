import { appendFileSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { ChaosError, replaceControlCharacters } from '../../../errors/chaos-error.ts';
import { renderBatchMarkdown, type BatchSummaryEntry } from '../../../report/batch-markdown.ts';
import { MAX_SUMMARY_BYTES } from '../../../report/summary-markdown.ts';
import { sanitizeStrings } from '../../../report/sanitize-strings.ts';
import { findReportPath, shortenPath } from '../../../runner/run-directory.ts';
import type { Io } from '../../io.ts';
import { firstErrorLine } from '../batch/rejected-scenario.ts';
import type { BatchResults } from './format-outcomes.ts';
import type { RunSettings } from '../run-settings.ts';
import { checkWritable } from './check-writable.ts';

/** Checks that `--summary FILE` is writable before the first run starts. */
export function prepareSummary({ summary: path, junit }: RunSettings, io: Io): void {
  if (path === undefined) return;
  const stats = checkWritable('--summary', path, 'summary.md');
  // Both reports can go to one device, such as /dev/stdout, but in a file the second would replace the first.
  if (junit !== undefined && resolve(junit) === resolve(path) && stats?.isFile() !== false) {
    throw new ChaosError('usage', '--junit and --summary cannot write to the same file');
  }
  // If this command is killed, an old summary must not be mistaken for its result.
  if (stats?.isFile() === true && !isGithubStepSummary(path, io)) writeFileSync(path, '');
}

/** Writes the summary of a batch. Appends to GitHub's step summary, because other programs also write to that file. */
export function writeSummary(results: BatchResults, { summary: path }: RunSettings, io: Io): void {
  if (path === undefined) return;
  const entries = sanitizeStrings(toSummaryEntries(results, io.cwd));
  if (!isGithubStepSummary(path, io)) {
    writeFileSync(path, renderBatchMarkdown(entries));
    return;
  }
  const existingBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  appendFileSync(path, `\n${renderBatchMarkdown(entries, Math.max(0, MAX_SUMMARY_BYTES - existingBytes))}`);
}

function isGithubStepSummary(path: string, { env }: Io): boolean {
  return path === env['GITHUB_STEP_SUMMARY'];
}

function toSummaryEntries({ outcomes, rejected }: BatchResults, cwd: string): readonly BatchSummaryEntry[] {
  const stripProgramName = (errorOutput: string): string =>
    [firstErrorLine(errorOutput), ...errorOutput.split('\n').slice(1)].map(replaceControlCharacters).join('\n');
  return [
    ...rejected.map(({ file, errorOutput }) => ({
      label: file,
      message: stripProgramName(errorOutput),
    })),
    ...outcomes.map(({ plannedRun: { label }, finished, note, errorOutput = '' }) => {
      if (finished === undefined) return { label, message: errorOutput === '' ? note : stripProgramName(errorOutput) };
      const { report, directory } = finished;
      return { label, report, path: shortenPath(findReportPath(directory), cwd) };
    }),
  ];
}
