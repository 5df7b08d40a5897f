import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { formatCount } from '../../../base/text/format.ts';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { describeUnfinishedCommand } from '../../runner/unfinished-command.ts';
import { readShardFile, type ShardFile } from './shard-file.ts';
import { formatShard } from './shard.ts';
import { summarizeError } from '../../../base/errors/format-error.ts';

export interface FoundShard extends ShardFile {
  readonly path: string;
  /** The parent of the shard's run directories. */
  readonly directory: string;
}

/** The value of `--batch-id` that selects shards without an ID. */
export const NO_BATCH_ID = 'none';

const SEARCH_DEPTH = 6;

/**
 * Reads the shard files at or below the given paths. There is at least one, and all belong to the same batch.
 * @param batchId the ID of the current CI run, which every shard must have
 * @throws ChaosError 'not-found' | 'invalid' | 'usage'
 */
export function findShards(
  paths: readonly string[],
  batchId: string | undefined,
): readonly [FoundShard, ...FoundShard[]] {
  const files = new Map(paths.flatMap(listShardFiles).map((path) => [realpathSync(path), path]));
  const shards = new Map<number, FoundShard>();
  let first: FoundShard | undefined;
  for (const path of files.values()) {
    const found = { ...readShardFile(path), path, directory: dirname(path) };
    if (batchId !== undefined && (found.batch.id ?? NO_BATCH_ID) !== batchId) {
      const ids = `its batch ID is ${found.batch.id ?? 'empty'}, not ${batchId}`;
      throw new ChaosError('usage', `${path} is not from this CI run: ${ids}`, {
        hint: 'check that every shard job has run; if the shards were given --batch-id, give chaos merge the same ID',
      });
    }
    first ??= found;
    const problem = describeDifference(first, found);
    if (problem !== undefined) {
      throw new ChaosError('usage', `${first.path} and ${path} belong to different batches: ${problem}`, {
        hint: getDifferenceHint([first, found]),
      });
    }
    const twin = shards.get(found.shard.number);
    if (twin !== undefined) {
      throw new ChaosError('usage', `shard ${formatShard(found.shard)} occurs twice: ${twin.path} and ${path}`, {
        hint: 'name only the directories of one batch',
      });
    }
    // The list of all runs is large, and is the same in every file.
    shards.set(found.shard.number, { ...found, batch: { ...found.batch, runs: first.batch.runs } });
  }
  if (first !== undefined) return [...shards.values()] as [FoundShard, ...FoundShard[]];
  throw new ChaosError('not-found', `there are no shards in ${paths.join(', ')}`, {
    hint: 'chaos run --shard 3/8 writes shard-3-of-8.json next to its run directories; keep that file with them, and extract zip or tar files first',
  });
}

/**
 * Rejects a shard that a later command was to replace, but did not.
 * @param root the directory of the merge, which has a marker of its own
 */
export function checkShardCommands(shards: readonly FoundShard[], root: string): void {
  for (const { path, directory, results } of shards) {
    const problem = results === null || resolve(directory) === root ? undefined : describeUnfinishedCommand(directory);
    if (problem !== undefined) throw new ChaosError('usage', `${path} is outdated: ${problem}`);
  }
}

/**
 * Returns the widest paths and tags of the shards, or undefined if the gate must expect all scenarios. Without the
 * scenario files, it could not tell an unselected scenario from a deleted one that `*.yml` no longer matches.
 */
export function findSelection(shards: readonly [FoundShard, ...FoundShard[]]): ShardFile['batch']['selection'] {
  const selections = shards.flatMap(({ batch }) => batch.selection ?? []);
  const files = unique(shards[0].batch.runs.map(({ file }) => file));
  if (selections.length < shards.length || !files.every((file) => existsSync(file))) return undefined;
  return {
    file: unique(selections.flatMap(({ file }) => file)),
    tag: selections[0]!.tag.filter((name) => selections.every(({ tag }) => tag.includes(name))),
  };
}

function listShardFiles(path: string): readonly string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  if (!stats.isDirectory()) return [path];
  // A run directory can contain copies of any files under lab/.
  const ignore = ['**/node_modules/**', '**/lab/[0-9]*/**'];
  const names = globSync('**/shard-*-of-*.json', { cwd: path, deep: SEARCH_DEPTH, ignore });
  return names.sort().map((name) => join(path, name));
}

function getDifferenceHint(shards: readonly FoundShard[]): string {
  for (const { shard, rejected } of shards) {
    const [first] = rejected;
    if (first !== undefined)
      return `shard ${formatShard(shard)} could not read ${first.file}: ${summarizeError(first.error)}`;
  }
  return 'every shard needs the same command and the same build of chaos; delete a shard file that is left over from an earlier batch';
}

function describeDifference(a: ShardFile, b: ShardFile): string | undefined {
  if (a.shard.count !== b.shard.count)
    return `one has ${formatCount(a.shard.count, 'shard')}, and the other ${b.shard.count}`;
  if (a.batch.id !== b.batch.id) return `their batch IDs are ${a.batch.id ?? 'empty'} and ${b.batch.id ?? 'empty'}`;
  if (a.batch.build !== b.batch.build) return `the builds of chaos are ${a.batch.build} and ${b.batch.build}`;
  const option = findOnlyInOne(a.batch.options, b.batch.options);
  if (option !== undefined) return `only one has the option ${option}`;
  const [namesA, namesB] = [a.batch.runs.map(({ name }) => name), b.batch.runs.map(({ name }) => name)];
  const name = findOnlyInOne(namesA, namesB);
  if (name !== undefined) return `only one has the run ${name}`;
  return namesA.every((each, index) => each === namesB[index]) ? undefined : 'their runs are in a different order';
}

function findOnlyInOne(a: readonly string[], b: readonly string[]): string | undefined {
  const [inA, inB] = [new Set(a), new Set(b)];
  return b.find((item) => !inA.has(item)) ?? a.find((item) => !inB.has(item));
}
