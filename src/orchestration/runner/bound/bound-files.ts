import { chmodSync, closeSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { attempt } from '../../../base/errors/catch-error.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { decodeText, getEncoding } from '../../../base/linux/fs/decode-text.ts';
import { toFileError } from '../../../base/linux/fs/file-error.ts';
import {
  listNodesWithSetup,
  type IgnoredSetting,
  type Topology,
  type TopologyNode,
} from '../../../model/topology/topology.ts';
import type { BoundFileReader } from '../../../model/service/service.ts';
import { walkBoundEntries, findBoundFile } from './bound-entries.ts';

/** Matches configuration files, by directory or by extension. */
const CONFIG_PATH_PATTERN =
  /^\/etc\/(?:frr|keepalived|haproxy|nginx|bird|corosync|conntrackd|dnsmasq\.d)\/|^\/etc\/(?:hosts|resolv\.conf)$|\.(?:conf|cfg|cnf|ini|nft|rules)$/u;
/** Matches binary key files, which must not be converted even though they are in a configuration directory. */
const BINARY_KEY_PATTERN = /\/authkey$/u;
const SHEBANG = '#!';
/** Matches scripts by extension, because a script that is run as `sh setup.sh` may have no shebang. */
const SCRIPT_NAME_PATTERN = /\.(?:sh|bash|py|pl)$/u;
/** A larger file is not a configuration file, and is copied unchanged. */
const MAX_TEXT_BYTES = 2 ** 20;
/** The limit of `fs.readFile`. A node's copy of a file is written from memory. */
const MAX_BOUND_FILE_BYTES = 2 ** 31 - 1;
const MAX_FILES_PER_BIND = 5000;
const OWNER_WRITE = 0o200;
export const ANY_EXECUTE = 0o111;

/** A bound file: a host file that a lab mounts into a node with `binds`. */
interface BoundFile {
  readonly file: string;
  /** The path inside the node. */
  readonly pathInNode: string;
  readonly node: TopologyNode;
  readonly type: 'file' | 'other';
  readonly sizeBytes: number;
}

/**
 * Converts the run's copies of configuration files and scripts to UTF-8 with Unix line endings. Otherwise a daemon
 * would read a byte-order mark as part of the first keyword, and a carriage return as part of the last word of a line.
 */
export function normalizeBoundFiles(topology: Topology, directory: string): void {
  for (const { file, pathInNode, type, sizeBytes } of walkBoundFiles(
    // An application container gets its files unchanged, as in Docker.
    { nodes: listNodesWithSetup(topology).filter(({ mounts }) => mounts === undefined) },
    directory,
  )) {
    const normalized = type === 'file' && mayBeText(sizeBytes) ? normalizeText(pathInNode, file) : undefined;
    if (normalized?.text === undefined) continue;
    // The copy may be read-only.
    const { mode } = statSync(file);
    chmodSync(file, mode | OWNER_WRITE);
    writeFileSync(file, normalized.text);
    chmodSync(file, mode);
  }
}

/**
 * Returns the warnings about a lab's bound files, at most one per file.
 * @throws ChaosError 'invalid' if a file is not readable
 */
export function getBoundFileNotices(topology: Topology): readonly IgnoredSetting[] {
  const notices = new Map<string, IgnoredSetting>();
  const visited = new Set<string>();
  for (const boundFile of walkBoundFiles(topology, '/')) {
    const { file, pathInNode, node } = boundFile;
    const id = `${file}\0${pathInNode}`;
    if (visited.has(id) || notices.has(file)) continue;
    visited.add(id);
    const notice = withBindErrors(boundFile, () => describeProblem(boundFile));
    if (notice === undefined) continue;
    notices.set(file, createNodeNotice(node, 'binds', `${formatHostPath(file)} ${notice}`));
  }
  return [...notices.values()];
}

/** Creates a warning about a node's setting. `key` is the name of that setting in the lab file. */
export function createNodeNotice({ name, position }: TopologyNode, key: string, message: string): IgnoredSetting {
  return { node: name, key, message, position };
}

/** Returns the path relative to the working directory, or the path unchanged if it is outside that directory. */
export function formatHostPath(path: string): string {
  const relativePath = relative(process.cwd(), path);
  return relativePath.startsWith('..') ? path : relativePath;
}

function describeProblem({ file, pathInNode, type, sizeBytes }: BoundFile): string | undefined {
  if (type === 'other') {
    return 'is a socket, pipe or device, so it is not available in the node';
  }
  closeSync(openSync(file, 'r'));
  if (sizeBytes > MAX_BOUND_FILE_BYTES) {
    const hint = 'bind only the files that the node needs, not their whole directory';
    throw new ChaosError('not-found', `${file} is larger than 2 GiB`, { hint });
  }
  const normalized = mayBeText(sizeBytes) ? normalizeText(pathInNode, file) : undefined;
  if (normalized === undefined) return undefined;
  const consequence =
    normalized.text === undefined
      ? 'the node receives it unchanged'
      : 'the node receives it as UTF-8 with Unix line endings';
  return `is saved ${normalized.format}; ${consequence}`;
}

/** Calls `read`, and reports a file access error at the node's position in the lab file. */
function withBindErrors<T>({ file, node }: Pick<BoundFile, 'file' | 'node'>, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    const error = cause instanceof ChaosError ? cause : toFileError(cause, { operation: 'read', path: file });
    if (error?.code !== 'not-found') throw error ?? cause;
    const problem = {
      position: node.position,
      message: `binds of '${node.name}': ${error.message}`,
      ...(error.hint !== undefined && { hint: error.hint }),
    };
    throw new ChaosError('invalid', `the lab file ${node.position.file} has an error`, {
      problems: [problem],
      cause,
    });
  }
}

