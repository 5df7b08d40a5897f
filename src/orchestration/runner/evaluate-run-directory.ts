import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { computeLogChecksum } from '../../results/check/log/log-state.ts';
import { getOrCreate } from '../../base/collections/maps.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import type { PageAssets } from '../../results/report/html/html-page.ts';
import { createJepsenRenderers } from '../../results/report/jepsen-files.ts';
import { createReportRenderers, evaluateLogs, type EvaluatedRun } from '../../results/report/render-reports.ts';
import { readDaemonLines } from './directory/daemon-logs.ts';
import { withDashboardLink } from './history/link-dashboard.ts';
import { isRunDirectoryLocked, readRunFile } from './directory/run-directory.ts';
import { findEventsFile, readEventsFile, type EventsFile } from './directory/read-log-file.ts';
import { readRunSecrets } from './directory/read-run-secrets.ts';
import { replaceFile } from '../../base/linux/fs/replace-file.ts';

export interface EvaluateDirectoryOptions {
  /**
   * The text to use instead of reading host.ndjson. The process that executed the run passes it, because it includes
   * lines that did not fit on the disk.
   */
  readonly host?: string;
  /** True if the caller holds the directory's lock and has finished writing. */
  readonly isFinished?: boolean;
}

/** Evaluates a run directory from run.json, events.ndjson and host.ndjson. Writes nothing. */
export function evaluateRunDirectory(runDirectory: string, options: EvaluateDirectoryOptions = {}): EvaluatedRun {
  const run = readRunFile(runDirectory);
  const eventsPath = findEventsFile(runDirectory);
  const hostLogPath = join(runDirectory, 'host.ndjson');
  if (eventsPath === undefined && !exists(hostLogPath)) {
    throw new ChaosError('not-found', `the run in ${runDirectory} never started`);
  }
  const { records, digest, damage } = eventsPath === undefined ? NO_EVENTS : readEventsFile(eventsPath);
  const secrets = readRunSecrets(run, runDirectory);
  return evaluateLogs({
    run,
    events: records,
    digest,
    readError: damage,
    host: options.host ?? (exists(hostLogPath) ? readText(hostLogPath) : undefined),
    isInProgress: options.isFinished !== true && isRunDirectoryLocked(runDirectory),
    secrets,
    daemonLines: (report) => readDaemonLines(runDirectory, secrets.mask, records, report),
  });
}

const NO_EVENTS: EventsFile = { records: [], cut: false, digest: computeLogChecksum('') };

/**
 * Reads the bundled script and stylesheet of an HTML page. Returns undefined if chaos runs from source without a build.
 * In that case, no report.html is written.
 */
export function readPageAssets(folder = 'results/report/html'): PageAssets | undefined {
  const assetPath = (name: string): string => fileURLToPath(new URL(`../../${folder}/${name}`, import.meta.url));
  if (!exists(assetPath('page.js'))) return undefined;
  return getOrCreate(assetsByFolder, folder, () => ({
    script: readText(assetPath('page.js')),
    style: readText(assetPath('page.css')),
  }));
}

/** Reads the assets of the pages that `renderStaticPage` renders. Without a build, these pages have no style. */
export function readStaticPageAssets(): PageAssets {
  return readPageAssets('results/report/html/static') ?? { script: '', style: '' };
}

/** Like its code, a process keeps the assets that it has loaded, even if chaos is rebuilt meanwhile. */
const assetsByFolder = new Map<string, PageAssets>();

function readText(path: string): string {
  return readFileSync(path, 'utf8');
}

/**
 * Renders and writes the reports of a run. Each file is replaced atomically.
 * @returns their paths
 */
export function writeReports(directory: string, evaluated: EvaluatedRun): readonly string[] {
  const renderers = {
    ...createReportRenderers(evaluated, readPageAssets()),
    ...createJepsenRenderers(evaluated.reportSource.events),
  };
  return Object.entries(renderers).map(([name, render]) => {
    const path = join(directory, name);
    const text = name === 'report.html' ? withDashboardLink(render(), directory) : render();
    if (dirname(name) !== '.') makeDirectory(dirname(path));
    replaceFile(path, text, { flush: false });
    return path;
  });
}
