import { isDeepStrictEqual } from 'node:util';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { addQdisc, changeQdisc, type QdiscLocation } from '../../../base/linux/rtnetlink/qdisc.ts';
import { NEUTRAL_NETEM, type NetemSettings } from '../../../model/desired-state/direction-state.ts';
import { encodeNetemOptions, NETEM_LIMIT_PACKETS, NEUTRAL_NETEM_OPTIONS } from './netem-options.ts';

/**
 * One netem qdisc. It is changed in place and never replaced, because replacing it would lose its queued frames.
 * When a fault ends, it is reset in two steps. First the delay is removed but order is preserved, so that new frames do
 * not overtake queued ones. When the queue is empty, it is reset completely and then needs no timer.
 */
export class NetemQdisc {
  readonly #getLocation: () => QdiscLocation;
  #desired: NetemSettings = NEUTRAL_NETEM;
  #limitPackets = NETEM_LIMIT_PACKETS;
  #keepsOrder = false;
  #options = NEUTRAL_NETEM_OPTIONS;
  #installed: boolean;

  /**
   * @param getLocation a function because a recreated device has a new index
   * @param isInstalled true if the netem is part of the default tree
   */
  constructor(getLocation: () => QdiscLocation, isInstalled: boolean) {
    this.#getLocation = getLocation;
    this.#installed = isInstalled;
  }

  get location(): QdiscLocation {
    return this.#getLocation();
  }

  /** Returns the request that applies `netem`, or undefined if nothing changes. */
  change(netem: NetemSettings, limitPackets: number = NETEM_LIMIT_PACKETS): NetlinkRequest | undefined {
    // Burst loss causes hundreds of state changes that do not affect the netem.
    if (this.#installed && limitPackets === this.#limitPackets && isDeepStrictEqual(netem, this.#desired))
      return undefined;
    const mayHoldFrames = this.#keepsOrder || delaysFrames(this.#desired);
    this.#desired = netem;
    this.#limitPackets = limitPackets;
    this.#keepsOrder = mayHoldFrames && !delaysFrames(netem);
    return this.#buildRequest(encodeNetemOptions(netem, { limitPackets, keepOrder: this.#keepsOrder }));
  }

  /** True if frames from an earlier delay may still be queued. */
  get isDraining(): boolean {
    return this.#keepsOrder;
  }

  /** Performs the second step of the reset. Call it when the queue is empty. */
  finishReset(): NetlinkRequest | undefined {
    this.#keepsOrder = false;
    return this.#buildRequest(encodeNetemOptions(this.#desired, { limitPackets: this.#limitPackets }));
  }

  get isNeutral(): boolean {
    return this.#options.equals(NEUTRAL_NETEM_OPTIONS);
  }

  get isInstalled(): boolean {
    return this.#installed;
  }

  /** Restores the settings on a recreated device. `isInstalled` is as in the constructor. */
  reapply(isInstalled: boolean): NetlinkRequest | undefined {
    this.#installed = isInstalled;
    this.#options = NEUTRAL_NETEM_OPTIONS;
    return this.finishReset();
  }

  /** Skips unchanged options, because sending them again would restart a loss model. */
  #buildRequest(options: Buffer): NetlinkRequest | undefined {
    const qdisc = { kind: 'netem', options };
    if (!this.#installed) {
      // No frames are steered to a band before its netem exists.
      this.#installed = true;
      this.#options = options;
      return addQdisc(this.location, qdisc);
    }
    if (options.equals(this.#options)) return undefined;
    this.#options = options;
    return changeQdisc(this.location, qdisc);
  }
}

function delaysFrames(netem: NetemSettings): boolean {
  const { delayNs, jitters, rateBitPerSec, slotMaxNs } = netem;
  return delayNs > 0 || jitters.length > 0 || rateBitPerSec > 0 || slotMaxNs > 0;
}
