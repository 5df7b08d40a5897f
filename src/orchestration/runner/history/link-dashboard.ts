import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import type { ListedPage } from '../../../results/history/history-data.ts';
import { readFileStart } from '../../../base/linux/fs/read-file-start.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { DASHBOARD_META_NAME, withDashboardPath } from '../../../results/report/html/dashboard-link.ts';
import { HISTORY_FILE } from './history-file.ts';
import { editFile } from '../../../base/linux/fs/replace-file.ts';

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

/** Returns the text of a page in `directory` with a link to the dashboard in `root`, if there is one. */
export function withDashboardLink(html: string, directory: string, root = findDashboardAbove(directory)): string {
  if (root === undefined) return html;
  const path = relative(root, directory).split(sep).filter(Boolean);
  return withDashboardPath(html, [basename(resolve(root)), ...path]);
}

/** Adds the dashboard link to a report that was written before the dashboard existed. */
export function addDashboardLink(runDirectory: string): void {
  linkPage(join(runDirectory, 'report.html'));
}

/** Adds the dashboard link to the sweep, hunt and review pages that have none yet. */
export function linkListedPages(root: string, pages: readonly ListedPage[]): void {
  for (const { path, summary } of pages) {
    const file = join(root, path);
    const start = readOrDefault('', () => readFileStart(file, 2048).toString());
    if (summary !== undefined && !start.includes(`<meta name="${DASHBOARD_META_NAME}"`)) linkPage(file, root);
  }
}

function linkPage(file: string, root?: string): void {
  try {
    // Keep the modification time, because the dashboard shows when a page was written.
    editFile(file, (html) => withDashboardLink(html, dirname(file), root));
  } catch {
    // The page may have been removed, or the disk may be full. A page is complete without the link.
  }
}
