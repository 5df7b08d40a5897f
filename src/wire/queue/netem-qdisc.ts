import { isDeepStrictEqual } from 'node:util';
import type { NetlinkRequest } from '../../linux/netlink/message.ts';
import { addQdisc, changeQdisc, type QdiscLocation } from '../../linux/rtnetlink/qdisc.ts';
import { NEUTRAL_NETEM, type NetemSettings } from '../../desired-state/direction-state.ts';
import { encodeNetemOptions } from './netem-options.ts';

/**
 * One netem of the room. It is only ever changed, never replaced: what waits in it would be lost. And it goes back to
 * doing nothing in two steps: first without delay but keeping order (frames that wait have their times already, later
 * ones must not overtake them), then, when nothing waits, bare, where it needs no timer.
 */
export class NetemQdisc {
  readonly #getLocation: () => QdiscLocation;
  #desired: NetemSettings = NEUTRAL_NETEM;
  #keepsOrder = false;
  #options: Buffer;
  #installed: boolean;

  /** `placeNow`: a device that somebody makes anew has another index; `made`: it is part of the planted tree */
  constructor(getLocation: () => QdiscLocation, isInstalled: boolean) {
    this.#getLocation = getLocation;
    this.#installed = isInstalled;
    this.#options = encodeNetemOptions(NEUTRAL_NETEM);
  }

  get location(): QdiscLocation {
    return this.#getLocation();
  }

  /** The request that brings it to `netem`, or undefined when it is there. */
  change(netem: NetemSettings): NetlinkRequest | undefined {
    // bursts of loss make hundreds of edges at which the netem stays as it is
    if (this.#installed && isDeepStrictEqual(netem, this.#desired)) return undefined;
    const mayHoldFrames = this.#keepsOrder || holdsFrames(this.#desired);
    this.#desired = netem;
    this.#keepsOrder = mayHoldFrames && !holdsFrames(netem);
    return this.#request(encodeNetemOptions(netem, { keepOrder: this.#keepsOrder }));
  }

  /** Frames of an earlier delay may wait in it. */
  get draining(): boolean {
    return this.#keepsOrder;
  }

  /** The second step, once nothing waits. */
  relax(): NetlinkRequest | undefined {
    this.#keepsOrder = false;
    return this.#request(encodeNetemOptions(this.#desired));
  }

  get isInstalled(): boolean {
    return this.#installed;
  }

  /** The device is new: the tree was planted again. `made` as in the constructor. */
  reapply(isInstalled: boolean): NetlinkRequest | undefined {
    this.#installed = isInstalled;
    this.#keepsOrder = false;
    this.#options = encodeNetemOptions(NEUTRAL_NETEM);
    return this.#request(encodeNetemOptions(this.#desired));
  }

  /** The same options again would start a loss model anew: none are sent that are in force. */
  #request(options: Buffer): NetlinkRequest | undefined {
    const qdisc = { kind: 'netem', options };
    if (!this.#installed) {
      // nothing is steered to a band before its netem is there
      this.#installed = true;
      this.#options = options;
      return addQdisc(this.location, qdisc);
    }
    if (options.equals(this.#options)) return undefined;
    this.#options = options;
    return changeQdisc(this.location, qdisc);
  }
}

function holdsFrames(netem: NetemSettings): boolean {
  const { delayNs, jitters, rateBitPerSec, slotMaxNs } = netem;
  return delayNs > 0 || jitters.length > 0 || rateBitPerSec > 0 || slotMaxNs > 0;
}
