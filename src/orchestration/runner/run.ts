import type { RunResult } from '../../results/check/result.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { EvaluatedRun } from '../../results/report/render-reports.ts';
import type { Report } from '../../results/report/report.ts';
import type { Caller, ClientContext, ProgressFactory, RunProgress } from './caller.ts';
import { checkFaultRequirements } from './check-faults.ts';
import { checkObserverDriver } from './check-observers.ts';
import { createScratchDirectory } from './debug/scratch-directory.ts';
import { prepareDocker } from './docker/docker-setup.ts';
import { resolveDriver, type PlacementRequest } from './driver.ts';
import { areCheckpointsOn, type SharedPast } from './engine/engine-input.ts';
import { runEngineInSandbox } from './engine/run-engine.ts';
import { fillRunDirectory, type PreparedRun } from './directory/fill-run-directory.ts';
import { requestKeepLab } from './held-lab/run-holds.ts';
import { HostLog } from './directory/host-log.ts';
import { prepareLabImages } from './images/lab-images.ts';
import { evaluateRunDirectory, writeReports } from './evaluate-run-directory.ts';
import { resolveLabDate } from './lab-date.ts';
import { startLeftoverCheck } from './machine/leftover-check.ts';
import { choosePlacement, type RunPlacement } from './placement.ts';
import { readProvenance } from './provenance.ts';
import { readUserFile } from './read/read-lab.ts';
import { requestFrameCapture, acquireRunDirectory, formatDirectoryTimestamp } from './directory/run-directory.ts';
import { readMachineCapacity, type MachineCapacity } from './machine-capacity.ts';
import { adoptRun, checkWorstCase, findWorstCase, type SearchResult } from './worst-case-trials.ts';

/** A request to run a plan, or to repeat an earlier run. */
export interface RunRequest
  extends
    SharedPast,
    Pick<
      RunFile,
      'plan' | 'scenarioText' | 'labText' | 'noFaults' | 'hasOtherSeeds' | 'pauseAt' | 'holdAtNs' | 'boundPaths'
    > {
  /** For example, `flaky-wan-3`. The run's ID is the start time followed by this name. */
  readonly name: string;
  /** The requested driver, kernel, clock and Docker daemon. */
  readonly place: PlacementRequest;
  /** The command that repeats the run, without the kernel, clock and driver options. */
  readonly command: readonly string[];
  /** The information from the client machine. Set only for a run on a remote lab host. */
  readonly home?: ClientContext | undefined;
  /** For a replay, the stored run that is repeated. Its images are used if they are still installed. */
  readonly repeats?: RunFile;
  /** Whether to capture every packet (`--frames`). */
  readonly keepsFrames?: boolean;
  /** Whether to move the steps to their worst moments first (`--worst-case`). */
  readonly searchesWorstCase?: true;
  /** Skips the report files, for a caller that is going to discard the run directory. */
  readonly omitsReports?: 'always' | 'if-passed' | undefined;
  /** Whether to keep the lab running if the run fails or never becomes ready (`--keep-on-failure`). */
  readonly keepsLab?: boolean;
  /** The start time of the command that requested the run, in ISO 8601. Default: the start of the run. */
  readonly invokedAt?: string;
  /** The ID of the CI run that requested the run. */
  readonly batchId?: string | undefined;
}

/** The content of run.json without its ID and times. */
export type RunSetup = Omit<RunFile, 'schema' | 'records' | 'id' | 'startedAt' | 'invokedAt' | 'batchId'>;

export interface FinishedRun {
  readonly directory: string;
  readonly report: Report;
  readonly result: RunResult;
  /** The path of the details file if the engine had an internal error. */
  readonly internalErrorLog: string | null;
  /** The error that prevented writing the reports, such as a full disk. The result is still valid. */
  readonly writeError?: unknown;
}

/** Executes the runs of a command: on this machine, on a lab host, or in a detached job there. */
export interface Runner {
  /** The name in messages. */
  readonly name: string;
  getMachineCapacity(): MachineCapacity;
  run(
    request: RunRequest,
    caller: Caller,
    out: string | undefined,
    createProgress: ProgressFactory,
  ): Promise<FinishedRun>;
  /**
   * Returns the setup that a run would use, without starting it. If this method is absent, results of earlier runs are
   * never reused.
   */
  resolveSetup?(request: RunRequest, caller: Caller): Promise<RunSetup>;
  /** A signal that aborts when the connection to the lab host is lost. Its reason is the connection error. */
  readonly connectionLost?: AbortSignal;
  /** True if the runs continue after the connection is lost. */
  readonly isDetached?: boolean;
}

