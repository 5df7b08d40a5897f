import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { formatNs } from '../../../base/text/format.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { parseTimeReference, getTimeReferenceHint } from '../../../experiment/plan/time/time-reference.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { ReportCheck } from '../../../results/report/report.ts';

/** The point at which `chaos debug` stops a replay. */
export interface DebugMoment {
  /** The time since ready. In a run that never became ready, 0 is the moment of the ready timeout. */
  readonly atNs: number;
  /** For example, 'near the end of step "deaf"'. Empty for a time that the user gave. */
  readonly description: string;
  /** The stored run never became ready, so it has no time since ready. */
  readonly isBeforeReady?: true;
}

export interface RunToDebug {
  readonly events: readonly RunEvent[];
  readonly checks: readonly Pick<ReportCheck, 'name' | 'outcome' | 'violations'>[];
  /** The IDs of all planned steps. */
  readonly stepIds: readonly string[];
}

/**
 * The replay stops at most this far inside a step or violation, measured from its start or end. The margin exists
 * because the engine needs some time to stop the timeline.
 */
const MARGIN_NS = 100e6;
/** Added to a requested time, so that a step scheduled for exactly that time has already started. */
const START_OFFSET_NS = 1e6;

/**
 * Chooses the lab time at which `chaos debug` stops the replay.
 * @param at a time or a step. Undefined selects the first violation.
 * @throws ChaosError 'usage', with the valid choices
 */
export function chooseMoment(run: RunToDebug, at: string | undefined): DebugMoment {
  const hasEvent = (type: RunEvent['type']): boolean => run.events.some((event) => event.type === type);
  if (!hasEvent('ready')) return momentWithoutReady(hasEvent('never-ready'), at);
  const endNs = findEndNs(run.events);
  const { atNs, description } = at === undefined ? momentInFirstViolation(run) : momentAtStepOrTime(run, at);
  const latestNs = Math.max(0, endNs - MARGIN_NS);
  if (atNs > latestNs) return { atNs: latestNs, description: 'just before the end of the run' };
  return { atNs: Math.round(Math.max(0, atNs)), description };
}

function momentAtStepOrTime(run: RunToDebug, at: string): DebugMoment {
  const step = resolveStepName(run, at);
  return step === undefined ? momentAtTime(run, at) : momentInStep(run, step);
}

/** For a repeated step, whose ids are `cut[1]`, `cut[2]` and so on, the plain name means the last one that started. */
function resolveStepName({ stepIds, events }: RunToDebug, name: string): string | undefined {
  if (stepIds.includes(name)) return name;
  const repetitionIds = stepIds.filter((id) => id.startsWith(`${name}[`));
  return repetitionIds.findLast((id) => lastActiveSpan(events, id) !== undefined) ?? repetitionIds[0];
}

function momentWithoutReady(hasReadyTimeout: boolean, at: string | undefined): DebugMoment {
  if (!hasReadyTimeout) {
    throw new ChaosError('usage', 'the run ended while its lab was starting, so there is no lab to enter', {
      hint: 'read the report, and the daemon logs under logs/ in the run directory',
    });
  }
  if (at === undefined) {
    return { atNs: 0, description: 'the ready timeout', isBeforeReady: true };
  }
  throw new ChaosError('usage', '--at: the run never became ready, so its timeline did not start', {
    hint: 'leave out --at to enter the lab at the moment when the run gave up',
  });
}

/** Returns the time at which the run stopped observing the lab. After that time, the lab is torn down. */
function findEndNs(events: readonly RunEvent[]): number {
  const end = events.find((event) => event.type === 'phase' && ['settled', 'tear-down'].includes(event.phase));
  return (end ?? events.at(-1))?.t ?? 0;
}

function momentInFirstViolation(run: RunToDebug): DebugMoment {
  // Prefer a real failure to an expected one (`known`).
  for (const targetOutcome of ['fail', 'known']) {
    const [first] = run.checks
      .filter(({ outcome }) => outcome === targetOutcome)
      .flatMap(({ name, violations }) => violations.map((span) => ({ name, ...span })))
      .sort((a, b) => a.fromMs - b.fromMs);
    if (first === undefined) continue;
    // An assertion can be violated before the lab is ready, but a replay cannot stop that early.
    if (first.toMs < 0) return { atNs: 0, description: `after the first violation of "${first.name}"` };
    const atNs = first.fromMs * 1e6 + marginFor((first.toMs - first.fromMs) * 1e6);
    return { atNs, description: `in the first violation of "${first.name}"` };
  }
  throw new ChaosError('usage', 'the run has no violation to stop at', {
    hint: formatChoicesHint(run),
  });
}

