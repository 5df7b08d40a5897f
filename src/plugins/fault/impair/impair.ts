import { getOwn } from '../../../base/collections/maps.ts';
import { formatDuration, formatQuantity } from '../../../input/scenario/units.ts';
import type { Dimension } from '../../../model/signal/quantity.ts';
import type {
  ExpectedEffect,
  Impairment,
  WireDirection,
  DesiredEffect,
} from '../../../model/desired-state/desired-effect.ts';
import { generateBursts } from './burst.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import type { ExpandedFaultInput, WireFaultKind } from '../fault.ts';
import { describeFrameClass, isEmptyFrameClass, resolveFrameClass } from '../wire/frame-class.ts';
import { impairSchema, type ImpairParams } from './impair-schema.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { impairProfiles } from './profiles.ts';
import { traceExpectedEffects, tracePhases, traceDesiredStates, loadTrace } from './impair-trace.ts';
import { describeLoss, meanLoss } from './loss.ts';
import { describeTrace, maxTraceDurationNs } from './trace.ts';

/**
 * Applies netem impairments (delay, loss, rate and others) or time-based burst loss to all frames, or to the frames
 * that match a filter.
 */
export const impair: WireFaultKind<ImpairParams> = {
  name: 'impair',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: true, needsReaction: false },
  hunt: { targets: 'single', lengths: { short: 0.8, long: 2.5 }, minMs: 1000 },
  vendorSupport: 'all',
  hasTrafficFilter: ({ match }) => !isEmptyFrameClass(match),
  about: 'Degrades a link with delay, jitter, loss, duplication, corruption, reordering or a bandwidth limit.',
  schema: impairSchema,
  expandShorthands: expandProfile,
  example: `impair:
  link: dci
  delay: 20ms
  jitter: 5ms
  loss: { burst: { mean: 30%, length: 200ms } }`,
  verificationMethod:
    'chaos counts lost packets, times the bursts, and measures delay and rate on the existing traffic',
  describe,
  getExpectedEffects,
  resolve(params, lab) {
    const resolved = resolveFrameClass(params, lab, ['match']);
    if (params.trace === undefined || resolved === undefined || !('params' in resolved)) return resolved;
    const loaded = loadTrace(resolved.params, params.trace, lab, ['trace']);
    return loaded !== undefined && 'params' in loaded ? { ...resolved, ...loaded } : loaded;
  },
  getMaxDuration: ({ trace }) => ({
    ns: trace === undefined ? Infinity : maxTraceDurationNs(trace),
    hint: (duration) =>
      trace?.atEnd === 'loop'
        ? `the trace would change the link too many times; use longer rows, or a step shorter than ${duration}`
        : 'set what happens after the last row: trace: {file: ..., at-end: hold} or at-end: loop',
  }),
  getDesiredEffects: (params, direction, fault) =>
    params.trace === undefined
      ? getUntracedEffects(params, direction, fault, 0)
      : traceDesiredStates(params, params.trace, direction, fault),
  variesOverTime: ({ loss, trace }) => trace !== undefined || loss?.type === 'burst',
  phases(params, direction, fault, span, random) {
    const { loss, trace } = params;
    if (trace !== undefined) return tracePhases(params, trace, direction, fault, span);
    if (loss?.type !== 'burst') return undefined;
    const wants = getUntracedEffects(params, direction, fault, 1);
    return generateBursts(loss, span, random).map((burst) => ({ ...burst, wants }));
  },
};

/** Expands a profile name to its parameters. Explicit parameters override them. */
function expandProfile(input: Readonly<Record<string, unknown>>): ExpandedFaultInput | ParamRejection {
  const { profile } = input;
  if (typeof profile !== 'string') return { written: input };
  const preset = getOwn(impairProfiles, profile);
  if (preset !== undefined) return { written: { ...preset.impair, ...input } };
  const names = Object.keys(impairProfiles);
  return {
    message: `unknown profile '${profile}'`,
    path: ['profile'],
    near: suggestName(profile, names),
    expected: `one of ${names.join(', ')}`,
  };
}

/**
 * Returns the desired effects of an `impair` fault that has no trace. Burst loss is a drop rule, whose `burstDropRatio`
 * is 1 during a burst and 0 between bursts. The rule stays installed between bursts to count frames.
 */
