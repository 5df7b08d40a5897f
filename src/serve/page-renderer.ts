import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { renderDashboardHtml } from '../history/dashboard-html.ts';
import { findRunningEntries } from '../history/latest-results.ts';
import type { RunEntry } from '../history/run-entry.ts';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import { renderHtmlPage, type PageAssets } from '../report/html/html-page.ts';
import { formatMs } from '../report/format-values.ts';
import { reportRenderers, type EvaluatedRun } from '../report/render-reports.ts';
import { isRunDirectory } from '../runner/bound/bound-entries.ts';
import {
  HISTORY_FILE,
  readHistoryLines,
  type HistoryLines,
  type HistoryRunLine,
} from '../runner/history-file.ts';
import { evaluateRunDirectory, readPageAssets } from '../runner/evaluate-run-directory.ts';
import { findHistory, toLiveHistory } from '../runner/read-history.ts';
import { isRunDirectoryLocked } from '../runner/run-directory.ts';
import type { ServedPage, RunningRunLink } from './served-page.ts';
import { extractEmbeddedData } from './embedded-data.ts';
import { LiveRun } from './live-run.ts';
import { SERVED_PAGE_FILES } from './served-files.ts';
import { toInProgressReport } from './in-progress-report.ts';

/** The parsed log of a run is dropped if it has not been requested for this long. */
const FORGET_AFTER_MS = 60_000;

const NO_RUNS = 'No runs yet. Start one with chaos run SCENARIO, which writes to reports/.';

/** Renders the pages for a directory of runs. */
export class ServedPageRenderer {
  readonly #root: string;
  readonly #live = new Map<string, { readonly run: LiveRun; readonly seenMs: number }>();
  #lines: readonly HistoryRunLine[] = [];
  #historyCache: { readonly lines: HistoryLines; readonly stamp: string } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** Renders the dashboard. Returns undefined if `version` is still current. */
  renderDashboard(version: string | null): ServedPage | undefined {
    const earlier = version === null ? readPreviousDashboard(this.#root) : undefined;
    if (earlier !== undefined) return earlier;
    const found = findHistory(this.#root, this.#lines, this.#readHistoryFile());
    const [data, { lines }] = [toLiveHistory(found), found];
    // Do not cache removed runs, because they may come back.
    this.#lines = lines.filter(({ run, stamp }) => {
      return run.report !== null || (run.outcome === 'unfinished' && stamp !== '');
    });
    const isRunning = new Set(findRunningEntries(data));
    const content = [
      lines.map(({ run, stamp }) => [run.directory, run.startedAt, run.report, stamp]),
      data.notRun,
      data.tables,
    ];
    const next = hashVersion(JSON.stringify(content));
    if (next === version) return undefined;
    const runs = data.runs.map((run) => withRenderedReport(run, isRunning.has(run)));
    return createServedPage(renderDashboardHtml({ ...data, runs }, loadLiveAssets('history')), {
      version: next,
      isLive: true,
      status: isRunning.size > 0 ? 'Running now:' : runs.length === 0 ? NO_RUNS : '',
      running: [...isRunning].map(toRunningLink),
    });
  }

