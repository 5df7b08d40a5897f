// The data that submitters and workers exchange through Redis. BullMQ holds the jobs. The other keys expire by
// themselves, so a killed submitter leaves nothing behind. Each build has its own BullMQ queue, so jobs and results need
// no format version.
import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import type { BatchRequest, RequestFile } from '../batch/request.ts';
import { keepSchema, requestFileSchema, runRequestSchema } from '../batch/request-schema.ts';
import { lockedPackagesSchema } from '../../lab/image/locks/lab-lock.ts';
import { reportSchema } from '../../results/report/report.schema.ts';
import type { ClientContext } from '../runner/caller.ts';
import { serializedErrorSchema } from '../runner/serialized-error.ts';
import type { Report } from '../../results/report/report.ts';

const MEGABYTE = 2 ** 20;

export const QUEUE_LIMITS = {
  /** A job in JSON, without its mounted files. */
  jobBytes: 16 * MEGABYTE,
  /** All mounted files of a job. */
  fileBytes: 64 * MEGABYTE,
  /** The number of mounted files, directories and links of a job. */
  fileCount: 20_000,
  /** The directory of a job on the worker, and its copy on the submitter. */
  directoryBytes: 4096 * MEGABYTE,
  /** A compressed run directory. */
  archiveBytes: 256 * MEGABYTE,
} as const;

export function formatMegabytes(bytes: number): string {
  return `${Math.ceil(bytes / MEGABYTE)} MB`;
}

export const KEY_PREFIX = 'chaos';
/** Files and results expire after this time, unless they are renewed or fetched. */
export const DATA_LIFETIME_MS = 600_000;

export const queueName = (buildId: string): string => `runs-${buildId}`;

/** The keys of one batch. */
export function batchKeys(batch: string): {
  readonly results: string;
  /** Exists when the submitter needs no more results, so that workers can stop its runs. */
  readonly ended: string;
  readonly file: (digest: string) => string;
  readonly archive: (id: string) => string;
} {
  const prefix = `${KEY_PREFIX}:batch:${batch}`;
  return {
    results: `${prefix}:results`,
    ended: `${prefix}:ended`,
    file: (digest) => `${prefix}:file:${digest}`,
    archive: (id) => `${prefix}:run:${id}`,
  };
}

export const idSchema = z.string().regex(/^[\da-f]{16}$/u);

/** The part of a job that says where its result goes. */
export const jobAddressSchema = z.object({
  batch: idSchema,
  /** Identifies the run within its batch. It stays the same if the job is added again. */
  task: z.int().min(0),
  /** The IDs of the workers that must leave this job to others. */
  excluded: z.array(idSchema),
});
export type JobAddress = Stored<typeof jobAddressSchema>;

export interface JobContent extends Pick<BatchRequest, 'label' | 'run' | 'keep'> {
  readonly client: Omit<ClientContext, 'links'>;
  readonly files: readonly Omit<RequestFile, 'path'>[];
}

export type QueueJob = JobAddress & JobContent;

export const jobSchema = z.strictObject({
  ...jobAddressSchema.shape,
  label: z.string(),
  run: runRequestSchema,
  client: z.strictObject({
    git: z.strictObject({ head: z.string(), dirty: z.boolean() }).nullable(),
    kernels: z.array(z.string().regex(/^[\w.+-]+$/u)),
    packages: lockedPackagesSchema,
  }),
  files: z.array(requestFileSchema).max(QUEUE_LIMITS.fileCount),
  keep: keepSchema,
});

export const jobResultSchema = z.strictObject({
  task: z.int(),
  worker: z.strictObject({ id: idSchema, name: z.string() }),
  outcome: z.discriminatedUnion('type', [
    z.strictObject({
      type: z.literal('finished'),
      // Only a worker with the same build takes a job, so its report has all current fields.
      report: reportSchema.required({ claims: true }) as z.ZodType<Report>,
      /** True if the engine had an internal error. */
      isBug: z.boolean(),
      /** Why the run directory was not sent, although the job asked for it. */
      archiveProblem: z.string().optional(),
    }),
    // A 'declined' job may succeed on another worker. A 'rejected' job would fail everywhere.
    z.strictObject({ type: z.enum(['declined', 'rejected']), error: serializedErrorSchema }),
  ]),
  /** The ID under which the run directory is stored, if it was sent. */
  archive: idSchema.optional(),
});
export type JobResult = Readonly<z.output<typeof jobResultSchema>>;
export type JobOutcome = JobResult['outcome'];
export type FinishedJob = Extract<JobOutcome, { type: 'finished' }>;

export function createId(): string {
  return randomBytes(8).toString('hex');
}
