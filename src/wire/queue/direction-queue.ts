import { isDeepStrictEqual } from 'node:util';
import { getOrCreate } from '../../collections/maps.ts';
import type { NetlinkRequest } from '../../linux/netlink/message.ts';
import { describeNetem } from '../../linux/rtnetlink/describe-netem.ts';
import {
  changeQdisc,
  decodeQdisc,
  deleteQdisc,
  getQdisc,
  packetFifo,
  queuedPackets,
  tokenBucket,
  type QdiscLocation,
} from '../../linux/rtnetlink/qdisc.ts';
import { setQueueLength } from '../../linux/rtnetlink/link.ts';
import { composeNetem } from '../../desired-state/compose.ts';
import { NEUTRAL_NETEM, type DirectionState } from '../../desired-state/direction-state.ts';
import { encodeNetemOptions, NEUTRAL_NETEM_OPTIONS } from './netem-options.ts';
import type { FaultRules } from '../rules/fault-rules.ts';
import { NetemQdisc } from './netem-qdisc.ts';
import { readNetemDrops, type NetemDrops } from './netem-drops.ts';
import {
  bandNetemLocation,
  bandsLocation,
  burstBytes,
  installQdiscTree,
  queueLocation,
  rateLocation,
  reorderNetemLocation,
  allFramesNetemLocation,
} from './qdisc-tree.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import { getIngressEnd, hasPermanentDelay, isDirectWire, getQdiscEnd, type Wire } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import { BAND_MASK, markToBand, bandNetems, type LinkDirectionState } from '../../desired-state/steering.ts';
import type { QdiscSupport } from '../link-namespace.ts';
import type { Direction } from '../../desired-state/desired-effect.ts';

/**
 * Manages the qdisc tree for one direction of a link. The tree is on the device where the frames leave the link
 * namespace. In an existing lab, which has no link namespace, it is on the sending node's interface and exists only
 * while a fault needs it.
 */
export class DirectionQueue {
  readonly link: string;
  readonly direction: Direction;
  readonly #wire: Wire;
  readonly #qdiscSupport: QdiscSupport;
  #allFramesNetem: NetemQdisc | undefined;
  readonly #reorderNetem: NetemQdisc | undefined;
  readonly #bandNetems = new Map<number, NetemQdisc>();
  #rateBitPerSec: number;
  #limitPackets: number;
  #isInstalled: boolean;
  #installCount = 0;
  /** True if the tree is permanent, or an active fault needs it. */
  #isNeeded = false;

  constructor(wire: Wire, direction: Direction, qdiscSupport: QdiscSupport) {
    this.#wire = wire;
    this.link = wire.link;
    this.direction = direction;
    this.#qdiscSupport = qdiscSupport;
    this.#allFramesNetem = this.#createAllFramesNetem();
    if (hasPermanentDelay(wire)) this.#reorderNetem = new NetemQdisc(() => reorderNetemLocation(this.#device), true);
    this.#rateBitPerSec = wire.spec.rateBitPerSec;
    this.#limitPackets = wire.spec.queueLimitPackets;
    this.#isInstalled = !isDirectWire(wire);
  }

