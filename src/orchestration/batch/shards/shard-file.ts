import { join } from 'node:path';
import { z } from 'zod';
import { fileNameSchema, validate } from '../request-schema.ts';
import type { Stored } from '../../../base/collections/stored.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { makeDirectory } from '../../../base/linux/fs/make-directory.ts';
import { readTextFile } from '../../../base/linux/fs/text-file.ts';
import { serializedErrorSchema, type SerializedError } from '../../runner/serialized-error.ts';
import type { BatchResults, RunOutcome } from '../decision/outcomes.ts';
import { getShardNumber, MAX_SHARDS, type Shard } from './shard.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

const SCHEMA = 'chaos.shard/1';
const MAX_FILE_BYTES = 256 * 2 ** 20;

const text = z.string();

/** The record that a shard leaves next to its run directories, for `chaos merge`. */
const fileSchema = z.object({
  schema: z.literal(SCHEMA),
  shard: z
    .object({ number: z.int().min(1), count: z.int().max(MAX_SHARDS) })
    .refine(({ number, count }) => number <= count, 'the number is larger than the count'),
  /** The same in all shards of a batch. */
  batch: z.object({
    /** Tells the batch from an earlier one with the same command. Null if neither the user nor the CI system gave one. */
    id: text.nullable(),
    build: text,
    /** The options that change the runs, and are not part of their names. */
    options: z.array(text),
    /** The FILE arguments and `--tag` options, for the gate. Shards can spell them differently. Absent in older files. */
    selection: z.object({ file: z.array(text), tag: z.array(text) }).optional(),
    /** The runs of all shards, so that the runs of a missing shard can be named. */
    runs: z.array(
      z.object({
        name: fileNameSchema,
        label: text,
        scenario: fileNameSchema,
        file: text,
        seed: z.int(),
        variant: z.array(text),
      }),
    ),
  }),
  startedAt: z.iso.datetime(),
  /** The scenarios whose runs could not even be listed. */
  rejected: z.array(z.object({ scenario: text, file: text, error: serializedErrorSchema })),
  /** Null until the shard has ended. */
  results: z
    .array(
      z.discriminatedUnion('type', [
        z.object({
          name: text,
          type: z.literal('finished'),
          /** These identify the run that belongs to the result, because its directory could hold another one by now. */
          startedAt: text,
          digest: text,
          isBug: z.boolean(),
          problem: text.optional(),
          mismatch: text.optional(),
          reuseNote: text.optional(),
        }),
        z.object({ name: text, type: z.enum(['rejected', 'lost', 'cancelled']), error: serializedErrorSchema }),
      ]),
    )
    .nullable(),
});
export type ShardFile = Stored<typeof fileSchema>;
export type ShardedBatch = ShardFile['batch'];
export type ShardResult = NonNullable<ShardFile['results']>[number];

export function getShardFilePath(directory: string, { number, count }: Shard): string {
  return join(directory, `shard-${number}-of-${count}.json`);
}

/** @param results undefined at the start, so that a shard that is killed counts as unfinished */
export function writeShardFile(
  directory: string,
  header: Pick<ShardFile, 'shard' | 'batch' | 'startedAt'>,
  results?: BatchResults,
): void {
  const { shard, batch } = header;
  const { outcomes = [], rejected = [] } = results ?? {};
  // A scenario may be rejected in only one shard, so the rejection is recorded for each of its runs in this shard.
  const errors = new Map(rejected.map(({ file, error }) => [file, withoutStack(error)]));
  const rejectedRuns = batch.runs.flatMap(({ name, file }, index): ShardResult[] => {
    const error = getShardNumber(index, shard.count) === shard.number ? errors.get(file) : undefined;
    return error === undefined ? [] : [{ name, type: 'rejected', error }];
  });
  const listedFiles = new Set(batch.runs.map(({ file }) => file));
  const file: ShardFile = {
    schema: SCHEMA,
    ...header,
    rejected: rejected
      .filter((rejection) => !listedFiles.has(rejection.file))
      .map((rejection) => ({ ...rejection, error: withoutStack(rejection.error) })),
    results: results === undefined ? null : [...outcomes.map(toShardResult), ...rejectedRuns],
  };
  makeDirectory(directory);
  replaceFile(getShardFilePath(directory, header.shard), `${JSON.stringify(file)}\n`);
}

/** @throws ChaosError 'invalid' | 'not-found' */
export function readShardFile(path: string): ShardFile {
  const content = tryParseJson(readTextFile(path, { maxBytes: MAX_FILE_BYTES }));
  if (content === undefined) throw new ChaosError('invalid', `${path} is not valid JSON; it may be truncated`);
  return validate(fileSchema, content, `shard file ${path}`);
}

function toShardResult(outcome: RunOutcome): ShardResult {
  const { name } = outcome.run;
  if (outcome.type !== 'finished') return { name, type: outcome.type, error: withoutStack(outcome.error) };
  const { type, isBug, problem, mismatch, reuseNote } = outcome;
  const { run, digest } = outcome.readReport();
  return { name, type, startedAt: run.startedAt, digest, isBug, problem, mismatch, reuseNote };
}

function withoutStack(error: SerializedError): SerializedError {
  return { ...error, stack: undefined };
}
