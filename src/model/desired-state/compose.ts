import { compareText, minOf, sumBy, unique } from '../../base/collections/lists.ts';
import { directionKey, neutralState } from './direction-state.ts';
import type {
  TrafficClassState,
  DirectionState,
  DropRule,
  ImpairRule,
  MirrorRule,
  LossModel,
  NetemSettings,
  RedirectRule,
  SendRule,
} from './direction-state.ts';
import { isLowRate } from '../../base/net/low-rate.ts';
import { canonicalJson } from '../../base/collections/checksum.ts';
import { frameClassKey } from './frame-class-key.ts';
import type { Impairment, DesiredEffect, FrameClass, WireDirection } from './desired-effect.ts';

/**
 * Combines the effects of all active faults into one desired state per wire direction. The result does not depend on
 * their order or grouping.
 * - cut, carrier: the set of faults is kept, and the link recovers when the last one ends
 * - loss, drop: one rule with counters per fault, in sequence, so losses are independent
 * - send, join: applied separately
 * - redirect: no other fault on the same link (see `findFaultConflict`)
 * - duplicate: decided independently, with at most one copy: 1 - (1-p1)(1-p2)
 * - delay: the sum
 * - jitter: the sum of independent random variables (delay-table.ts)
 * - corrupt: 1 - (1-p1)(1-p2)
 * - rate, limit: the minimum
 * - gemodel, 4-state, reorder, slot: only one at a time (see `findFaultConflict`)
 * - impairments of a traffic class: a frame gets those of all its classes, after those for all frames
 * - permanent properties of the link: like one more impairment of all frames, which no fault can reduce
 */

/** Returns the desired state of every direction that has an effect, keyed and sorted by `directionKey`. */
export function composeStates(
  effects: readonly DesiredEffect[],
  getProperties: (link: string) => Impairment | undefined = () => undefined,
): ReadonlyMap<string, DirectionState> {
  // A moved node's frames pass the rules of one link and the queue of the other, so both need the same properties.
  const movedProperties = new Map(
    effects.flatMap((effect) => {
      if (effect.kind !== 'redirect' || effect.movedNode === undefined) return [];
      const properties = getProperties(effect.to.link) ?? getProperties(effect.link);
      return [effect.link, effect.to.link].map((link) => [link, properties] as const);
    }),
  );
  const byDirection = [...Map.groupBy(effects, directionKey)].sort(([a], [b]) => compareText(a, b));
  return new Map(
    byDirection.map(([key, group]) => {
      const first = group[0]!;
      return [key, composeCached(first, group, movedProperties.get(first.link) ?? getProperties(first.link))];
    }),
  );
}

const stateCache = new Map<string, DirectionState>();
const MAX_CACHED_STATES = 4096;

/**
 * Like `composeDirection`, but cached. Most directions do not change when a fault starts or ends, and get the identical
 * state object again.
 */
function composeCached(
  target: WireDirection,
  effects: readonly DesiredEffect[],
  linkProperties: Impairment | undefined,
): DirectionState {
  const key = JSON.stringify([effects, linkProperties]);
  let state = stateCache.get(key);
  if (state === undefined) {
    if (stateCache.size >= MAX_CACHED_STATES) stateCache.clear();
    state = composeDirection(target, effects, linkProperties);
    stateCache.set(key, state);
  }
  return state;
}

