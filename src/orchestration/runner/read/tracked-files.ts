import { realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { exists, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { tryRun } from '../../../base/linux/process/try-run.ts';
import { addSecrets } from '../../../experiment/secrets/find-in-data.ts';
import { listAssignments, listPrivateValues } from '../../../experiment/secrets/private-values.ts';
import { planCopies } from '../../../model/topology/plan-copies.ts';
import type { Topology } from '../../../model/topology/topology.ts';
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
  const tracked = await withoutUntrackedTargets(
    await listTrackedFiles([...labFiles, ...sideFiles.keys().map(toRealPath), ...copies.map(({ from }) => from)]),
  );
  // Without Git, only its name shows that a file is kept apart from the lab.
  const privateTexts = [...sideFiles].flatMap(([path, text]) =>
    (tracked.length === 0 ? /\benv\b/u.test(basename(path)) : !tracked.includes(toRealPath(path))) ? text : [],
  );
  const topology = addSecrets(lab.topology, { privateValues: findPrivateVariables(lab, privateTexts) });
  if (tracked.length === 0) return { ...lab, topology };
  const copiesBySource = Map.groupBy(copies, ({ from }) => from);
  const listCopies = (file: string, source: string): readonly string[] => [
    ...(copiesBySource.get(source) ?? []).map(({ to }) => join(to, relative(source, file))),
    ...(source === dirname(source) ? [] : listCopies(file, dirname(source))),
  ];
  const trackedFiles: Topology['trackedFiles'] = {
    hasLabFile: labFiles.every((path) => tracked.includes(path)),
    copies: tracked.flatMap((file) => listCopies(file, file)),
  };
  return { ...lab, topology: { ...topology, trackedFiles } };
}

function findPrivateVariables(
  { text, variables = [], topology }: LoadedLab,
  files: readonly string[],
): readonly string[] {
  const names = new Set([
    ...(text.match(/\w+/gu) ?? []),
    ...variables,
    ...topology.nodes.flatMap(({ env }) => Object.keys(env)),
  ]);
  const fromEnvironment = Object.entries(process.env).flatMap(([name, value = '']) =>
    names.has(name) ? [[name, value] as const] : [],
  );
  return selectUsed(topology, listPrivateValues([...fromEnvironment, ...files.flatMap(listAssignments)]));
}

/** A node gets the target of a symbolic link, and a tracked link can lead to a file that is not tracked. */
async function withoutUntrackedTargets(tracked: readonly string[]): Promise<readonly string[]> {
  const targets = tracked.map(toRealPath);
  const trackedTargets = new Set(await listTrackedFiles(targets.filter((target, i) => target !== tracked[i])));
  return tracked.filter((path, i) => targets[i] === path || trackedTargets.has(targets[i]!));
}

function toRealPath(path: string): string {
  return readOrDefault('', () => realpathSync(path));
}

/** Returns the absolute paths of the tracked files that are at or below the given paths. */
async function listTrackedFiles(paths: readonly string[]): Promise<readonly string[]> {
  const lists = [...Map.groupBy(paths, findRepository)].map(async ([root, own]) => {
    if (root === undefined) return [];
    const argv = ['git', '-C', root, '--literal-pathspecs', 'ls-files', '-z', '--', ...own];
    const output = (await tryRun(argv, { timeout: 30_000, maxBuffer: Infinity })) ?? '';
    return output.split('\0').flatMap((name) => (name === '' ? [] : join(root, name)));
  });
  return (await Promise.all(lists)).flat();
}

function findRepository(path: string): string | undefined {
  if (path === dirname(path) || path === '') return undefined;
  return readOrDefault(false, () => exists(join(path, '.git'))) ? path : findRepository(dirname(path));
}
