import assert from 'node:assert/strict';

/** A signal value and its start time, in milliseconds of lab time. */
interface SignalStep {
  readonly value: unknown;
  readonly ms: number;
}

export function parseEventLog(log: string): any[] {
  return log
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
}

export function getSignalSteps(events: any[], signal: string): SignalStep[] {
  return events
    .filter((event) => event.type === 'signal' && event.signal === signal)
    .map(({ value, since, t }) => ({ value, ms: (since ?? t) / 1e6 }));
}

export function valueAt(events: any[], signal: string, seconds: number): unknown {
  return getSignalSteps(events, signal).findLast(({ ms }) => ms <= seconds * 1000)?.value;
}

/** Returns the nodes' wall-clock time at lab time 0. It needs a step `clock` that runs `date +%s%3N`. */
export function getEpochMs(events: any[]): number {
  const { output, to } = events.find(({ type, step }) => type === 'act' && step === 'clock');
  return Number(output) - to / 1e6;
}

/**
 * Asserts that from lab time 0 on, the observed changes match the reference and are on time. Only a state that is
 * shorter than the resolution may be missed. The reference itself may miss a state that is shorter than
 * `referenceResolutionMs`.
 */
export function assertMatchesReference(
  observed: SignalStep[],
  reference: SignalStep[],
  { label, untilMs, resolutionMs, referenceResolutionMs = 0 },
): void {
  const [observedChanges, referenceChanges] = [observed, reference].map((steps) =>
    steps.filter(({ value, ms }, i) => value !== steps[i - 1]?.value && ms >= 0 && ms < untilMs),
  );
  const details = JSON.stringify({ observedChanges, referenceChanges });
  assert.ok(referenceChanges.length >= 2, `${label} did not flap: ${details}`);
  for (const [i, { value, ms }] of observedChanges.entries()) {
    const startsShortState = (observedChanges[i + 1]?.ms ?? Infinity) - ms < referenceResolutionMs;
    const endsShortState = ms - (observedChanges[i - 1]?.ms ?? -Infinity) < referenceResolutionMs;
    const isUnchangedInReference = reference.findLast((step) => step.ms <= ms)?.value === value;
    if (startsShortState || (endsShortState && isUnchangedInReference)) continue;
    const isInReference = referenceChanges.some(
      (step) => step.value === value && Math.abs(step.ms - ms) <= resolutionMs,
    );
    assert.ok(isInReference, `${label}: ${value} at ${ms} ms is not in the reference: ${details}`);
  }
  for (const [i, { value, ms }] of referenceChanges.entries()) {
    if ((referenceChanges[i + 1]?.ms ?? Infinity) - ms < resolutionMs) continue;
    const latest = observed.findLast((step) => step.ms <= ms + resolutionMs);
    const wasObserved =
      latest?.value === value ||
      observedChanges.some((step) => step.value === value && Math.abs(step.ms - ms) <= resolutionMs);
    assert.ok(wasObserved, `${label}: ${value} at ${ms} ms was not observed: ${details}`);
  }
}
