import { catchError } from '../../../base/errors/catch-error.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { NetlinkError } from '../../../base/linux/netlink/socket.ts';
import { decodeQdisc, getQdisc, queuedPackets } from '../../../base/linux/rtnetlink/qdisc.ts';
import { composeDirection, composeStates } from '../../../model/desired-state/compose.ts';
import { findObstacles } from '../../../model/desired-state/obstacle.ts';
import { directionKey, type DirectionState } from '../../../model/desired-state/direction-state.ts';
import type { WireDevices } from '../rules/nft-commands.ts';
import { DirectionQueue } from '../queue/direction-queue.ts';
import { BypassDetector } from '../meter/bypass-detector.ts';
import { CounterVerification } from '../meter/counter-verification.ts';
import { FaultRules } from '../rules/fault-rules.ts';
import { SenderTracker } from '../rules/sender-tracker.ts';
import type { Rejecter } from '../send/rejecter.ts';
import type { FrameInjector } from '../send/frame-injector.ts';
import type { MoveAnnouncer } from '../send/move-announcer.ts';
import type { TimingMeter } from '../meter/timing-meter.ts';
import { rateLocation } from '../queue/qdisc-tree.ts';
import type { DirectCarrier } from '../links/direct-carrier.ts';
import type { WireSet } from '../links/wire-set.ts';
import { getIngressEnd, isDirectWire, getEgressEnd, getQdiscEnd, listQueueDevices, type Wire } from '../links/wire.ts';
import { assignClassBits, type LinkDirectionState } from '../../../model/desired-state/steering.ts';
import type { VerificationReport, QdiscSupport, ScheduledBoundary, BoundaryReport } from '../link-namespace.ts';
import {
  DIRECTIONS,
  type Direction,
  type WireDirection,
  type DesiredEffect,
} from '../../../model/desired-state/desired-effect.ts';

/** How often to check whether the queue of a cleared delay is empty. */
const DRAIN_POLL_NS = 50e6;

export interface StateApplierContext {
  readonly wires: WireSet;
  readonly directCarrier: DirectCarrier;
  readonly qdiscSupport: QdiscSupport;
  readonly now: () => number;
  readonly injector: FrameInjector;
  readonly announcer: MoveAnnouncer;
  readonly rejecter: Rejecter;
  readonly meter: TimingMeter;
}

/**
 * The number of states that are remembered as prepared. It is lower than the number of cached nftables chains per hook,
 * so the chains of such a state still exist.
 */
const MAX_PREPARED_STATES = 100;

/** A netlink request for a direction's qdisc tree. */
interface QueueRequest {
  readonly queue: DirectionQueue;
  readonly request: NetlinkRequest;
}

/** All changes for one step boundary, computed before any is applied. */
interface StateTransition {
  readonly states: ReadonlyMap<string, LinkDirectionState>;
  readonly requests: readonly QueueRequest[];
  readonly changedQueues: readonly DirectionQueue[];
}

/**
 * Applies the desired state of the active faults, with one rule transaction and one netem change per affected
 * direction.
 */
export class StateApplier {
  readonly #context: StateApplierContext;
  readonly #verification: CounterVerification;
  readonly bypasses: BypassDetector = new BypassDetector();
  readonly #rules: FaultRules;
  readonly #senders: SenderTracker;
  readonly #queues = new Map<string, DirectionQueue>();
  /** The states that are already prepared. Burst loss alternates between the same two states thousands of times. */
  readonly #preparedStateKeys = new Set<string>();
  #desired: ReadonlyMap<string, DirectionState> = new Map();
  #states: ReadonlyMap<string, LinkDirectionState> = new Map();
  /** When to check whether netems have drained, or Infinity if none is draining. */
  dueNs: number = Infinity;

  constructor(context: StateApplierContext) {
    this.#context = context;
    const { wires } = context;
    this.#verification = new CounterVerification(wires, this.bypasses, context.directCarrier);
    this.#senders = new SenderTracker(wires);
    this.#rules = new FaultRules(
      ({ link, direction }) => getIngressEnd(wires.get(link), direction).netns,
      (link, direction) => wireDevices(wires.get(link), direction, this.#senders),
    );
  }

  #compose(effects: readonly DesiredEffect[]): ReadonlyMap<string, DirectionState> {
    return composeStates(effects, (link) => this.#context.wires.get(link).spec.properties);
  }

