import { U32_MAX, decodeAttributes } from '../netlink/message.ts';

/** Formats the netem options that the kernel reports in TCA_OPTIONS of a dump. See linux/pkt_sched.h. */

export const TCA_NETEM = {
  CORR: 1,
  DELAY_DIST: 2,
  REORDER: 3,
  CORRUPT: 4,
  LOSS: 5,
  RATE: 6,
  ECN: 7,
  RATE64: 8,
  LATENCY64: 10,
  JITTER64: 11,
  SLOT: 12,
  PRNG_SEED: 14,
} as const;
/** The four-state "general and intuitive" loss model, and the Gilbert-Elliott model. */
export const NETEM_LOSS = { FOUR_STATE: 1, GEMODEL: 2 } as const;
const OPTIONS_BYTES = 24;

/**
 * Returns a line such as 'delay 20ms jitter 5ms gemodel p 2% r 25% ... rate 10gbit', or '' for a netem without effect.
 */
export function describeNetem(options: Buffer): string {
  if (options.length < OPTIONS_BYTES) return '';
  const attributes = decodeAttributes(options, OPTIONS_BYTES);
  const parts = [
    ...formatTimes(attributes),
    formatRatio('loss', options.readUInt32LE(8)),
    formatRatio('duplicate', options.readUInt32LE(16)),
    formatLossModels(attributes.get(TCA_NETEM.LOSS)),
    formatRatio('corrupt', attributes.get(TCA_NETEM.CORRUPT)?.readUInt32LE(0) ?? 0),
    formatReorder(attributes.get(TCA_NETEM.REORDER), options.readUInt32LE(12)),
    formatRate(attributes),
    formatSlot(attributes.get(TCA_NETEM.SLOT)),
  ];
  return parts.filter((part) => part !== '').join(' ');
}

function formatTimes(attributes: Map<number, Buffer>): string[] {
  const fields = [
    ['delay', TCA_NETEM.LATENCY64],
    ['jitter', TCA_NETEM.JITTER64],
  ] as const;
  return fields.map(([name, type]) => {
    const ns = Number(attributes.get(type)?.readBigInt64LE(0) ?? 0n);
    return ns === 0 ? '' : `${name} ${formatMs(ns)}`;
  });
}

function formatLossModels(payload: Buffer | undefined): string {
  if (payload === undefined) return '';
  const models = decodeAttributes(payload);
  const gilbertElliott = models.get(NETEM_LOSS.GEMODEL);
  if (gilbertElliott !== undefined) return formatLossModel('gemodel', ['p', 'r', 'h', '1-k'], gilbertElliott);
  const fourState = models.get(NETEM_LOSS.FOUR_STATE);
  return fourState === undefined ? '' : formatLossModel('state', ['p13', 'p31', 'p32', 'p14', 'p23'], fourState);
}

function formatLossModel(model: string, names: readonly string[], values: Buffer): string {
  return [model, ...names.map((name, k) => `${name} ${formatProbability(values.readUInt32LE(4 * k))}`)].join(' ');
}

function formatReorder(payload: Buffer | undefined, gap: number): string {
  const text = formatRatio('reorder', payload?.readUInt32LE(0) ?? 0);
  return text === '' ? '' : `${text} gap ${gap}`;
}

function formatRate(attributes: Map<number, Buffer>): string {
  const rate64 = attributes.get(TCA_NETEM.RATE64);
  const bytesPerSec = rate64?.readBigUInt64LE(0) ?? BigInt(attributes.get(TCA_NETEM.RATE)?.readUInt32LE(0) ?? 0);
  return bytesPerSec === 0n ? '' : `rate ${bytesPerSec * 8n}bit`;
}

function formatSlot(payload: Buffer | undefined): string {
  if (payload === undefined) return '';
  const [min, max] = [0, 8].map((at) => Number(payload.readBigInt64LE(at)));
  return max === 0 ? '' : `slot ${formatMs(min ?? 0)} ${formatMs(max ?? 0)}`;
}

function formatRatio(name: string, probability: number): string {
  return probability === 0 ? '' : `${name} ${formatProbability(probability)}`;
}

/** Four decimals are much more precise than any fault verification. */
function formatProbability(probability: number): string {
  return `${Number(((100 * probability) / U32_MAX).toFixed(4))}%`;
}

function formatMs(ns: number): string {
  return `${ns / 1e6}ms`;
}
