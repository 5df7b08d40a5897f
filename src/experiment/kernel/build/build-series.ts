import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import type { BuildListener } from './build-progress.ts';
import { summarizeSeriesFailure, noKernelError, type BuildStage, type SeriesFailure } from './series-failure.ts';
import type { KernelSeries } from '../series.ts';

/** The files for building one kernel series (a Linux release such as 6.12). All paths are inside `directory`. */
export interface SeriesWorkspace {
  readonly series: KernelSeries;
  readonly directory: string;
  readonly sourceTree: string;
  /** The compiler's output directory. */
  readonly out: string;
  readonly logPath: string;
}

/** Each step throws if it fails. */
export interface BuildSteps {
  /** Replaces the source tree with the unpatched source. Returns the version of the source package. */
  readonly download: (workspace: SeriesWorkspace) => Promise<string>;
  readonly patch: (workspace: SeriesWorkspace) => Promise<void> | void;
  /** Compiles the kernel, reusing the object files that are already in the output directory. */
  readonly compile: (workspace: SeriesWorkspace) => Promise<void>;
  readonly boot: (workspace: SeriesWorkspace) => Promise<void>;
}

export interface BuiltSeries {
  readonly workspace: SeriesWorkspace;
  readonly version: string;
  /** The series that failed before this one. */
  readonly failures: readonly SeriesFailure[];
}

interface SeriesBuild extends BuildListener {
  readonly cache: string;
  /** The digest of the kernel configuration and patches. */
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
export async function buildFirstWorkingSeries<T>(
  build: SeriesBuild,
  install: (built: BuiltSeries) => Promise<T>,
): Promise<T> {
  const { cache, recipe, candidates } = build;
  const root = join(cache, 'build');
  const failures: SeriesFailure[] = [];
  const seriesDirectory = ({ name }: KernelSeries): string => join(root, `${recipe}-${name}`);
  for (const [index, series] of candidates.entries()) {
    const workspace = toWorkspace(seriesDirectory(series), series);
    const keptLog = join(cache, `failed-${series.name}.log`);
    const next = candidates[index + 1];
    const earlierFailure = next === undefined ? undefined : readFailure(workspace);
    const result = earlierFailure ?? (await trySeries(workspace, build.steps));
    if (typeof result === 'string') {
      const installed = await install({ workspace, version: result, failures });
      for (const path of [root, keptLog]) rmSync(path, { recursive: true, force: true });
      return installed;
    }
    const failure = earlierFailure ?? discardFailedSeries(workspace, result, keptLog);
    failures.push(failure);
    if (next === undefined) break;
    if (failure.stage === 'compile' || failure.stage === 'boot') build.onProgress?.(0);
    const prefix = earlierFailure === undefined ? '' : 'before the last build was interrupted, ';
    build.onStep(`${prefix}${summarizeSeriesFailure(failure)}`);
    build.onStep(`trying Linux ${next.name} instead`);
  }
  for (const series of candidates) rmSync(seriesDirectory(series), { recursive: true, force: true });
  if (listDirectory(root).length === 0) rmSync(root, { recursive: true, force: true });
  throw noKernelError(failures);
}

function toWorkspace(directory: string, series: KernelSeries): SeriesWorkspace {
  return {
    series,
    directory,
    sourceTree: join(directory, 'source'),
    out: join(directory, 'out'),
    logPath: join(directory, 'build.log'),
  };
}

/** Returns the source version if the kernel boots. */
async function trySeries(workspace: SeriesWorkspace, steps: BuildSteps): Promise<string | SeriesFailure> {
  // This file exists once the tree is fully patched.
  const versionFile = join(workspace.directory, 'version');
  let stage: BuildStage = 'download';
  try {
    mkdirSync(workspace.out, { recursive: true });
    rmSync(failureFile(workspace), { force: true });
    if (!existsSync(versionFile)) {
      const version = await steps.download(workspace);
      stage = 'patch';
      await steps.patch(workspace);
      writeAtomically(versionFile, version);
    }
    stage = 'compile';
    await steps.compile(workspace);
    stage = 'boot';
    await steps.boot(workspace);
    return readFileSync(versionFile, 'utf8');
  } catch (error) {
    const chaosError = error instanceof ChaosError ? error : undefined;
    if (chaosError?.code === 'interrupted') throw error;
    const hint = chaosError?.hint;
    const message = errorMessage(error);
    return { series: workspace.series.name, stage, message, ...(hint !== undefined && { hint }) };
  }
}

/**
 * Removes the files of a failed series. Saves a compile or boot failure, so that a build that is interrupted and
 * restarted does not try this series again.
 */
function discardFailedSeries(workspace: SeriesWorkspace, failure: SeriesFailure, keptLog: string): SeriesFailure {
  const hasLog = existsSync(workspace.logPath);
  if (hasLog) renameSync(workspace.logPath, keptLog);
  // The version file goes first: a half-removed tree must not look complete after an interruption.
  for (const path of [join(workspace.directory, 'version'), workspace.directory])
    rmSync(path, { recursive: true, force: true });
  const savedFailure = { ...failure, ...(hasLog && { log: keptLog }) };
  if (failure.stage === 'compile' || failure.stage === 'boot') {
    mkdirSync(workspace.directory);
    writeAtomically(failureFile(workspace), JSON.stringify(savedFailure));
  }
  return savedFailure;
}

function failureFile({ directory }: SeriesWorkspace): string {
  return join(directory, 'failure.json');
}

function readFailure(workspace: SeriesWorkspace): SeriesFailure | undefined {
  return readOrDefault(undefined, () => JSON.parse(readFileSync(failureFile(workspace), 'utf8')) as SeriesFailure);
}

function writeAtomically(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}
