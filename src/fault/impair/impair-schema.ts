import { z } from 'zod';
import { bitRate, count, duration, formatQuantity, ratio } from '../../scenario/units.ts';
import type { FrameClass, Impairment } from '../../want/want.ts';
import { matchSchema } from '../wire/frame-class.ts';
import { LOSS_CORRELATION_REFUSED, lossSchema, type Loss } from './loss.ts';
import { profiles } from './profiles.ts';
import { textOrMap } from '../wire/text-or-map.ts';
import { traceSchema, type Trace } from './trace.ts';

export interface ImpairParams {
  /** every frame, or those of a class */
  readonly match: FrameClass;
  readonly loss?: Loss;
  readonly profile?: string;
  /** delay, jitter, loss and rate as they were recorded; then `impairment` has at most the distribution */
  readonly trace?: Trace;
  /** everything but loss */
  readonly impairment: Omit<Impairment, 'lossRatio' | 'gemodel' | 'fourState'>;
}

/** netem keeps a jitter in 31 bits of nanoseconds. */
const MAX_JITTER_NS = 2e9;

const slot = textOrMap(
  duration({ min: 1 }).transform((ns) => ({ min: ns, max: ns })),
  z
    .strictObject({
      min: duration().describe('shortest time between slots'),
      max: duration({ min: 1 }).describe('longest time between slots'),
    })
    .refine(({ min, max }) => min <= max, "'min' is larger than 'max'"),
);

const refused = (reason: string): z.ZodType<undefined> =>
  z
    .unknown()
    .optional()
    .meta({ not: {}, description: reason })
    .transform((given, context): undefined => {
      if (given !== undefined) context.addIssue({ code: 'custom', message: reason });
    });

const keys = z.strictObject({
  profile: z
    .enum(Object.keys(profiles))
    .optional()
    .describe('named preset (see `chaos list profiles`); other keys override its values'),
  trace: traceSchema
    .optional()
    .describe(
      'CSV file with a time column and any of delay, jitter, loss and rate, with units in the header; time 0 is the start of the fault',
    ),
  match: matchSchema
    .optional()
    .describe('impair only the packets that match this traffic class or filter'),
  delay: duration({ max: 3600e9 }).optional().describe('one-way delay added to each packet'),
  jitter: duration({ max: MAX_JITTER_NS })
    .optional()
    .describe('variation of the delay; packets stay in order, so the mean delay rises under load'),
  distribution: z
    .enum(['uniform', 'normal', 'pareto', 'paretonormal'])
    .optional()
    .describe(
      'jitter distribution. `uniform` (default) gives delay ± jitter. The others follow tc-netem(8) and are truncated at 4 times the jitter',
    ),
  loss: lossSchema
    .optional()
    .describe(
      'percentage of packets to drop at random, or a loss model: `burst`, `gemodel` or `state`',
    ),
  duplicate: ratio().optional().describe('percentage of packets to duplicate'),
  corrupt: ratio()
    .optional()
    .describe(
      'percentage of packets with one flipped bit; most of them fail a checksum and are lost',
    ),
  reorder: ratio()
    .optional()
    .describe('percentage of packets that skip the delay and overtake other packets'),
  gap: count({ min: 1 })
    .optional()
    .describe('with `reorder`: only every nth packet can be reordered (1 means any packet)'),
  rate: bitRate({ min: 1e3 })
    .optional()
    .describe('bandwidth limit; without `match`, it lowers the rate of the link itself'),
  limit: count({ min: 1 })
    .optional()
    .describe('queue length of the link, in packets; packets that do not fit are dropped'),
  slot: slot
    .optional()
    .describe(
      'deliver packets in time slots, as on Wi-Fi or DOCSIS; the time between slots, or a range `{min, max}`',
    ),
  correlation: refused(
    'delay correlation is not supported, because it has no effect in netem (90% configured, 0.6% measured: netem uses only the low bits of its correlated random number); remove this key',
  ),
  'loss-correlation': refused(LOSS_CORRELATION_REFUSED),
});

type Keys = z.infer<typeof keys>;

export const impairSchema: z.ZodType<ImpairParams> = keys
  .superRefine((given, context) => {
    for (const [key, why] of refusals(given)) {
      context.addIssue({ code: 'custom', path: [key], message: `'${key}' ${why}` });
    }
  })
  .transform((given, context): ImpairParams => {
    if (!asksForAnything(given)) {
      const message = "'impair' has no effect; set delay, loss, rate or another impairment";
      context.addIssue({ code: 'custom', message });
    }
    return {
      match: given.match ?? {},
      ...(given.loss !== undefined && { loss: given.loss }),
      ...(given.profile !== undefined && { profile: given.profile }),
      ...(given.trace !== undefined && { trace: given.trace }),
      impairment: impairmentOf(given),
    };
  });

function asksForAnything(given: Keys): boolean {
  return Object.entries(given).some(([key, value]) => key !== 'match' && value !== undefined);
}

function refusals(given: Keys): readonly (readonly [key: string, message: string])[] {
  const found: [string, string][] = [];
  const { delay = 0, jitter = 0 } = given;
  if (given.trace !== undefined) found.push(...besideTrace(given));
  if (jitter > delay) {
    found.push([
      'jitter',
      `needs a 'delay' of at least ${formatQuantity({ dimension: 'duration', value: jitter })}, because a packet cannot arrive before it is sent`,
    ]);
  }
  if (given.distribution !== undefined && jitter === 0 && given.trace === undefined) {
    found.push(['distribution', "applies to 'jitter', which is not set"]);
  }
  if (given.reorder !== undefined && delay === 0) {
    found.push(['reorder', "needs 'delay', because packets are reordered by skipping the delay"]);
  }
  if (given.gap !== undefined && given.reorder === undefined) {
    found.push(['gap', "applies to 'reorder', which is not set"]);
  }
  if (given.limit !== undefined && given.match !== undefined) {
    found.push([
      'limit',
      "cannot be combined with 'match', because it sets the queue length of the whole link",
    ]);
  }
  return found;
}

/** What else is wanted of the wire is a fault of its own: they combine as faults do. */
function besideTrace(given: Keys): readonly [string, string][] {
  const goesAlong = ['trace', 'match', 'distribution'];
  return Object.entries(given)
    .filter(([key, value]) => value !== undefined && !goesAlong.includes(key))
    .map(([key]) => [key, "cannot be combined with 'trace'; add a second impair under `faults:`"]);
}

function impairmentOf(given: Keys): ImpairParams['impairment'] {
  return {
    ...(given.delay !== undefined && { delayNs: given.delay }),
    ...(given.jitter !== undefined && { jitterNs: given.jitter }),
    ...(given.distribution !== undefined && { distribution: given.distribution }),
    ...(given.duplicate !== undefined && { duplicateRatio: given.duplicate }),
    ...(given.corrupt !== undefined && { corruptRatio: given.corrupt }),
    ...(given.reorder !== undefined && {
      reorderRatio: given.reorder,
      reorderGap: given.gap ?? 1,
    }),
    ...(given.rate !== undefined && { rateBitPerSec: given.rate }),
    ...(given.limit !== undefined && { limitPackets: given.limit }),
    ...(given.slot !== undefined && { slotMinNs: given.slot.min, slotMaxNs: given.slot.max }),
  };
}
