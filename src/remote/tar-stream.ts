import {
  chmodSync,
  createReadStream,
  createWriteStream,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
  type Stats,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { extract, pack, type Headers, type Pack } from 'tar-stream';
import { ChaosError, errorMessage } from '../errors/chaos-error.ts';
import { toFileError } from '../linux/fs/file-error.ts';
import type { Channel } from './channel.ts';

/** A file, a directory without what is in it, or a symbolic link. */
export interface ArchiveMember {
  readonly path: string;
  /** in the archive */
  readonly name: string;
  readonly status: Stats;
}

/** Of an archive, in base64; null: it is whole. */
export type ArchiveChunk = string | null;

/** Hundreds of megabytes of images wait for it; logs shrink tenfold all the same. */
const GZIP_OPTIONS = { level: 1, chunkSize: 128 * 1024 } as const;

/** What is at a path, and all below it. Links are not followed. */
export function* listMembers(
  path: string,
  name: string,
  isWanted: (name: string) => boolean = () => true,
): Generator<ArchiveMember, void> {
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status === undefined || status.isSocket() || status.isFIFO()) return;
  yield { path, name, status };
  if (!status.isDirectory()) return;
  for (const child of readdirSync(path).filter(isWanted).sort()) {
    yield* listMembers(join(path, child), join(name, child), isWanted);
  }
}

/** A compressed tar archive, made as it is read. */
export function packMembers(members: Iterable<ArchiveMember>): AsyncIterable<Buffer> {
  const archive = pack();
  const compressed = createGzip(GZIP_OPTIONS);
  // whoever reads it is told what went wrong
  pipeline(archive, compressed).catch(() => undefined);
  addAll(archive, members).catch((error: unknown) => compressed.destroy(error as Error));
  return compressed;
}

async function addAll(archive: Pack, members: Iterable<ArchiveMember>): Promise<void> {
  for (const { path, name, status } of members) {
    const header = { name, mode: status.mode & 0o7777, mtime: status.mtime };
    if (status.isDirectory()) archive.entry({ ...header, type: 'directory' });
    else if (status.isSymbolicLink()) {
      archive.entry({ ...header, type: 'symlink', linkname: readlinkSync(path) });
    } else if (status.size === 0) archive.entry(header, '');
    else {
      await new Promise<void>((resolve, reject) => {
        const { size } = status;
        // a log that grows meanwhile is taken as far as it was
        const file = createReadStream(path, { end: size - 1 });
        const entry = archive.entry({ ...header, size }, () => {
          file.destroy();
          resolve();
        });
        file.on('error', reject).pipe(entry, { end: false });
        file.on('end', () => {
          if (file.bytesRead === size) entry.end();
          else reject(new ChaosError('cannot-run-here', `${path} changed while it was being read`));
        });
      });
    }
  }
  archive.finalize();
}

export async function sendArchive(
  channel: Channel<ArchiveChunk, unknown>,
  members: Iterable<ArchiveMember>,
): Promise<void> {
  for await (const bytes of packMembers(members)) {
    channel.send(bytes.toString('base64'));
    if (!(await channel.drained())) return;
  }
  channel.send(null);
}

export interface UnpackOptions {
  /** anything else makes the archive invalid */
  readonly isExpected?: (name: string, isLink: boolean) => boolean;
  /** the bits of modes that are kept */
  readonly modeMask?: number;
}

/**
 * Unpack what `sendArchive` sends. Nothing is replaced, and members go only into directories that the archive itself has made:
 * whatever it says, nothing is written elsewhere, nor through a link.
 */
export async function receiveArchive(
  channel: Pick<Channel<never, ArchiveChunk>, 'next'>,
  directory: string,
  { isExpected = () => true, modeMask = 0o7777 }: UnpackOptions = {},
): Promise<void> {
  const directories = new Map<string, number>();
  const unpack = async (header: Headers, content: Readable): Promise<void> => {
    const { name, type, linkname } = header;
    const isInside =
      name.split('/').every((part) => !['', '.', '..'].includes(part)) &&
      (dirname(name) === '.' || directories.has(dirname(name)));
    if (!isInside || !isExpected(name, type === 'symlink'))
      throw new Error(`unexpected entry ${name}`);
    const path = join(directory, name);
    const mode = (header.mode ?? 0) & modeMask;
    if (type === 'directory') {
      mkdirSync(path, { mode: 0o700 });
      directories.set(name, mode);
    } else if (type === 'symlink') symlinkSync(linkname ?? '', path);
    else {
      await pipeline(content, createWriteStream(path, { flags: 'wx', mode: 0o600 }));
      chmodSync(path, mode);
    }
  };
  const archive = extract();
  let unpacking = Promise.resolve();
  archive.on('entry', (header, content, next) => {
    unpacking = unpack(header, content).then(next, (error: unknown) => {
      failure ??= toFileError(error, { operation: 'write', path: join(directory, header.name) });
      archive.destroy(error as Error);
    });
  });
  let failure: ChaosError | undefined;
  try {
    await pipeline(Readable.from(decodeChunks(channel)), createGunzip(), archive);
  } catch (cause) {
    // nothing is written any more when the caller clears up
    await unpacking;
    if (cause instanceof ChaosError) throw cause;
    throw (
      failure ??
      new ChaosError(
        'cannot-run-here',
        `the transferred files are damaged: ${errorMessage(cause)}`,
        {
          cause,
        },
      )
    );
  }
  // the innermost first: nobody may write into some of them
  for (const [name, mode] of [...directories].reverse()) chmodSync(join(directory, name), mode);
}

async function* decodeChunks(
  channel: Pick<Channel<never, ArchiveChunk>, 'next'>,
): AsyncGenerator<Buffer, void> {
  for (let chunk = await channel.next(); chunk !== null; chunk = await channel.next()) {
    yield Buffer.from(chunk, 'base64');
  }
}
