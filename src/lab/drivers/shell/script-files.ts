import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { isResourceExhausted } from '../../../base/linux/fs/read-or-default.ts';
import type { StartedNode } from '../lab.ts';

export type ShellNode = Pick<StartedNode, 'runInNamespaces' | 'workingDirectory' | 'power'>;

export const SHEBANG: RegExp = /^#! ?(?:\/usr\/bin\/env +)?(\S+)(?: +(-\w+))? *\n/u;
/** Linux limits an argument or a variable to 128 KiB. */
export const MAX_SCRIPT_BYTES = 120_000;
const MAX_TEXT_BYTES = 2_000_000;
/** Matches an absolute path outside the directories of a distribution's own scripts, which expect some failures. */
const USER_PATH = /^\/(?!(?:usr\/)?(?:s?bin|lib\w*|share)\/|(?:etc\/init\.d|proc|sys|dev)\/)/u;
/** Matches everything from the first to the last variable, substitution or wildcard. */
const COMPUTED = /[$`*?[].*[)}`*?\]](?:.*\$\w+)?|(?:[$*?].*)?\$[\w@]+|[*?]/su;

/** Returns a file of the user that has one of the permission bits, if its text can be passed to a shell unchanged. */
export function readScript(node: ShellNode, path: string, permissions = 0o444): string | undefined {
  return decodeScript(readUserText(node, path, permissions, MAX_SCRIPT_BYTES));
}

/** Replaces the bytes that are not UTF-8. Returns undefined for a binary file. */
export function readUserText(
  node: ShellNode,
  path: string,
  permissions = 0o444,
  maxBytes: number = MAX_TEXT_BYTES,
): string | undefined {
  const read = (): string | undefined => {
    const stats = statSync(path);
    if (!stats.isFile() || (stats.mode & permissions) === 0 || stats.size >= maxBytes) return undefined;
    const data = readFileSync(path);
    return data.includes(0) ? undefined : data.toString();
  };
  return USER_PATH.test(path) ? readInNode(node, read) : undefined;
}

export function isTooLargeToRead(node: ShellNode, path: string): boolean {
  return USER_PATH.test(path) && (readInNode(node, () => statSync(path).size) ?? 0) >= MAX_TEXT_BYTES;
}

/** Returns true if the node cannot be read. */
export function existsInNode(node: ShellNode, path: string): boolean {
  return readInNode(node, () => existsSync(path)) ?? true;
}

export function decodeScript(data: string | Buffer | undefined): string | undefined {
  const text = data?.toString();
  return text === undefined || text.length > MAX_SCRIPT_BYTES || /[\0\uFFFD]/u.test(text) ? undefined : text;
}

/**
 * Returns the paths for which a word of a script can stand. A computed part of the name matches any text.
 * @param directories the candidates for the working directory, and for a computed directory
 */
export function listPossiblePaths(node: ShellNode, word: string, directories: readonly string[]): readonly string[] {
  const pattern = word.replace(COMPUTED, '*').replace(/^.*\*[^/]*\/|^~\//u, '');
  const paths = unique(directories.map((directory) => resolve(directory, pattern)));
  const [start = '', end] = basename(pattern).split('*');
  if (end === undefined) return paths;
  return paths.flatMap((path) =>
    (readInNode(node, () => readdirSync(dirname(path))) ?? [])
      .filter((name) => name.startsWith(start) && name.endsWith(end))
      .map((name) => resolve(dirname(path), name)),
  );
}

/** Any word of a script is tried as a path, and the node may have stopped since it ran the script. */
export function readInNode<T>(node: ShellNode, read: () => T): T | undefined {
  try {
    return node.power?.isOn === false ? undefined : node.runInNamespaces(read);
  } catch (error) {
    if (isResourceExhausted(error)) throw error;
    return undefined;
  }
}
