import { minOf } from '../collections/lists.ts';
import { addressBytes, formatAddress } from './ip-address.ts';

/* The subset of the DNS message format (RFC 1035, 4.1) that the `dns` fault, the `dns` probe and the nodes' name servers need. */

const HEADER_BYTES = 12;
/** The offsets of the header's 16-bit fields. */
const OFFSET = { id: 0, flags: 2, questionCount: 4, answerCount: 6, authorityCount: 8, additionalCount: 10 } as const;
const MAX_LABEL_BYTES = 63;
const MIN_UDP_LIMIT_BYTES = 512;
const MAX_UDP_LIMIT_BYTES = 65_507;
export const RECORD_TYPE = { A: 1, PTR: 12, MX: 15, AAAA: 28, OPT: 41 } as const;
const CLASS_IN = 1;
const FLAG = {
  response: 0x8000,
  truncated: 0x0200,
  recursionDesired: 0x0100,
  rcode: 0x000f,
} as const;
export const RCODE = { servfail: 2, nxdomain: 3, refused: 5 } as const;

export type AddressType = 'A' | 'AAAA';

export interface DnsAddress {
  readonly address: string;
  readonly ttlS: number;
}

export interface DnsQuestion {
  readonly id: number;
  /** In lower case, without the trailing dot. */
  readonly name: string;
  readonly type: number;
  /** The offset at which the question section ends. */
  readonly endOffset: number;
}

export interface DnsHeader {
  readonly id: number;
  readonly isResponse: boolean;
  readonly isTruncated: boolean;
  readonly rcode: number;
}

/** Returns undefined if the message is shorter than a header. */
export function readHeader(message: Buffer): DnsHeader | undefined {
  if (message.length < HEADER_BYTES) return undefined;
  const flags = message.readUInt16BE(OFFSET.flags);
  return {
    id: message.readUInt16BE(OFFSET.id),
    isResponse: (flags & FLAG.response) !== 0,
    isTruncated: (flags & FLAG.truncated) !== 0,
    rcode: flags & FLAG.rcode,
  };
}

/** Returns the question of a query or response, or undefined if the message is malformed. */
export function readQuestion(message: Buffer): DnsQuestion | undefined {
  if (message.length < HEADER_BYTES + 5 || message.readUInt16BE(OFFSET.questionCount) !== 1) return undefined;
  const labels: string[] = [];
  let offset = HEADER_BYTES;
  for (;;) {
    const length = message[offset];
    if (length === undefined || length > MAX_LABEL_BYTES) return undefined;
    offset += 1;
    if (length === 0) break;
    labels.push(message.toString('latin1', offset, offset + length).toLowerCase());
    offset += length;
  }
  if (offset + 4 > message.length) return undefined;
  const type = message.readUInt16BE(offset);
  return { id: message.readUInt16BE(OFFSET.id), name: labels.join('.'), type, endOffset: offset + 4 };
}

/** Returns whether a name is the zone itself or a subdomain of it. The root zone, '.', contains every name. */
export function isInDnsZone(name: string, zone: string): boolean {
  const zoneName = zone.toLowerCase().replace(/\.$/u, '');
  return zoneName === '' || name === zoneName || name.endsWith(`.${zoneName}`);
}

/** Builds a response that has an error code and no records. */
export function buildErrorAnswer(query: Buffer, { endOffset }: DnsQuestion, rcode: number): Buffer {
  return buildAnswer(query, endOffset, rcode, Buffer.alloc(0), 0);
}

/**
 * Builds a response with one address. Returns undefined if the address does not match the query type, such as IPv4 for
 * AAAA.
 */
export function buildAddressAnswer(
  query: Buffer,
  question: DnsQuestion,
  address: string,
  ttlS: number,
): Buffer | undefined {
  const bytes = addressBytes(address);
  if (question.type !== (bytes.length === 16 ? RECORD_TYPE.AAAA : RECORD_TYPE.A)) return undefined;
  return buildRecordsAnswer(query, question, [bytes], ttlS, Infinity);
}

/** Builds a response with a record for each element of `data`. It is marked as truncated if some of them do not fit. */
export function buildRecordsAnswer(
  query: Buffer,
  { endOffset, type }: DnsQuestion,
  data: readonly Buffer[],
  ttlS: number,
  maxBytes: number,
): Buffer {
  let bytes = endOffset;
  const records = data
    .map((each) => buildRecord(type, each, ttlS))
    .filter(({ length }) => (bytes += length) <= maxBytes);
  const flags = records.length < data.length ? FLAG.truncated : 0;
  return buildAnswer(query, endOffset, flags, Buffer.concat(records), records.length);
}

/** Returns the size of the largest UDP response that the sender of a query accepts (RFC 6891, 6.2.3). */
export function readUdpLimit(query: Buffer, question: DnsQuestion): number {
  const records = readRecords(query, question, query.readUInt16BE(OFFSET.additionalCount));
  const edns = records.find(({ type }) => type === RECORD_TYPE.OPT);
  const limit = edns === undefined ? 0 : query.readUInt16BE(edns.ttlOffset - 2);
  return Math.min(Math.max(limit, MIN_UDP_LIMIT_BYTES), MAX_UDP_LIMIT_BYTES);
}