  /**
   * Renders the page of a run. Returns undefined if `version` is still current.
   * @param relativePath the run directory, relative to the served directory
   */
  renderRun(relativePath: string, version: string | null): ServedPage | undefined {
    const directory = join(this.#root, relativePath);
    this.#evictIdleRuns();
    if (!isRunDirectory(directory) || !isRunDirectoryLocked(directory)) {
      this.#live.delete(relativePath);
      const ended = { version: 'ended', isLive: false, status: '' };
      return version === 'ended'
        ? undefined
        : createServedPage(renderRunPage(evaluateRunDirectory(directory)), ended);
    }
    const run = this.#liveRun(relativePath);
    const next = hashVersion(run.version());
    if (next === version) return undefined;
    const { source, report, result } = run.evaluate();
    const html = renderRunPage({
      source: { ...source, isInProgress: true },
      report: toInProgressReport(report, result),
      result,
    });
    const status = source.context.times.ready
      ? `Running: ${formatMs(report.run.durationMs)} of lab time so far`
      : 'Running: starting the lab';
    return createServedPage(html, { version: next, isLive: true, status });
  }

  /** Returns the history file, which is read again only if it has changed. */
  #readHistoryFile(): HistoryLines {
    const found = readOrDefault(undefined, () => statSync(join(this.#root, HISTORY_FILE)));
    const stamp = `${String(found?.ino)} ${String(found?.mtimeMs)} ${String(found?.size)}`;
    if (this.#historyCache?.stamp !== stamp)
      this.#historyCache = { lines: readHistoryLines(this.#root), stamp };
    return this.#historyCache.lines;
  }

  #liveRun(relativePath: string): LiveRun {
    const known = this.#live.get(relativePath);
    const run =
      known?.run.isSameRun() === true ? known.run : new LiveRun(join(this.#root, relativePath));
    this.#live.set(relativePath, { run, seenMs: performance.now() });
    return run;
  }

  #evictIdleRuns(): void {
    const untilMs = performance.now() - FORGET_AFTER_MS;
    for (const [relativePath, { seenMs }] of this.#live)
      if (seenMs < untilMs) this.#live.delete(relativePath);
  }
}

/**
 * Returns the dashboard that the last command wrote, as a placeholder while the runs are read. Reading thousands of
 * runs takes seconds. Only the file's data is used, and only if the file has the same script as this build.
 */
function readPreviousDashboard(root: string): ServedPage | undefined {
  const page = readPageAssets('history');
  const text = readOrDefault(undefined, () =>
    readFileSync(join(root, SERVED_PAGE_FILES.index), 'utf8'),
  );
  if (text === undefined || page === undefined || !text.includes(page.script)) return undefined;
  const data: unknown = JSON.parse(
    new TextDecoder().decode(extractEmbeddedData(new TextEncoder().encode(text))),
  );
  const html = renderHtmlPage({ title: 'chaos', data, plain: '' }, loadLiveAssets('history'));
  return createServedPage(html, {
    version: 'earlier',
    isLive: true,
    status: 'Loading new runs ...',
  });
}

/** Links an unfinished run to the report that this server renders for it. */
function withRenderedReport(run: RunEntry, isRunning: boolean): RunEntry {
  if (run.outcome !== 'unfinished') return run;
  const reason = isRunning ? 'the run is still in progress' : run.reason;
  return { ...run, reason, report: SERVED_PAGE_FILES.page };
}

function toRunningLink({ directory, scenario, variant, seed }: RunEntry): RunningRunLink {
  return { directory, text: [scenario, ...variant, `seed ${String(seed)}`].join(', ') };
}

function hashVersion(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

type ServedPageMetadata = Omit<ServedPage, 'html' | 'running'> &
  Partial<Pick<ServedPage, 'running'>>;

function createServedPage(html: string, metadata: ServedPageMetadata): ServedPage {
  // Embed the version, so that the page does not fetch the same data again.
  const marked = html.replace(
    '<html lang="en">',
    `<html lang="en" data-version="${metadata.version}">`,
  );
  return { running: [], ...metadata, html: new TextEncoder().encode(marked) };
}

function renderRunPage(evaluated: EvaluatedRun): string {
  return reportRenderers(evaluated, loadLiveAssets('report/html'))['report.html']?.() ?? '';
}

/** Returns the assets of a page folder in src, together with the script that polls this server. */
function loadLiveAssets(folder: string): PageAssets {
  const [page, live] = [readPageAssets(folder), readPageAssets('serve')];
  if (page === undefined || live === undefined) throw new Error(`${folder} was not built`);
  return {
    script: `${page.script}\n${live.script}`,
    style: `${page.style}\n${live.style}`,
    asksServer: true,
  };
}