/** Returns the desired state of one direction. Without effects, it is the state between faults. */
export function composeDirection(
  { link, direction }: WireDirection,
  effects: readonly DesiredEffect[],
  linkProperties: Impairment | undefined,
): DirectionState {
  const impairEffects = effects.filter((effect) => effect.kind === 'impair');
  const drops: DropRule[] = effects.filter((effect) => effect.kind === 'drop').map(toDropRule);
  const duplicates: DropRule[] = [];
  const netemRules: ImpairRule[] = [];
  for (const { fault, match, impairment, changes } of impairEffects) {
    const { lossRatio, duplicateRatio, ...rest } = impairment;
    if (lossRatio !== undefined) drops.push({ fault, match, ratio: lossRatio, ...(changes && { changes }) });
    if (duplicateRatio !== undefined) duplicates.push({ fault, match, ratio: duplicateRatio });
    if (hasQdiscImpairment(impairment)) netemRules.push({ fault, match, impairment: rest });
  }
  const rules = sortRules(netemRules);
  const wholeLinkImpairments = rules.filter(matchesAllFrames).map((rule) => rule.impairment);
  const hasLinkDelay = linkProperties?.delayNs !== undefined;
  const reordering = wholeLinkImpairments.find(({ reorderRatio }) => hasLinkDelay && reorderRatio !== undefined);
  const inOrder = wholeLinkImpairments.filter((each) => each !== reordering);
  return {
    ...neutralState(link, direction),
    carrier: faultsOfKind(effects, 'carrier'),
    cut: faultsOfKind(effects, 'cut'),
    drops: sortRules(drops),
    duplicates: sortRules(duplicates),
    mirrorRules: sortRules(effects.filter((effect) => effect.kind === 'join').map(toMirrorRule)),
    redirects: sortRules(effects.filter((effect) => effect.kind === 'redirect').map(toRedirectRule)),
    sendRules: sortRules(effects.filter((effect) => effect.kind === 'send').map(toSendRule)),
    impairRules: rules,
    rateBitPerSec: minPositive(wholeLinkImpairments.map((each) => each.rateBitPerSec)),
    limitPackets: minPositive(wholeLinkImpairments.map((each) => each.limitPackets)),
    allFramesNetem: { ...composeNetem([...inOrder, linkProperties ?? {}], hasLinkDelay), rateBitPerSec: 0 },
    classes: composeClasses(rules),
    ...(reordering && { reorderNetem: { ...composeNetem([reordering]), rateBitPerSec: 0 } }),
    ...(linkProperties && { linkProperties }),
  };
}

function toDropRule(effect: DesiredEffect & { readonly kind: 'drop' }): DropRule {
  const { fault, match, ratio, changes, answer } = effect;
  return { fault, match, ratio, ...(changes && { changes }), ...(answer !== undefined && { answer }) };
}

function toMirrorRule({ fault, to }: DesiredEffect & { readonly kind: 'join' }): MirrorRule {
  return { fault, to: { link: to.link, direction: to.direction } };
}

function toRedirectRule({ fault, to, movedNode }: DesiredEffect & { readonly kind: 'redirect' }): RedirectRule {
  return { fault, to, ...(movedNode && { movedNode }) };
}

function toSendRule(effect: DesiredEffect & { readonly kind: 'send' }): SendRule {
  const { fault, frames, perSecond, countAt, mostAmplified, spacingSeed } = effect;
  return { fault, frames, perSecond, countAt, mostAmplified, ...(spacingSeed !== undefined && { spacingSeed }) };
}

function faultsOfKind(effects: readonly DesiredEffect[], kind: DesiredEffect['kind']): readonly string[] {
  return unique(effects.filter((effect) => effect.kind === kind).map((effect) => effect.fault)).sort(compareText);
}

export function matchesAllFrames(rule: { readonly match: ImpairRule['match'] }): boolean {
  return frameClassKey(rule.match) === '';
}

/** The impairment fields that nftables rules implement, without a qdisc. */
const NFTABLES_FIELDS: ReadonlySet<string> = new Set(['lossRatio', 'duplicateRatio'] satisfies (keyof Impairment)[]);

/** Returns true if the impairment needs more than nftables rules. */
export function hasQdiscImpairment(impairment: Impairment): boolean {
  return Object.entries(impairment).some(([name, value]) => value !== undefined && !NFTABLES_FIELDS.has(name));
}

/** Returns true if the effect needs netem. A queue limit and a high rate of a whole link do not. */
export function needsNetem(effect: DesiredEffect): boolean {
  if (effect.kind !== 'impair') return false;
  const { limitPackets: _, rateBitPerSec, ...rest } = effect.impairment;
  return (
    hasQdiscImpairment(rest) || (rateBitPerSec !== undefined && (isLowRate(rateBitPerSec) || !matchesAllFrames(effect)))
  );
}

