import assert from 'node:assert/strict';
import {
  encodeFrameBlock,
  encodeInterfaceBlock,
  encodeNameResolutionBlock,
  encodeSectionBlock,
} from '../../../../src/results/capture/pcapng.ts';

/** Parses the type and body of each block, following the specification. */
function parseBlocks(bytes) {
  const blocks = [];
  for (let position = 0; position < bytes.length;) {
    const length = bytes.readUInt32LE(position + 4);
    assert.equal(length % 4, 0);
    assert.equal(bytes.readUInt32LE(position + length - 4), length, 'the length appears at both ends');
    blocks.push({ type: bytes.readUInt32LE(position), body: bytes.subarray(position + 8, position + length - 4) });
    position += length;
  }
  return blocks;
}

/** Parses the options of a block as [code, value]. */
function parseOptions(bytes) {
  const options = [];
  for (let position = 0; ;) {
    const [code, length] = [bytes.readUInt16LE(position), bytes.readUInt16LE(position + 2)];
    if (code === 0) {
      assert.equal(position + 4, bytes.length, 'nothing follows the last option');
      return options;
    }
    options.push([code, bytes.subarray(position + 4, position + 4 + length)]);
    position += 4 + ((length + 3) & ~3);
  }
}

describe('pcapng', () => {
  it('starts with a section and its interfaces', () => {
    const file = Buffer.concat([
      encodeSectionBlock({ program: 'chaos', comment: 'a run' }),
      encodeInterfaceBlock({ name: 'fw-a:eth1', description: 'dci' }),
      encodeNameResolutionBlock(new Map([['10.0.0.1', 'fw-a']])),
    ]);
    const [section, interfaceDescription, names] = parseBlocks(file);
    assert.equal(section.type, 0x0a0d0d0a);
    assert.equal(section.body.readUInt32LE(0), 0x1a2b3c4d);
    assert.deepEqual(
      parseOptions(section.body.subarray(16)).map(([code, value]) => [code, String(value)]),
      [
        [1, 'a run'],
        [4, 'chaos'],
      ],
    );
    assert.equal(interfaceDescription.type, 1);
    const options = new Map(parseOptions(interfaceDescription.body.subarray(8)));
    assert.equal(String(options.get(2)), 'fw-a:eth1');
    // Option 9 is if_tsresol, and the value 9 means nanoseconds.
    assert.equal(options.get(9)[0], 9);
    assert.equal(names.type, 4);
    assert.equal(names.body.toString('latin1', 4, 13), '\x0a\0\0\x01fw-a\0');
  });

  for (const bytes of [60, 61, 62, 63]) {
    for (const comment of [undefined, 'dropped by bursts']) {
      it(`encodes a frame of ${bytes} bytes, ${comment ?? 'without a comment'}`, () => {
        const content = Buffer.alloc(bytes, 7);
        const info = { interface: 3, tNs: 1.5e9, direction: 'sent', comment };
        const [{ type, body }] = parseBlocks(encodeFrameBlock(info, content));
        assert.equal(type, 6);
        assert.equal(body.readUInt32LE(0), 3);
        const timestamp = (BigInt(body.readUInt32LE(4)) << 32n) + BigInt(body.readUInt32LE(8));
        // Option 14 of the interface is if_tsoffset, in seconds.
        const offset = BigInt(
          new Map(parseOptions(parseBlocks(encodeInterfaceBlock({ name: '', description: '' }))[0].body.subarray(8)))
            .get(14)
            .readBigInt64LE(),
        );
        assert.equal(timestamp + offset * 1_000_000_000n, 1_500_000_000n);
        assert.deepEqual([body.readUInt32LE(12), body.readUInt32LE(16)], [bytes, bytes]);
        assert.deepEqual(body.subarray(20, 20 + bytes), content);
        const options = parseOptions(body.subarray(20 + ((bytes + 3) & ~3)));
        const flags = options.at(-1);
        // Option 2 is epb_flags, and the value 2 means outbound.
        assert.deepEqual([flags[0], flags[1].readUInt32LE(0)], [2, 2]);
        assert.equal(options.length, comment === undefined ? 1 : 2);
      });
    }
  }
});
