import { labOutlivesRun } from '../../../results/check/validity/restart-failures.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { EngineMessage } from '../../../model/events/engine-message.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { silentProgress, type Caller, type ProgressFactory } from '../caller.ts';
import { readEarlyEnd, type EarlyEnd } from '../early-end.ts';
import { evaluateRunDirectory } from '../evaluate-run-directory.ts';
import { findEventsFile, readEventsFile } from '../directory/read-log-file.ts';
import { rejectVendorLab } from '../driver.ts';
import { readRerunRequest, type RerunRequest } from '../read/rerun-request.ts';
import { describeBuildDifferences } from '../replay/compare-logs.ts';
import { isRunDirectoryLocked, readRunFile } from '../directory/run-directory.ts';
import { executeRun } from '../run.ts';
import { hasChangedLog } from '../replay/stored-run-changes.ts';
import { compareEvents, type EventComparison } from './compare-events.ts';
import { chooseMoment, findUnfinishedSteps, type DebugMoment, type UnfinishedStep } from './moment.ts';
import { createScratchDirectory } from './scratch-directory.ts';

/** A stored run, and the moment at which its replay stops. */
export interface DebugTarget {
  readonly rerun: RerunRequest;
  readonly events: readonly RunEvent[];
  readonly moment: DebugMoment;
  /** Set if the stored run was interrupted or killed. */
  readonly earlyEnd?: EarlyEnd | undefined;
}

/** A replay whose timeline is paused while its lab keeps running. */
export interface PausedReplay {
  /** The lab's name in `chaos lab list`. */
  readonly lab: string;
  readonly run: RunFile;
  readonly isReady: boolean;
  readonly unfinishedSteps: readonly UnfinishedStep[];
  readonly comparison: EventComparison;
}

type LabOpenMessage = Extract<EngineMessage, { type: 'lab-open' }>;

/**
 * Reads a stored run for `chaos debug`, and chooses the time at which its replay pauses.
 * @param at the value of `--at`
 * @throws ChaosError 'usage' | 'not-found' | 'invalid'
 */
export async function readDebugTarget(directory: string, at: string | undefined): Promise<DebugTarget> {
  const rerun = readRerunRequest(directory);
  rejectVendorLab(rerun.plan.topology, 'their runs cannot be repeated', 'run the scenario with --pause-at STEP');
  if (labOutlivesRun(rerun.repeats)) {
    throw new ChaosError('usage', `${directory} ran on an existing lab, which chaos cannot start again`, {
      hint: 'run the scenario with --pause-at STEP',
    });
  }
  if (typeof rerun.pauseAt === 'string') {
    throw new ChaosError('usage', `${directory} was paused, so a replay cannot reproduce its timing`, {
      hint: 'run the scenario without --pause-at, and debug the new run',
    });
  }
  if (isRunDirectoryLocked(directory)) {
    throw new ChaosError('usage', `${directory} is in use by another chaos command`, {
      hint: 'wait until that command has finished',
    });
  }
  if (await hasChangedLog(directory)) {
    throw new ChaosError('invalid', `the event log of ${directory} was changed or truncated`, {
      hint: `run "chaos replay ${directory}", and debug the new run`,
    });
  }
  const { checks } = evaluateRunDirectory(directory).report;
  const events = readRunEvents(directory);
  const stepIds = rerun.plan.steps.map(({ id }) => id);
  const moment = chooseMoment({ events, checks, stepIds }, at);
  return { rerun, events, moment, earlyEnd: await readEarlyEnd(directory) };
}

/**
 * Replays a run up to the target time, and keeps its lab running until `action` returns. The replay is written to a
 * temporary directory, so the run history and `chaos gate` do not see it.
 */
export async function withPausedReplay<T>(
  target: DebugTarget,
  caller: Caller,
  action: (replay: PausedReplay) => Promise<T>,
): Promise<T> {
  using scratch = createScratchDirectory(caller.environment);
  let release = (): void => undefined;
  let onHeld: (held: LabOpenMessage) => void = () => undefined;
  const held = new Promise<LabOpenMessage>((resolve) => (onHeld = resolve));
  const createProgress: ProgressFactory = () =>
    Promise.resolve({
      ...silentProgress,
      print: caller.log,
      offerResume: (resume) => {
        release = resume;
        return () => undefined;
      },
      handleMessage: (message) => {
        if (message.type === 'lab-open') onHeld(message);
      },
    });
  const request = { ...target.rerun, holdAtNs: target.moment.atNs };
  const runPromise = executeRun(request, caller, scratch.path, createProgress);
  const rejectOnEarlyEnd = runPromise.then(({ result }): never => {
    caller.interrupts.signal.throwIfAborted();
    throw endedEarlyError(target, readRunFile(scratch.path), result.reason);
  });
  try {
    const message = await Promise.race([held, rejectOnEarlyEnd]);
    return await action({ lab: message.lab, ...describeReplay(target, message, scratch.path) });
  } finally {
    release();
    await runPromise;
  }
}

function describeReplay(
  { events: stored, moment }: DebugTarget,
  { cause }: LabOpenMessage,
  directory: string,
): Omit<PausedReplay, 'lab'> {
  const events = readRunEvents(directory);
  const isReady = cause !== 'end';
  return {
    isReady,
    run: readRunFile(directory),
    unfinishedSteps: findUnfinishedSteps(events),
    comparison: compareEvents(stored, events, isReady ? moment.atNs : Infinity),
  };
}

function endedEarlyError({ rerun }: DebugTarget, replay: RunFile, reason: string): ChaosError {
  const changes = describeBuildDifferences(rerun.repeats, replay);
  const hint =
    changes.length > 0
      ? `the build has changed since the stored run (${changes.join('; ')}); run the scenario again, and debug the new run`
      : 'run the scenario again with --keep-on-failure';
  return new ChaosError('lab-failed', `the replay ended before the requested time: ${reason}`, { hint });
}

function readRunEvents(directory: string): readonly RunEvent[] {
  const path = findEventsFile(directory);
  if (path === undefined) return [];
  const { records, damage } = readEventsFile(path);
  if (damage !== undefined) throw new ChaosError('invalid', damage);
  return records;
}
