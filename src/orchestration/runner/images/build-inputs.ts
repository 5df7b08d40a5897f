import { createHash, type Hash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { isAbsolute, join, posix, resolve } from 'node:path';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import type { ImageBuild } from '../../../model/topology/container/container-image.ts';
import { holdsRun } from '../bound/bound-entries.ts';
import { DEFAULT_REPORTS_DIRECTORY } from '../directory/output-names.ts';
import { readChunks } from '../../../base/linux/fs/read-chunks.ts';

/** A line of .dockerignore. */
interface IgnoreRule {
  readonly pattern: RegExp;
  readonly isException: boolean;
}

const GLOB_PARTS: Readonly<Record<string, string>> = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };

/** Returns '' if the file is missing or in a remote context. */
export function readDockerfile({ context, dockerfile, dockerfileText }: ImageBuild): string {
  return dockerfileText ?? (isAbsolute(context) ? (readText(resolve(context, dockerfile)) ?? '') : '');
}

/**
 * Hashes the settings, the Dockerfile and the context of a build. It leaves out .git and the files that chaos writes,
 * because each run would otherwise cause another build.
 */
export function hashBuildInputs(build: ImageBuild, lockFile: string | undefined): string {
  const { context, dockerfile, buildArguments, target } = build;
  const hash = createHash('sha256').update(JSON.stringify([readDockerfile(build), buildArguments, target]));
  if (!isAbsolute(context)) return hash.update(JSON.stringify([context, dockerfile])).digest('hex');
  const ownIgnoreFile = build.dockerfileText === undefined && readText(`${resolve(context, dockerfile)}.dockerignore`);
  const ignoreFile = typeof ownIgnoreFile === 'string' ? ownIgnoreFile : readText(join(context, '.dockerignore'));
  const skipped = [join(context, '.git'), resolve(DEFAULT_REPORTS_DIRECTORY), lockFile && resolve(lockFile)];
  hashDirectory(hash, context, '', parseIgnoreFile(ignoreFile ?? ''), skipped);
  return hash.digest('hex');
}

function hashDirectory(
  hash: Hash,
  context: string,
  directory: string,
  rules: readonly IgnoreRule[],
  skipped: readonly unknown[],
): void {
  for (const entry of listDirectory(join(context, directory))) {
    const [name, path] = [join(directory, entry), join(context, directory, entry)];
    const stats = readOrDefault(undefined, () => lstatSync(path));
    if (stats === undefined || skipped.includes(path) || (stats.isDirectory() && holdsRun(path))) continue;
    const isIgnored = rules.findLast(({ pattern }) => pattern.test(name))?.isException === false;
    if (!isIgnored) {
      const content = stats.isFile() ? stats.size : stats.isSymbolicLink() && readlinkSync(path);
      hash.update(JSON.stringify([name, stats.mode, content]));
      if (stats.isFile()) readOrDefault(undefined, () => readChunks(path).forEach((chunk) => hash.update(chunk)));
    }
    const mayHaveFiles = !isIgnored || rules.some(({ isException }) => isException);
    if (stats.isDirectory() && mayHaveFiles) hashDirectory(hash, context, name, rules, skipped);
  }
}

/** Rules with character classes or escapes ignore nothing here. That can only cause an unnecessary build. */
function parseIgnoreFile(text: string): readonly IgnoreRule[] {
  const lines = text.split('\n').flatMap((line) => (line.startsWith('#') || line.trim() === '' ? [] : line.trim()));
  const isSimple = (line: string): boolean => !/[[\\]/u.test(line);
  if (lines.some((line) => line.startsWith('!') && !isSimple(line))) return [];
  return lines.filter(isSimple).map((line) => {
    const glob = posix.normalize(line.replace(/^!\s*/u, '')).replaceAll(/^\/|\/$/gu, '');
    const source = glob.replaceAll(/\*\*\/?|[*?.+^$(){}|\]]/gu, (part) => GLOB_PARTS[part] ?? `\\${part}`);
    return { pattern: new RegExp(`^${source}(?:/|$)`, 'su'), isException: line.startsWith('!') };
  });
}

function readText(path: string): string | undefined {
  return readOrDefault(undefined, () => (lstatSync(path).isDirectory() ? undefined : readFileSync(path, 'utf8')));
}
