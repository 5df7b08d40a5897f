import { align4, ATTRIBUTE_TYPE_MASK, decodeAttributes, decodeCString, EMPTY_BUFFER } from './message.ts';

/** Typed access to netlink attributes in host byte order. A missing attribute reads as 0, '' or an empty set. */
export class NetlinkAttributes {
  readonly #byType: ReadonlyMap<number, Buffer>;

  constructor(body: Buffer, start = 0) {
    this.#byType = decodeAttributes(body, start);
  }

  has(type: number): boolean {
    return this.#byType.has(type);
  }

  bytes(type: number): Buffer {
    return this.#byType.get(type) ?? EMPTY_BUFFER;
  }

  /** Reads an unsigned integer of 8, 16 or 32 bits. */
  number(type: number): number {
    const bytes = this.bytes(type);
    return bytes.length === 0 ? 0 : bytes.readUIntLE(0, Math.min(4, bytes.length));
  }

  text(type: number): string {
    return decodeCString(this.bytes(type));
  }

  nested(type: number): NetlinkAttributes {
    return new NetlinkAttributes(this.bytes(type));
  }
}

/** Returns every attribute of one type, for lists that repeat the type. */
export function repeatedAttribute(body: Buffer, type: number, start = 0): readonly NetlinkAttributes[] {
  return listAttributePayloads(body, type, start).map((payload) => new NetlinkAttributes(payload));
}

/** Returns the payloads of all attributes, or of those with one type. */
export function listAttributePayloads(body: Buffer = EMPTY_BUFFER, type?: number, start = 0): readonly Buffer[] {
  const found: Buffer[] = [];
  for (let offset = start; offset + 4 <= body.length;) {
    const size = body.readUInt16LE(offset);
    if (size < 4) break;
    const isWanted = type === undefined || (body.readUInt16LE(offset + 2) & ATTRIBUTE_TYPE_MASK) === type;
    if (isWanted) found.push(body.subarray(offset + 4, offset + size));
    offset += align4(size);
  }
  return found;
}
