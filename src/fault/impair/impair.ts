import { formatDuration, formatQuantity } from '../../scenario/units.ts';
import type { Dimension } from '../../scenario/quantity.ts';
import type { ExpectedEffect, Impairment, WireDirection, DesiredEffect } from '../../desired-state/desired-effect.ts';
import { generateBursts } from './burst.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import type { ExpandedFaultInput, WireFaultKind } from '../fault.ts';
import { describeFrameClass, isEmptyFrameClass } from '../wire/frame-class.ts';
import { impairSchema, type ImpairParams } from './impair-schema.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import { impairProfiles } from './profiles.ts';
import { traceExpectedEffects, tracePhases, traceDesiredStates, loadTrace } from './impair-trace.ts';
import { describeLoss, lossDependence, meanLoss } from './loss.ts';
import { describeTrace, maxTraceDurationNs } from './trace.ts';

/**
 * Applies netem impairments (delay, loss, rate and others) or time-based burst loss to all frames, or to the frames
 * that match a filter.
 */
export const impair: WireFaultKind<ImpairParams> = {
  name: 'impair',
  scope: 'wire',
  hasTrafficFilter: ({ match }) => !isEmptyFrameClass(match),
  about: 'Degrades a link with delay, jitter, loss, duplication, corruption, reordering or a bandwidth limit.',
  schema: impairSchema,
  expandShorthands: expandProfile,
  example: `impair:
  link: dci
  delay: 20ms
  jitter: 5ms
  loss: { burst: { mean: 30%, length: 200ms } }`,
  verificationMethod: 'chaos counts lost packets, and measures delay and rate on the existing traffic',
  describe,
  getExpectedEffects,
  resolve: (params, lab) => (params.trace === undefined ? { params } : loadTrace(params, params.trace, lab, ['trace'])),
  getMaxDuration: ({ trace }) => ({
    ns: trace === undefined ? Infinity : maxTraceDurationNs(trace),
    hint: (duration) =>
      trace?.atEnd === 'loop'
        ? `the trace would change the link too many times; use longer rows, or a step shorter than ${duration}`
        : 'set what happens after the last row: trace: {file: ..., at-end: hold} or at-end: loop',
  }),
  getDesiredEffects: (params, direction, fault) =>
    params.trace === undefined
      ? [...constantDesiredStates(params, direction, fault), ...burstDesiredStates(params, direction, fault, 0)]
      : traceDesiredStates(params, params.trace, direction, fault),
  phases(params, direction, fault, span, random) {
    const { loss, trace } = params;
    if (trace !== undefined) return tracePhases(params, trace, direction, fault, span);
    if (loss?.type !== 'burst') return undefined;
    const wants = [
      ...constantDesiredStates(params, direction, fault),
      ...burstDesiredStates(params, direction, fault, 1),
    ];
    return generateBursts(loss, span, random).map((burst) => ({ ...burst, wants }));
  },
};

/** Expands a profile name to its parameters. Explicit parameters override them. */
function expandProfile(input: Readonly<Record<string, unknown>>): ExpandedFaultInput | ParamRejection {
  const { profile } = input;
  if (typeof profile !== 'string') return { written: input };
  const preset = Object.hasOwn(impairProfiles, profile) ? impairProfiles[profile] : undefined;
  if (preset !== undefined) return { written: { ...preset.impair, ...input } };
  const names = Object.keys(impairProfiles);
  return {
    message: `unknown profile '${profile}'`,
    path: ['profile'],
    near: suggestName(profile, names),
    expected: `one of ${names.join(', ')}`,
  };
}

/** Returns the desired states that stay constant while the fault is active. */
function constantDesiredStates(
  { match, loss, impairment }: ImpairParams,
  { link, direction }: WireDirection,
  fault: string,
): readonly DesiredEffect[] {
  const combined: Impairment = {
    ...impairment,
    ...(loss?.type === 'random' && { lossRatio: loss.ratio }),
    ...(loss?.type === 'gemodel' && { gemodel: loss.model }),
    ...(loss?.type === 'state' && { fourState: loss.model }),
  };
  if (Object.keys(combined).length === 0) return [];
  return [{ kind: 'impair', link, direction, fault, match, impairment: combined }];
}

/**
 * Returns the drop rule for burst loss. `ratio` is 1 during a burst and 0 between bursts. The rule stays installed
 * between bursts to count frames, so that the measured loss is a fraction of all traffic.
 */
function burstDesiredStates(
  { match, loss }: ImpairParams,
  { link, direction }: WireDirection,
  fault: string,
  ratio: 0 | 1,
): readonly DesiredEffect[] {
  if (loss?.type !== 'burst') return [];
  return [{ kind: 'drop', link, direction, fault, match, ratio }];
}

function getExpectedEffects({ loss, trace, impairment }: ImpairParams): readonly ExpectedEffect[] {
  if (trace !== undefined) return traceExpectedEffects(trace);
  const { duplicateRatio, ...netem } = impairment;
  const isMarkovModel = loss?.type === 'gemodel' || loss?.type === 'state';
  const effects: ExpectedEffect[] = [];
  if (loss !== undefined && !isMarkovModel) {
    const dependence = lossDependence(loss);
    effects.push({ quantity: 'loss', ratio: meanLoss(loss), ...(dependence && { dependence }) });
  }
  effects.push(...getTimingEffects(impairment));
  if (duplicateRatio !== undefined) effects.push({ quantity: 'duplicate', ratio: duplicateRatio });
  if (isMarkovModel || Object.keys(netem).length > 0) {
    const dependence = isMarkovModel ? lossDependence(loss) : undefined;
    effects.push({
      quantity: 'impair',
      ratio: isMarkovModel ? meanLoss(loss) : null,
      ...(dependence && { dependence }),
    });
  }
  return effects;
}

function getTimingEffects({ delayNs, jitterNs, rateBitPerSec }: Impairment): readonly ExpectedEffect[] {
  return [
    ...(delayNs === undefined ? [] : [{ quantity: 'delay', ns: delayNs } as const]),
    ...(jitterNs === undefined ? [] : [{ quantity: 'jitter', ns: jitterNs } as const]),
    ...(rateBitPerSec === undefined ? [] : [{ quantity: 'rate', bitPerSec: rateBitPerSec } as const]),
  ];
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
