import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { isIncomplete, type ReportedValue } from '../../../input/scenario/expression/incomplete-value.ts';
import type { SetSignal } from '../observations.ts';

/** A version of a router's neighbor table. See `NeighborTableListener`. */
export interface TableDelivery {
  readonly node: string;
  readonly isKnown: boolean;
  readonly isUnchanged: boolean;
}

interface DatedValue {
  readonly value: ReportedValue;
  readonly fromNs: number;
}

/** A daemon can answer a query before it runs the timers that expired in its freeze. They have run after this time. */
const CATCH_UP_NS = 1e9;

const isKnown = (value: ReportedValue): boolean => value !== null && !isIncomplete(value);

/**
 * Gives signals their values for the time in which a routing daemon was silent, once it has proved that its sessions
 * did not change. Until then the signals are unknown, because the daemon may never answer.
 */
export class SilenceFiller {
  readonly #set: SetSignal;
  readonly #latest = new Map<string, DatedValue>();
  /** For each signal that a silence has made unknown: its value before, and the start of the silence. */
  readonly #interrupted = new Map<string, DatedValue>();
  /** The last silence that was filled in each signal. */
  readonly #filled = new Map<string, TimeSpan>();
  readonly #silentNodes = new Set<string>();
  #delivery: TableDelivery | undefined;

  constructor(set: SetSignal) {
    this.#set = set;
  }

  /** Runs `publish`, which sets the signals that follow from one table. */
  deliver(delivery: TableDelivery, publish: () => void): void {
    if (!delivery.isKnown) this.#silentNodes.add(delivery.node);
    else if (this.#silentNodes.delete(delivery.node) && !delivery.isUnchanged) this.#interrupted.clear();
    this.#delivery = delivery;
    publish();
    this.#delivery = undefined;
  }

  /** Sets a signal. The caller must pass only changes. */
  readonly set: SetSignal = (path, value, atNs, sinceNs = atNs) => {
    if (this.#isLateReaction(path, value, sinceNs)) this.#retract(sinceNs, atNs);
    const [latest, interrupted] = [this.#latest.get(path), this.#interrupted.get(path)];
    const startsSilence = this.#delivery?.isKnown === false && !isKnown(value);
    const endsSilence = this.#delivery?.isUnchanged === true;
    const fromNs = endsSilence && interrupted?.value === value ? interrupted.fromNs : sinceNs;
    if (startsSilence) {
      // A silence is detected late. It cannot be filled if the signal has changed in the meantime.
      if (latest !== undefined && isKnown(latest.value) && latest.fromNs <= sinceNs) {
        this.#interrupted.set(path, { value: latest.value, fromNs: sinceNs });
      }
    } else if (endsSilence) {
      if (isKnown(value)) this.#interrupted.delete(path);
    } else if (interrupted !== undefined) {
      // Another router has changed a total. If it has dropped a session, the silent daemon may not have noticed yet.
      this.#interrupted.clear();
    }
    if (fromNs < sinceNs) this.#filled.set(path, { fromNs, toNs: sinceNs });
    this.#latest.set(path, { value, fromNs });
    this.#set(path, value, atNs, fromNs);
  };

  /** Returns whether a state changes just after its silence was filled. Numbers such as an age change all the time. */
  #isLateReaction(path: string, value: ReportedValue, sinceNs: number): boolean {
    const isState = typeof value === 'boolean' || typeof value === 'string';
    const isRecent = sinceNs < (this.#filled.get(path)?.toNs ?? -Infinity) + CATCH_UP_NS;
    return isState && isRecent && this.#delivery?.isUnchanged !== true;
  }

  /** Makes the silences that were filled just before `sinceNs` unknown again. Each signal keeps its latest value. */
  #retract(sinceNs: number, atNs: number): void {
    for (const [path, { fromNs, toNs }] of this.#filled) {
      const latest = this.#latest.get(path);
      if (latest === undefined || sinceNs >= toNs + CATCH_UP_NS) continue;
      this.#set(path, null, atNs, fromNs);
      this.#set(path, latest.value, atNs, Math.max(toNs, latest.fromNs));
    }
    this.#filled.clear();
  }
}