export const localRunner: Runner = {
  name: 'this machine',
  getMachineCapacity: readMachineCapacity,
  run: executeRun,
  resolveSetup: resolveRunSetup,
};

/**
 * Executes a run, from the request to its reports. Resources are released in reverse order when this function ends.
 * Engine failures are part of the result and are not thrown.
 * @param out the run directory, which a rejected run leaves unchanged. Default: a new one under reports/.
 */
export async function executeRun(
  request: RunRequest,
  caller: Caller,
  out: string | undefined,
  createProgress: ProgressFactory,
): Promise<FinishedRun> {
  const writtenSetup = await resolveRunSetup(request, caller);
  const startedAt = new Date();
  const id = `${formatDirectoryTimestamp(startedAt)}-${request.name}`;
  using runDirectory = acquireRunDirectory(out, id, caller.environment);
  const times = { startedAt: startedAt.toISOString(), invokedAt: request.invokedAt ?? startedAt.toISOString() };
  const written = { ...writtenSetup, id, ...times, batchId: request.batchId };
  using scratch = request.searchesWorstCase && createScratchDirectory(caller.environment);
  const found = scratch && (await searchInSetup(written, request, caller, scratch.path));
  const moved = found && { plan: found.worst.plan, worstCase: found.worstCase };
  const preparedRun = fillRunDirectory(runDirectory.path, { ...written, ...moved }, request.home);
  const { directory } = preparedRun;
  // The worst run of a search has neither all of its frames nor a lab to keep.
  const mustRepeat = request.keepsFrames === true || request.keepsLab === true;
  const { evaluated, internalErrorLog } =
    !mustRepeat && found?.worst.result.endReason === 'completed'
      ? { evaluated: await adoptRun(found, preparedRun, createProgress), internalErrorLog: null }
      : await runWithProgress(preparedRun, request, caller, createProgress);
  const { report, result } = evaluated;
  const hasPassed = result.outcome === 'pass' && internalErrorLog === null;
  const omitsReports = request.omitsReports === 'always' || (request.omitsReports === 'if-passed' && hasPassed);
  return {
    ...(omitsReports ? { directory, report, result } : finishWithReports(directory, evaluated)),
    internalErrorLog,
  };
}

async function runWithProgress(
  preparedRun: PreparedRun,
  request: RunRequest,
  caller: Caller,
  createProgress: ProgressFactory,
): ReturnType<typeof runAndEvaluate> {
  const { directory, run } = preparedRun;
  if (request.keepsFrames === true) requestFrameCapture(directory);
  using _keepLab = request.keepsLab === true ? requestKeepLab(directory) : undefined;
  prepareDocker(preparedRun, caller.environment);
  using progress = await createProgress(run);
  // A replay shows whether a run repeats, so it makes all of it again.
  const isReplay = request.repeats !== undefined && request.isTrial !== true;
  return await runAndEvaluate(preparedRun, caller, progress, isReplay ? undefined : request);
}

async function runAndEvaluate(
  preparedRun: PreparedRun,
  caller: Caller,
  progress: RunProgress,
  past: SharedPast | undefined,
): Promise<{ readonly evaluated: EvaluatedRun; readonly internalErrorLog: string | null }> {
  const { directory, run } = preparedRun;
  caller.interrupts.signal.throwIfAborted();
  const hostLog = new HostLog(directory, Date.now);
  hostLog.add({ type: 'started', argv: run.command, pid: process.pid });
  const checkLeftovers = await startLeftoverCheck(preparedRun, hostLog, (line) => progress.print(line));
  const engineResult = await runEngineInSandbox(preparedRun, caller, progress, hostLog, past);
  await checkLeftovers(engineResult.processTracker);
  hostLog.end(engineResult.eventsChecksum);
  const evaluated = evaluateRunDirectory(directory, { host: hostLog.readText(), isFinished: true });
  return { evaluated, internalErrorLog: engineResult.internalErrorLog };
}

