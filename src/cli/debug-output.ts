import { formatCount, formatNs } from '../base/text/format.ts';
import { maxOf } from '../base/collections/lists.ts';
import type { RunEvent } from '../model/events/events.ts';
import { getMoveDowntimeNs } from '../plugins/fault/move/move.ts';
import type { PlannedStep } from '../experiment/plan/plan.ts';
import { describeBuildDifferences } from '../orchestration/runner/replay/compare-logs.ts';
import type { DebugTarget, PausedReplay } from '../orchestration/runner/debug/debug-run.ts';
import { formatEarlyEnd, MAX_EVENT_DELAY_NS } from '../orchestration/runner/early-end.ts';

const MAX_EVENT_LENGTH = 300;

/** Formats the moment at which the replay stops: '41 s, near the end of step "deaf"'. */
export function formatDebugMoment({ moment: { atNs, description, isBeforeReady } }: DebugTarget): string {
  if (isBeforeReady) return description;
  return description === '' ? formatNs(atNs) : `${formatNs(atNs)}, ${description}`;
}

/** Returns the lines that `chaos debug` prints before the shell opens. */
export function formatDebugSummary(target: DebugTarget, replay: PausedReplay): readonly string[] {
  return [
    formatStopLine(target, replay),
    ...formatActiveFaults(target, replay),
    ...(target.earlyEnd === undefined ? [] : [`Note: ${formatEarlyEnd(target.earlyEnd)}.`]),
    ...formatComparison(target, replay),
  ];
}

function formatStopLine(target: DebugTarget, { isReady }: PausedReplay): string {
  if (!isReady) return 'The lab did not become ready. It keeps running in real time.';
  const stopMessage = target.moment.isBeforeReady
    ? 'The lab became ready this time, and the replay stopped there.'
    : `Stopped at ${formatNs(target.moment.atNs)}.`;
  return `${stopMessage} The lab keeps running in real time, and no step starts or ends.`;
}

function formatActiveFaults(target: DebugTarget, { unfinishedSteps, run }: PausedReplay): readonly string[] {
  if (unfinishedSteps.length === 0) return ['No fault is active.'];
  return unfinishedSteps.map(({ id, isActive, row }) => {
    const step = run.plan.steps.find((planned) => planned.id === id);
    if (step?.act !== undefined) return `Running command "${id}": ${step.describe}`;
    const flaps = (step?.active.length ?? 0) > 1;
    const state = flaps ? ` (flapping has stopped, and it stays ${isActive ? 'on' : 'off'})` : '';
    const trace = row === undefined ? '' : ` (the trace has stopped at row ${row})`;
    const isDisconnected = isActive && step !== undefined && isInDowntime(target, step);
    const downtime = isDisconnected ? ' (stopped in the downtime, so the node stays disconnected)' : '';
    return `${isActive ? 'Active' : 'Inactive'} fault "${id}": ${step?.describe ?? ''}${state}${trace}${downtime}`;
  });
}

function isInDowntime({ events, moment }: DebugTarget, { id, faults }: PlannedStep): boolean {
  const downtimeNs = maxOf(faults.map(getMoveDowntimeNs));
  if (downtimeNs <= 0) return false;
  const start = events.findLast(
    (event) => event.type === 'edge' && event.step === id && event.edge === 'on' && event.t <= moment.atNs,
  );
  return start !== undefined && moment.atNs < start.t + downtimeNs;
}

function formatComparison(target: DebugTarget, replay: PausedReplay): readonly string[] {
  const { repeats } = target.rerun;
  if (repeats.clock === 'real') {
    return ['Events were not compared: the run used real time, so a replay cannot match it.'];
  }
  const { equalCount, difference } = replay.comparison;
  if (difference === undefined) {
    return [`Events match the stored run: all ${formatCount(equalCount, 'event')} up to this moment.`];
  }
  const { atNs, stored, replayed } = difference;
  return [
    `Events differ from the stored run at ${formatNs(atNs)}, after ${formatCount(equalCount, 'equal event')}:`,
    `  stored  ${formatEvent(stored)}`,
    `  replay  ${formatEvent(replayed)}`,
    ...explainDifference(target, replay, atNs).map((line) => `  ${line}`),
  ];
}

function explainDifference(target: DebugTarget, replay: PausedReplay, atNs: number): readonly string[] {
  const { repeats } = target.rerun;
  const changes = describeBuildDifferences(repeats, replay.run);
  if (changes.length > 0) return ['The build has changed since the stored run:', ...changes];
  const remainingNs = target.moment.atNs - atNs;
  if (remainingNs > 0 && remainingNs < MAX_EVENT_DELAY_NS && atNs >= 0) {
    return ['This event is just before the stop, and may depend on what happened after the stop.'];
  }
  if (target.earlyEnd !== undefined && atNs >= target.earlyEnd.unaffectedUntilNs) {
    return ['The interruption may have caused this difference.'];
  }
  return ['The build is the same. Either the run directory was edited, or this is a bug in chaos.'];
}

function formatEvent(event: RunEvent | undefined): string {
  if (event === undefined) return '(no more events)';
  const text = JSON.stringify(event);
  return text.length > MAX_EVENT_LENGTH ? `${text.slice(0, MAX_EVENT_LENGTH)}...` : text;
}
