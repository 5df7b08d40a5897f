import { readFileSync, statSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { ChaosError } from '../errors.ts';
import { newSlots, SLOT, SLOT_BYTES, SLOTS } from './gunzip-slots.ts';
import { startWorker } from './start-worker.ts';

/** What was compressed is not whole: cut off, changed, or no such file. What came before the damage has been given. */
export class GzipDamage extends Error {}

/** A disk that sleeps, a machine with too much to do; not a thread that died without a word. */
const LONGEST_WAIT_MS = 300_000;

/** So much text may come of few bytes. Beyond it, more than this times the file is no log of anybody's. */
const ALWAYS_TAKEN_BYTES = 256 * 1024 * 1024;
const MOST_TIMES = 200;

/** Files up to here are read at once: a thread takes longer to start. */
const AT_ONCE = { fileBytes: 4 * 1024 * 1024, textBytes: 64 * 1024 * 1024 } as const;

/**
 * The content of a gzip file piece by piece, by bounded memory, for who cannot wait for a promise: Node has streams for that, and
 * functions that want all of it at once. A piece holds until the next one is asked for.
 * @throws GzipDamage, and what the file system says
 */
export function* gunzipPieces(path: string): Generator<Buffer, undefined> {
  const { size } = statSync(path);
  const whole = size > AT_ONCE.fileBytes ? undefined : gunzipAtOnce(path);
  if (whole !== undefined) {
    yield whole;
    return undefined;
  }
  const most = Math.max(ALWAYS_TAKEN_BYTES, size * MOST_TIMES);
  const slots = newSlots(path);
  const { states, bytes } = slots;
  const worker = startWorker('./gunzip-worker', import.meta.url, { workerData: slots });
  // who reads decides how long the process lasts
  worker.unref();
  try {
    let given = 0;
    for (let slot = 0; ; slot = (slot + 1) % SLOTS) {
      if (Atomics.wait(states, slot * 2, SLOT.empty, LONGEST_WAIT_MS) === 'timed-out') {
        throw new ChaosError('cannot-run-here', `reading ${path} timed out: no data for 5 minutes`);
      }
      const state = Atomics.load(states, slot * 2);
      const start = slot * SLOT_BYTES;
      const piece = Buffer.from(bytes.buffer, start, states[slot * 2 + 1]);
      if (state === SLOT.ended) return undefined;
      if (state === SLOT.failed) throw errorOf(piece, path);
      given += piece.length;
      if (given > most) {
        throw new GzipDamage(
          `it would expand to more than ${String(MOST_TIMES)} times its compressed size`,
        );
      }
      yield piece;
      Atomics.store(states, slot * 2, SLOT.empty);
      Atomics.notify(states, slot * 2);
    }
  } finally {
    void worker.terminate();
  }
}

/** undefined: it is damaged, and only a stream gives what comes before that, or there is too much of it */
function gunzipAtOnce(path: string): Buffer | undefined {
  const bytes = readFileSync(path);
  try {
    return gunzipSync(bytes, { maxOutputLength: AT_ONCE.textBytes });
  } catch {
    return undefined;
  }
}

function errorOf(said: Buffer, path: string): Error {
  const { message, code = '' } = JSON.parse(said.toString()) as { message: string; code?: string };
  // of zlib, as opposed to those of the file system
  if (code.startsWith('Z_')) return new GzipDamage(message);
  return Object.assign(new Error(message), { code, path });
}
