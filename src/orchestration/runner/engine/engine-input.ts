import { lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { serializeEngineFile, type EngineFile } from '../../../experiment/run-file/engine-file.ts';
import { INPUT_DIRECTORY, POINT } from '../../../experiment/run-file/engine-input.ts';
import type { CheckpointOptions, CheckpointPoint } from '../../../experiment/kernel/sandbox.ts';
import { writeFileWithPathInError } from '../../../base/linux/fs/full-disk.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import { FRAMES_FILE } from '../../../base/linux/packet/frame-file.ts';
import { archiveCache } from '../../../base/linux/paths/archive-cache.ts';
import { userCacheDirectory } from '../../../base/linux/paths/cache-directory.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { PreparedRun } from '../directory/fill-run-directory.ts';
import { OWNER_ONLY_MODE } from '../directory/run-directory.ts';
import { findPointBeforeStep, splitInput } from './split-input.ts';

/** What a request says about the past that its run shares with others. */
export interface SharedPast {
  /** Whether the run must not start from a checkpoint, because it confirms another run. */
  readonly startsFromBoot?: boolean | undefined;
  /** For each of these times, in ns since ready, a later run will be the same as this one until a step starts then. */
  readonly sharedUntilNs?: readonly number[] | undefined;
  /**
   * Set if only the captured frames from this time on are needed, in ns since ready. The run may then start from an
   * earlier checkpoint.
   */
  readonly framesFromNs?: number;
  /** True for a run of `chaos why`, a hunt or a review. Nobody watches its signals, and a lab host does not keep it. */
  readonly isTrial?: boolean;
  /** The plan whose signals are watched, if it is not the run's own. Runs share their past only if these are equal. */
  readonly watchedPlan?: Plan;
}

/** Saving and restoring a lab cost about as much CPU time as this in the kernel's process. */
const MIN_CPU_MS_BETWEEN_CHECKPOINTS = 400;
/** About this many trials start from a checkpoint that a trial asks for, so it is worth saving after less CPU time. */
const TRIALS_PER_CHECKPOINT = 4;

/**
 * Returns false if the user has turned checkpoints off.
 * @throws ChaosError 'usage'
 */
export function areCheckpointsOn(environment: Environment): boolean {
  const value = environment['CHAOS_CHECKPOINTS'] ?? '';
  if (/^(?:on|off|)$/iu.test(value)) return value.toLowerCase() !== 'off';
  throw new ChaosError('usage', `CHAOS_CHECKPOINTS must be 'on' or 'off', but it is ${JSON.stringify(value)}`);
}

/**
 * Writes the stages of the engine's input, and removes them on disposal.
 * @param past undefined if the run must neither restore nor save a checkpoint
 */
export function writeEngineInput(
  preparedRun: PreparedRun,
  past: SharedPast | undefined,
  environment: Environment,
): Disposable & { readonly checkpoints: CheckpointOptions } {
  const { directory, run } = preparedRun;
  const watchedPlan = past?.isTrial === true ? undefined : (past?.watchedPlan ?? run.plan);
  const stages = splitInput(JSON.parse(serializeEngineFile(run)) as EngineFile, watchedPlan).map((stage) =>
    stage === undefined ? '' : JSON.stringify(stage),
  );
  const folder = join(directory, INPUT_DIRECTORY);
  mkdirSync(folder, { mode: OWNER_ONLY_MODE.directory });
  for (const [point, text] of stages.entries()) {
    if (text !== '') writeFileWithPathInError(join(folder, `${point}.json`), text, { mode: OWNER_ONLY_MODE.file });
  }
  const isUsable = past !== undefined && archiveCache === undefined && areCheckpointsOn(environment);
  return {
    checkpoints: {
      directory: join(userCacheDirectory(environment), 'checkpoints'),
      points: isUsable ? listPoints(preparedRun, stages, past) : [],
      mayRestore: past?.startsFromBoot !== true,
    },
    [Symbol.dispose]: () => removeTree(folder),
  };
}

/** Each point's input is what the engine has read since the previous one. */
function listPoints(
  { directory, run }: PreparedRun,
  stages: readonly string[],
  { sharedUntilNs = [], framesFromNs, isTrial }: SharedPast,
): readonly CheckpointPoint[] {
  // The kernel knows the time of a hold from its start. Without images, the guest reads the machine's own files.
  if (run.clock !== 'warp' || run.holdAtNs !== undefined || run.docker || run.images === undefined) return [];
  const boundFiles = run.sources?.files;
  const keepsFrames = exists(join(directory, FRAMES_FILE));
  const certainPoints = sharedUntilNs.map((atNs) => Math.min(findPointBeforeStep(atNs), stages.length - 1));
  const points = stages.map((stage, point): CheckpointPoint => {
    const sharing = certainPoints.includes(point) ? 'certain' : stage === '' ? 'unlikely' : 'likely';
    if (point === POINT.loaded) return { input: [run.build, run.buildId], sharing, minCpuMs: 0 };
    const useCount = sharing === 'certain' && isTrial === true ? TRIALS_PER_CHECKPOINT : 1;
    const minCpuMs = MIN_CPU_MS_BETWEEN_CHECKPOINTS / useCount;
    if (point > POINT.ready) return { input: stages[point - 1], sharing, minCpuMs };
    // The kernel decides before this point whether it captures frames.
    const input = [stages[POINT.loaded], boundFiles, boundFiles && listModes(directory), keepsFrames];
    return { input, sharing, minCpuMs: 0 };
  });
  // The file of captured frames is not part of a checkpoint.
  if (boundFiles === undefined || (keepsFrames && framesFromNs === undefined)) return points.slice(0, POINT.ready);
  return framesFromNs === undefined ? points : points.slice(0, findPointBeforeStep(framesFromNs) + 1);
}

/** The checksum of the bound files leaves out their modes. */
function listModes(directory: string, folder = 'lab'): unknown {
  return readdirSync(join(directory, folder))
    .sort()
    .map((name) => {
      const stats = lstatSync(join(directory, folder, name));
      return [name, stats.mode, stats.isDirectory() && listModes(directory, join(folder, name))];
    });
}
