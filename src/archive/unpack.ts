import { createHash, type Hash } from 'node:crypto';
import { statfsSync } from 'node:fs';
import type { Headers } from 'tar-stream';
import { ChaosError, messageOf } from '../errors.ts';
import { fileError } from '../host/file-error.ts';
import { ARCHIVE_ROOT, archiveEncoding, MANIFEST_MEMBER } from '../runner/archive-signature.ts';
import {
  checksumLine,
  exceededLimit,
  MAX_MANIFEST_BYTES,
  megabytes,
  parseManifest,
  PATHS,
  thisPlatform,
  type ArchiveManifest,
} from './format.ts';
import { readTar, type MemberSink } from './read-tar.ts';
import { SafeTree } from './safe-tree.ts';

const OTHER_PLACE = 'set XDG_STATE_HOME to a directory on another file system';

/** @throws ChaosError 'invalid' unless the file starts like an exported run */
export function requireArchive(file: string): 'gzip' | 'tar' {
  let encoding;
  try {
    encoding = archiveEncoding(file);
  } catch (error) {
    throw fileError(error, { does: 'read', path: file }) ?? error;
  }
  if (encoding !== undefined) return encoding;
  throw new ChaosError('invalid', `${file} is neither a run directory nor an exported run`, {
    hint: 'give a directory in reports/, or an archive that "chaos export" wrote',
  });
}

/**
 * Unpacks an archive into `parent`, which must be private to this user, and verifies its checksums. After an error the caller removes
 * what was written.
 * @throws ChaosError 'invalid' for a file that is not a complete archive of this format version
 */
export async function unpackArchive(
  file: string,
  parent: string,
  signal: AbortSignal,
): Promise<ArchiveManifest> {
  const encoding = requireArchive(file);
  using tree = new SafeTree(parent);
  const verifier = new Verifier(file, parent);
  try {
    await readTar(file, encoding, signal, (header) => {
      const check = verifier.add(header);
      tree.add(header);
      return {
        write: (chunk) => {
          check.write(chunk);
          tree.write(chunk);
        },
        end: () => {
          tree.endFile();
          check.end();
        },
      };
    });
    const manifest = verifier.finish();
    tree.finish();
    return manifest;
  } catch (cause) {
    throw explain(cause, file, parent);
  }
}

function explain(cause: unknown, file: string, parent: string): ChaosError {
  if (cause instanceof ChaosError) return cause;
  const { syscall, code } = cause as NodeJS.ErrnoException;
  const place = syscall === 'read' ? file : parent;
  const systemError =
    code === 'ENOENT' ? undefined : fileError(cause, { does: 'write', path: place });
  if (systemError !== undefined) return systemError;
  const isCut = /unexpected end of (?:file|data)/i.test(messageOf(cause));
  const problem = isCut ? 'is truncated' : `is damaged: ${messageOf(cause)}`;
  return new ChaosError('invalid', `the archive ${file} ${problem}`, {
    hint: 'copy it again, or export the run again',
    cause,
  });
}

/** Checks the sequence of members: the manifest, as many members and bytes as it announces, and matching checksums. */
class Verifier {
  readonly #file: string;
  readonly #parent: string;
  #manifest: ArchiveManifest | undefined;
  #members = 0;
  #bytes = 0;
  /** The hash and length of the SHA256SUMS file that matches the members so far. */
  readonly #expected = createHash('sha256');
  #expectedBytes = 0;
  #isComplete = false;

  constructor(file: string, parent: string) {
    this.#file = file;
    this.#parent = parent;
  }

  add(header: Headers): MemberSink {
    const { name, size = 0 } = header;
    if (this.#isComplete) throw new Error('it has members after its checksums');
    if (this.#manifest === undefined) return this.#addManifest(header);
    if (name === `${ARCHIVE_ROOT}/${PATHS.checksums}`) return this.#addChecksums(size);
    this.#members += 1;
    this.#bytes += size;
    if (this.#members > this.#manifest.members || this.#bytes > this.#manifest.bytes) {
      throw new Error('it is larger than its manifest says');
    }
    return hashing((hash) => this.#expect(header, hash));
  }

  finish(): ArchiveManifest {
    if (this.#manifest === undefined || !this.#isComplete)
      throw new Error('unexpected end of file');
    if (this.#members < this.#manifest.members) throw new Error('some of its members are missing');
    return this.#manifest;
  }

  #addManifest(header: Headers): MemberSink {
    if (header.name !== MANIFEST_MEMBER || (header.size ?? 0) > MAX_MANIFEST_BYTES) {
      throw new Error('it does not start with a manifest');
    }
    const chunks: Buffer[] = [];
    return {
      write: (chunk) => chunks.push(chunk),
      end: () => {
        const bytes = Buffer.concat(chunks);
        this.#expect(header, createHash('sha256').update(bytes));
        this.#manifest = parseManifest(bytes.toString(), this.#file);
        checkFits(this.#manifest, this.#file, this.#parent);
      },
    };
  }

  #addChecksums(size: number): MemberSink {
    const mismatch = new Error(`its files do not match ${PATHS.checksums}`);
    if (size !== this.#expectedBytes) throw mismatch;
    return hashing((hash) => {
      if (!hash.digest().equals(this.#expected.digest())) throw mismatch;
      this.#isComplete = true;
    });
  }

  #expect({ name, type }: Headers, hash: Hash): void {
    if (type !== 'file') return;
    const line = checksumLine(hash.digest('hex'), name.slice(ARCHIVE_ROOT.length + 1));
    this.#expected.update(line);
    this.#expectedBytes += Buffer.byteLength(line);
  }
}

function hashing(onEnd: (hash: Hash) => void): MemberSink {
  const hash = createHash('sha256');
  return { write: (chunk) => hash.update(chunk), end: () => onEnd(hash) };
}

function checkFits(manifest: ArchiveManifest, file: string, parent: string): void {
  const limit = exceededLimit(manifest);
  if (limit !== undefined) {
    throw new ChaosError('invalid', `the archive ${file} is too large to unpack: ${limit}`);
  }
  if (manifest.platform !== thisPlatform()) {
    throw new ChaosError(
      'cannot-run-here',
      `the archive ${file} is for ${manifest.platform}, but this machine is ${thisPlatform()}`,
    );
  }
  const { bavail, bsize } = statfsSync(parent);
  if (bavail * bsize >= manifest.bytes) return;
  throw new ChaosError(
    'cannot-run-here',
    `cannot unpack ${file}: it needs ${megabytes(manifest.bytes)}, but ${parent} has ${megabytes(bavail * bsize)} free`,
    { hint: OTHER_PLACE },
  );
}
