import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { withDashboardPath } from '../../report/html/dashboard-link.ts';
import { HISTORY_FILE, replaceFile } from './history-file.ts';

/** A dashboard lists runs up to this many levels below it. */
const MAX_DEPTH = 5;

/** Returns the directory of the nearest dashboard above `directory`, if there is one. */
export function findDashboardAbove(directory: string): string | undefined {
  let current = resolve(directory);
  for (let depth = 1; depth <= MAX_DEPTH && dirname(current) !== current; depth++) {
    current = dirname(current);
    // Without the history file, index.html is not a dashboard.
    if (existsSync(join(current, HISTORY_FILE)) && existsSync(join(current, 'index.html'))) return current;
  }
  return undefined;
}

/** Returns the text of a report.html with a link to the nearest dashboard above `directory`, if there is one. */
export function withDashboardLink(html: string, directory: string): string {
  const root = findDashboardAbove(directory);
  if (root === undefined) return html;
  return withDashboardPath(html, [basename(root), ...relative(root, resolve(directory)).split(sep)]);
}

/** Adds the dashboard link to a report that was written before the dashboard existed. */
export function addDashboardLink(runDirectory: string): void {
  const file = join(runDirectory, 'report.html');
  try {
    const html = readFileSync(file, 'utf8');
    const linkedHtml = withDashboardLink(html, runDirectory);
    if (linkedHtml !== html) replaceFile(file, linkedHtml);
  } catch {
    // The run may have been removed, or the disk may be full. A report is complete without the link.
  }
}
