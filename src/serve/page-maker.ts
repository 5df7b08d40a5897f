import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { indexHtml } from '../history/index-html.ts';
import { runningOf } from '../history/latest-results.ts';
import type { RunEntry } from '../history/run-entry.ts';
import { ifThere } from '../host/absent.ts';
import { htmlPage, type PageAssets } from '../report/html/html-page.ts';
import { msText } from '../report/figures.ts';
import { documentsOf, type JudgedRun } from '../report/render-reports.ts';
import { isRunDirectory } from '../runner/bound/bound-entries.ts';
import {
  HISTORY_FILE,
  readHistoryLines,
  type HistoryLines,
  type RunLine,
} from '../runner/history-file.ts';
import { judge, pageAssets } from '../runner/judge.ts';
import { liveHistory } from '../runner/live-history.ts';
import { findHistory } from '../runner/read-history.ts';
import { isWrittenTo } from '../runner/run-directory.ts';
import type { Document, DocumentLink } from './document.ts';
import { embeddedData } from './embedded-data.ts';
import { LiveRun } from './live-run.ts';
import { REPORT_FILES } from './served-files.ts';
import { soFar } from './so-far.ts';

/** Logs of runs that nobody has looked at for so long are forgotten. */
const FORGET_AFTER_MS = 60_000;

const NO_RUNS = 'No runs yet. Start one with chaos run SCENARIO, which writes to reports/.';

/** Makes pages of a directory of runs. */
export class PageMaker {
  readonly #top: string;
  readonly #live = new Map<string, { readonly run: LiveRun; readonly seenMs: number }>();
  #lines: readonly RunLine[] = [];
  #written: { readonly lines: HistoryLines; readonly stamp: string } | undefined;

  constructor(top: string) {
    this.#top = top;
  }

  /** @param version of the page that is there already: undefined when it is still right */
  index(version: string | null): Document | undefined {
    const earlier = version === null ? earlierIndex(this.#top) : undefined;
    if (earlier !== undefined) return earlier;
    const found = findHistory(this.#top, this.#lines, this.#readWritten());
    const [data, { lines }] = [liveHistory(found), found];
    // those that were removed may come back
    this.#lines = lines.filter(({ run, stamp }) => {
      return run.report !== null || (run.outcome === 'unfinished' && stamp !== '');
    });
    const isRunning = new Set(runningOf(data));
    const shown = [
      lines.map(({ run, stamp }) => [run.directory, run.startedAt, run.report, stamp]),
      data.notRun,
      data.tables,
    ];
    const next = versionOf(JSON.stringify(shown));
    if (next === version) return undefined;
    const runs = data.runs.map((run) => withPage(run, isRunning.has(run)));
    return document(indexHtml({ ...data, runs }, assetsOf('history')), {
      version: next,
      isGoingOn: true,
      said: isRunning.size > 0 ? 'Running now:' : runs.length === 0 ? NO_RUNS : '',
      running: [...isRunning].map(linkOf),
    });
  }

  /** @param below its directory, relative to the one that is served */
  run(below: string, version: string | null): Document | undefined {
    const directory = join(this.#top, below);
    this.#forget();
    if (!isRunDirectory(directory) || !isWrittenTo(directory)) {
      this.#live.delete(below);
      const ended = { version: 'ended', isGoingOn: false, said: '' };
      return version === 'ended' ? undefined : document(htmlOf(judge(directory)), ended);
    }
    const run = this.#liveRun(below);
    const next = versionOf(run.version());
    if (next === version) return undefined;
    const { source, report, result } = run.judge();
    const html = htmlOf({
      source: { ...source, isGoingOn: true },
      report: soFar(report, result),
      result,
    });
    const said = source.context.times.ready
      ? `Running: ${msText(report.run.durationMs)} of lab time so far`
      : 'Running: starting the lab';
    return document(html, { version: next, isGoingOn: true, said });
  }

  /** The history file, read again when it is another one. */
  #readWritten(): HistoryLines {
    const found = ifThere(undefined, () => statSync(join(this.#top, HISTORY_FILE)));
    const stamp = `${String(found?.ino)} ${String(found?.mtimeMs)} ${String(found?.size)}`;
    if (this.#written?.stamp !== stamp)
      this.#written = { lines: readHistoryLines(this.#top), stamp };
    return this.#written.lines;
  }

  #liveRun(below: string): LiveRun {
    const known = this.#live.get(below);
    const run = known?.run.isThere() === true ? known.run : new LiveRun(join(this.#top, below));
    this.#live.set(below, { run, seenMs: performance.now() });
    return run;
  }

  #forget(): void {
    const untilMs = performance.now() - FORGET_AFTER_MS;
    for (const [below, { seenMs }] of this.#live) if (seenMs < untilMs) this.#live.delete(below);
  }
}

/**
 * What the last command has written of all runs, for whoever comes before they are read: thousands take seconds. Of the file only
 * its data is taken, and only where this build would write the same page around it.
 */
function earlierIndex(top: string): Document | undefined {
  const page = pageAssets('history');
  const text = ifThere(undefined, () => readFileSync(join(top, REPORT_FILES.index), 'utf8'));
  if (text === undefined || page === undefined || !text.includes(page.script)) return undefined;
  const data: unknown = JSON.parse(
    new TextDecoder().decode(embeddedData(new TextEncoder().encode(text))),
  );
  const html = htmlPage({ title: 'chaos', data, plain: '' }, assetsOf('history'));
  return document(html, { version: 'earlier', isGoingOn: true, said: 'Loading new runs ...' });
}

/** Of a run without a report this server makes one. */
function withPage(run: RunEntry, isRunning: boolean): RunEntry {
  if (run.outcome !== 'unfinished') return run;
  const reason = isRunning ? 'the run is still in progress' : run.reason;
  return { ...run, reason, report: REPORT_FILES.page };
}

function linkOf({ directory, scenario, variant, seed }: RunEntry): DocumentLink {
  return { directory, text: [scenario, ...variant, `seed ${String(seed)}`].join(', ') };
}

function versionOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

type About = Omit<Document, 'html' | 'running'> & Partial<Pick<Document, 'running'>>;

function document(html: string, about: About): Document {
  // the page knows what it shows, and does not ask for the same again
  const marked = html.replace(
    '<html lang="en">',
    `<html lang="en" data-version="${about.version}">`,
  );
  return { running: [], ...about, html: new TextEncoder().encode(marked) };
}

function htmlOf(judged: JudgedRun): string {
  return documentsOf(judged, assetsOf('report/html'))['report.html']?.() ?? '';
}

/** The page in a folder of src, and beside it what asks this server for news. */
function assetsOf(folder: string): PageAssets {
  const [page, live] = [pageAssets(folder), pageAssets('serve')];
  if (page === undefined || live === undefined) throw new Error(`${folder} was not built`);
  return {
    script: `${page.script}\n${live.script}`,
    style: `${page.style}\n${live.style}`,
    asksServer: true,
  };
}
