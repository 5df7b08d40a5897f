import { countText, textOfNs } from '../check/words.ts';
import type { RunEvent } from '../record/events.ts';
import { buildDifferences } from '../runner/compare-logs.ts';
import type { DebugTarget, HeldReplay } from '../runner/debug/debug-run.ts';

/** The engine may complete an event this long after the event's time. */
const LATE_EVENT_NS = 500e6;
const LONGEST_EVENT = 300;

/** '41 s, near the end of step "deaf"' */
export function momentText({ moment: { atNs, why, isBeforeReady } }: DebugTarget): string {
  if (isBeforeReady) return why;
  return why === '' ? textOfNs(atNs) : `${textOfNs(atNs)}, ${why}`;
}

/** What `chaos debug` prints before the shell opens. */
export function heldLines(target: DebugTarget, replay: HeldReplay): readonly string[] {
  return [stopLine(target, replay), ...faultLines(replay), ...comparisonLines(target, replay)];
}

function stopLine(target: DebugTarget, { isReady }: HeldReplay): string {
  if (!isReady) return 'The lab did not become ready. It keeps running in real time.';
  const where = target.moment.isBeforeReady
    ? 'The lab became ready this time, and the replay stopped there.'
    : `Stopped at ${textOfNs(target.moment.atNs)}.`;
  return `${where} The lab keeps running in real time, and no step starts or ends.`;
}

function faultLines({ steps, run }: HeldReplay): readonly string[] {
  if (steps.length === 0) return ['No fault is active.'];
  return steps.map(({ id, isActive, row }) => {
    const step = run.plan.steps.find((planned) => planned.id === id);
    if (step?.act !== undefined) return `Running command "${id}": ${step.describe}`;
    const flaps = (step?.active.length ?? 0) > 1;
    const state = flaps ? ` (flapping has stopped, and it stays ${isActive ? 'on' : 'off'})` : '';
    const trace = row === undefined ? '' : ` (the trace has stopped at row ${String(row)})`;
    return `${isActive ? 'Active' : 'Inactive'} fault "${id}": ${step?.describe ?? ''}${state}${trace}`;
  });
}

function comparisonLines(target: DebugTarget, replay: HeldReplay): readonly string[] {
  const { repeats } = target.again;
  if (repeats.clock === 'real') {
    return ['Events were not compared: the run used real time, so a replay cannot match it.'];
  }
  const { equal, difference } = replay.comparison;
  if (difference === undefined) {
    return [`Events match the stored run: all ${countText(equal, 'event')} up to this moment.`];
  }
  const { atNs, stored, replayed } = difference;
  return [
    `Events differ from the stored run at ${textOfNs(atNs)}, after ${countText(equal, 'equal event')}:`,
    `  stored  ${eventText(stored)}`,
    `  replay  ${eventText(replayed)}`,
    ...likelyReason(target, replay, atNs).map((line) => `  ${line}`),
  ];
}

function likelyReason(target: DebugTarget, replay: HeldReplay, atNs: number): readonly string[] {
  const { repeats } = target.again;
  const changes = buildDifferences(repeats, replay.run);
  if (changes.length > 0) return ['The build has changed since the stored run:', ...changes];
  const leftNs = target.moment.atNs - atNs;
  if (leftNs > 0 && leftNs < LATE_EVENT_NS && atNs >= 0) {
    return ['This event is just before the stop, and may depend on what happened after the stop.'];
  }
  return ['The build is the same. Either the run directory was edited, or this is a bug in chaos.'];
}

function eventText(event: RunEvent | undefined): string {
  if (event === undefined) return '(no more events)';
  const text = JSON.stringify(event);
  return text.length > LONGEST_EVENT ? `${text.slice(0, LONGEST_EVENT)}...` : text;
}
