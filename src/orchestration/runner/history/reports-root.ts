import { join, relative, resolve } from 'node:path';
import { DEFAULT_REPORTS_DIRECTORY } from '../directory/output-names.ts';

/** Returns the directory that gets the dashboard of a batch: reports/, unless `out` is outside it. */
export function getReportsRoot(out: string | undefined, cwd: string): string {
  const reports = join(cwd, DEFAULT_REPORTS_DIRECTORY);
  const directory = resolve(cwd, out ?? reports);
  return relative(reports, directory).startsWith('..') ? directory : reports;
}

/** Like `getReportsRoot`, but a single run has a dashboard only if it is below reports/. */
export function findReportsRoot(out: string | undefined, isBatch: boolean, cwd: string): string | undefined {
  const root = getReportsRoot(out, cwd);
  return isBatch || out === undefined || root !== resolve(cwd, out) ? root : undefined;
}
