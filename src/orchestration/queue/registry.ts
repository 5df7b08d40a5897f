import type { Redis } from 'ioredis';
import { z } from 'zod';
import { tryParseJson } from '../../base/collections/try-parse-json.ts';
import { execute } from './connection.ts';
import { DATA_LIFETIME_MS, idSchema, KEY_PREFIX } from './protocol.ts';

// Programs of different builds read these records, so fields may only be added.
const member = { id: idSchema, name: z.string(), version: z.string(), build: z.string() };

const workerSchema = z.object({
  ...member,
  /** The number of parallel runs. */
  jobs: z.int().min(0),
  /** The labels of the runs in progress. */
  running: z.array(z.string()),
  finished: z.int(),
  /** True while the worker finishes its last runs. */
  isStopping: z.boolean(),
});

const batchSchema = z.object({
  ...member,
  /** The number of runs, or null if the submitter does not know it in advance. */
  total: z.int().nullable(),
  done: z.int(),
  notPassed: z.int(),
  elapsedMs: z.number(),
  runsPerHour: z.number().nullable(),
  remainingMs: z.number().nullable(),
});

export type WorkerRecord = z.output<typeof workerSchema>;
export type BatchRecord = z.output<typeof batchSchema>;

/** A list of the workers or the batches that are alive. A record disappears unless its owner renews it. */
class Registry<Member extends { readonly id: string; readonly name: string }> {
  readonly #index: string;
  readonly #schema: z.ZodType<Member>;

  constructor(name: string, schema: z.ZodType<Member>) {
    this.#index = `${KEY_PREFIX}:${name}`;
    this.#schema = schema;
  }

  async announce(redis: Redis, record: Member, lifetimeMs: number): Promise<void> {
    await execute(
      redis
        .pipeline()
        .set(this.#getKey(record.id), JSON.stringify(record), 'PX', Math.ceil(lifetimeMs))
        .sadd(this.#index, record.id)
        .pexpire(this.#index, DATA_LIFETIME_MS),
    );
  }

  async remove(redis: Redis, id: string): Promise<void> {
    await execute(redis.pipeline().del(this.#getKey(id)).srem(this.#index, id));
  }

  async has(redis: Redis, id: string): Promise<boolean> {
    return (await redis.exists(this.#getKey(id))) === 1;
  }

  /** Returns the records, sorted by name. */
  async list(redis: Redis): Promise<readonly Member[]> {
    const ids = await redis.smembers(this.#index);
    const texts = ids.length === 0 ? [] : await redis.mget(ids.map((id) => this.#getKey(id)));
    const expired = ids.filter((_, index) => texts[index] === null);
    if (expired.length > 0) await redis.srem(this.#index, expired);
    return texts
      .flatMap((text) => this.#schema.safeParse(tryParseJson(text ?? '')).data ?? [])
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }

  #getKey(id: string): string {
    return `${this.#index}:${id}`;
  }
}

export const workerRegistry = new Registry('workers', workerSchema);
export const batchRegistry = new Registry('batches', batchSchema);

export function formatBuild({ version, build }: Pick<WorkerRecord, 'version' | 'build'>): string {
  return `${version} (${build})`;
}
