import type { RunResult } from '../check/result.ts';
import type { RunFile } from '../events/run-file.ts';
import type { EvaluatedRun } from '../report/render-reports.ts';
import type { Report } from '../report/report.ts';
import type { Caller, ProgressFactory, ClientContext } from './caller.ts';
import { checkFaultNeeds } from './check-faults.ts';
import { prepareDocker } from './docker/docker-setup.ts';
import type { PlacementRequest } from './driver.ts';
import { runEngineInSandbox } from './engine/run-engine.ts';
import { fillRunDirectory } from './fill-run-directory.ts';
import { requestKeepLab } from './held-lab/run-holds.ts';
import { HostLog } from './host-log.ts';
import { prepareLabImages } from './images/lab-images.ts';
import { evaluateRunDirectory, writeReports } from './evaluate-run-directory.ts';
import { resolveLabDate } from './lab-date.ts';
import { startLeftoverCheck } from './machine/leftover-check.ts';
import { choosePlacement, type RunPlacement } from './placement.ts';
import { readProvenance } from './provenance.ts';
import {
  requestFrameCapture,
  acquireRunDirectory,
  formatDirectoryTimestamp,
} from './run-directory.ts';
import { readMachineCapacity, type MachineCapacity } from './scheduler.ts';

/** What is to be run: a plan, or an earlier run once more. */
export interface RunRequest extends Pick<
  RunFile,
  'plan' | 'scenarioText' | 'labText' | 'noFaults' | 'pauseAt' | 'holdAtNs'
> {
  /** `flaky-wan-3`: with the time before it, it is the run's id */
  readonly name: string;
  readonly place: PlacementRequest;
  /** what runs it again, but for where and how */
  readonly command: readonly string[];
  /** absent: it is this machine */
  readonly home?: ClientContext | undefined;
  /** an earlier run, whose images are taken where they are still here */
  readonly repeats?: RunFile;
  /** one of `chaos why`: a lab host does not keep it among its runs */
  readonly isTrial?: boolean;
  /** keep every frame */
  readonly keepsFrames?: boolean;
  /** hold the lab if the run fails or never becomes ready */
  readonly keepsLab?: boolean;
  /** when the command began that makes this run and maybe others, ISO 8601; default: with it */
  readonly invokedAt?: string;
}

/** What run.json says, but for when it was. */
export type RunSetup = Omit<RunFile, 'schema' | 'records' | 'id' | 'startedAt' | 'invokedAt'>;

export interface FinishedRun {
  readonly directory: string;
  readonly report: Report;
  readonly result: RunResult;
  /** the engine failed by a fault of ours: where the details are */
  readonly bug: string | null;
  /** why the reports could not be written (the disk is full): the verdict stands all the same */
  readonly writeError?: unknown;
}

/** Who makes the runs of a command: this machine, a lab host, or a job that was detached there. */
export interface Runner {
  machine(): MachineCapacity;
  run(
    request: RunRequest,
    caller: Caller,
    out: string | undefined,
    follow: ProgressFactory,
  ): Promise<FinishedRun>;
  /** absent: no earlier run can stand for one of its runs */
  resolveSetup?(request: RunRequest, caller: Caller): Promise<RunSetup>;
  /** aborted with the reason, once it cannot be reached any more */
  readonly lost?: AbortSignal;
  /** its runs go on even then */
  readonly isDetached?: boolean;
}

export const localRunner: Runner = {
  machine: readMachineCapacity,
  run: executeRun,
  resolveSetup: resolveRunSetup,
};

/**
 * A run, from what is asked for to its reports, step by step. What a step has begun ends with this function, the last one
 * first. What happens to the engine is in the result, not thrown.
 * @param out its directory, which a run that is refused leaves as it is; default: a new one under reports/
 */
export async function executeRun(
  request: RunRequest,
  caller: Caller,
  out: string | undefined,
  follow: ProgressFactory,
): Promise<FinishedRun> {
  const setup = await resolveRunSetup(request, caller);
  const startedAt = new Date();
  const id = `${formatDirectoryTimestamp(startedAt)}-${request.name}`;
  using runDirectory = acquireRunDirectory(out, id, caller.environment);
  const prepared = fillRunDirectory(
    runDirectory.path,
    {
      ...setup,
      id,
      startedAt: startedAt.toISOString(),
      invokedAt: request.invokedAt ?? startedAt.toISOString(),
    },
    request.home?.links,
  );
  if (request.keepsFrames === true) requestFrameCapture(prepared.directory);
  using _keepLab = request.keepsLab === true ? requestKeepLab(prepared.directory) : undefined;
  prepareDocker(prepared, caller.environment);
  using progress = await follow(prepared.run);
  caller.interrupts.signal.throwIfAborted();
  const hostLog = new HostLog(prepared.directory, Date.now);
  hostLog.add({ type: 'started', argv: prepared.run.command, pid: process.pid });
  const checkLeftovers = await startLeftoverCheck(prepared, hostLog);
  const end = await runEngineInSandbox(prepared, caller, progress, hostLog);
  await checkLeftovers(end.footprint);
  hostLog.end(end.digest);
  const evaluated = evaluateRunDirectory(prepared.directory, {
    host: hostLog.text(),
    isOver: true,
  });
  return { ...finishWithReports(prepared.directory, evaluated), bug: end.bug };
}

/** The first steps, which are those of `chaos lab up`, too: where it runs, on which file trees, and by which build. */
export async function resolveRunSetup(request: RunRequest, caller: Caller): Promise<RunSetup> {
  const { plan, scenarioText, labText, noFaults, pauseAt } = request;
  const { environment } = caller;
  const place = await choosePlacement(plan, request.place, noFaults, environment);
  checkFaultNeeds(plan, place);
  const dated = resolveLabDate(plan, place, Date.now(), request.repeats);
  const images = await prepareLabImages(plan.topology, place, caller, request);
  const provenance = await readProvenance(
    { ...place, topology: plan.topology, images, home: request.home, repeats: request.repeats },
    environment,
  );
  caller.interrupts.signal.throwIfAborted();
  return {
    ...{ ...dated, scenarioText, labText, noFaults, pauseAt },
    ...place,
    ...(request.holdAtNs !== undefined && { holdAtNs: request.holdAtNs }),
    ...(request.repeats && { why: `replay of ${request.repeats.id}` }),
    ...(images && { images }),
    ...provenance,
    command: request.repeats?.command ?? reproduceCommand(request, place),
  };
}

/** With everything that was chosen spelled out. */
function reproduceCommand(
  { command, place, noFaults }: RunRequest,
  { kernel, clock, docker }: RunPlacement,
): readonly string[] {
  return [
    ...command,
    ...['--kernel', kernel, '--clock', clock],
    ...(place.driver === 'netns' ? [] : ['--driver', place.driver]),
    ...(docker === null ? [] : ['--docker', docker.place === 'host' ? 'host' : 'own']),
    ...(noFaults ? ['--no-faults'] : []),
  ];
}

/** Is it without a verdict only because of the machine? */
export function isInvalidatedByHost({ result: { outcome, host } }: FinishedRun): boolean {
  return outcome === 'inconclusive' && host.outcome === 'spoiled';
}

/** The last step: its reports are written, where there is room. */
export function finishWithReports(
  directory: string,
  evaluated: EvaluatedRun,
): Omit<FinishedRun, 'bug'> {
  const finished = { directory, report: evaluated.report, result: evaluated.result };
  try {
    writeReports(directory, evaluated);
    return finished;
  } catch (unwritten) {
    return { ...finished, writeError: unwritten };
  }
}
