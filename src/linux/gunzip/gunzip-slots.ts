/** What the thread that decompresses a file and the one that reads it have in common: slots, filled and emptied in turn. */
export interface GunzipSlots {
  readonly path: string;
  /** of each slot one of `SLOT`, and how many of its bytes count */
  readonly states: Int32Array;
  readonly bytes: Uint8Array;
}

export const SLOT_COUNT = 4;
export const SLOT_BYTES = 1024 * 1024;

/** `failed`: the bytes are JSON of the error's message and code */
export const SLOT_STATE = { empty: 0, full: 1, ended: 2, failed: 3 } as const;

export function createGunzipSlots(path: string): GunzipSlots {
  return {
    path,
    states: new Int32Array(new SharedArrayBuffer(SLOT_COUNT * 2 * Int32Array.BYTES_PER_ELEMENT)),
    bytes: new Uint8Array(new SharedArrayBuffer(SLOT_COUNT * SLOT_BYTES)),
  };
}
