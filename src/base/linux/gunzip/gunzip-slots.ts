/** A ring of buffers that the decompressing thread shares with the reading thread. */
export interface GunzipSlots {
  readonly path: string;
  /** Two values per slot: its `SLOT_STATE` and the number of valid bytes. */
  readonly states: Int32Array;
  readonly bytes: Uint8Array;
}

export const SLOT_COUNT = 4;
export const SLOT_BYTES = 1024 * 1024;

/** A `failed` slot holds the error's message and code as JSON. */
export const SLOT_STATE = { empty: 0, full: 1, ended: 2, failed: 3 } as const;

export function createGunzipSlots(path: string): GunzipSlots {
  return {
    path,
    states: new Int32Array(new SharedArrayBuffer(SLOT_COUNT * 2 * Int32Array.BYTES_PER_ELEMENT)),
    bytes: new Uint8Array(new SharedArrayBuffer(SLOT_COUNT * SLOT_BYTES)),
  };
}
