import { Agent, request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { z } from 'zod';
import { tryParseJson } from '../../base/collections/try-parse-json.ts';
import type { DatabaseAdapter, DatabaseSession, StoredRecord } from './database.ts';

/**
 * The gRPC codes that mean that etcd did not apply a request. With other codes, the outcome is uncertain. After
 * UNAVAILABLE (14), the write may still be applied. A write that fills the quota is stored, but returns
 * RESOURCE_EXHAUSTED (8).
 */
const NOT_APPLIED_CODES: Readonly<Record<number, string>> = {
  3: 'INVALID_ARGUMENT',
  5: 'NOT_FOUND',
  7: 'PERMISSION_DENIED',
  9: 'FAILED_PRECONDITION',
  12: 'UNIMPLEMENTED',
  16: 'UNAUTHENTICATED',
};

export class EtcdError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * These schemas follow the gateway's JSON encoding of rpc.proto: bytes are base64, 64-bit numbers are strings, and
 * empty fields are omitted.
 */
const revisionSchema = z.string().regex(/^\d+$/).transform(Number);
const putResponseSchema = z.object({ header: z.object({ revision: revisionSchema }) });
const rangeResponseSchema = z.object({
  kvs: z
    .array(
      z.object({ key: z.string(), value: z.string().default(''), version: z.string(), mod_revision: revisionSchema }),
    )
    .default([]),
});
const errorResponseSchema = z.object({ code: z.int(), message: z.string().default('') });

/** The etcd client of the `ledger` probe. It uses the JSON gateway of the v3 API. */
export const etcdAdapter: DatabaseAdapter = {
  open: (socket, ledger) => Promise.resolve(new EtcdSession(socket, ledger)),
  classifyError(error) {
    if (!(error instanceof EtcdError)) return undefined;
    const codeName = NOT_APPLIED_CODES[error.code];
    return codeName === undefined
      ? { told: 'unknown', problem: `gRPC ${error.code}` }
      : { told: 'failed', problem: codeName };
  },
};

/** Stores each record under a separate key. The key's etcd version shows how many times the record was written. */
class EtcdSession implements DatabaseSession {
  readonly #agent: Agent = new Agent({ keepAlive: true, maxSockets: 1 });
  readonly #prefix: string;
  #lastRevision = 0;

  constructor(socket: Socket, ledger: string) {
    this.#prefix = `chaos/${ledger}`;
    this.#agent.createConnection = () => socket;
  }

  async append({ client, record }: StoredRecord): Promise<void> {
    await this.#put(`${this.#prefix}/records/${client}/${record}`, String(record));
  }

  async write(register: string, value: string): Promise<void> {
    const response = await this.#put(`${this.#prefix}/registers/${register}`, value);
    // The store's revision after a put is the `mod_revision` of the key.
    this.#lastRevision = putResponseSchema.parse(response).header.revision;
  }

  async read(register: string): Promise<string | null> {
    const key = toBase64(`${this.#prefix}/registers/${register}`);
    const { kvs } = rangeResponseSchema.parse(await this.#post('range', { key }));
    const [found] = kvs;
    this.#lastRevision = found?.mod_revision ?? 0;
    return found === undefined ? null : fromBase64(found.value);
  }

  getLastRevision(): number {
    return this.#lastRevision;
  }

  /** `serializable` reads this member's local data, without contacting the other members. */
  async records(): Promise<readonly StoredRecord[]> {
    const prefix = `${this.#prefix}/records/`;
    const { kvs } = rangeResponseSchema.parse(
      await this.#post('range', {
        ...getKeyRange(`${this.#prefix}/records`),
        serializable: true,
        keys_only: true,
        sort_order: 'ASCEND',
        sort_target: 'CREATE',
      }),
    );
    return kvs.flatMap(({ key, version }) => {
      const [client = '', record] = fromBase64(key).slice(prefix.length).split('/');
      return Array.from({ length: Number(version) }, () => ({ client, record: Number(record) }));
    });
  }

  async removeData(): Promise<void> {
    await this.#post('deleterange', getKeyRange(this.#prefix));
  }

  close(): void {
    this.#agent.destroy();
  }

  #put(key: string, value: string): Promise<unknown> {
    return this.#post('put', { key: toBase64(key), value: toBase64(value) });
  }

  #post(method: string, body: object): Promise<unknown> {
    const text = JSON.stringify(body);
    return new Promise((resolve, reject) => {
      const httpRequest = request({
        agent: this.#agent,
        method: 'POST',
        path: `/v3/kv/${method}`,
        headers: { host: 'etcd', 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) },
      });
      httpRequest.once('error', reject);
      httpRequest.once('response', (response) => {
        readResponse(response).then(resolve, reject);
      });
      httpRequest.end(text);
    });
  }
}

/** Returns the range of all keys that start with `parent/`. It ends at `parent0`, because '0' follows '/' in ASCII. */
function getKeyRange(parent: string): { readonly key: string; readonly range_end: string } {
  return { key: toBase64(`${parent}/`), range_end: toBase64(`${parent}0`) };
}

async function readResponse(response: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  for await (const chunk of response as AsyncIterable<Buffer>) chunks.push(chunk);
  const text = Buffer.concat(chunks).toString('utf8');
  if (response.statusCode === 200) return JSON.parse(text) as unknown;
  const errorBody = errorResponseSchema.safeParse(tryParseJson(text));
  // Without an etcd error code, the response came from a proxy or another intermediary.
  if (!errorBody.success) throw new Error(`HTTP ${String(response.statusCode)}`);
  throw new EtcdError(errorBody.data.code, errorBody.data.message);
}

function toBase64(text: string): string {
  return Buffer.from(text).toString('base64');
}

function fromBase64(encoded: string): string {
  return Buffer.from(encoded, 'base64').toString('utf8');
}
