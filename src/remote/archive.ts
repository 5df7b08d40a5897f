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
import { ChaosError, messageOf } from '../errors.ts';
import { fileError } from '../host/file-error.ts';
import type { Channel } from './channel.ts';

/** A file, a directory without what is in it, or a symbolic link. */
export interface Member {
  readonly path: string;
  /** in the archive */
  readonly name: string;
  readonly status: Stats;
}

/** Of an archive, in base64; null: it is whole. */
export type Piece = string | null;

/** Hundreds of megabytes of images wait for it; logs shrink tenfold all the same. */
const GZIP = { level: 1, chunkSize: 128 * 1024 } as const;

/** What is at a path, and all below it. Links are not followed. */
export function* membersAt(
  path: string,
  name: string,
  isWanted: (name: string) => boolean = () => true,
): Generator<Member, void> {
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status === undefined || status.isSocket() || status.isFIFO()) return;
  yield { path, name, status };
  if (!status.isDirectory()) return;
  for (const inner of readdirSync(path).filter(isWanted).sort()) {
    yield* membersAt(join(path, inner), join(name, inner), isWanted);
  }
}

/** A compressed tar archive, made as it is read. */
export function packed(members: Iterable<Member>): AsyncIterable<Buffer> {
  const archive = pack();
  const compressed = createGzip(GZIP);
  // whoever reads it is told what went wrong
  pipeline(archive, compressed).catch(() => undefined);
  addAll(archive, members).catch((error: unknown) => compressed.destroy(error as Error));
  return compressed;
}

async function addAll(archive: Pack, members: Iterable<Member>): Promise<void> {
  for (const { path, name, status } of members) {
    const head = { name, mode: status.mode & 0o7777, mtime: status.mtime };
    if (status.isDirectory()) archive.entry({ ...head, type: 'directory' });
    else if (status.isSymbolicLink()) {
      archive.entry({ ...head, type: 'symlink', linkname: readlinkSync(path) });
    } else if (status.size === 0) archive.entry(head, '');
    else {
      await new Promise<void>((resolve, reject) => {
        const { size } = status;
        // a log that grows meanwhile is taken as far as it was
        const file = createReadStream(path, { end: size - 1 });
        const entry = archive.entry({ ...head, size }, () => {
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
  channel: Channel<Piece, unknown>,
  members: Iterable<Member>,
): Promise<void> {
  for await (const bytes of packed(members)) {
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
  channel: Pick<Channel<never, Piece>, 'next'>,
  directory: string,
  { isExpected = () => true, modeMask = 0o7777 }: UnpackOptions = {},
): Promise<void> {
  const directories = new Map<string, number>();
  const unpack = async (head: Headers, content: Readable): Promise<void> => {
    const { name, type, linkname } = head;
    const isInside =
      name.split('/').every((part) => !['', '.', '..'].includes(part)) &&
      (dirname(name) === '.' || directories.has(dirname(name)));
    if (!isInside || !isExpected(name, type === 'symlink'))
      throw new Error(`unexpected entry ${name}`);
    const path = join(directory, name);
    const mode = (head.mode ?? 0) & modeMask;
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
  archive.on('entry', (head, content, next) => {
    unpacking = unpack(head, content).then(next, (error: unknown) => {
      failure ??= fileError(error, { does: 'write', path: join(directory, head.name) });
      archive.destroy(error as Error);
    });
  });
  let failure: ChaosError | undefined;
  try {
    await pipeline(Readable.from(bytesOf(channel)), createGunzip(), archive);
  } catch (cause) {
    // nothing is written any more when the caller clears up
    await unpacking;
    if (cause instanceof ChaosError) throw cause;
    throw (
      failure ??
      new ChaosError('cannot-run-here', `the transferred files are damaged: ${messageOf(cause)}`, {
        cause,
      })
    );
  }
  // the innermost first: nobody may write into some of them
  for (const [name, mode] of [...directories].reverse()) chmodSync(join(directory, name), mode);
}

async function* bytesOf(
  channel: Pick<Channel<never, Piece>, 'next'>,
): AsyncGenerator<Buffer, void> {
  for (let piece = await channel.next(); piece !== null; piece = await channel.next()) {
    yield Buffer.from(piece, 'base64');
  }
}
