import { isDeepStrictEqual } from 'node:util';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { describeNetem } from '../../../base/linux/rtnetlink/describe-netem.ts';
import {
  changeQdisc,
  decodeQdisc,
  deleteQdisc,
  getQdisc,
  queuedPackets,
  setHtbRate,
  tokenBucket,
  type QdiscLocation,
} from '../../../base/linux/rtnetlink/qdisc.ts';
import { setQueueLength } from '../../../base/linux/rtnetlink/link.ts';
import { composeNetem } from '../../../model/desired-state/compose.ts';
import { NEUTRAL_NETEM, type DirectionState } from '../../../model/desired-state/direction-state.ts';
import { encodeNetemOptions } from './netem-options.ts';
import type { FaultRules } from '../rules/fault-rules.ts';
import { NetemQdisc } from './netem-qdisc.ts';
import { addDrops, NO_DROPS, readNetemDrops, type NetemDrops } from './netem-drops.ts';
import {
  bandNetemLocation,
  bandQueueLocation,
  bandsLocation,
  burstBytes,
  getTransmissionStage,
  installQdiscTree,
  linkQueue,
  queueLocation,
  rateLocation,
  reorderNetemLocation,
  allFramesNetemLocation,
  TIMER_LATENESS_NS,
  type TransmissionStage,
} from './qdisc-tree.ts';
import { Transmitter } from './transmitter.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import {
  getIngressEnd,
  hasPermanentDelay,
  getShutdownEnd,
  isDirectWire,
  getLineRate,
  getQdiscEnd,
  type Wire,
  type WireEnd,
} from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import { BAND_MASK, markToBand, bandNetems, type LinkDirectionState } from '../../../model/desired-state/steering.ts';
import type { QdiscSupport } from '../link-namespace.ts';
import type { Direction } from '../../../model/desired-state/desired-effect.ts';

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
  readonly #bandQueues = new Map<number, NetemQdisc>();
  readonly #stage: TransmissionStage;
  #transmitter: Transmitter | undefined;
  /** The drops in trees that the direction no longer uses. */
  #earlierDrops = NO_DROPS;
  /** See `getLineRate`. */
  #lineRate = 0;
  #limitPackets: number;
  #isInstalled: boolean;
  #installCount = 0;
  /** The `buildCount` of the device that has the current settings. */
  #buildCount: number;
  /** True if the tree is permanent, or an active fault needs it. */
  #isNeeded = false;

  constructor(wire: Wire, direction: Direction, qdiscSupport: QdiscSupport) {
    this.#wire = wire;
    this.link = wire.link;
    this.direction = direction;
    this.#qdiscSupport = qdiscSupport;
    this.#allFramesNetem = this.#createAllFramesNetem();
    if (hasPermanentDelay(wire)) this.#reorderNetem = new NetemQdisc(() => reorderNetemLocation(this.#device), true);
    this.#buildCount = this.#end.buildCount;
    this.#stage = getTransmissionStage(wire, qdiscSupport);
    this.#limitPackets = wire.spec.queueLimitPackets;
    this.#isInstalled = !isDirectWire(wire);
  }

  #createAllFramesNetem(): NetemQdisc | undefined {
    if (!this.#qdiscSupport.netem) return undefined;
    return new NetemQdisc(() => allFramesNetemLocation(this.#device, hasPermanentDelay(this.#wire)), true);
  }

  /** Prepares the delay tables and the device that this state needs. */
  warmUp(state: DirectionState): void {
    this.#getTransmitterFor(state);
    encodeNetemOptions(state.allFramesNetem);
    if (state.reorderNetem !== undefined) encodeNetemOptions(state.reorderNetem);
    for (const { impairments } of state.classes) encodeNetemOptions(composeNetem(impairments));
  }

  #getTransmitterFor({ rateBitPerSec }: DirectionState): Transmitter | undefined {
    if (this.#stage !== 'transmitter' || getLineRate(this.#wire, rateBitPerSec) === 0) return undefined;
    return (this.#transmitter ??= new Transmitter({ wire: this.#wire, end: this.#end }, this.#qdiscSupport));
  }

  /** Moves the tree's settings to the ifb device for good. Frames in the old tree leave at their times, and in order. */
  #moveTreeTo(transmitter: Transmitter): void {
    this.saveDrops();
    const neutral = { kind: 'netem', options: encodeNetemOptions(NEUTRAL_NETEM, { keepOrder: true }) };
    const resets = [...this.#netems()]
      .filter(({ isNeutral }) => !isNeutral)
      .map(({ location }) => changeQdisc(location, neutral));
    transmitter.connect(() => this.#configureDefaultTree());
    this.netns.socket.request(resets);
  }

  get #end(): WireEnd {
    return getQdiscEnd(this.#wire, this.direction);
  }

  get #device(): number {
    return this.#end.ifbIndex ?? this.#end.deviceIfindex;
  }

  get #rateBitPerSec(): number {
    return this.#lineRate || this.#wire.spec.rateBitPerSec;
  }

  /** Identifies the installed tree, whose counters began at 0. Undefined while there is none. */
  get treeNumber(): number | undefined {
    return this.#isInstalled ? this.#installCount : undefined;
  }

  /** The location of the link's queue, while the link or a fault has a rate. */
  get rateLimitedQueue(): QdiscLocation | undefined {
    return this.#lineRate > 0 ? queueLocation(this.#device, this.#qdiscSupport) : undefined;
  }

  /** True while the node that has the tree of a direct wire is powered off. Changes then wait for `reapply`. */
  get isOffline(): boolean {
    return isDirectWire(this.#wire) && !this.#end.isBuilt;
  }

  /** True if the device was recreated, and `reapply` has not been called since. */
  get isStale(): boolean {
    return this.#buildCount !== this.#end.buildCount;
  }

  /** The namespace that has the tree. */
  get netns(): NetnsHandle {
    return this.#end.netns;
  }

  /** Returns the requests that bring the tree to `state`. */
  buildChangeRequests(state: LinkDirectionState): NetlinkRequest[] {
    this.#isNeeded = !isDirectWire(this.#wire) || needsTree(state);
    if (!this.#isInstalled && !this.#isNeeded) return [];
    if (this.#end.ifbIndex === undefined) {
      const transmitter = this.#getTransmitterFor(state);
      if (transmitter !== undefined) this.#moveTreeTo(transmitter);
    }
    const requests = this.#isInstalled ? [] : this.#install();
    requests.push(...this.#rateAndLimitRequests(state));
    pushIfDefined(requests, this.#transmitter?.setRate(this.#lineRate));
    if (this.#allFramesNetem !== undefined) pushIfDefined(requests, this.#allFramesNetem.change(state.allFramesNetem));
    pushIfDefined(requests, this.#reorderNetem?.change(state.reorderNetem ?? NEUTRAL_NETEM));
    const netems = bandNetems(state.markedClasses);
    // A netem that is no longer needed stays in place, because no frames are steered to it.
    for (const [band, { rateBitPerSec, ...netem }] of netems) {
      pushIfDefined(requests, this.#getBandNetem(band).change({ ...netem, rateBitPerSec: 0 }));
      pushIfDefined(requests, this.#changeBandRate(band, rateBitPerSec));
    }
    return requests;
  }

  #install(): NetlinkRequest[] {
    this.#isInstalled = true;
    this.#installCount += 1;
    return installQdiscTree({ wire: this.#wire, end: this.#end }, this.#qdiscSupport);
  }

  /** Restores the node's interface. The tree must be empty. */
  #uninstall(): NetlinkRequest[] {
    this.#isInstalled = false;
    this.#allFramesNetem = this.#createAllFramesNetem();
    this.#bandNetems.clear();
    this.#bandQueues.clear();
    this.#lineRate = 0;
    this.#limitPackets = this.#wire.spec.queueLimitPackets;
    const { device, queueLength } = this.#end;
    return [deleteQdisc(rateLocation(this.#device)), setQueueLength(this.#device, queueLength, device)];
  }

  *#rateAndLimitRequests(state: LinkDirectionState): Generator<NetlinkRequest> {
    const lineRate = getLineRate(this.#wire, state.rateBitPerSec);
    const limitPackets = state.limitPackets || this.#wire.spec.queueLimitPackets;
    if (lineRate === this.#lineRate && limitPackets === this.#limitPackets) return;
    const hasNewRate = lineRate !== this.#lineRate;
    this.#lineRate = lineRate;
    this.#limitPackets = limitPackets;
    if (hasNewRate) yield this.#rateRequest();
    yield this.#queueRequest();
  }

  #queueRequest(): NetlinkRequest {
    const queue = linkQueue(this.#stage, this.#limitPackets, this.#lineRate);
    return changeQdisc(queueLocation(this.#device, this.#qdiscSupport), queue);
  }

  #rateRequest(): NetlinkRequest {
    const rateBitPerSec = this.#rateBitPerSec;
    if (this.#end.ifbIndex !== undefined)
      return setHtbRate(rateLocation(this.#device), rateBitPerSec, TIMER_LATENESS_NS);
    const { mtu } = this.#end.spec;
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
    return this.#bandNetems.getOrInsertComputed(band, () => new NetemQdisc(getLocation, false));
  }

  /** A class with a rate has a queue as long as the link's. netem also counts the frame that it is sending. */
  #changeBandRate(band: number, rateBitPerSec: number): NetlinkRequest | undefined {
    if (rateBitPerSec === 0) return this.#bandQueues.get(band)?.change(NEUTRAL_NETEM);
    const getLocation = (): QdiscLocation => bandQueueLocation(this.#device, band);
    const queue = this.#bandQueues.getOrInsertComputed(band, () => new NetemQdisc(getLocation, false));
    return queue.change({ ...NEUTRAL_NETEM, rateBitPerSec }, this.#limitPackets + 1);
  }

  /** True if a netem may still hold frames from an earlier delay, or if an unused tree is waiting for removal. */
  get isDraining(): boolean {
    return this.#isUnused || this.#listDrainingNetems().length > 0;
  }

  #listDrainingNetems(): readonly NetemQdisc[] {
    return [...this.#netems(), ...(this.#transmitter ? [this.#transmitter.netem] : [])].filter(
      (netem) => netem.isDraining,
    );
  }

  get #isUnused(): boolean {
    return isDirectWire(this.#wire) && this.#isInstalled && !this.#isNeeded;
  }

  *#netems(): Generator<NetemQdisc> {
    if (this.#allFramesNetem !== undefined) yield this.#allFramesNetem;
    if (this.#reorderNetem !== undefined) yield this.#reorderNetem;
    yield* this.#bandNetems.values();
    yield* this.#bandQueues.values();
  }

  /** Returns true if all prio bands of the traffic class with this mark bit are empty. */
  isDrained(bit: number): boolean {
    if (this.isOffline) return false;
    const { socket } = this.netns;
    for (let mark = 1; mark <= BAND_MASK; mark++) {
      if ((mark & (1 << bit)) === 0) continue;
      const netems = [this.#bandNetems, this.#bandQueues].flatMap((byBand) => byBand.get(markToBand(mark)) ?? []);
      if (netems.some((netem) => netem.isDraining || queuedPackets(socket, netem.location) > 0)) return false;
    }
    return true;
  }

  /** Returns the requests that reset the netems that have finished draining. */
  resetDrained(): NetlinkRequest[] {
    if (this.isOffline) return [];
    const { socket } = this.netns;
    const requests: NetlinkRequest[] = [];
    if (this.#isUnused && queuedPackets(socket, rateLocation(this.#device)) === 0) return this.#uninstall();
    for (const netem of this.#listDrainingNetems()) {
      if (queuedPackets(socket, netem.location) === 0) pushIfDefined(requests, netem.finishReset());
    }
    return requests;
  }

  /** Returns each netem's own drops. The kernel's counter for a parent includes its children's drops. */
  netemDrops(): NetemDrops {
    if (this.#allFramesNetem === undefined || !this.#isInstalled) return NO_DROPS;
    if (this.isOffline) return this.#earlierDrops;
    const child = this.#qdiscSupport.bands
      ? bandsLocation(this.#device)
      : queueLocation(this.#device, this.#qdiscSupport);
    const installed = [...this.#bandNetems].filter(([, netem]) => netem.isInstalled);
    const bands = installed.map(([band, { location }]) => ({
      band,
      location,
      child: this.#bandQueues.get(band)?.location,
    }));
    const locations = { allFrames: { location: this.#allFramesNetem.location, child }, bands };
    return addDrops(this.#earlierDrops, readNetemDrops(this.netns.socket, locations));
  }

  /** Keeps the drop counters of the tree on the wire's device, which is about to be replaced. */
  saveDrops(): void {
    if (this.#end.ifbIndex === undefined) this.#earlierDrops = this.netemDrops();
  }

  /** Returns the requests that restore the current state on a recreated device, which has the default tree. */
  reapply(): NetlinkRequest[] {
    if (!this.isStale) return [];
    this.#buildCount = this.#end.buildCount;
    if (isDirectWire(this.#wire)) return this.#isInstalled ? [...this.#install(), ...this.#configureDefaultTree()] : [];
    const transmitter = this.#transmitter;
    if (transmitter === undefined || this.#end.ifbIndex === undefined) return this.#configureDefaultTree();
    transmitter.connect(() => [transmitter.netem.reapply(true) ?? []].flat());
    return [];
  }

  #configureDefaultTree(): NetlinkRequest[] {
    const requests = [this.#rateRequest(), this.#queueRequest()];
    const defaultNetems = [this.#reorderNetem, this.#allFramesNetem];
    for (const netem of this.#netems()) pushIfDefined(requests, netem.reapply(defaultNetems.includes(netem)));
    return requests;
  }

  /** Describes the direction's rules, netems and carrier as the kernel reports them, or returns 'no faults'. */
  readBack(rules: FaultRules, wires: WireSet): string {
    const wire = wires.get(this.link);
    const ingressEnd = getIngressEnd(wire, this.direction);
    const shutdownEnd = getShutdownEnd(wire).spec;
    const { socket } = this.netns;
    const netems = this.#isInstalled && !this.isOffline ? [...this.#netems()].filter((netem) => netem.isInstalled) : [];
    const options = socket.get(
      netems.map((netem) => getQdisc(netem.location)),
      (message) => describeNetem(decodeQdisc(message).options),
    );
    const parts = [
      ...(ingressEnd.isCarrierLost
        ? [`${isDirectWire(wire) ? `${shutdownEnd.node}:${shutdownEnd.interface}` : ingressEnd.device} down`]
        : []),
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
