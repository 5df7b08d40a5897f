import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { readTextFile } from '../../../base/linux/fs/text-file.ts';
import { reportSchema } from '../../../results/report/report.schema.ts';
import type { Report, StoredReport } from '../../../results/report/report.ts';
import { RUN_SUMMARY_FILE } from '../bound/bound-entries.ts';
import { acquireRunDirectory, findReportJson, prepareRunDirectory } from './run-directory.ts';
import { upgradeReport } from '../../../results/report/upgrade-report.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

/** This limit is enough for any report, because reports do not contain the logs. */
export const MAX_REPORT_BYTES = 256 * 2 ** 20;

/**
 * Replaces the files of a run with its summary, which has the content of report.json.
 * @returns the absolute path of the directory
 */
export function writeRunSummary(directory: string, report: Report): string {
  using _lock = acquireRunDirectory(directory, report.run.id, process.env);
  const path = prepareRunDirectory(directory);
  replaceFile(join(path, RUN_SUMMARY_FILE), `${JSON.stringify(report)}\n`);
  return path;
}

/**
 * Reads and validates the report of a run.
 * @throws ChaosError 'not-found'
 */
export function readStoredReport(directory: string): Report {
  const path = findReportJson(directory);
  const report = tryParseJson(readTextFile(path, { maxBytes: MAX_REPORT_BYTES }));
  if (reportSchema.safeParse(report).success) return upgradeReport(report as StoredReport);
  throw new ChaosError('not-found', `${path} is damaged or was written by another version of chaos`);
}
