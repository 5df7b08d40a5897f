import { constants, fstatSync, readSync } from 'node:fs';
import type { FileAttributes } from '../layers/layer-files.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';

/** A member of an uncompressed tar archive. Its content is the `size` bytes at `offset` in the file `archive`. */
export interface TarEntry {
  readonly name: string;
  readonly attributes: FileAttributes;
  readonly modifiedS: number;
  readonly isHardLink: boolean;
  readonly linkTarget: string;
  readonly archive: string;
  readonly offset: number;
  readonly size: number;
}

const BLOCK_BYTES = 512;
const MAX_EXTENSION_BYTES = 1 << 20;
const { S_IFREG, S_IFLNK, S_IFCHR, S_IFBLK, S_IFDIR, S_IFIFO } = constants;

/** The file type of each type flag from 0 to 6 (tar(5)). */
const FILE_TYPES = [S_IFREG, S_IFREG, S_IFLNK, S_IFCHR, S_IFBLK, S_IFDIR, S_IFIFO];

/**
 * Lists an archive in the ustar, pax or GNU format. The tar-stream package cannot do this, because it decodes file
 * capabilities as text.
 * @throws Error if the archive is damaged, or has a member that an image layer cannot have
 */
export function* listTarEntries(archive: string): Generator<TarEntry> {
  using file = openFile(archive, 'r');
  const read = (position: number, length: number): Buffer => {
    const buffer = Buffer.alloc(length);
    readSync(file.fd, buffer, 0, length, position);
    return buffer;
  };
  const archiveSize = fstatSync(file.fd).size;
  const extensions = new Map<string, Buffer>();
  for (let offset = BLOCK_BYTES; ;) {
    const header = read(offset - BLOCK_BYTES, BLOCK_BYTES);
    if (header.every((byte) => byte === 0)) return;
    const checksum = header.reduce((sum, byte, index) => sum + (index >= 148 && index < 156 ? 32 : byte), 0);
    if (checksum !== parseNumber(header.subarray(148, 156))) throw damagedError();
    const flag = parseText(header.subarray(156, 157));
    const entry = /[xgLK]/u.test(flag) ? undefined : parseHeader(header, flag, extensions);
    const size = entry?.size ?? parseNumber(header.subarray(124, 136));
    if (!Number.isInteger(size) || size < 0 || offset + size > archiveSize) throw damagedError();
    if (entry !== undefined) {
      yield { ...entry, archive, offset };
      extensions.clear();
    } else if (size > MAX_EXTENSION_BYTES) throw damagedError();
    else if (flag === 'x') addPaxRecords(read(offset, size), extensions);
    // Docker also ignores global pax records.
    else if (flag !== 'g') {
      extensions.set(flag === 'L' ? 'path' : 'linkpath', Buffer.from(parseText(read(offset, size))));
    }
    offset += (Math.ceil(size / BLOCK_BYTES) + 1) * BLOCK_BYTES;
  }
}

const chunkBuffer = Buffer.allocUnsafe(1 << 20);

/** Yields the content of a member. Each chunk is valid only until the next chunk is read. */
export function* readContent({ archive, offset, size }: TarEntry): Generator<Buffer> {
  using file = openFile(archive, 'r');
  for (let position = 0; position < size;) {
    const bytes = readSync(file.fd, chunkBuffer, 0, Math.min(chunkBuffer.length, size - position), offset + position);
    if (bytes === 0) throw new Error(`${archive} is truncated`);
    yield chunkBuffer.subarray(0, bytes);
    position += bytes;
  }
}

function parseHeader(
  header: Buffer,
  flag: string,
  extensions: ReadonlyMap<string, Buffer>,
): Omit<TarEntry, 'archive' | 'offset'> {
  const getField = (start: number, length = 8): Buffer => header.subarray(start, start + length);
  const getNumber = (key: string, field: Buffer): number =>
    Number(extensions.get(key)?.toString() ?? parseNumber(field));
  const hasPrefix = parseText(getField(257, 6)) === 'ustar' && !extensions.has('path');
  const prefix = hasPrefix ? parseText(getField(345, 155)) : '';
  const name = `${prefix}/${extensions.get('path')?.toString() ?? parseText(getField(0, 100))}`;
  const type = flag === '' && name.endsWith('/') ? S_IFDIR : FILE_TYPES[Number(flag)];
  if (flag === 'S' || [...extensions.keys()].some((key) => key.startsWith('GNU.sparse.'))) {
    throw new Error(`${name} is archived as a sparse file; create the layer without tar --sparse`);
  }
  if (type === undefined) throw new Error(`${name} has the unsupported tar type '${flag}'`);
  const isHardLink = flag === '1';
  const capability = extensions.get('SCHILY.xattr.security.capability')?.toString('hex') ?? '';
  const isDevice = type === S_IFCHR || type === S_IFBLK;
  return {
    name,
    attributes: {
      mode: type | (type === S_IFLNK ? 0o777 : parseNumber(getField(100)) & 0o7777),
      uid: getNumber('uid', getField(108)),
      gid: getNumber('gid', getField(116)),
      ...(type === S_IFREG && capability !== '' && { capability }),
      ...(isDevice && { device: makeDevice(parseNumber(getField(329)), parseNumber(getField(337))) }),
    },
    // Node.js would replace a negative time with the current time.
    modifiedS: Math.max(0, getNumber('mtime', getField(136, 12))),
    isHardLink,
    linkTarget: parseText(extensions.get('linkpath') ?? getField(157, 100)),
    size: type === S_IFREG && !isHardLink ? getNumber('size', getField(124, 12)) : 0,
  };
}

/** Each record is `LENGTH KEY=VALUE\n`, and its value may be binary. */
function addPaxRecords(data: Buffer, extensions: Map<string, Buffer>): void {
  for (let rest = data; rest.length > 0;) {
    const [space, equals] = [rest.indexOf(' '), rest.indexOf('=')];
    const length = Number(rest.toString('latin1', 0, space));
    if (equals < space || length <= equals || rest[length - 1] !== 0x0a) throw damagedError();
    const value = rest.subarray(equals + 1, length - 1);
    if (value.length > 0) extensions.set(rest.toString('utf8', space + 1, equals), value);
    rest = rest.subarray(length);
  }
}

function parseText(field: Buffer): string {
  return field.toString().split('\0', 1)[0]!;
}

/** A number is octal text. If its first bit is set, the other bits are a binary number in two's complement. */
function parseNumber(field: Buffer): number {
  if (field[0]! >= 0x80) return Number(BigInt.asIntN(field.length * 8 - 1, BigInt(`0x${field.toString('hex')}`)));
  const number = Number(`0o0${parseText(field).trim()}`);
  if (Number.isNaN(number)) throw damagedError();
  return number;
}

/** See makedev(3). */
function makeDevice(major: number, minor: number): number {
  return ((minor & 0xff) | (major << 8) | ((minor & ~0xff) << 12)) >>> 0;
}

function damagedError(): Error {
  return new Error('a layer of the image is not a valid tar archive');
}