function searchInSetup(
  written: Omit<RunFile, 'schema'>,
  { home, name, isTrial }: RunRequest,
  caller: Caller,
  scratchPath: string,
): Promise<SearchResult> {
  return findWorstCase({
    plan: written.plan,
    // The only trials that search are those of a review.
    isReview: isTrial === true,
    scratchPath,
    caller,
    async runPlan(plan, directory, past, progress) {
      const preparedRun = fillRunDirectory(directory, { ...written, plan }, home);
      requestFrameCapture(directory);
      return (await runAndEvaluate(preparedRun, caller, progress, past)).evaluated;
    },
    log: (line) => isTrial !== true && caller.log(`${name}: ${line}`),
  });
}

/** Chooses where a run executes, prepares its images, and records its build. `chaos lab up` also uses these steps. */
export async function resolveRunSetup(request: RunRequest, caller: Caller): Promise<RunSetup> {
  const { plan, scenarioText, labText, noFaults, pauseAt, holdAtNs, repeats, home: client } = request;
  const { environment } = caller;
  // Rejects an invalid value before the run directory exists.
  areCheckpointsOn(environment);
  const { attached } = plan.topology;
  if (attached?.deploy !== undefined) {
    // Conflicting options are reported first.
    resolveDriver(plan.topology, request.place);
    // containerlab reads the file again, and a batch may have planned the run hours ago.
    if (readUserFile(attached.deploy.file, 'the lab file') !== labText) {
      throw new ChaosError('cannot-run-here', `${plan.topology.file} has changed since the run was planned`, {
        hint: 'run the command again',
      });
    }
    const { checkDeployment } = await import('./docker/check-deployment.ts');
    await checkDeployment(attached.lab, attached.deploy, caller);
  } else if (attached !== undefined && !noFaults) {
    const { checkNodeStops } = await import('./attached/check-node-stops.ts');
    await checkNodeStops(plan, attached, caller.log);
  }
  const placement = await choosePlacement(plan, request.place, noFaults, environment);
  if (request.searchesWorstCase) checkWorstCase({ plan, noFaults, ...placement });
  checkFaultRequirements(plan, placement);
  checkObserverDriver(plan, placement.driver);
  const planWithDate = resolveLabDate(plan, placement, Date.now(), repeats);
  const images = await prepareLabImages(plan, placement, caller, request);
  const isInBatch = request.isTrial === true || request.invokedAt !== undefined;
  const provenance = await readProvenance({ ...placement, plan, images, client, repeats, isInBatch }, environment);
  caller.interrupts.signal.throwIfAborted();
  return {
    ...planWithDate,
    scenarioText,
    labText,
    noFaults,
    ...(request.boundPaths && { boundPaths: request.boundPaths }),
    ...(request.hasOtherSeeds && { hasOtherSeeds: true }),
    pauseAt,
    ...placement,
    ...(holdAtNs !== undefined && { holdAtNs }),
    ...(repeats && { why: `replay of ${repeats.id}` }),
    ...(repeats?.worstCase && request.isTrial !== true && { worstCase: repeats.worstCase }),
    ...(images && { images }),
    ...provenance,
    command: repeats?.command ?? buildReproduceCommand(request, placement),
  };
}

/** Returns the command that repeats the run, with all automatic choices made explicit. */
function buildReproduceCommand(
  { command, place, noFaults, searchesWorstCase }: RunRequest,
  { kernel, clock, docker }: RunPlacement,
): readonly string[] {
  return [
    ...command,
    ...['--kernel', kernel, '--clock', clock],
    ...(place.driver === 'netns' ? [] : ['--driver', place.driver]),
    ...(docker === null ? [] : ['--docker', docker.place === 'host' ? 'host' : 'own']),
    ...(noFaults ? ['--no-faults'] : []),
    ...(searchesWorstCase ? ['--worst-case'] : []),
  ];
}

/** Writes the reports. A write error is returned instead of thrown. */
export function finishWithReports(directory: string, evaluated: EvaluatedRun): Omit<FinishedRun, 'internalErrorLog'> {
  const finished = { directory, report: evaluated.report, result: evaluated.result };
  try {
    writeReports(directory, evaluated);
    return finished;
  } catch (writeError) {
    return { ...finished, writeError };
  }
}
