/**
 * The netlink wire format (netlink(7)). Messages have a 16-byte header and attributes a 4-byte header, in host byte
 * order. chaos runs only on little-endian machines (x86-64, arm64), so that order is hard-coded.
 */

/** Flags of a message header, linux/netlink.h. */
export const NLM_F = {
  REQUEST: 0x1,
  ACK: 0x4,
  ECHO: 0x8,
  /** With GET: return all objects. */
  DUMP: 0x300,
  /** With NEW: replace an existing object. */
  REPLACE: 0x100,
  /** With NEW: fail if the object exists. */
  EXCL: 0x200,
  /** With NEW: create the object if it does not exist. */
  CREATE: 0x400,
} as const;

/** Message types that every netlink family shares. */
export const NLMSG = { ERROR: 2, DONE: 3 } as const;

/** Marks an attribute that contains other attributes. */
export const NLA_F_NESTED = 0x8000;
/** Masks out the nested and byte-order flags. */
export const ATTRIBUTE_TYPE_MASK = 0x3fff;
const HEADER_BYTES = 16;

/** The payload that stands for a missing attribute. */
export const EMPTY_BUFFER: Buffer = Buffer.alloc(0);

/** A request to the kernel. It has a short description for error messages, for example 'create w1a'. */
export interface NetlinkRequest {
  readonly description: string;
  readonly type: number;
  readonly flags: number;
  /** The family's fixed header, followed by the attributes. */
  readonly body: Buffer;
}

/** A message from the kernel; `body` is a view that is valid until the next receive. */
export interface NetlinkMessage {
  readonly type: number;
  readonly flags: number;
  readonly sequence: number;
  /** The netlink port ID of the socket whose request caused the message, or 0 if the kernel itself caused it. */
  readonly portId: number;
  readonly body: Buffer;
}

export function align4(length: number): number {
  return (length + 3) & ~3;
}

/** Encodes one attribute, padded to four bytes. */
export function attribute(type: number, payload: Uint8Array): Buffer {
  const out = Buffer.alloc(align4(4 + payload.length));
  out.writeUInt16LE(4 + payload.length, 0);
  out.writeUInt16LE(type, 2);
  out.set(payload, 4);
  return out;
}

/** Encodes an attribute that contains other attributes. */
export function nestedAttribute(type: number, children: readonly Buffer[]): Buffer {
  return attribute(type, Buffer.concat(children));
}

export const U32_MAX = 0xffffffff;

export function encodeU32(value: number): Buffer {
  const out = Buffer.alloc(4);
  out.writeUInt32LE(value >>> 0);
  return out;
}

export function encodeI32(value: number): Buffer {
  const out = Buffer.alloc(4);
  out.writeInt32LE(value);
  return out;
}

export function encodeCString(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

/** Encodes a message with its header. The reply repeats `sequence`. */
export function encodeMessage(request: NetlinkRequest, sequence: number): Buffer {
  const out = Buffer.alloc(align4(HEADER_BYTES + request.body.length));
  out.writeUInt32LE(HEADER_BYTES + request.body.length, 0);
  out.writeUInt16LE(request.type, 4);
  out.writeUInt16LE(request.flags | NLM_F.REQUEST, 6);
  out.writeUInt32LE(sequence, 8);
  out.set(request.body, HEADER_BYTES);
  return out;
}

/** Yields the messages in the first `length` bytes of a buffer that recv(2) has filled. */
export function* decodeMessages(buffer: Buffer, length: number): Generator<NetlinkMessage> {
  let offset = 0;
  while (offset + HEADER_BYTES <= length) {
    const size = buffer.readUInt32LE(offset);
    if (size < HEADER_BYTES || offset + size > length) return;
    yield {
      type: buffer.readUInt16LE(offset + 4),
      flags: buffer.readUInt16LE(offset + 6),
      sequence: buffer.readUInt32LE(offset + 8),
      portId: buffer.readUInt32LE(offset + 12),
      body: buffer.subarray(offset + HEADER_BYTES, offset + size),
    };
    offset += align4(size);
  }
}

/** Returns the attributes from offset `start`, by type. If a type repeats, the last value wins. A missing body has none. */
export function decodeAttributes(body: Buffer = EMPTY_BUFFER, start = 0): Map<number, Buffer> {
  const found = new Map<number, Buffer>();
  let offset = start;
  while (offset + 4 <= body.length) {
    const size = body.readUInt16LE(offset);
    if (size < 4 || offset + size > body.length) break;
    found.set(body.readUInt16LE(offset + 2) & ATTRIBUTE_TYPE_MASK, body.subarray(offset + 4, offset + size));
    offset += align4(size);
  }
  return found;
}

/** Returns '' for a missing attribute. */
export function decodeCString(payload: Buffer = EMPTY_BUFFER): string {
  const end = payload.indexOf(0);
  return payload.toString('utf8', 0, end < 0 ? payload.length : end);
}
