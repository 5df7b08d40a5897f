import { z } from 'zod';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { bitRate, count, duration, formatDuration, ratio } from '../../../input/scenario/units.ts';
import type { FrameClass, Impairment } from '../../../model/desired-state/desired-effect.ts';
import { frameMatchSchema } from '../wire/frame-class.ts';
import { LOSS_CORRELATION_MESSAGE, lossSchema, type ImpairLoss } from './loss.ts';
import { impairProfiles } from './profiles.ts';
import { textOrMap } from '../wire/text-or-map.ts';
import { traceSchema, type ImpairTrace } from './trace.ts';

export interface ImpairParams {
  /** The traffic filter that selects the frames to impair. An empty filter matches all frames. */
  readonly match: FrameClass;
  readonly loss?: ImpairLoss;
  readonly profile?: string;
  /**
   * Time-varying delay, jitter, loss and rate from a CSV file. With a trace, `impairment` can contain only the jitter
   * distribution.
   */
  readonly trace?: ImpairTrace;
  /** All settings except loss. */
  readonly impairment: Omit<Impairment, 'lossRatio' | 'gemodel' | 'fourState'>;
}

/** netem stores the jitter as a 31-bit number of nanoseconds. */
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

const unsupportedKey = (reason: string): z.ZodType<undefined> =>
  z
    .unknown()
    .optional()
    .meta({ not: {}, description: reason })
    .transform((input, context): undefined => {
      if (input !== undefined) context.addIssue({ code: 'custom', message: reason });
    });

const inputSchema = z.strictObject({
  profile: z
    .enum(Object.keys(impairProfiles))
    .optional()
    .describe('named preset (see `chaos list profiles`); other keys override its values'),
  trace: traceSchema
    .optional()
    .describe(
      'CSV file with a time column and any of delay, jitter, loss and rate, with units in the header; time 0 is the start of the fault',
    ),
  match: frameMatchSchema.optional().describe('impair only the packets that match this traffic class or filter'),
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
    .describe('percentage of packets to drop at random, or a loss model: `burst`, `gemodel` or `state`'),
  duplicate: ratio().optional().describe('percentage of packets to duplicate'),
  corrupt: ratio()
    .optional()
    .describe('percentage of packets with one flipped bit; most of them fail a checksum and are lost'),
  reorder: ratio().optional().describe('percentage of packets that skip the delay and overtake other packets'),
  gap: count({ min: 1 })
    .optional()
    .describe('with `reorder`: only every nth packet can be reordered (1 means any packet)'),
  rate: bitRate({ min: 1e3 })
    .optional()
    .describe(
      'bandwidth limit, which also gives each packet its transmission time; without `match`, it lowers the rate of the link itself',
    ),
  limit: count({ min: 1 })
    .optional()
    .describe('queue length of the link, in packets; packets that do not fit are dropped'),
  slot: slot
    .optional()
    .describe('deliver packets in time slots, as on Wi-Fi or DOCSIS; the time between slots, or a range `{min, max}`'),
  correlation: unsupportedKey(
    'delay correlation is not supported, because it has no effect in netem (90% configured, 0.6% measured: netem uses only the low bits of its correlated random number); remove this key',
  ),
  'loss-correlation': unsupportedKey(LOSS_CORRELATION_MESSAGE),
});

type ImpairInput = z.infer<typeof inputSchema>;

/** Validates the YAML parameters of the `impair` fault and converts them to `ImpairParams`. */
export const impairSchema: z.ZodType<ImpairParams> = inputSchema
  .superRefine((input, context) => {
    for (const [key, reason] of findProblems(input)) {
      context.addIssue({ code: 'custom', path: [key], message: `'${key}' ${reason}` });
    }
  })
  .transform((input, context): ImpairParams => {
    if (!hasImpairment(input)) {
      const message = "'impair' has no effect; set delay, loss, rate or another impairment";
      context.addIssue({ code: 'custom', message });
    }
    return {
      match: input.match ?? {},
      ...omitUndefined({ loss: input.loss, profile: input.profile, trace: input.trace }),
      impairment: toImpairment(input),
    };
  });

function hasImpairment(input: ImpairInput): boolean {
  return Object.entries(input).some(([key, value]) => key !== 'match' && value !== undefined);
}

function findProblems(input: ImpairInput): readonly (readonly [key: string, message: string])[] {
  const problems: [string, string][] = [];
  const { delay = 0, jitter = 0 } = input;
  if (input.trace !== undefined) problems.push(...findTraceConflicts(input));
  if (jitter > delay) {
    problems.push([
      'jitter',
      `needs a 'delay' of at least ${formatDuration(jitter)}, because a packet cannot arrive before it is sent`,
    ]);
  }
  if (input.distribution !== undefined && jitter === 0 && input.trace === undefined) {
    problems.push(['distribution', "applies to 'jitter', which is not set"]);
  }
  if (input.reorder !== undefined && delay === 0) {
    problems.push(['reorder', "needs 'delay', because packets are reordered by skipping the delay"]);
  }
  if (input.gap !== undefined && input.reorder === undefined) {
    problems.push(['gap', "applies to 'reorder', which is not set"]);
  }
  if (input.limit !== undefined && input.match !== undefined) {
    problems.push(['limit', "cannot be combined with 'match', because it sets the queue length of the whole link"]);
  }
  return problems;
}

/**
 * Returns an error for each key that cannot be combined with `trace`. Users can set those keys in a second `impair`
 * fault on the same link.
 */
function findTraceConflicts(input: ImpairInput): readonly [string, string][] {
  const compatibleKeys = ['trace', 'match', 'distribution'];
  return Object.entries(input)
    .filter(([key, value]) => value !== undefined && !compatibleKeys.includes(key))
    .map(([key]) => [key, "cannot be combined with 'trace'; add a second impair under `faults:`"]);
}

function toImpairment(input: ImpairInput): ImpairParams['impairment'] {
  return omitUndefined({
    delayNs: input.delay,
    jitterNs: input.jitter,
    distribution: input.distribution,
    duplicateRatio: input.duplicate,
    corruptRatio: input.corrupt,
    reorderRatio: input.reorder,
    reorderGap: input.reorder === undefined ? undefined : (input.gap ?? 1),
    rateBitPerSec: input.rate,
    limitPackets: input.limit,
    slotMinNs: input.slot?.min,
    slotMaxNs: input.slot?.max,
  });
}
