/** Every check is a limit on one or more estimates. This file has the only rule that turns them into an outcome. */
import type { SignalValue } from '../scenario/expression/ast.ts';
import type { SignalLookup } from '../scenario/expression/evaluate.ts';
import { applyNumericOperator, fromBounds, toBounds, type PartialValue } from '../scenario/expression/partial-value.ts';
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
   * Limits the widening to some checks:
   * - tolerant: it is about events that no sample shows. A limit such as `outage == 0s` asks only for clean samples.
   * - passing: the samples are enough for a failure, but not for a pass.
   */
  readonly only?: 'tolerant' | 'passing';
  /** Limits the widening to checks that also accept this value. Such a check could not have failed. */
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
  const isMet = limit((name) => values.get(name) ?? null);
  if (isMet === null) return { outcome: 'inconclusive', doubts: listSamplingDoubts(estimates, limit) };
  for (const [name, { widenings }] of estimates) {
    for (const widening of widenings.filter((each) => applies(each, name, estimates, limit))) {
      values.set(name, widen(values.get(name) ?? null, widening.to));
      if (limit((each) => values.get(each) ?? null) !== isMet) {
        return { outcome: 'inconclusive', doubts: [[name, widening.doubt]] };
      }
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
  return widenings.filter(({ only }) => only !== 'passing').reduce((range, { to }) => widen(range, to), value);
}

export function toUnavailable(reason: string): Estimate {
  return { value: null, doubt: { type: 'unavailable', reason }, widenings: [] };
}

/** Returns a widening with which a check can fail, but cannot pass. */
export function preventPass(doubt: Doubt): Widening {
  return { to: null, doubt, only: 'passing' };
}

function widen(value: PartialValue, to: number | null): PartialValue {
  const bounds = toBounds(value);
  if (bounds === undefined || to === null) return null;
  return fromBounds(Math.min(bounds.min, to), Math.max(bounds.max, to), bounds.isInteger);
}

/** Returns the doubts of the estimates for which an exact value could change the result, or else those of all inexact ones. */
function listSamplingDoubts(estimates: ReadonlyMap<string, Estimate>, limit: Limit): LimitDecision['doubts'] {
  const inexact = [...estimates].filter(([, { value }]) => typeof value === 'object');
  const decisive = inexact.filter(([name, { value }]) => {
    const bounds = toBounds(value);
    return (
      bounds === undefined ||
      [bounds.min, bounds.max].some((end) => limit(lookUpSampled(estimates, name, end)) !== null)
    );
  });
  return (decisive.length > 0 ? decisive : inexact).flatMap(([name, { doubt }]) =>
    doubt ? [[name, doubt] as const] : [],
  );
}

/** Looks up the sampled values, with another value for one estimate. */
function lookUpSampled(
  estimates: ReadonlyMap<string, Estimate>,
  changed?: string,
  value: PartialValue = null,
): SignalLookup {
  return (name) => (name === changed ? value : (estimates.get(name)?.value ?? null));
}

/** A relative change that is below the precision of every limit, and above the rounding error of a number. */
const SMALLEST_CHANGE = 1e-14;

function applies(
  { to, only, ifAccepted }: Widening,
  name: string,
  estimates: ReadonlyMap<string, Estimate>,
  limit: Limit,
): boolean {
  const sampled = lookUpSampled(estimates);
  const value = sampled(name);
  if (only === 'passing' && limit(sampled) !== true) return false;
  if (only === 'tolerant' && typeof value === 'number' && to !== null) {
    const nearby = value + Math.sign(to - value) * Math.max(1, value) * SMALLEST_CHANGE;
    return limit(lookUpSampled(estimates, name, nearby)) === limit(sampled);
  }
  if (ifAccepted === undefined) return true;
  // The estimates of one subject change together, such as the number and the length of its outages.
  const findAssumed = (each: string): Widening | undefined =>
    estimates.get(each)?.widenings.find((other) => other.ifAccepted?.subject === ifAccepted.subject);
  return limit((each) => findAssumed(each)?.ifAccepted?.value ?? sampled(each)) === true;
}
