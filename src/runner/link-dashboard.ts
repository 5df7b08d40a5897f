import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { withDashboardPath } from '../report/html/dashboard-link.ts';
import { HISTORY_FILE, replaceFile } from './history-file.ts';

/** A dashboard lists runs up to this many levels below it. */
const MAX_DEPTH = 5;

/** Returns the text of a report.html with a link to the nearest dashboard above `directory`, if there is one. */
export function withDashboardLink(html: string, directory: string): string {
  let current = resolve(directory);
  const pathSegments = [basename(current)];
  while (pathSegments.length <= MAX_DEPTH && dirname(current) !== current) {
    current = dirname(current);
    pathSegments.unshift(basename(current));
    // Without the history file, index.html is not a dashboard.
    if (existsSync(join(current, HISTORY_FILE)) && existsSync(join(current, 'index.html'))) {
      return withDashboardPath(html, pathSegments);
    }
  }
  return html;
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
