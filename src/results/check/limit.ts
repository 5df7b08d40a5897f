/** Every check is a limit on one or more estimates. This file has the only rule that turns them into an outcome. */
import type { SignalValue } from '../../model/signal/expression.ts';
import type { SignalLookup } from '../../input/scenario/expression/evaluate.ts';
import {
  applyNumericOperator,
  fromBounds,
  toBounds,
  type PartialValue,
} from '../../input/scenario/expression/partial-value.ts';
import type { Doubt } from './doubt.ts';
import type { Verdict } from './result.ts';

/** The values that a quantity can have, in the units of expressions. */
export interface Estimate {
  /** All values that fit the samples. Null is any value. */
  readonly value: PartialValue;
  /** Why `value` is not exact. */
  readonly doubt?: Doubt;
  readonly widenings: readonly Widening[];
}

/** Another value that the quantity may have, and with it all values in between. */
export interface Widening {
  /** Null is any value. */
  readonly to: number | null;
  readonly doubt: Doubt;
  /**
   * Set if the samples are enough for a failure, but not for a pass.
   *
   * For example, a recovery took 3 s, but the run ended too soon to show that it lasted (`to: null`). `<= 5s` is
   * inconclusive, and `<= 2s` fails. Without this option, both would be inconclusive.
   */
  readonly isPassOnly?: boolean;
  /**
   * Set for events that no sample shows. They do not count for a limit that asks only for clean samples, such as `== 0s`.
   *
   * For example, no ping was lost, but an outage of 100 ms fits between two pings (the value is 0, and `to` is 100 ms).
   * `<= 0s` and `<= 100ms` pass, and `<= 50ms` is inconclusive. Without this option, `<= 0s` could never pass.
   */
  readonly isUnsampled?: boolean;
  /**
   * Limits the widening to checks that also accept this value. Such a check could not have failed.
   *
   * For example, an outage has lasted for 2 s when a window of 10 s ends (`to: Infinity`). An outage that fills the window
   * would measure at least 9.9 s, which is `value`. `<= 5s` rejects that value, so it has tested something, and passes.
   * `<= 20s` accepts it, and is inconclusive. All estimates with the same `subject` take their `value` together.
   */
  readonly ifAccepted?: { readonly value: PartialValue; readonly subject: string };
}

/** A condition on estimates, which it looks up by name. It returns null if their values do not decide it. */
export type Limit = (lookUp: SignalLookup) => SignalValue;

export interface LimitDecision {
  readonly outcome: Verdict;
  /** The reasons for an inconclusive outcome, by the name of their estimate. */
  readonly doubts: readonly (readonly [name: string, doubt: Doubt])[];
}

/** A limit is met only if all possible values meet it, and missed only if all of them miss it. */
export function decideLimit(estimates: ReadonlyMap<string, Estimate>, limit: Limit): LimitDecision {
  const values = new Map([...estimates].map(([name, { value }]) => [name, value]));
  const lookUp: SignalLookup = (name) => values.get(name) ?? null;
  const isMet = limit(lookUp);
  if (isMet === null) return { outcome: 'inconclusive', doubts: listSamplingDoubts(estimates, limit, lookUp) };
  for (const [name, { widenings }] of estimates) {
    for (const { to, doubt, isPassOnly = false, isUnsampled = false, ifAccepted } of widenings) {
      if (isPassOnly && isMet === false) continue;
      if (isUnsampled && hasNoMargin(limit, lookUp, name, to)) continue;
      if (ifAccepted !== undefined && limit(assumeAccepted(estimates, ifAccepted.subject)) !== true) continue;
      values.set(name, widen(lookUp(name), to));
      if (limit(lookUp) !== isMet) return { outcome: 'inconclusive', doubts: [[name, doubt]] };
    }
  }
  return { outcome: isMet === true ? 'pass' : 'fail', doubts: [] };
}

/** Returns the limit that each named estimate is at most its number. */
export function atMost(limits: Readonly<Record<string, number>>): Limit {
  return (lookUp) => {
    const results = Object.entries(limits).map(([name, limit]) => applyNumericOperator('<=', lookUp(name), limit));
    if (results.includes(false)) return false;
    return results.includes(null) ? null : true;
  };
}

/** Returns the values that an estimate can have, whatever its limit is. */
export function getPossibleValues({ value, widenings }: Estimate): PartialValue {
  return widenings.filter(({ isPassOnly }) => isPassOnly !== true).reduce((range, { to }) => widen(range, to), value);
}

/** Returns whether slow answers move a bound of the sampled values by more than the resolution. */
export function isWidenedByWaits({ value, widenings }: Estimate, resolution: number): boolean {
  const { min = -Infinity, max = Infinity } = toBounds(value) ?? {};
  return widenings.some(
    ({ to, doubt }) => doubt.type === 'wait' && to !== null && Math.max(min - to, to - max) > resolution,
  );
}

export function toUnavailable(reason: string): Estimate {
  return { value: null, doubt: { type: 'unavailable', reason }, widenings: [] };
}

/** Returns a widening with which a check can fail, but cannot pass. */
export function preventPass(doubt: Doubt): Widening {
  return { to: null, doubt, isPassOnly: true };
}

function widen(value: PartialValue, to: number | null): PartialValue {
  const bounds = toBounds(value);
  if (bounds === undefined || to === null) return null;
  return fromBounds(Math.min(bounds.min, to), Math.max(bounds.max, to), bounds.isInteger);
}

/** Returns the doubts of the estimates for which an exact value could change the result, or else those of all inexact ones. */
function listSamplingDoubts(
  estimates: ReadonlyMap<string, Estimate>,
  limit: Limit,
  lookUp: SignalLookup,
): LimitDecision['doubts'] {
  const inexact = [...estimates].filter(([, { value }]) => typeof value === 'object');
  const decisive = inexact.filter(([name, { value }]) => {
    const bounds = toBounds(value);
    return bounds === undefined || [bounds.min, bounds.max].some((end) => limit(withValue(lookUp, name, end)) !== null);
  });
  return (decisive.length > 0 ? decisive : inexact).flatMap(([name, { doubt }]) =>
    doubt ? [[name, doubt] as const] : [],
  );
}

function withValue(lookUp: SignalLookup, name: string, value: PartialValue): SignalLookup {
  return (each) => (each === name ? value : lookUp(each));
}

/** A relative change that is below the precision of every limit, and above the rounding error of a number. */
const SMALLEST_CHANGE = 1e-14;

/** Returns whether an estimate is exact, and the smallest move toward `to` would change the result. */
function hasNoMargin(limit: Limit, lookUp: SignalLookup, name: string, to: number | null): boolean {
  const value = lookUp(name);
  if (typeof value !== 'number' || to === null) return false;
  const nearby = value + Math.sign(to - value) * Math.max(1, value) * SMALLEST_CHANGE;
  return limit(withValue(lookUp, name, nearby)) !== limit(lookUp);
}

/** The estimates of one subject change together, such as the number and the length of its outages. */
function assumeAccepted(estimates: ReadonlyMap<string, Estimate>, subject: string): SignalLookup {
  return (name) => {
    const { value = null, widenings = [] } = estimates.get(name) ?? {};
    return widenings.find(({ ifAccepted }) => ifAccepted?.subject === subject)?.ifAccepted?.value ?? value;
  };
}
