import assert from 'node:assert/strict';
import { NEUTRAL_NETEM } from '../../../../../src/model/desired-state/direction-state.ts';
import type { NetemSettings } from '../../../../../src/model/desired-state/direction-state.ts';
import { encodeNetemOptions } from '../../../../../src/lab/wire/queue/netem-options.ts';

/** The attribute types of linux/pkt_sched.h. They are repeated here so that the test is independent of the source. */
const TCA_NETEM = {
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
};
const NETEM_LOSS = { FOUR_STATE: 1, GEMODEL: 2 };
const REQUIRED_ATTRIBUTES = [
  TCA_NETEM.CORR,
  TCA_NETEM.REORDER,
  TCA_NETEM.CORRUPT,
  TCA_NETEM.RATE,
  TCA_NETEM.ECN,
  TCA_NETEM.RATE64,
  TCA_NETEM.LATENCY64,
  TCA_NETEM.JITTER64,
  TCA_NETEM.SLOT,
];
/** The size of struct tc_netem_qopt, which precedes the attributes. */
const QOPT_BYTES = 24;

/** Parses netlink attributes, and returns their payloads by type. */
function attributes(options: Buffer, start = QOPT_BYTES): Map<number, Buffer> {
  const found = new Map<number, Buffer>();
  let offset = start;
  while (offset < options.length) {
    const length = options.readUInt16LE(offset);
    assert.ok(length >= 4 && offset + length <= options.length, 'an attribute is truncated');
    found.set(options.readUInt16LE(offset + 2), options.subarray(offset + 4, offset + length));
    offset += (length + 3) & ~3;
  }
  assert.equal(offset, options.length);
  return found;
}

function netem(changes: Partial<NetemSettings>): Buffer {
  return encodeNetemOptions({ ...NEUTRAL_NETEM, ...changes });
}

const bytesPerSec = (options: Buffer): bigint => attributes(options).get(TCA_NETEM.RATE64)?.readBigUInt64LE(0) ?? -1n;

describe('encodeNetemOptions', () => {
  it('always includes every attribute, because omitted ones keep their old values', () => {
    for (const options of [netem({}), netem({ delayNs: 5e6, corruptRatio: 0.1 })]) {
      for (const type of REQUIRED_ATTRIBUTES) assert.ok(attributes(options).has(type), `attribute ${String(type)}`);
    }
  });

  it('encodes a neutral netem with no rate, no delay and a long queue', () => {
    const options = netem({});
    assert.equal(bytesPerSec(options), 0n);
    assert.deepEqual(
      [...new Uint32Array(options.buffer.slice(options.byteOffset, options.byteOffset + 24))],
      [0, 100_000, 0, 0, 0, 0],
    );
    assert.equal(attributes(options).has(TCA_NETEM.LOSS), false);
    assert.equal(attributes(options).has(TCA_NETEM.DELAY_DIST), false);
  });

  it('encodes a delay in nanoseconds, with a rate that preserves order', () => {
    const options = netem({ delayNs: 10_500_001 });
    assert.equal(attributes(options).get(TCA_NETEM.LATENCY64)?.readBigInt64LE(0), 10_500_001n);
    assert.equal(options.readUInt32LE(0), Math.round(10_500_001 / 64));
    assert.equal(bytesPerSec(options), 1_250_000_000n);
    assert.equal(bytesPerSec(encodeNetemOptions(NEUTRAL_NETEM, { keepOrder: true })), 1_250_000_000n);
    assert.equal(bytesPerSec(netem({ delayNs: 1, rateBitPerSec: 8000 })), 1000n);
  });

  it('includes the jitter table', () => {
    const options = netem({ delayNs: 1e7, jitters: [{ jitterNs: 1e6, distribution: 'uniform' }] });
    const table = attributes(options).get(TCA_NETEM.DELAY_DIST) ?? Buffer.alloc(0);
    assert.equal(table.length, 2 * 4096);
    assert.equal(attributes(options).get(TCA_NETEM.JITTER64)?.readBigInt64LE(0), 1_000_000n);
    assert.equal(table.readInt16LE(0), -8190);
    assert.equal(table.readInt16LE(table.length - 2), 8190);
  });

  it('encodes Gilbert-Elliott as p, r, h, 1-k, where h is the pass probability in the bad state', () => {
    const loss = { type: 'gemodel', p: 0.25, r: 1, lossBad: 0.75, lossGood: 0 } as const;
    const nested = attributes(netem({ loss })).get(TCA_NETEM.LOSS) ?? Buffer.alloc(0);
    const model = attributes(nested, 0).get(NETEM_LOSS.GEMODEL);
    assert.deepEqual(
      [0, 4, 8, 12].map((offset) => model?.readUInt32LE(offset)),
      [0x40000000, 0xffffffff, 0x40000000, 0],
    );
  });

  it("encodes the four-state model in the kernel's order: p13 p31 p32 p14 p23", () => {
    const loss = { type: 'four-state', p13: 0, p31: 1, p32: 0, p23: 0.5, p14: 0.25 } as const;
    const nested = attributes(netem({ loss })).get(TCA_NETEM.LOSS) ?? Buffer.alloc(0);
    const model = attributes(nested, 0).get(NETEM_LOSS.FOUR_STATE);
    assert.deepEqual(
      [0, 4, 8, 12, 16].map((offset) => model?.readUInt32LE(offset)),
      [0, 0xffffffff, 0, 0x40000000, 0x80000000],
    );
  });

  it('encodes reorder, gap, corrupt and slot, and a seed only if given', () => {
    const options = netem({
      delayNs: 1,
      reorderRatio: 0.5,
      reorderGap: 3,
      corruptRatio: 1,
      slotMinNs: 5,
      slotMaxNs: 9,
    });
    const byType = attributes(options);
    assert.equal(options.readUInt32LE(12), 3);
    assert.equal(byType.get(TCA_NETEM.REORDER)?.readUInt32LE(0), 0x80000000);
    assert.equal(byType.get(TCA_NETEM.CORRUPT)?.readUInt32LE(0), 0xffffffff);
    assert.equal(byType.get(TCA_NETEM.SLOT)?.length, 40);
    assert.equal(byType.get(TCA_NETEM.SLOT)?.readBigInt64LE(8), 9n);
    assert.equal(byType.has(TCA_NETEM.PRNG_SEED), false);
    const seeded = attributes(encodeNetemOptions(NEUTRAL_NETEM, { seed: 7n }));
    assert.equal(seeded.get(TCA_NETEM.PRNG_SEED)?.readBigUInt64LE(0), 7n);
  });
});
