import { createReadStream } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { createGunzip } from 'node:zlib';
import { SLOT_STATE, SLOT_BYTES, SLOT_COUNT, type GunzipSlots } from './gunzip-slots.ts';

const { path, states, bytes } = workerData as GunzipSlots;
let filledSlotCount = 0;

/**
 * Fills the next slot, after waiting until the reader has emptied it. This bounds memory use for a file of any size.
 */
function fillNextSlot(state: number, chunk: Uint8Array): void {
  const slot = filledSlotCount % SLOT_COUNT;
  filledSlotCount += 1;
  Atomics.wait(states, slot * 2, SLOT_STATE.full);
  bytes.set(chunk, slot * SLOT_BYTES);
  states[slot * 2 + 1] = chunk.length;
  Atomics.store(states, slot * 2, state);
  Atomics.notify(states, slot * 2);
}

function reportError({ message, code }: NodeJS.ErrnoException): void {
  fillNextSlot(SLOT_STATE.failed, Buffer.from(JSON.stringify({ message, code })));
}

const gunzip = createGunzip({ chunkSize: SLOT_BYTES });
// An async iterator would drop the data that arrived just before an error.
gunzip.on('data', (chunk: Uint8Array) => fillNextSlot(SLOT_STATE.full, chunk));
gunzip.on('end', () => fillNextSlot(SLOT_STATE.ended, new Uint8Array()));
gunzip.on('error', reportError);
createReadStream(path).on('error', reportError).pipe(gunzip);
