import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError, errorMessage } from '../errors/chaos-error.ts';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import { listDirectory } from '../linux/fs/list-directory.ts';
import type { BuildListener } from './build-progress.ts';
import {
  summarizeSeriesFailure,
  noKernelError,
  type BuildStage,
  type SeriesFailure,
} from './series-failure.ts';
import type { KernelSeries } from './series.ts';

/** The files of the build of one series. All paths are inside `directory`. */
export interface SeriesWorkspace {
  readonly series: KernelSeries;
  readonly directory: string;
  readonly tree: string;
  /** The compiler's output directory. */
  readonly out: string;
  readonly log: string;
}

/** Each step throws if it fails. */
export interface BuildSteps {
  /** Replaces `tree` with the unpatched source. Returns the version of the source package. */
  readonly download: (work: SeriesWorkspace) => Promise<string>;
  readonly patch: (work: SeriesWorkspace) => Promise<void> | void;
  /** Continues with the objects in `out`. */
  readonly compile: (work: SeriesWorkspace) => Promise<void>;
  readonly boot: (work: SeriesWorkspace) => Promise<void>;
}

export interface BuiltSeries {
  readonly work: SeriesWorkspace;
  readonly version: string;
  /** The series that failed before this one. */
  readonly failures: readonly SeriesFailure[];
}

interface SeriesBuild extends BuildListener {
  readonly cache: string;
  /** The recipe digest. */
  readonly recipe: string;
  readonly candidates: readonly KernelSeries[];
  readonly steps: BuildSteps;
}

/**
 * Builds the first series that can be downloaded, patched, compiled and booted, and passes it to `install`. The caller
 * must hold the cache lock. Only the log of a failed series stays in the cache. An interrupted build keeps its files,
 * and the next build continues with the same series.
 * @throws ChaosError 'cannot-run-here' with the reason for each series
 */
export async function buildFirstSeries<T>(
  build: SeriesBuild,
  install: (built: BuiltSeries) => Promise<T>,
): Promise<T> {
  const { cache, recipe, candidates } = build;
  const root = join(cache, 'build');
  const failures: SeriesFailure[] = [];
  const seriesDirectory = ({ name }: KernelSeries): string => join(root, `${recipe}-${name}`);
  for (const [index, series] of candidates.entries()) {
    const work = toWorkspace(seriesDirectory(series), series);
    const keptLog = join(cache, `failed-${series.name}.log`);
    const next = candidates[index + 1];
    const earlier = next === undefined ? undefined : readFailure(work);
    const result = earlier ?? (await trySeries(work, build.steps));
    if (typeof result === 'string') {
      const installed = await install({ work, version: result, failures });
      for (const path of [root, keptLog]) rmSync(path, { recursive: true, force: true });
      return installed;
    }
    const failure = earlier ?? discard(work, result, keptLog);
    failures.push(failure);
    if (next === undefined) break;
    if (failure.stage === 'compile' || failure.stage === 'boot') build.fraction?.(0);
    const prefix = earlier === undefined ? '' : 'before the last build was interrupted, ';
    build.progress(`${prefix}${summarizeSeriesFailure(failure)}`);
    build.progress(`trying Linux ${next.name} instead`);
  }
  for (const series of candidates)
    rmSync(seriesDirectory(series), { recursive: true, force: true });
  if (listDirectory(root).length === 0) rmSync(root, { recursive: true, force: true });
  throw noKernelError(failures);
}

function toWorkspace(directory: string, series: KernelSeries): SeriesWorkspace {
  const resolveName = (name: string): string => join(directory, name);
  return {
    series,
    directory,
    tree: resolveName('source'),
    out: resolveName('out'),
    log: resolveName('build.log'),
  };
}

/** Returns the source version if the kernel boots. */
async function trySeries(
  work: SeriesWorkspace,
  steps: BuildSteps,
): Promise<string | SeriesFailure> {
  // This file exists once the tree is fully patched.
  const versionFile = join(work.directory, 'version');
  let stage: BuildStage = 'download';
  try {
    mkdirSync(work.out, { recursive: true });
    rmSync(failureFile(work), { force: true });
    if (!existsSync(versionFile)) {
      const version = await steps.download(work);
      stage = 'patch';
      await steps.patch(work);
      writeAtomically(versionFile, version);
    }
    stage = 'compile';
    await steps.compile(work);
    stage = 'boot';
    await steps.boot(work);
    return readFileSync(versionFile, 'utf8');
  } catch (error) {
    const known = error instanceof ChaosError ? error : undefined;
    if (known?.code === 'interrupted') throw error;
    const hint = known?.hint;
    const message = errorMessage(error);
    return { series: work.series.name, stage, message, ...(hint !== undefined && { hint }) };
  }
}

/** Removes the files of a failed series. Records an expensive failure, so that an interrupted fallback does not repeat it. */
function discard(work: SeriesWorkspace, failure: SeriesFailure, keptLog: string): SeriesFailure {
  const hasLog = existsSync(work.log);
  if (hasLog) renameSync(work.log, keptLog);
  // The version file goes first: a half-removed tree must not look complete after an interruption.
  for (const path of [join(work.directory, 'version'), work.directory])
    rmSync(path, { recursive: true, force: true });
  const kept = { ...failure, ...(hasLog && { log: keptLog }) };
  if (failure.stage === 'compile' || failure.stage === 'boot') {
    mkdirSync(work.directory);
    writeAtomically(failureFile(work), JSON.stringify(kept));
  }
  return kept;
}

function failureFile({ directory }: SeriesWorkspace): string {
  return join(directory, 'failure.json');
}

function readFailure(work: SeriesWorkspace): SeriesFailure | undefined {
  return readOrDefault(
    undefined,
    () => JSON.parse(readFileSync(failureFile(work), 'utf8')) as SeriesFailure,
  );
}

function writeAtomically(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}