  /** Returns the state of a direction without faults. */
  readonly #getIdleState = (wireDirection: WireDirection): LinkDirectionState => ({
    ...composeDirection(wireDirection, [], this.#context.wires.get(wireDirection.link).spec.properties),
    markedClasses: [],
  });

  #getQueue(wireDirection: WireDirection): DirectionQueue {
    const { wires, qdiscSupport } = this.#context;
    const create = (): DirectionQueue =>
      new DirectionQueue(wires.get(wireDirection.link), wireDirection.direction, qdiscSupport);
    return this.#queues.getOrInsertComputed(directionKey(wireDirection), create);
  }

  /** Applies the permanent properties of new wires. A rebuilt wire already has a queue, which restores them. */
  applyLinkProperties(wires: readonly Wire[]): void {
    const states = wires
      .filter(({ spec }) => spec.properties !== undefined || spec.hasRate === true)
      .flatMap(({ link }) => DIRECTIONS.map((direction) => ({ link, direction })))
      .filter((wireDirection) => !this.#queues.has(directionKey(wireDirection)))
      .map(this.#getIdleState);
    sendRequests(
      states.flatMap((state) => {
        const queue = this.#getQueue(state);
        return toQueueRequests(queue, queue.buildChangeRequests(state));
      }),
    );
    const byDirection = new Map(states.map((state) => [directionKey(state), state]));
    this.#rules.applyStates(new Map(), byDirection, this.#getIdleState);
  }

  /** Returns whether the queue of a link direction that now has a rate has ever dropped a frame. */
  hasQueueOverflowed(): boolean {
    return [...Map.groupBy([...this.#queues.values()], ({ netns }) => netns)].some(([{ socket }, queues]) => {
      const requests = queues.flatMap(({ rateLimitedQueue }) => (rateLimitedQueue ? [getQdisc(rateLimitedQueue)] : []));
      // Without an ifb device, a queue disappears when its node stops.
      return catchError(NetlinkError, () => socket.get(requests, decodeQdisc))?.some(({ drops }) => drops > 0) ?? false;
    });
  }

  /** Does slow work before the boundary. Delay tables take up to 50 ms to compute, and rules up to 5 ms to create. */
  warmUp(effects: readonly DesiredEffect[]): void {
    const key = JSON.stringify(effects);
    if (this.#preparedStateKeys.has(key)) return;
    if (this.#preparedStateKeys.size >= MAX_PREPARED_STATES) this.#preparedStateKeys.clear();
    this.#preparedStateKeys.add(key);
    const states = [...this.#compose(effects).values()];
    for (const state of states) this.#getQueue(state).warmUp(state);
    this.#senders.warmUp(states);
    const pulledWires = states
      .filter(({ carrier }) => carrier.length > 0)
      .map(({ link }) => this.#context.wires.get(link));
    for (const wire of pulledWires.filter(isDirectWire)) this.#context.directCarrier.warmUp(wire);
    this.#rules.warmUp(states.map((state) => ({ ...state, markedClasses: assignClassBits([], state) })));
    this.#context.injector.warmUp(states);
    this.#context.rejecter.prepare(states.map((state) => ({ ...state, markedClasses: [] })));
  }

  /**
   * Applies a boundary. Returns the verification reports of the faults that it ends, followed by the boundary's report.
   */
  apply(boundary: ScheduledBoundary): readonly (VerificationReport | BoundaryReport)[] {
    const { now, wires } = this.#context;
    this.#desired = this.#compose(boundary.effects);
    const transition = this.#computeTransition(this.#desired);
    for (const queue of transition.changedQueues) {
      const state = this.#states.get(directionKey(queue));
      if (state !== undefined) this.#verification.beforeStateChange(state);
    }
    const fromNs = now();
    this.#context.rejecter.prepare(transition.states.values());
    this.#senders.update([...transition.states.values()]);
    sendRequests(transition.requests);
    this.#rules.applyStates(this.#states, transition.states, this.#getIdleState);
    this.#setCarrier(transition);
    this.#context.injector.update(transition.states, boundary.atNs);
    const toNs = now();
    const before = this.#states;
    this.#states = transition.states;
    this.#context.announcer.update(this.#states, before, toNs);
    this.#scheduleDrainPoll(toNs);
    this.#context.meter.update(transition.changedQueues, this.#states, fromNs, toNs);
    const readBacks = transition.changedQueues
      .filter((queue) => !hasSameFaults(before.get(directionKey(queue)), this.#states.get(directionKey(queue))))
      .map((queue) => ({
        link: queue.link,
        direction: queue.direction,
        readBack: [queue.readBack(this.#rules, wires), this.#context.injector.readBack(queue)]
          .filter((text) => text !== '')
          .join('; '),
      }));
    const obstacles = [...this.#states.values()].flatMap(findObstacles);
    const { id, atNs: scheduledNs } = boundary;
    return [
      ...this.#reportKeptFaults(before, boundary),
      ...this.#reportEndedFaults(before, transition, toNs),
      { type: 'boundary', id, scheduledNs, fromNs, toNs, obstacles, readBacks },
    ];
  }

  /** Reads only counters. The timing meter is left out, because a report would close its current window. */
  #reportKeptFaults(
    states: ReadonlyMap<string, LinkDirectionState>,
    { keptFaults }: ScheduledBoundary,
  ): VerificationReport[] {
    if (keptFaults === undefined) return [];
    const isKept = (fault: string): boolean => keptFaults.includes(fault);
    const keptStates = [...states.values()].filter((state) => [...activeFaults(state)].some(isKept));
    for (const state of keptStates) this.#verification.readNetemDrops(this.#getQueue(state), state, state);
    return [
      ...this.#verification.getVerificationReports(keptStates, isKept),
      ...this.#context.announcer.getVerificationReports(isKept),
    ].map((report) => ({ ...report, isAtStepEnd: true }));
  }

  #reportEndedFaults(
    before: ReadonlyMap<string, LinkDirectionState>,
    { changedQueues, states }: StateTransition,
    nowNs: number,
  ): VerificationReport[] {
    const reports: VerificationReport[] = [];
    for (const queue of changedQueues) {
      const key = directionKey(queue);
      const old = before.get(key);
      const current = states.get(key);
      this.#verification.onStateChange(queue, old, current, nowNs);
      const stillActive = activeFaults(current);
      const wasActive = activeFaults(old);
      this.bypasses.onStateChange(
        queue,
        [...stillActive].filter((fault) => !wasActive.has(fault)),
      );
      const ended = [...wasActive].filter((fault) => !stillActive.has(fault));
      if (old !== undefined && ended.length > 0) {
        reports.push(...this.#verification.getVerificationReports([old], (fault) => ended.includes(fault)));
        const isEnded = (fault: string, wireDirection: WireDirection): boolean =>
          ended.includes(fault) && key === directionKey(wireDirection);
        const { injector, announcer, rejecter, meter } = this.#context;
        for (const component of [injector, announcer, rejecter, meter]) {
          reports.push(...component.getVerificationReports(isEnded));
        }
      }
    }
    return reports;
  }

  /**
   * Resets each netem qdisc whose queue has emptied after a delay fault ended, and stops steering traffic classes to
   * it.
   */
  cleanUpDrained(): void {
    const { now } = this.#context;
    sendRequests([...this.#queues.values()].flatMap((queue) => toQueueRequests(queue, queue.resetDrained())));
    const { states } = this.#computeTransition(this.#desired);
    this.#rules.applyStates(this.#states, states, this.#getIdleState);
    this.#states = states;
    this.#scheduleDrainPoll(now());
  }

  /** Polls while a netem is draining, or while a class is still steered but no longer impaired. */
  #scheduleDrainPoll(nowNs: number): void {
    const draining = [...this.#queues.values()].some((queue) => queue.isDraining);
    const hasStaleSteering = [...this.#states.values()].some(
      ({ markedClasses, classes }) => markedClasses.length > classes.length,
    );
    this.dueNs = draining || hasStaleSteering ? nowNs + DRAIN_POLL_NS : Infinity;
  }

  /** Call it before the devices of a node's selected wires lose their qdiscs. */
  saveDrops(node: string, isSelected: (wire: Wire) => boolean = () => true): void {
    for (const queue of this.#queues.values()) {
      const wire = this.#context.wires.get(queue.link);
      const { spec, isBuilt } = getQdiscEnd(wire, queue.direction);
      if (spec.node === node && isBuilt && isSelected(wire)) queue.saveDrops();
    }
  }

  /** Restores the qdisc settings on a wire's recreated devices. Only a direct wire has also lost its rules. */
  onWireBuilt(wire: Wire): void {
    this.#senders.onWireBuilt(wire);
    this.bypasses.onWireBuilt(wire);
    this.#rules.forgetDevices();
    const group = DIRECTIONS.filter((direction) => getQdiscEnd(wire, direction).isBuilt).flatMap(
      (direction) => this.#queues.get(directionKey({ link: wire.link, direction })) ?? [],
    );
    if (isDirectWire(wire)) for (const queue of group.filter(({ isStale }) => isStale)) this.#restoreRules(queue);
    sendRequests(group.flatMap((queue) => toQueueRequests(queue, queue.reapply())));
  }

  #restoreRules(wireDirection: WireDirection): void {
    this.#preparedStateKeys.clear();
    this.#rules.forgetRules(wireDirection);
    const key = directionKey(wireDirection);
    const state = this.#states.get(key);
    if (state === undefined) return;
    this.#context.rejecter.prepare([state]);
    this.#rules.applyStates(new Map(), new Map([[key, state]]), this.#getIdleState);
  }

  #computeTransition(desired: ReadonlyMap<string, DirectionState>): StateTransition {
    const states = new Map<string, LinkDirectionState>();
    const requests: QueueRequest[] = [];
    const changedQueues: DirectionQueue[] = [];
    const keys = new Set([...desired.keys(), ...this.#states.keys()]);
    for (const key of [...keys].sort()) {
      const before = this.#states.get(key);
      const state = desired.get(key) ?? (before && this.#getIdleState(before));
      if (state === undefined) continue;
      const queue = this.#getQueue(state);
      const markedClasses = assignClassBits(before?.markedClasses ?? [], state, (bit) => queue.isDrained(bit));
      const after = markedClasses.length === 0 ? withoutClasses(state) : { ...state, markedClasses };
      if (desired.has(key) || markedClasses.length > 0) states.set(key, after);
      if (after === before) continue;
      const changes = queue.buildChangeRequests(after);
      requests.push(...toQueueRequests(queue, changes));
      if (changes.length > 0 || !isSameState(before ?? this.#getIdleState(after), after)) changedQueues.push(queue);
    }
    return { states, requests, changedQueues };
  }

  #setCarrier({ changedQueues, states }: StateTransition): void {
    const { wires } = this.#context;
    const changed = changedQueues.flatMap((queue) => {
      const wire = wires.get(queue.link);
      const state = states.get(directionKey(queue));
      const end = getIngressEnd(wire, queue.direction);
      const lost = (state?.carrier.length ?? 0) > 0;
      const isRedirected = (state?.redirects.length ?? 0) > 0;
      const wasRedirected = end.isRedirected;
      end.isRedirected = isRedirected;
      if (end.isCarrierLost === lost) return isRedirected === wasRedirected ? [] : [wire];
      end.isCarrierLost = lost;
      // The frames queued toward this end are discarded when it loses carrier.
      if (lost && state !== undefined && !isDirectWire(wire)) {
        const frames = sumBy(listQueueDevices(end), (device) => queuedPackets(end.netns.socket, rateLocation(device)));
        this.#verification.recordFlushed(state, frames);
      }
      return [wire];
    });
    wires.syncAdminState(changed);
    this.#context.directCarrier.update(changed.filter(isDirectWire));
  }
}

/**
 * Duplicates are sent to the direction's exit device. On a direct wire, they leave through the same interface as the
 * original.
 */
function wireDevices(wire: Wire, direction: Direction, senders: SenderTracker): WireDevices {
  const { device, deviceIfindex, netns } = getIngressEnd(wire, direction);
  const egressDevice = isDirectWire(wire) ? String(deviceIfindex) : `"${getEgressEnd(wire, direction).device}"`;
  return {
    ingressDevice: device,
    egressDevice,
    location: netns.ruleLocation,
    matchSenders: (nodes) => senders.buildMatches(nodes),
  };
}

function toQueueRequests(queue: DirectionQueue, requests: readonly NetlinkRequest[]): QueueRequest[] {
  return queue.isOffline ? [] : requests.map((request) => ({ queue, request }));
}

/** Sends each request in the namespace of its qdisc tree. */
function sendRequests(all: readonly QueueRequest[]): void {
  for (const [netns, group] of Map.groupBy(all, ({ queue }) => queue.netns))
    netns.socket.request(group.map((each) => each.request));
}

/** Returns the same object each time, so that all work for a state that recurs can be cached. */
const withoutClasses = memoizeByIdentity((state: DirectionState): LinkDirectionState => ({
  ...state,
  markedClasses: [],
}));

/** Returns the names of all faults that contribute to a state. */
function activeFaults(state: LinkDirectionState | undefined): ReadonlySet<string> {
  return state === undefined ? new Set() : listFaults(state);
}

const listFaults = memoizeByIdentity((state: LinkDirectionState): ReadonlySet<string> => {
  const { carrier, cut, drops, duplicates, impairRules, mirrorRules, redirects, sendRules } = state;
  const rules = [...drops, ...duplicates, ...impairRules, ...mirrorRules, ...redirects, ...sendRules];
  return new Set([...carrier, ...cut, ...rules.map(({ fault }) => fault)]);
});

const serializeState = memoizeByIdentity((state: LinkDirectionState) => JSON.stringify(state));

/** Compares by value. Both states are plain data with a fixed key order. */
function isSameState(before: LinkDirectionState, after: LinkDirectionState): boolean {
  return serializeState(before) === serializeState(after);
}

/**
 * Returns true if both states have the same set of faults. The kernel configuration is read back only when that set
 * changes. Loss bursts start and end hundreds of times, and the kernel's acknowledgement is enough for them.
 */
function hasSameFaults(before: LinkDirectionState | undefined, after: LinkDirectionState | undefined): boolean {
  const [old, current] = [activeFaults(before), activeFaults(after)];
  return old.size === current.size && [...old].every((fault) => current.has(fault));
}