function buildRecord(type: number, bytes: Buffer, ttlS: number): Buffer {
  const head = Buffer.alloc(12);
  head.writeUInt16BE(0xc000 | HEADER_BYTES, 0); // A pointer to the name in the question.
  head.writeUInt16BE(type, 2);
  head.writeUInt16BE(CLASS_IN, 4);
  head.writeUInt32BE(ttlS, 6);
  head.writeUInt16BE(bytes.length, 10);
  return Buffer.concat([head, bytes]);
}

function buildAnswer(query: Buffer, end: number, flags: number, records: Buffer, count: number): Buffer {
  const head = Buffer.from(query.subarray(0, end));
  // Set QR and RA, and copy the query's opcode and RD. There are no authority or additional records.
  head.writeUInt16BE(0x8080 | (query.readUInt16BE(OFFSET.flags) & 0x7900) | flags, OFFSET.flags);
  head.writeUInt16BE(count, OFFSET.answerCount);
  head.writeUInt32BE(0, OFFSET.authorityCount);
  return Buffer.concat([head, records]);
}

/** Returns a copy with a new TTL in every record, except for the EDNS record, which stores flags in that field. */
export function withTtl(message: Buffer, ttlS: number): Buffer {
  const changed = Buffer.from(message);
  const question = readQuestion(message);
  if (question === undefined) return changed;
  const count =
    message.readUInt16BE(OFFSET.answerCount) +
    message.readUInt16BE(OFFSET.authorityCount) +
    message.readUInt16BE(OFFSET.additionalCount);
  for (const { type, ttlOffset } of readRecords(message, question, count)) {
    if (type !== RECORD_TYPE.OPT) changed.writeUInt32BE(ttlS, ttlOffset);
  }
  return changed;
}

export function buildAddressQuery(id: number, name: string, type: AddressType): Buffer {
  const head = Buffer.alloc(HEADER_BYTES);
  head.writeUInt16BE(id, OFFSET.id);
  head.writeUInt16BE(FLAG.recursionDesired, OFFSET.flags);
  head.writeUInt16BE(1, OFFSET.questionCount);
  return Buffer.concat([head, encodeName(name), Buffer.from([0, RECORD_TYPE[type], 0, CLASS_IN])]);
}

export function encodeName(name: string): Buffer {
  const labels = name
    .split('.')
    .filter((label) => label !== '')
    .map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  return Buffer.concat([...labels, Buffer.alloc(1)]);
}

/**
 * Returns the first address in a response. Returns undefined if the response is an error, is truncated or has no
 * address.
 */
export function readAddress(message: Buffer, question: DnsQuestion): DnsAddress | undefined {
  const flags = message.readUInt16BE(OFFSET.flags) & (FLAG.response | FLAG.truncated | FLAG.rcode);
  if (flags !== FLAG.response) return undefined;
  const records = readRecords(message, question, message.readUInt16BE(OFFSET.answerCount));
  const bytes = question.type === RECORD_TYPE.A ? 4 : 16;
  const first = records.find(({ type, data }) => type === question.type && data.length === bytes);
  if (first === undefined) return undefined;
  // An alias may expire before its address. A TTL with the top bit set counts as 0 (RFC 2181, 8).
  const ttlS = Math.max(0, minOf(records.map(({ ttlOffset }) => message.readInt32BE(ttlOffset))));
  return { address: formatAddress(first.data), ttlS };
}

/** Returns the data of every answer record whose type matches the question. */
export function readAnswerData(message: Buffer, question: DnsQuestion): readonly Buffer[] {
  return readRecords(message, question, message.readUInt16BE(OFFSET.answerCount))
    .filter(({ type }) => type === question.type)
    .map(({ data }) => data);
}

/** Returns whether the message contains every answer record that its header announces. */
export function isCompleteAnswer(message: Buffer, question: DnsQuestion): boolean {
  const count = message.readUInt16BE(OFFSET.answerCount);
  const records = readRecords(message, question, count);
  return (
    records.length === count &&
    records.every(({ ttlOffset, data }) => data.length === message.readUInt16BE(ttlOffset + 4))
  );
}

interface DnsRecord {
  readonly type: number;
  /** The offset of the TTL field in the message. */
  readonly ttlOffset: number;
  readonly data: Buffer;
}

/** Returns the first `count` records, or fewer if the message ends earlier. */
function readRecords(message: Buffer, { endOffset }: DnsQuestion, count: number): readonly DnsRecord[] {
  const records: DnsRecord[] = [];
  for (let next = endOffset; records.length < count;) {
    const offset = skipName(message, next);
    if (offset + 10 > message.length) break;
    next = offset + 10 + message.readUInt16BE(offset + 8);
    records.push({
      type: message.readUInt16BE(offset),
      ttlOffset: offset + 4,
      data: message.subarray(offset + 10, next),
    });
  }
  return records;
}

function skipName(message: Buffer, from: number): number {
  for (let offset = from; ;) {
    const length = message[offset] ?? 0;
    // The two high bits mark a compression pointer, which has two bytes and ends the name.
    if (length >= 0xc0) return offset + 2;
    if (length === 0) return offset + 1;
    offset += 1 + length;
  }
}