/**
 * Returns the original format of a file and its normalized text. Returns undefined if the file needs no change, or is
 * not a configuration file or script. `text` is absent if the encoding is unknown.
 */
function normalizeText(target: string, file: string): { readonly format: string; readonly text?: string } | undefined {
  const isTextByName =
    SCRIPT_NAME_PATTERN.test(target) || (CONFIG_PATH_PATTERN.test(target) && !BINARY_KEY_PATTERN.test(target));
  if (!isTextByName && (statSync(file).mode & ANY_EXECUTE) === 0) return undefined;
  const bytes = readFileSync(file);
  const text = attempt(() => decodeText(bytes, file));
  if (!isTextByName && text?.startsWith(SHEBANG) !== true) return undefined;
  if (text === undefined) return { format: 'in an encoding other than UTF-8' };
  const unixText = text.replaceAll(/\r\n?/gu, '\n');
  if (bytes.equals(Buffer.from(unixText))) return undefined;
  const isUtf8 = getEncoding(bytes) === 'utf-8';
  const originalFormat = [
    ...(isUtf8 ? [] : ['as UTF-16']),
    ...(isUtf8 && bytes[0] === 0xef && bytes[1] === 0xbb ? ['with a byte-order mark'] : []),
    ...(unixText === text ? [] : [`with ${text.includes('\r\n') ? 'Windows' : 'classic Mac OS'} line endings`]),
  ];
  return { format: originalFormat.join(' and '), text: unixText };
}

/** Reads a file as daemons will see it after `normalizeBoundFiles`. */
export function readNormalizedText(file: string): string {
  const bytes = readFileSync(file);
  return attempt(() => decodeText(bytes, file))?.replaceAll(/\r\n?/gu, '\n') ?? bytes.toString('latin1');
}

/** Returns a function that reads a node's bound files as its daemons will see them. */
export function createBoundFileReader(node: TopologyNode): BoundFileReader {
  return (path) => {
    const file = findBoundFile(node, path);
    return file && readNormalizedText(file.path);
  };
}

/**
 * Yields the content of every regular file that is mounted into a node, with its path in the node. The content is empty
 * for a file larger than `MAX_TEXT_BYTES`.
 */
export function* readBoundContents(node: TopologyNode): Iterable<{ readonly target: string; readonly bytes: Buffer }> {
  for (const boundFile of walkBoundFiles({ nodes: [node] }, '/')) {
    if (boundFile.type !== 'file') continue;
    const read = (): Buffer => readFileSync(boundFile.file);
    const bytes = mayBeText(boundFile.sizeBytes) ? withBindErrors(boundFile, read) : Buffer.alloc(0);
    yield { target: boundFile.pathInNode, bytes };
  }
}

/** Returns true if `copy` matches the current content of `source`, after normalization. */
export function isSameBoundCopy(source: string, copy: string): boolean {
  const [sourceEntries, copyEntries] = [source, copy].map((path) =>
    [...walkBoundEntries(path)].filter(({ type }) => type !== 'other'),
  );
  if (sourceEntries === undefined || sourceEntries.length !== copyEntries?.length) return false;
  return sourceEntries.every(({ path, relativePath, type }, index) => {
    const other = copyEntries[index];
    if (other?.relativePath !== relativePath || other.type !== type) return false;
    return type !== 'file' || readNormalizedText(path) === readNormalizedText(other.path);
  });
}

function mayBeText(bytes: number): boolean {
  return bytes > 0 && bytes <= MAX_TEXT_BYTES;
}

/**
 * Yields the files that are mounted into the given nodes.
 * @param directory the base of relative bind sources
 */
function* walkBoundFiles({ nodes }: Pick<Topology, 'nodes'>, directory: string): Iterable<BoundFile> {
  for (const node of nodes) {
    for (const bind of node.binds) {
      // The limit applies per bind, so a large directory cannot hide a configuration file that is bound after it.
      let count = 0;
      const source = isAbsolute(bind.source) ? bind.source : resolve(directory, bind.source);
      const entries = walkBoundEntries(source)[Symbol.iterator]();
      for (;;) {
        const next = withBindErrors({ file: source, node }, () => entries.next());
        if (next.done === true) break;
        const { path, relativePath, type, stats } = next.value;
        if (type !== 'file' && type !== 'other') continue;
        if (++count > MAX_FILES_PER_BIND) break;
        yield {
          file: path,
          pathInNode: join(bind.target, relativePath),
          node,
          type,
          sizeBytes: stats.size,
        };
      }
    }
  }
}
