import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { matchesWildcards } from '../../../base/text/wildcards.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { exists, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { holdsRun } from '../bound/bound-entries.ts';
import { formatHostPath, readNormalizedText } from '../bound/bound-files.ts';

const MAX_ENTRIES = 5000;
const MAX_FILE_BYTES = 2 ** 20;

/** Matches hidden files, documents, output and the directories of tools. */
const UNNEEDED_NAME =
  /^\.|^(?:node_modules|venv|__pycache__)$|\.(?:md|pdf|html|xml|png|jpe?g|gif|svg|drawio|pcap(?:ng)?|log|out)$/iu;
/** A directory with one of these files is the output of chaos or of containerlab. */
const OUTPUT_FILES = ['history.ndjson', 'hunt.ndjson', 'review.ndjson', 'topology-data.json'];

export interface ScriptFiles {
  readonly files: readonly string[];
  /** The directories of which files were left out. */
  readonly incompleteDirectories: readonly string[];
  /** The directories without files that a script names. */
  readonly emptyDirectories: readonly string[];
}

/**
 * Lists the files that setup scripts can read: those in the given directories, and in the directories beside them that
 * a script names. Large files, documents and scenarios are left out unless a script names them or copies their directory, because they would be
 * copied into every run and count as its input.
 * @param text the text of the scripts
 * @throws ChaosError 'invalid' if there are too many files
 */
export function listScriptFiles(directories: readonly string[], text: string): ScriptFiles {
  const words = toWords(text);
  const copiedNames = toWords(
    text
      .match(/\b(?:cp|tar|rsync) .*/gu)
      ?.join(' ')
      .replaceAll(/\S*:\S*|[^\s/]*\/(?=\w|\$)/gu, '') ?? '',
  );
  const incompleteDirectories = new Set(directories);
  const emptyDirectories: string[] = [];
  const pathParts = new Set([...text.matchAll(/(?<=\.\.\/)[\w.-]+|[\w.-]+(?=\/)/gu)].map(([part]) => part));
  const neighbors = directories
    .map((directory) => dirname(directory))
    .filter((parent) => dirname(parent) !== parent && (text.includes('..') || directories.length > 1))
    .flatMap((parent) => listDirectory(parent).flatMap((name) => (pathParts.has(name) ? join(parent, name) : [])));
  // A variable in a path may stand for anything.
  const globs = unique(
    text
      .replaceAll(/\$\{[^}\n]*\}|\$\w+/gu, '*')
      .replaceAll('"', '')
      .match(/[\w./*-]+/gu) ?? [],
  )
    .filter((word) => /\*[^/]*$/u.test(word) && /\w.*\/|\./u.test(word))
    .map((word) => word.split('/').slice(-2));
  const visited = new Set<string>();
  const walk = (path: string, ancestors: readonly number[], isCopied: boolean): readonly string[] => {
    const stats = readOrDefault(undefined, () => statSync(path));
    if (stats === undefined || visited.has(path) || ancestors.includes(stats.ino)) return [];
    if (visited.add(path).size > MAX_ENTRIES) {
      const message = `a setup script gets a copy of ${formatHostPath(directories[0] ?? '')}, which has more than ${MAX_ENTRIES} files`;
      throw new ChaosError('invalid', message, { hint: 'move the lab and its script to a directory of their own' });
    }
    const name = basename(path);
    const isRoot = directories.includes(path);
    const isNamed = isCopied || words.has(name) || (stats.isFile() && globs.some((glob) => matchesGlob(path, glob)));
    if (!isRoot && !isNamed && (UNNEEDED_NAME.test(name) || (stats.isFile() && !isInput(path, stats.size)))) {
      incompleteDirectories.add(dirname(path));
      return [];
    }
    if (!stats.isDirectory()) return stats.isFile() ? [path] : [];
    if (!isRoot && (holdsRun(path) || OUTPUT_FILES.some((file) => exists(join(path, file))))) return [];
    const copiesAll = isCopied || (!isRoot && copiedNames.has(name));
    const files = listDirectory(path).flatMap((child) => walk(join(path, child), [...ancestors, stats.ino], copiesAll));
    if (files.length === 0 && isNamed) emptyDirectories.push(path);
    return files;
  };
  const files = unique([...directories, ...neighbors]).flatMap((path) => walk(path, [], false));
  return { files, incompleteDirectories: [...incompleteDirectories], emptyDirectories };
}

function toWords(text: string): ReadonlySet<string> {
  return new Set(text.split(/[^\p{L}\p{N}_.@+-]+/u));
}

/** Compares the last one or two parts of a path. As in a shell, a leading dot must be matched explicitly. */
function matchesGlob(path: string, glob: readonly string[]): boolean {
  const parts = path.split('/').slice(-glob.length);
  if (basename(path).startsWith('.') && glob.at(-1)?.startsWith('.') !== true) return false;
  return glob.every((pattern, index) => /^\.+$/u.test(pattern) || matchesWildcards(parts[index] ?? '', pattern));
}

function isInput(path: string, bytes: number): boolean {
  if (bytes > MAX_FILE_BYTES) return false;
  // An unreadable file is not an input either.
  return readOrDefault(false, () => !(/^lab *:/mu.test(readNormalizedText(path)) && /\.ya?ml$/iu.test(path)));
}
