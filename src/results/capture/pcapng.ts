/**
 * Encodes little-endian pcapng blocks (draft-ietf-opsawg-pcapng) for Wireshark. Times are nanoseconds since the lab
 * became ready, so frames from the lab's setup have negative times.
 */

import { sumBy } from '../../base/collections/lists.ts';

const BLOCK = { SECTION: 0x0a0d0d0a, INTERFACE: 1, NAMES: 4, FRAME: 6 } as const;
const OPTION = { END: 0, COMMENT: 1, NAME: 2, DESCRIPTION: 3, PROGRAM: 4 } as const;
const INTERFACE_OPTION = { TIME_RESOLUTION: 9, TIME_OFFSET: 14 } as const;
const FRAME_FLAGS_OPTION = 2;
const BYTE_ORDER_MAGIC = 0x1a2b3c4d;
const LINKTYPE_ETHERNET = 1;
const NANOSECOND_RESOLUTION = 9;
/**
 * pcapng timestamps cannot be negative. This offset is added to each timestamp, and each interface tells Wireshark to
 * subtract it again.
 */
const TIMESTAMP_OFFSET_S = 1_000_000;

type BlockOption = readonly [code: number, value: Uint8Array];

function utf8(value: string): Uint8Array {
  return Buffer.from(value, 'utf8');
}

function paddedLength(bytes: number): number {
  return (bytes + 3) & ~3;
}

function encodeBlock(type: number, body: readonly Uint8Array[], options: readonly BlockOption[]): Buffer {
  const terminated = options.length === 0 ? [] : [...options, [OPTION.END, Buffer.alloc(0)] as const];
  const bodyBytes = sumBy(body, ({ length }) => paddedLength(length));
  const optionBytes = sumBy(terminated, ([, { length }]) => 4 + paddedLength(length));
  const buffer = Buffer.alloc(12 + bodyBytes + optionBytes);
  buffer.writeUInt32LE(type, 0);
  buffer.writeUInt32LE(buffer.length, 4);
  let position = 8;
  for (const part of body) {
    buffer.set(part, position);
    position += paddedLength(part.length);
  }
  for (const [code, value] of terminated) {
    buffer.writeUInt16LE(code, position);
    buffer.writeUInt16LE(value.length, position + 2);
    buffer.set(value, position + 4);
    position += 4 + paddedLength(value.length);
  }
  buffer.writeUInt32LE(buffer.length, position);
  return buffer;
}

export function encodeSectionBlock(info: { readonly program: string; readonly comment: string }): Buffer {
  const body = Buffer.alloc(16);
  body.writeUInt32LE(BYTE_ORDER_MAGIC, 0);
  body.writeUInt16LE(1, 4);
  // The section length is unspecified.
  body.fill(0xff, 8);
  const options: BlockOption[] = [
    [OPTION.COMMENT, utf8(info.comment)],
    [OPTION.PROGRAM, utf8(info.program)],
  ];
  return encodeBlock(BLOCK.SECTION, [body], options);
}

/** Interfaces are numbered from 0, in the order in which their blocks are written. */
export function encodeInterfaceBlock(info: { readonly name: string; readonly description: string }): Buffer {
  const body = Buffer.alloc(8);
  body.writeUInt16LE(LINKTYPE_ETHERNET, 0);
  const offset = Buffer.alloc(8);
  offset.writeBigInt64LE(BigInt(-TIMESTAMP_OFFSET_S));
  const options: BlockOption[] = [
    [OPTION.NAME, utf8(info.name)],
    [OPTION.DESCRIPTION, utf8(info.description)],
    [INTERFACE_OPTION.TIME_RESOLUTION, Buffer.from([NANOSECOND_RESOLUTION])],
    [INTERFACE_OPTION.TIME_OFFSET, offset],
  ];
  return encodeBlock(BLOCK.INTERFACE, [body], options);
}

export function encodeNameResolutionBlock(names: ReadonlyMap<string, string>): Buffer {
  const records = [...names].map(([address, name]) => {
    const value = Buffer.concat([Buffer.from(address.split('.').map(Number)), utf8(`${name}\0`)]);
    const record = Buffer.alloc(4 + paddedLength(value.length));
    record.writeUInt16LE(1, 0);
    record.writeUInt16LE(value.length, 2);
    record.set(value, 4);
    return record;
  });
  return encodeBlock(BLOCK.NAMES, [...records, Buffer.alloc(4)], []);
}

export interface PcapFrameInfo {
  readonly interface: number;
  readonly tNs: number;
  /** The direction from the point of view of the node that has the interface. */
  readonly direction: 'received' | 'sent';
  readonly comment?: string | undefined;
}

export function encodeFrameBlock(info: PcapFrameInfo, bytes: Uint8Array): Buffer {
  const head = Buffer.alloc(20);
  const timestamp = BigInt(Math.round(info.tNs)) + BigInt(TIMESTAMP_OFFSET_S) * 1_000_000_000n;
  head.writeUInt32LE(info.interface, 0);
  head.writeUInt32LE(Number(timestamp >> 32n), 4);
  head.writeUInt32LE(Number(timestamp & 0xffffffffn), 8);
  head.writeUInt32LE(bytes.length, 12);
  head.writeUInt32LE(bytes.length, 16);
  const flags = Buffer.alloc(4);
  flags.writeUInt32LE(info.direction === 'received' ? 1 : 2);
  const comment: BlockOption[] = info.comment === undefined ? [] : [[OPTION.COMMENT, utf8(info.comment)]];
  return encodeBlock(BLOCK.FRAME, [head, bytes], [...comment, [FRAME_FLAGS_OPTION, flags]]);
}