/** Stops shortly before the step's faults are cleared for the last time, when their effects are fully developed. */
function momentInStep(run: RunToDebug, step: string): DebugMoment {
  const span = lastActiveSpan(run.events, step);
  if (span === undefined) throw stepNeverHappenedError(run, step, 'started');
  const { fromNs, toNs } = span;
  const atNs = Math.max(toNs - marginFor(toNs - fromNs), fromNs + START_OFFSET_NS);
  return { atNs, description: `near the end of step "${step}"` };
}

function lastActiveSpan(events: readonly RunEvent[], step: string): TimeSpan | undefined {
  const act = events.filter((event) => event.type === 'act').find((event) => event.step === step);
  if (act !== undefined) return { fromNs: act.from, toNs: act.to };
  const boundaries = events.filter((event) => event.type === 'edge').filter((event) => event.step === step);
  const start = boundaries.findLast(({ edge }) => edge === 'on' || edge === 'start');
  if (start === undefined) return undefined;
  const end = boundaries.slice(boundaries.indexOf(start)).find(({ edge }) => edge === 'off' || edge === 'end');
  return { fromNs: start.t, toNs: end?.t ?? findEndNs(events) };
}

function momentAtTime(run: RunToDebug, text: string): DebugMoment {
  const atNs = timeSinceReady(run, text);
  if (atNs === undefined) {
    throw new ChaosError('usage', `--at: "${text}" is neither a step nor a time after ready`, {
      hint: getTimeReferenceHint(text, run.stepIds) ?? formatChoicesHint(run),
    });
  }
  // Allow a time slightly after the last event, because reports round long times to 100 ms.
  const lastNs = run.events.at(-1)?.t ?? 0;
  if (atNs > lastNs + MARGIN_NS) {
    throw new ChaosError('usage', `--at: ${text} is after the end of the run`, {
      hint: formatChoicesHint(run),
    });
  }
  return { atNs: atNs + START_OFFSET_NS, description: '' };
}

/** `STEP+1s` and `STEP.end` count from the moments when the step started and ended in the stored run. */
function timeSinceReady(run: RunToDebug, text: string): number | undefined {
  const time = parseTimeReference(text, run.stepIds);
  if (time === undefined) return undefined;
  const { step, edge, offsetNs } = time;
  if (step === undefined) return offsetNs;
  for (const event of run.events) {
    if (event.type === 'act' && event.step === step) {
      return (edge === 'start' ? event.from : event.to) + offsetNs;
    }
    if (event.type === 'edge' && event.step === step && (edge === 'start' || event.edge === 'end')) {
      return event.t + offsetNs;
    }
  }
  throw stepNeverHappenedError(run, step, edge === 'start' ? 'started' : 'ended');
}

function stepNeverHappenedError(run: RunToDebug, step: string, verb: 'started' | 'ended'): ChaosError {
  return new ChaosError('usage', `--at: step "${step}" never ${verb} in this run`, {
    hint: formatChoicesHint(run),
  });
}

function formatChoicesHint({ events, stepIds }: RunToDebug): string {
  const started = stepIds.filter((step) => lastActiveSpan(events, step) !== undefined);
  const times = `use --at with a time from 0 s to ${formatNs(findEndNs(events))}`;
  return started.length === 0 ? times : `${times}, or with a step: ${started.join(', ')}`;
}

function marginFor(lengthNs: number): number {
  return Math.min(lengthNs / 2, MARGIN_NS);
}

/** A step that has started and has not ended. */
export interface UnfinishedStep {
  readonly id: string;
  /** False for a flapping step between two of its active periods. */
  readonly isActive: boolean;
  /** For a step that plays back a trace file: the latest row that it has moved to since it became active. */
  readonly row?: number;
}

/** Returns the steps that still run or keep a fault after these events, in the order in which they started. */
export function findUnfinishedSteps(events: readonly RunEvent[]): readonly UnfinishedStep[] {
  const unfinished = new Map<string, UnfinishedStep>();
  const ended = new Set<string>();
  for (const event of events) {
    if (event.type !== 'edge') continue;
    const { step: id, edge, row } = event;
    if (edge === 'end') ended.add(id);
    if (edge === 'end' && unfinished.get(id)?.isActive === true) continue;
    if (ended.has(id)) unfinished.delete(id);
    else if (edge !== 'row') unfinished.set(id, { id, isActive: edge === 'on' });
    else if (row !== undefined && unfinished.has(id)) unfinished.set(id, { id, isActive: true, row });
  }
  return [...unfinished.values()];
}