function composeClasses(rules: readonly ImpairRule[]): readonly TrafficClassState[] {
  const rulesByClass = Map.groupBy(rules, ({ match }) => frameClassKey(match));
  return [...rulesByClass]
    .filter(([key]) => key !== '')
    .sort(([a], [b]) => compareText(a, b))
    .map(([key, group]) => ({ key, match: group[0]!.match, impairments: group.map((rule) => rule.impairment) }));
}

/** Delay tables are truncated at this multiple of the jitter. */
const MAX_JITTER_FACTOR = 4;

/**
 * Combines several impairments of the same frames into one netem. `findFaultConflict` has already rejected incompatible
 * ones.
 * @param hasLinkDelay true if one impairment is the link's own delay. The tail of another's jitter must not shorten it.
 */
export function composeNetem(impairments: readonly Impairment[], hasLinkDelay = false): NetemSettings {
  const slot = impairments.find((each) => each.slotMaxNs !== undefined);
  const reorder = impairments.find((each) => each.reorderRatio !== undefined);
  return {
    delayNs: sumBy(impairments, (each) => each.delayNs ?? 0),
    jitters: impairments
      .map(({ delayNs = 0, jitterNs = 0, distribution = 'uniform' }) => ({
        jitterNs,
        distribution,
        ...(hasLinkDelay && MAX_JITTER_FACTOR * jitterNs > delayNs && { maxEarlyNs: delayNs }),
      }))
      .filter(({ jitterNs }) => jitterNs > 0)
      .sort((a, b) => a.jitterNs - b.jitterNs || compareText(a.distribution, b.distribution)),
    loss: lossModel(impairments),
    corruptRatio: combineProbabilities(impairments.map((each) => each.corruptRatio)),
    reorderRatio: reorder?.reorderRatio ?? 0,
    reorderGap: reorder === undefined ? 0 : (reorder.reorderGap ?? 1),
    rateBitPerSec: minPositive(impairments.map((each) => each.rateBitPerSec)),
    slotMinNs: slot?.slotMinNs ?? 0,
    slotMaxNs: slot?.slotMaxNs ?? 0,
  };
}

function lossModel(impairments: readonly Impairment[]): LossModel {
  for (const { gemodel, fourState } of impairments) {
    if (gemodel !== undefined) return { type: 'gemodel', ...gemodel };
    if (fourState !== undefined) return { type: 'four-state', ...fourState };
  }
  return { type: 'none' };
}

/** Computes 1 - (1-p1)(1-p2)... The ratios are sorted first, because a floating-point product depends on the order. */
function combineProbabilities(ratios: readonly (number | undefined)[]): number {
  const positive = ratios.filter((ratio): ratio is number => ratio !== undefined && ratio > 0);
  positive.sort((a, b) => a - b);
  if (positive.length < 2) return positive[0] ?? 0;
  return 1 - positive.reduce((kept, ratio) => kept * (1 - ratio), 1);
}

/** Returns the smallest positive value, or 0 if there is none. */
function minPositive(values: readonly (number | undefined)[]): number {
  const positive = values.filter((value): value is number => value !== undefined && value > 0);
  return positive.length === 0 ? 0 : minOf(positive);
}

/**
 * Sorts rules by class and values. Rules for all frames come last, so that they do not hide the others. The fault's
 * name only breaks ties, because renaming a step must not change a run.
 */
function sortRules<R extends { readonly fault: string; readonly match?: FrameClass }>(
  rules: readonly R[],
): readonly R[] {
  const getKey = ({ fault, ...values }: R): string => {
    const classKey = frameClassKey(values.match ?? {});
    return [Number(classKey === ''), classKey, canonicalJson(values), fault].join('\0');
  };
  return rules
    .map((rule) => ({ rule, key: getKey(rule) }))
    .sort((a, b) => compareText(a.key, b.key))
    .map(({ rule }) => rule);
}
