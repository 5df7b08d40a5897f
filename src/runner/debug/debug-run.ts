import { livesOn } from '../../check/not-back.ts';
import { ChaosError } from '../../errors.ts';
import type { EngineMessage } from '../../record/engine-message.ts';
import type { RunEvent } from '../../record/events.ts';
import type { RunFile } from '../../record/run-file.ts';
import { silent, type Caller, type Follow } from '../caller.ts';
import { judge } from '../judge.ts';
import { eventsFileOf, readEventsFile } from '../read-log-file.ts';
import { readRunAgain, type RunAgain } from '../read/replay.ts';
import { buildDifferences } from '../compare-logs.ts';
import { isWrittenTo, readRunFile } from '../run-directory.ts';
import { run } from '../run.ts';
import { hasChangedLog } from '../stored-run-changes.ts';
import { compareEvents, type Comparison } from './compare-events.ts';
import { chooseMoment, type Moment } from './moment.ts';
import { openSteps, type OpenStep } from './open-steps.ts';
import { scratchDirectory } from './scratch-directory.ts';

/** A stored run, and the moment at which its replay stops. */
export interface DebugTarget {
  readonly again: RunAgain;
  readonly events: readonly RunEvent[];
  readonly moment: Moment;
}

/** A replay whose timeline has stopped. */
export interface HeldReplay {
  /** its name in `chaos lab list` */
  readonly lab: string;
  readonly run: RunFile;
  readonly isReady: boolean;
  readonly steps: readonly OpenStep[];
  readonly comparison: Comparison;
}

type Held = Extract<EngineMessage, { type: 'lab-open' }>;

/** @throws ChaosError 'usage' | 'not-found' | 'invalid' */
export async function readDebugTarget(
  directory: string,
  at: string | undefined,
): Promise<DebugTarget> {
  const again = readRunAgain(directory);
  if (livesOn(again.repeats)) {
    throw new ChaosError(
      'usage',
      `${directory} ran on an existing lab, which chaos cannot start again`,
      {
        hint: 'run the scenario with --pause-at STEP',
      },
    );
  }
  if (typeof again.pauseAt === 'string') {
    throw new ChaosError(
      'usage',
      `${directory} was paused, so a replay cannot reproduce its timing`,
      {
        hint: 'run the scenario without --pause-at, and debug the new run',
      },
    );
  }
  if (isWrittenTo(directory)) {
    throw new ChaosError('usage', `${directory} is in use by another chaos command`, {
      hint: 'wait until that command has finished',
    });
  }
  if (await hasChangedLog(directory)) {
    throw new ChaosError('invalid', `the event log of ${directory} was changed or truncated`, {
      hint: `run "chaos replay ${directory}", and debug the new run`,
    });
  }
  const { checks } = judge(directory).report;
  const events = eventsOf(directory);
  const steps = again.plan.steps.map(({ id }) => id);
  return { again, events, moment: chooseMoment({ events, checks, steps }, at) };
}

/**
 * Replays a run up to the moment, and holds its lab until `use` returns. The replay lives in a temporary directory, so no history
 * or gate sees it.
 */
export async function withHeldReplay<T>(
  target: DebugTarget,
  caller: Caller,
  use: (replay: HeldReplay) => Promise<T>,
): Promise<T> {
  using scratch = scratchDirectory(caller.environment);
  let release = (): void => undefined;
  let onHeld: (held: Held) => void = () => undefined;
  const held = new Promise<Held>((resolve) => (onHeld = resolve));
  const follow: Follow = () =>
    Promise.resolve({
      ...silent,
      say: caller.say,
      offerResume: (resume) => {
        release = resume;
        return () => undefined;
      },
      message: (message) => {
        if (message.type === 'lab-open') onHeld(message);
      },
    });
  const asked = { ...target.again, holdAtNs: target.moment.atNs };
  const finished = run(asked, caller, scratch.path, follow);
  const ended = finished.then(({ result }): never => {
    caller.interrupts.signal.throwIfAborted();
    throw endedEarly(target, readRunFile(scratch.path), result.reason);
  });
  try {
    const message = await Promise.race([held, ended]);
    return await use({ lab: message.lab, ...describe(target, message, scratch.path) });
  } finally {
    release();
    await finished;
  }
}

function describe(
  { events: stored, moment }: DebugTarget,
  { cause }: Held,
  directory: string,
): Omit<HeldReplay, 'lab'> {
  const events = eventsOf(directory);
  const isReady = cause !== 'end';
  return {
    isReady,
    run: readRunFile(directory),
    steps: openSteps(events),
    comparison: compareEvents(stored, events, isReady ? moment.atNs : Infinity),
  };
}

function endedEarly({ again }: DebugTarget, replay: RunFile, reason: string): ChaosError {
  const changes = buildDifferences(again.repeats, replay);
  const hint =
    changes.length > 0
      ? `the build has changed since the stored run (${changes.join('; ')}); run the scenario again, and debug the new run`
      : 'run the scenario again with --keep-on-failure';
  return new ChaosError('lab-failed', `the replay ended before the requested time: ${reason}`, {
    hint,
  });
}

function eventsOf(directory: string): readonly RunEvent[] {
  const path = eventsFileOf(directory);
  if (path === undefined) return [];
  const { records, damage } = readEventsFile(path);
  if (damage !== undefined) throw new ChaosError('invalid', damage);
  return records;
}