  #createAllFramesNetem(): NetemQdisc | undefined {
    if (!this.#qdiscSupport.netem) return undefined;
    return new NetemQdisc(() => allFramesNetemLocation(this.#device, hasPermanentDelay(this.#wire)), true);
  }

  /** Precomputes the delay tables that this state needs. */
  static warmUp(state: DirectionState): void {
    encodeNetemOptions(state.allFramesNetem);
    if (state.reorderNetem !== undefined) encodeNetemOptions(state.reorderNetem);
    for (const { impairments } of state.classes) encodeNetemOptions(composeNetem(impairments));
  }

  get #device(): number {
    return getQdiscEnd(this.#wire, this.direction).deviceIfindex;
  }

  /** Identifies the installed tree, whose counters began at 0. Undefined while there is none. */
  get treeNumber(): number | undefined {
    return this.#isInstalled ? this.#installCount : undefined;
  }

  /** The namespace that has the tree. */
  get netns(): NetnsHandle {
    return getQdiscEnd(this.#wire, this.direction).netns;
  }

  /** Returns the requests that bring the tree to `state`. */
  buildChangeRequests(state: LinkDirectionState): NetlinkRequest[] {
    this.#isNeeded = !isDirectWire(this.#wire) || needsTree(state);
    if (!this.#isInstalled && !this.#isNeeded) return [];
    const requests = this.#isInstalled ? [] : this.#install();
    requests.push(...this.#rateAndLimitRequests(state));
    if (this.#allFramesNetem !== undefined) pushIfDefined(requests, this.#allFramesNetem.change(state.allFramesNetem));
    pushIfDefined(requests, this.#reorderNetem?.change(state.reorderNetem ?? NEUTRAL_NETEM));
    const netems = bandNetems(state.markedClasses);
    // A netem that is no longer needed stays in place, because no frames are steered to it.
    for (const [band, netem] of netems) pushIfDefined(requests, this.#getBandNetem(band).change(netem));
    return requests;
  }

  #install(): NetlinkRequest[] {
    this.#isInstalled = true;
    this.#installCount += 1;
    const { rateBitPerSec, queueLimitPackets } = this.#wire.spec;
    const { mtu } = getQdiscEnd(this.#wire, this.direction).spec;
    const tree = { device: this.#device, rateBitPerSec, queueLimitPackets, mtu, hasLinkDelay: false };
    return installQdiscTree(tree, this.#qdiscSupport, NEUTRAL_NETEM_OPTIONS);
  }

  /** Restores the node's interface. The tree must be empty. */
  #uninstall(): NetlinkRequest[] {
    this.#isInstalled = false;
    this.#allFramesNetem = this.#createAllFramesNetem();
    this.#bandNetems.clear();
    this.#rateBitPerSec = this.#wire.spec.rateBitPerSec;
    this.#limitPackets = this.#wire.spec.queueLimitPackets;
    const { device, queueLength } = getQdiscEnd(this.#wire, this.direction);
    return [deleteQdisc(rateLocation(this.#device)), setQueueLength(this.#device, queueLength, device)];
  }

  *#rateAndLimitRequests(state: LinkDirectionState): Generator<NetlinkRequest> {
    const { spec } = this.#wire;
    // A fault can only lower the link's rate.
    const rateBitPerSec = Math.min(state.rateBitPerSec || Infinity, spec.rateBitPerSec);
    const limitPackets = state.limitPackets || spec.queueLimitPackets;
    if (rateBitPerSec !== this.#rateBitPerSec) {
      this.#rateBitPerSec = rateBitPerSec;
      yield this.#rateRequest();
    }
    if (limitPackets !== this.#limitPackets) {
      this.#limitPackets = limitPackets;
      yield this.#limitRequest();
    }
  }

  #limitRequest(): NetlinkRequest {
    return changeQdisc(queueLocation(this.#device, this.#qdiscSupport), packetFifo(this.#limitPackets));
  }

  #rateRequest(): NetlinkRequest {
    const rateBitPerSec = this.#rateBitPerSec;
    const { mtu } = getQdiscEnd(this.#wire, this.direction).spec;
    return changeQdisc(
      rateLocation(this.#device),
      tokenBucket({
        rateBitPerSec,
        burstBytes: burstBytes(rateBitPerSec, mtu),
        // The token bucket passes this limit on to a FIFO directly below it.
        queueBytes: this.#qdiscSupport.netem ? 0 : this.#limitPackets,
      }),
    );
  }

  #getBandNetem(band: number): NetemQdisc {
    const getLocation = (): QdiscLocation => bandNetemLocation(this.#device, band);
    return getOrCreate(this.#bandNetems, band, () => new NetemQdisc(getLocation, false));
  }

  /** True if a netem may still hold frames from an earlier delay, or if an unused tree is waiting for removal. */
  get isDraining(): boolean {
    return this.#isUnused || [...this.#netems()].some((netem) => netem.isDraining);
  }

  get #isUnused(): boolean {
    return isDirectWire(this.#wire) && this.#isInstalled && !this.#isNeeded;
  }

  *#netems(): Generator<NetemQdisc> {
    if (this.#allFramesNetem !== undefined) yield this.#allFramesNetem;
    if (this.#reorderNetem !== undefined) yield this.#reorderNetem;
    yield* this.#bandNetems.values();
  }

  /** Returns true if all prio bands of the traffic class with this mark bit are empty. */
  isDrained(bit: number): boolean {
    const { socket } = this.netns;
    for (let mark = 1; mark <= BAND_MASK; mark++) {
      const netem = (mark & (1 << bit)) === 0 ? undefined : this.#bandNetems.get(markToBand(mark));
      if (netem !== undefined && (netem.isDraining || queuedPackets(socket, netem.location) > 0)) return false;
    }
    return true;
  }

  /** Returns the requests that reset the netems that have finished draining. */
  resetDrained(): NetlinkRequest[] {
    const { socket } = this.netns;
    const requests: NetlinkRequest[] = [];
    if (this.#isUnused && queuedPackets(socket, rateLocation(this.#device)) === 0) return this.#uninstall();
    for (const netem of this.#netems()) {
      if (netem.isDraining && queuedPackets(socket, netem.location) === 0) pushIfDefined(requests, netem.finishReset());
    }
    return requests;
  }

  /** Returns each netem's own drops. The kernel's counter for a parent includes its children's drops. */
  netemDrops(): NetemDrops {
    if (this.#allFramesNetem === undefined || !this.#isInstalled) return { allFrames: 0, bands: new Map() };
    const child = this.#qdiscSupport.bands
      ? bandsLocation(this.#device)
      : queueLocation(this.#device, this.#qdiscSupport);
    const installed = [...this.#bandNetems].filter(([, netem]) => netem.isInstalled);
    const bands = installed.map(([band, { location }]) => [band, location] as const);
    return readNetemDrops(this.netns.socket, { allFrames: this.#allFramesNetem.location, child, bands });
  }

  /** Returns the requests that restore the current state on a recreated device, which has the default tree. */
  reapply(): NetlinkRequest[] {
    const requests: NetlinkRequest[] = [];
    const { spec } = this.#wire;
    if (this.#rateBitPerSec !== spec.rateBitPerSec) requests.push(this.#rateRequest());
    if (this.#limitPackets !== spec.queueLimitPackets) requests.push(this.#limitRequest());
    const defaultNetems = [this.#reorderNetem, this.#allFramesNetem];
    for (const netem of this.#netems()) pushIfDefined(requests, netem.reapply(defaultNetems.includes(netem)));
    return requests;
  }

  /** Describes the direction's rules, netems and carrier as the kernel reports them, or returns 'no faults'. */
  readBack(rules: FaultRules, wires: WireSet): string {
    const wire = wires.get(this.link);
    const ingressEnd = getIngressEnd(wire, this.direction);
    const { socket } = this.netns;
    const netems = this.#isInstalled ? [...this.#netems()].filter((netem) => netem.isInstalled) : [];
    const options = socket.get(
      netems.map((netem) => getQdisc(netem.location)),
      (message) => describeNetem(decodeQdisc(message).options),
    );
    const parts = [
      ...(ingressEnd.isCarrierLost ? [`${ingressEnd.device} down`] : []),
      ...rules.readBack(this),
      ...options.filter((text) => text !== '').map((text) => `netem ${text}`),
      ...(this.#rateBitPerSec === wire.spec.rateBitPerSec ? [] : [`rate ${this.#rateBitPerSec}bit`]),
    ];
    return parts.length === 0 ? 'no faults' : parts.join('; ');
  }
}

function needsTree({ allFramesNetem, markedClasses, rateBitPerSec, limitPackets }: LinkDirectionState): boolean {
  if (rateBitPerSec > 0 || limitPackets > 0 || markedClasses.length > 0) return true;
  return !isDeepStrictEqual(allFramesNetem, NEUTRAL_NETEM);
}

function pushIfDefined(requests: NetlinkRequest[], request: NetlinkRequest | undefined): void {
  if (request !== undefined) requests.push(request);
}
