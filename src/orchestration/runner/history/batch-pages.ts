// Keeps the tables and gate pages of old batches consistent with the runs that `--keep` has left.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { toSafeJson } from '../../../base/errors/chaos-error.ts';
import { isFile } from '../../../base/linux/fs/read-or-default.ts';
import { removeIfEmpty } from '../../../base/linux/fs/remove-tree.ts';
import { listBatchFileNames } from '../../../results/report/batch/batch-files.ts';
import type { RunTable } from '../../../results/report/batch/run-table.ts';
import { removeTemporaryFiles } from './leftovers.ts';
import { editFile } from '../../../base/linux/fs/replace-file.ts';

/**
 * Removes the pages of the scenarios that have no run left in a batch directory, and then the directory if it is empty.
 * @param scenarios the scenarios that have had runs in it
 * @param remaining those that still have one
 */
export function removeBatchPages(directory: string, scenarios: readonly string[], remaining: readonly string[]): void {
  if (!existsSync(directory)) return;
  removeTemporaryFiles(directory);
  const entries = readdirSync(directory, { withFileTypes: true });
  const names = scenarios.filter((scenario) => !remaining.includes(scenario)).flatMap(listBatchFileNames);
  // A scenario that was removed has a gate page, but no run.
  const others = entries.some((entry) => entry.isDirectory())
    ? []
    : entries.map(({ name }) => name).filter((name) => /^(?:shard-\d+-of-\d+\.json|gate-.*\.html)$/su.test(name));
  for (const name of [...names, ...others]) rmSync(join(directory, name), { force: true });
  removeIfEmpty(directory);
}

const HTML_LINK = /<a(?: class="[^"]*")? href="(?<path>[^"#:]+)">(?<text>[^<]*)<\/a>/gu;
const MARKDOWN_LINK = /\[(?<text>(?:\\.|[^\\[\]])*)\]\(<(?<path>[^>:]+)>\)/gu;

/** Replaces the links to removed runs by their text and a mark, in a page and in its other formats. */
export function markRemovedRuns(page: string): void {
  if (!existsSync(page)) return;
  const isRemoved = (path: string): boolean => !isFile(resolve(dirname(page), path));
  const unlink = (pattern: RegExp) => (content: string) =>
    content.replaceAll(pattern, (link: string, ...rest: unknown[]) => {
      const { path, text } = rest.at(-1) as { path: string; text: string };
      return isRemoved(attempt(() => decodeURIComponent(path)) ?? path) ? `${text} (removed)` : link;
    });
  edit(page, unlink(HTML_LINK));
  edit(page.replace(/html$/u, 'md'), unlink(MARKDOWN_LINK));
  edit(page.replace(/html$/u, 'json'), (content) => {
    const table = tryParseJson(content) as Partial<RunTable> | undefined;
    if (table?.rows === undefined) return content;
    const update = <T extends { readonly report: string | null }>(item: T): T =>
      item.report !== null && isRemoved(item.report) ? { ...item, report: null } : item;
    const cells = table.curves?.cells.map((cell) => (cell.worst ? { ...cell, worst: update(cell.worst) } : cell));
    return toSafeJson({ ...table, rows: table.rows.map(update), ...(cells && { curves: { ...table.curves, cells } }) });
  });
}

/** Keeps the modification time, because the dashboard shows when a page was written. */
function edit(file: string, change: (content: string) => string): void {
  if (existsSync(file)) editFile(file, change);
}
