import { readFileSync, statSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { ChaosError } from '../../errors/chaos-error.ts';
import { createGunzipSlots, SLOT_STATE, SLOT_BYTES, SLOT_COUNT } from './gunzip-slots.ts';
import { startWorker } from '../process/start-worker.ts';

/** What was compressed is not whole: cut off, changed, or no such file. What came before the damage has been given. */
export class CorruptGzipError extends Error {}

/** A disk that sleeps, a machine with too much to do; not a thread that died without a word. */
const WORKER_TIMEOUT_MS = 300_000;

/** So much text may come of few bytes. Beyond it, more than this times the file is no log of anybody's. */
const ALWAYS_ALLOWED_BYTES = 256 * 1024 * 1024;
const MAX_EXPANSION_RATIO = 200;

/** Files up to here are read at once: a thread takes longer to start. */
const IN_MEMORY_LIMITS = { fileBytes: 4 * 1024 * 1024, textBytes: 64 * 1024 * 1024 } as const;

/**
 * The content of a gzip file piece by piece, by bounded memory, for who cannot wait for a promise: Node has streams for that, and
 * functions that want all of it at once. A piece holds until the next one is asked for.
 * @throws GzipDamage, and what the file system says
 */
export function* gunzipChunks(path: string): Generator<Buffer, undefined> {
  const { size } = statSync(path);
  const whole = size > IN_MEMORY_LIMITS.fileBytes ? undefined : gunzipInMemory(path);
  if (whole !== undefined) {
    yield whole;
    return undefined;
  }
  const maxBytes = Math.max(ALWAYS_ALLOWED_BYTES, size * MAX_EXPANSION_RATIO);
  const slots = createGunzipSlots(path);
  const { states, bytes } = slots;
  const worker = startWorker('./gunzip-worker', import.meta.url, { workerData: slots });
  // who reads decides how long the process lasts
  worker.unref();
  try {
    let totalBytes = 0;
    for (let slot = 0; ; slot = (slot + 1) % SLOT_COUNT) {
      if (Atomics.wait(states, slot * 2, SLOT_STATE.empty, WORKER_TIMEOUT_MS) === 'timed-out') {
        throw new ChaosError('cannot-run-here', `reading ${path} timed out: no data for 5 minutes`);
      }
      const state = Atomics.load(states, slot * 2);
      const start = slot * SLOT_BYTES;
      const chunk = Buffer.from(bytes.buffer, start, states[slot * 2 + 1]);
      if (state === SLOT_STATE.ended) return undefined;
      if (state === SLOT_STATE.failed) throw decodeWorkerError(chunk, path);
      totalBytes += chunk.length;
      if (totalBytes > maxBytes) {
        throw new CorruptGzipError(
          `it would expand to more than ${String(MAX_EXPANSION_RATIO)} times its compressed size`,
        );
      }
      yield chunk;
      Atomics.store(states, slot * 2, SLOT_STATE.empty);
      Atomics.notify(states, slot * 2);
    }
  } finally {
    void worker.terminate();
  }
}

/** undefined: it is damaged, and only a stream gives what comes before that, or there is too much of it */
function gunzipInMemory(path: string): Buffer | undefined {
  const bytes = readFileSync(path);
  try {
    return gunzipSync(bytes, { maxOutputLength: IN_MEMORY_LIMITS.textBytes });
  } catch {
    return undefined;
  }
}

function decodeWorkerError(payload: Buffer, path: string): Error {
  const { message, code = '' } = JSON.parse(payload.toString()) as {
    message: string;
    code?: string;
  };
  // of zlib, as opposed to those of the file system
  if (code.startsWith('Z_')) return new CorruptGzipError(message);
  return Object.assign(new Error(message), { code, path });
}
