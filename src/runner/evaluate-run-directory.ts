import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { computeLogChecksum } from '../check/log-state.ts';
import { ChaosError } from '../errors/chaos-error.ts';
import { exists } from '../linux/fs/read-or-default.ts';
import type { PageAssets } from '../report/html/html-page.ts';
import { reportRenderers, evaluateLogs, type EvaluatedRun } from '../report/render-reports.ts';
import { readDaemonLines } from './daemon-logs.ts';
import { withDashboardLink } from './link-dashboard.ts';
import { isRunDirectoryLocked, readRunFile } from './run-directory.ts';
import { findEventsFile, readEventsFile, type EventsFile } from './read-log-file.ts';

export interface EvaluateDirectoryOptions {
  /** of the run that this process has made: what host.ndjson is, or would be on a disk with space left */
  readonly host?: string;
  /** whoever asks has the directory, and writes no more */
  readonly isOver?: boolean;
}

/** The verdict on a run directory, from its three files alone; writes nothing. */
export function evaluateRunDirectory(
  runDirectory: string,
  options: EvaluateDirectoryOptions = {},
): EvaluatedRun {
  const run = readRunFile(runDirectory);
  const events = findEventsFile(runDirectory);
  const host = join(runDirectory, 'host.ndjson');
  if (events === undefined && !exists(host)) {
    throw new ChaosError('not-found', `the run in ${runDirectory} never started`);
  }
  const { records, ...log }: EventsFile = events === undefined ? NO_EVENTS : readEventsFile(events);
  return evaluateLogs({
    run,
    events: records,
    digest: log.digest,
    damage: log.damage,
    host: options.host ?? (exists(host) ? readText(host) : undefined),
    isInProgress: options.isOver !== true && isRunDirectoryLocked(runDirectory),
    daemonLines: (report) => readDaemonLines(runDirectory, run, records, report),
  });
}

const NO_EVENTS = { records: [], cut: false, digest: computeLogChecksum('') };

/**
 * What the build made of the page in a folder of src; run from the sources there is none, and no report.html.
 */
export function readPageAssets(folder = 'report/html'): PageAssets | undefined {
  const assetPath = (name: string): string =>
    fileURLToPath(new URL(`../${folder}/${name}`, import.meta.url));
  if (!exists(assetPath('page.js'))) return undefined;
  return { script: readText(assetPath('page.js')), style: readText(assetPath('page.css')) };
}

function readText(path: string): string {
  return readFileSync(path, 'utf8');
}

/**
 * Make the documents of a run and write them, so that a reader never sees half of one.
 * @returns their paths
 */
export function writeReports(directory: string, evaluated: EvaluatedRun): readonly string[] {
  return Object.entries(reportRenderers(evaluated, readPageAssets())).map(([name, render]) => {
    const path = join(directory, name);
    const text = name === 'report.html' ? withDashboardLink(render(), directory) : render();
    try {
      writeFileSync(`${path}.new`, text);
      renameSync(`${path}.new`, path);
      return path;
    } catch (error) {
      rmSync(`${path}.new`, { force: true });
      // of a file that is open the kernel does not say the name
      throw error instanceof Error ? Object.assign(error, { path }) : error;
    }
  });
}
