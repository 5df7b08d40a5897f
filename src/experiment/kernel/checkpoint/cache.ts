import { createHash } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  statfsSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { sumBy } from '../../../base/collections/lists.ts';
import { acquireLockFile, isLocked, tryLock } from '../../../base/linux/fs/file-lock.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import type { RunFileCopy } from './run-files.ts';

/** What a checkpoint holds besides the guest's memory. */
export interface CheckpointRecord {
  readonly files: readonly RunFileCopy[];
  /** The messages that the engine has sent. */
  readonly lines: readonly string[];
}

/** The folder into which one kernel saves. It is locked for as long as the runner or the kernel has it open. */
export interface StagingFolder {
  readonly path: string;
  readonly fd: number;
}

const MAX_CACHE_BYTES = 4 * 2 ** 30;
/** The cache takes at most this share of the space that would be free without it. */
const MAX_DISK_SHARE = 0.25;

const KEY_PATTERN = /^[0-9a-f]{64}$/u;
const STAGING_PREFIX = 'new-';
/** The name under which the kernel saves (kernel patch 0028). */
const MEMORY_FILE = 'memory';

/** A file is the kernel's part, which has its own checksum, then the record, its SHA-256 and its length. */
const CHECKSUM_BYTES = 32;
const TRAILER_BYTES = CHECKSUM_BYTES + 4;

/** The file `seen` is a hash table of recent keys, in which a new key replaces an old one. */
const SEEN_SLOT_BYTES = 16;
const SEEN_SLOT_DIGITS = 4;

/**
 * The checkpoints of one user. Each is one file that is named by its key, and appears only when it is complete. Nothing
 * is synced, because a damaged file fails its checksums. All methods may throw file errors.
 */
export class CheckpointCache {
  readonly #directory: string;

  /** @throws if another user could read or replace a checkpoint, which has passwords and runs as code */
  constructor(directory: string) {
    mkdirSync(dirname(directory), { recursive: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const stats = lstatSync(directory);
    if (!stats.isDirectory() || stats.uid !== process.geteuid?.() || (stats.mode & 0o077) !== 0) {
      throw new Error(`${directory} is not private`);
    }
    this.#directory = directory;
  }

  has(key: string): boolean {
    return existsSync(join(this.#directory, key));
  }

  /** Returns the `keys` that an earlier call has marked, and then marks `newKeys`. */
  exchangeMarks(keys: readonly string[], newKeys: readonly string[]): ReadonlySet<string> {
    const fd = openSync(join(this.#directory, 'seen'), constants.O_RDWR | constants.O_CREAT, 0o600);
    const getPosition = (key: string): number => Number.parseInt(key.slice(-SEEN_SLOT_DIGITS), 16) * SEEN_SLOT_BYTES;
    try {
      const seen = keys.filter((key) => key.startsWith(readAt(fd, getPosition(key), SEEN_SLOT_BYTES).toString()));
      for (const key of newKeys) writeSync(fd, key.slice(0, SEEN_SLOT_BYTES), getPosition(key));
      return new Set(seen);
    } finally {
      closeSync(fd);
    }
  }

  /** Opens a checkpoint for the kernel, and verifies its record. The caller closes the descriptor. */
  open(key: string): CheckpointRecord & { readonly fd: number } {
    const path = join(this.#directory, key);
    const fd = openSync(path, 'r');
    try {
      const recordEnd = fstatSync(fd).size - TRAILER_BYTES;
      const trailer = readAt(fd, recordEnd, TRAILER_BYTES);
      const length = trailer.readUInt32LE(CHECKSUM_BYTES);
      const bytes = readAt(fd, recordEnd - length, Math.min(length, recordEnd));
      if (!hashRecord(key, bytes).equals(trailer.subarray(0, CHECKSUM_BYTES))) throw new Error(`${path} is damaged`);
      utimesSync(path, new Date(), new Date());
      return { ...(deserialize(bytes) as CheckpointRecord), fd };
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  discard(key: string): void {
    removeTree(join(this.#directory, key));
  }

  createStaging(): StagingFolder {
    const path = mkdtempSync(join(this.#directory, STAGING_PREFIX));
    const fd = openSync(path, 'r');
    tryLock(fd);
    return { path, fd };
  }

  /**
   * Takes the right to save, so that parallel runs cannot fill the disk together. Returns undefined if another run has
   * it. The caller closes the descriptor.
   */
  lockForSaving(): { readonly fd: number; readonly maxBytes: number } | undefined {
    const maxBytes = Math.floor(this.#prune() / 2);
    const fd = acquireLockFile(join(this.#directory, 'lock'));
    return fd === undefined ? undefined : { fd, maxBytes };
  }

  /** Completes the file that the kernel has saved, and moves it out of the kernel's reach. */
  publish(key: string, staging: StagingFolder, record: CheckpointRecord): void {
    const path = join(staging.path, MEMORY_FILE);
    const bytes = serialize(record);
    const length = Buffer.alloc(TRAILER_BYTES - CHECKSUM_BYTES);
    length.writeUInt32LE(bytes.length);
    appendFileSync(path, Buffer.concat([bytes, hashRecord(key, bytes), length]));
    renameSync(path, join(this.#directory, key));
    this.#prune();
  }

  /** Removes what a failed attempt to save has left. */
  clear(staging: StagingFolder): void {
    removeTree(join(staging.path, MEMORY_FILE));
  }

  /** Removes what killed runs have left, and the least recently used checkpoints. Returns the cache's size limit. */
  #prune(): number {
    const names = readdirSync(this.#directory);
    for (const name of names) {
      const path = join(this.#directory, name);
      if (name.startsWith(STAGING_PREFIX) && !isLocked(path)) removeTree(path);
    }
    const entries = names.flatMap((key) => {
      const stats = KEY_PATTERN.test(key) && lstatSync(join(this.#directory, key), { throwIfNoEntry: false });
      return stats ? [{ key, size: stats.size, usedMs: stats.mtimeMs }] : [];
    });
    let total = sumBy(entries, ({ size }) => size);
    const { bavail, bsize } = statfsSync(this.#directory);
    const limit = Math.min(MAX_CACHE_BYTES, (bavail * bsize + total) * MAX_DISK_SHARE);
    for (const { key, size } of entries.sort((a, b) => a.usedMs - b.usedMs)) {
      if (total <= limit) break;
      this.discard(key);
      total -= size;
    }
    return limit;
  }
}

function hashRecord(key: string, bytes: Buffer): Buffer {
  return createHash('sha256').update(key).update(bytes).digest();
}

/** Bytes beyond the end of the file are zero. */
function readAt(fd: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(fd, bytes, 0, length, Math.max(0, position));
  return bytes;
}
