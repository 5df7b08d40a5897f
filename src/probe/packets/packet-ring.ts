export const PACKET_STATE = {
  /** The packet has not been sent yet, or has been dropped from the ring. */
  none: 0,
  pending: 1,
  received: 2,
  lost: 3,
  /** The packet counted as lost, but arrived later. */
  late: 4,
  /** The probe could not send the packet or could not evaluate the response. */
  unknown: 5,
} as const;

export type PacketState = (typeof PACKET_STATE)[keyof typeof PACKET_STATE];

const INITIAL_CAPACITY = 1024;

/** A growable ring buffer of consecutive packets, indexed by sequence number. */
export class PacketRing {
  #sentNs: Float64Array = new Float64Array(INITIAL_CAPACITY);
  #delayNs: Float64Array = new Float64Array(INITIAL_CAPACITY);
  #states: Uint8Array = new Uint8Array(INITIAL_CAPACITY);
  #first = 0;
  #end = 0;

  /** The oldest sequence number in the ring. */
  get first(): number {
    return this.#first;
  }

  /** The next sequence number. */
  get end(): number {
    return this.#end;
  }

  push(sentNs: number): void {
    if (this.#end - this.#first === this.#states.length) this.#grow();
    const index = this.#end % this.#states.length;
    this.#sentNs[index] = sentNs;
    this.#states[index] = PACKET_STATE.pending;
    this.#end += 1;
  }

  dropFirst(): void {
    this.#first += 1;
  }

  getState(sequence: number): PacketState {
    if (sequence < this.#first || sequence >= this.#end) return PACKET_STATE.none;
    return this.#states[sequence % this.#states.length] as PacketState;
  }

  setState(sequence: number, state: PacketState): void {
    if (sequence < this.#first || sequence >= this.#end) return;
    this.#states[sequence % this.#states.length] = state;
  }

  getSentNs(sequence: number): number {
    return this.#sentNs[sequence % this.#sentNs.length] ?? 0;
  }

  setReceived(sequence: number, delayNs: number): void {
    this.setState(sequence, PACKET_STATE.received);
    this.#delayNs[sequence % this.#delayNs.length] = delayNs;
  }

  /** Valid for received packets only. */
  getDelayNs(sequence: number): number {
    return this.#delayNs[sequence % this.#delayNs.length] ?? 0;
  }

  #grow(): void {
    const capacity = this.#states.length * 2;
    const sentNs = new Float64Array(capacity);
    const delayNs = new Float64Array(capacity);
    const states = new Uint8Array(capacity);
    for (let sequence = this.#first; sequence < this.#end; sequence += 1) {
      sentNs[sequence % capacity] = this.getSentNs(sequence);
      delayNs[sequence % capacity] = this.getDelayNs(sequence);
      states[sequence % capacity] = this.getState(sequence);
    }
    this.#sentNs = sentNs;
    this.#delayNs = delayNs;
    this.#states = states;
  }
}