function getUntracedEffects(
  { match, loss, impairment }: ImpairParams,
  { link, direction }: WireDirection,
  fault: string,
  burstDropRatio: 0 | 1,
): readonly DesiredEffect[] {
  const combined: Impairment = {
    ...impairment,
    ...(loss?.type === 'random' && { lossRatio: loss.ratio }),
    ...(loss?.type === 'gemodel' && { gemodel: loss.model }),
    ...(loss?.type === 'state' && { fourState: loss.model }),
  };
  const effects: DesiredEffect[] = [];
  if (Object.keys(combined).length > 0)
    effects.push({ kind: 'impair', link, direction, fault, match, impairment: combined });
  if (loss?.type === 'burst')
    effects.push({ kind: 'drop', link, direction, fault, match, ratio: burstDropRatio, changes: true });
  return effects;
}

function getExpectedEffects({ loss, trace, impairment }: ImpairParams): readonly ExpectedEffect[] {
  if (trace !== undefined) return traceExpectedEffects(trace);
  const { duplicateRatio, ...netem } = impairment;
  const { delayNs, jitterNs, rateBitPerSec } = netem;
  const isMarkovModel = loss?.type === 'gemodel' || loss?.type === 'state';
  const expectedLoss = loss && { ratio: meanLoss(loss), ...(loss.type === 'burst' && { inBursts: true as const }) };
  const effects: ExpectedEffect[] = [];
  if (expectedLoss !== undefined && !isMarkovModel) effects.push({ quantity: 'loss', ...expectedLoss });
  if (delayNs !== undefined) effects.push({ quantity: 'delay', ns: delayNs });
  if (jitterNs !== undefined) effects.push({ quantity: 'jitter', ns: jitterNs });
  if (rateBitPerSec !== undefined) effects.push({ quantity: 'rate', bitPerSec: rateBitPerSec });
  if (duplicateRatio !== undefined) effects.push({ quantity: 'duplicate', ratio: duplicateRatio });
  // netem implements the Markov loss models, so their loss is measured as part of the 'impair' effect.
  if (expectedLoss !== undefined && isMarkovModel) effects.push({ quantity: 'impair', ...expectedLoss });
  else if (Object.keys(netem).length > 0) effects.push({ quantity: 'impair', ratio: null });
  return effects;
}

function describe({ match, loss, profile, trace, impairment }: ImpairParams): string {
  const format = (dimension: Dimension, value: number): string => formatQuantity({ dimension, value });
  const parts: string[] = [];
  const {
    delayNs,
    jitterNs,
    distribution,
    duplicateRatio,
    corruptRatio,
    reorderRatio,
    reorderGap = 1,
    rateBitPerSec,
    limitPackets,
    slotMinNs,
    slotMaxNs,
  } = impairment;
  if (delayNs !== undefined) {
    const spread = jitterNs === undefined ? '' : ` ±${formatDuration(jitterNs)}`;
    const shape = distribution === undefined ? '' : ` ${distribution}`;
    parts.push(`delay ${formatDuration(delayNs)}${spread}${shape}`);
  }
  if (loss !== undefined) parts.push(describeLoss(loss));
  if (duplicateRatio !== undefined) parts.push(`duplicate ${format('ratio', duplicateRatio)}`);
  if (corruptRatio !== undefined) parts.push(`corrupt ${format('ratio', corruptRatio)}`);
  if (reorderRatio !== undefined) {
    const gap = reorderGap === 1 ? '' : ` (every ${reorderGap}th)`;
    parts.push(`reorder ${format('ratio', reorderRatio)}${gap}`);
  }
  if (rateBitPerSec !== undefined) parts.push(`rate ${format('bit-rate', rateBitPerSec)}`);
  if (trace !== undefined) parts.push(describeTrace(trace));
  if (limitPackets !== undefined) parts.push(`queue of ${limitPackets} packets`);
  if (slotMinNs !== undefined && slotMaxNs !== undefined) {
    const same = slotMinNs === slotMaxNs;
    parts.push(`slots of ${same ? '' : `${formatDuration(slotMinNs)} to `}${formatDuration(slotMaxNs)}`);
  }
  const filterLabel = isEmptyFrameClass(match) ? '' : ` (${describeFrameClass(match)} only)`;
  const name = profile === undefined ? '' : `${profile}: `;
  return name + parts.join(', ') + filterLabel;
}
