import { realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { exists, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { tryRun } from '../../../base/linux/process/try-run.ts';
import { addSecrets } from '../../../experiment/secrets/find-in-data.ts';
import { listAssignments, listPrivateValues, mayHoldSecret } from '../../../experiment/secrets/private-values.ts';
import { planCopies } from '../../../model/topology/plan-copies.ts';
import { GIT_NOTICE_KEY, type IgnoredSetting, type Topology } from '../../../model/topology/topology.ts';
import { withoutSpecialFiles } from '../bound/bound-entries.ts';
import type { LoadedLab } from './read-lab.ts';
import { selectUsed } from './with-secrets.ts';

/**
 * Records which of a lab's files Git tracks, and the values that come from other files or from the environment. People
 * keep their secrets there, so no output quotes them.
 */
export async function withTrackedFiles(lab: LoadedLab): Promise<LoadedLab> {
  const { textFiles = [lab.topology.file], sideFiles = new Map<string, string>() } = lab;
  const labFiles = textFiles.map(toRealPath);
  const copies = planCopies(withoutSpecialFiles(lab.topology)).copies.map(({ from, to }) => ({
    from: toRealPath(from),
    to,
  }));
  const { files, isUnreadable } = await listTrackedFiles([
    ...labFiles,
    ...sideFiles.keys().map(toRealPath),
    ...copies.map(({ from }) => from),
  ]);
  const tracked = await withoutUntrackedTargets(files);
  const usesGit = tracked.length > 0 || isUnreadable;
  // Without Git, only its name shows that a file is kept apart from the lab.
  const isPrivate = (path: string): boolean =>
    usesGit ? !tracked.includes(toRealPath(path)) : /\benv\b/u.test(basename(path));
  const privateFiles = [...new Map([[lab.topology.file, lab.text], ...sideFiles])].filter(([path]) => isPrivate(path));
  const topology = addSecrets(lab.topology, { privateValues: findPrivateVariables(lab, privateFiles, labFiles) });
  if (!usesGit) return { ...lab, topology };
  const copiesBySource = Map.groupBy(copies, ({ from }) => from);
  const listCopies = (file: string, source: string): readonly string[] => [
    ...(copiesBySource.get(source) ?? []).map(({ to }) => join(to, relative(source, file))),
    ...(source === dirname(source) ? [] : listCopies(file, dirname(source))),
  ];
  const trackedFiles: Topology['trackedFiles'] = {
    hasLabFile: labFiles.every((path) => tracked.includes(path)),
    copies: tracked.flatMap((file) => listCopies(file, file)),
  };
  const notHonoured = [...topology.notHonoured, ...(isUnreadable ? [toGitNotice(topology.file)] : [])];
  return { ...lab, topology: { ...topology, trackedFiles, notHonoured } };
}

function toGitNotice(file: string): IgnoredSetting {
  const message =
    'Git cannot read the repository, so chaos treats all files of the lab as untracked, and does not quote them. ' +
    'If another user owns it, run this in its top directory: git config --global --add safe.directory "$PWD"';
  return { key: GIT_NOTICE_KEY, message, position: { file, line: 1, column: 1 } };
}

function findPrivateVariables(
  { text, variables = [], topology }: LoadedLab,
  files: readonly (readonly [path: string, text: string])[],
  labFiles: readonly string[],
): readonly string[] {
  const names = new Set([
    ...(text.match(/\w+/gu) ?? []),
    ...variables,
    ...topology.nodes.flatMap(({ env }) => Object.keys(env)),
  ]);
  const fromEnvironment = Object.entries(process.env).flatMap(([name, value = '']) =>
    names.has(name) ? [[name, value] as const] : [],
  );
  const nodeVariables = topology.nodes.flatMap(({ env }) => Object.entries(env));
  // The other values of a lab file are commands and settings.
  const fromFiles = files.flatMap(([path, content]) =>
    labFiles.includes(toRealPath(path))
      ? nodeVariables.filter(([, value]) => content.includes(value))
      : listAssignments(content),
  );
  return selectUsed(topology, unique(listPrivateValues([...fromEnvironment, ...fromFiles])).filter(mayHoldSecret));
}

/** A node gets the target of a symbolic link, and a tracked link can lead to a file that is not tracked. */
async function withoutUntrackedTargets(tracked: readonly string[]): Promise<readonly string[]> {
  const targets = tracked.map(toRealPath);
  const trackedTargets = new Set((await listTrackedFiles(targets.filter((target, i) => target !== tracked[i]))).files);
  return tracked.filter((path, i) => targets[i] === path || trackedTargets.has(targets[i]!));
}

function toRealPath(path: string): string {
  return readOrDefault('', () => realpathSync(path));
}

/**
 * Returns the absolute paths of the tracked files that are at or below the given paths, and whether Git has failed to
 * read a repository, such as one that another user owns.
 */
async function listTrackedFiles(
  paths: readonly string[],
): Promise<{ readonly files: readonly string[]; readonly isUnreadable: boolean }> {
  const files: string[] = [];
  let isUnreadable = false;
  for (const [root, own] of Map.groupBy(paths, findRepository)) {
    if (root === undefined) continue;
    const argv = ['git', '-C', root, '--literal-pathspecs', 'ls-files', '-z', '--', ...own];
    const output = await tryRun(argv, { timeout: 30_000, maxBuffer: Infinity });
    isUnreadable ||= output === undefined;
    for (const name of output?.split('\0') ?? []) if (name !== '') files.push(join(root, name));
  }
  return { files, isUnreadable };
}

function findRepository(path: string): string | undefined {
  if (path === dirname(path) || path === '') return undefined;
  return readOrDefault(false, () => exists(join(path, '.git'))) ? path : findRepository(dirname(path));
}
