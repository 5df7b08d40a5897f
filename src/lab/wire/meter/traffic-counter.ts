import { readNftCounters } from '../../../base/linux/nftables/counters.ts';
import { decodeQdisc, dumpQdiscs, getQdisc, type QdiscState } from '../../../base/linux/rtnetlink/qdisc.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import { queueLocation } from '../queue/qdisc-tree.ts';
import { bothEnds, getIngressEnd, isDirectWire, getQdiscEnd, listQueueDevices, type WireEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { QdiscSupport, ReportSink, SegmentTraffic } from '../link-namespace.ts';
import { NODE_RULES } from '../rules/rule-location.ts';
import { NODE_STORM_CHAIN, STORM_FRAME_MATCH, stormCounterName } from '../rules/storm-rules.ts';
import { DIRECTIONS, type WireDirection } from '../../../model/desired-state/desired-effect.ts';

const TABLE_NAME = 'traffic';
const TABLE = `netdev ${TABLE_NAME}`;

type AmplifiedSegment = WireDirection & { readonly amplification: number };
type QueueStats = Pick<SegmentTraffic, 'queueDrops' | 'queuedFrames'>;

export interface TrafficContext {
  readonly linkNamespace: NetnsHandle;
  readonly wires: WireSet;
  readonly qdiscSupport: QdiscSupport;
  /** Returns the number of storm frames sent so far. */
  readonly countSent: () => number;
}

/**
 * Counts all frames and broadcast storm frames in every link direction (segment). It also measures storm amplification,
 * which is the number of storm frames counted on a segment per frame sent.
 */
export class TrafficCounter {
  readonly #context: TrafficContext;
  readonly #countedDevices = new Set<string>();
  #areStormsBlocked = false;
  #everyNs = 0;
  /** The storm frame counters at the time when the active storms started. */
  #sentAtStormStart = 0;
  #countsAtStormStart: ReadonlyMap<string, number> = new Map();
  /** When to report next, or Infinity if no reports were requested. */
  dueNs: number = Infinity;

  constructor(context: TrafficContext) {
    this.#context = context;
  }

  /** Starts a report every `everyNs`. The shortest requested interval applies to all subscribers. */
  watch(everyNs: number, nowNs: number): void {
    this.installStormCounters();
    if (this.#everyNs > 0 && this.#everyNs <= everyNs) return;
    this.#everyNs = everyNs;
    this.dueNs = (Math.floor(nowNs / everyNs) + 1) * everyNs;
  }

  /** Starts counting storm frames on all current wires. */
  installStormCounters(): void {
    const devices = this.#devices().filter((device) => !this.#countedDevices.has(device));
    if (devices.length === 0) return;
    const lines = devices.flatMap((device) => [
      `add counter ${TABLE} ${stormCounterName(device)}`,
      `add chain ${TABLE} ${device} { type filter hook ingress device "${device}" priority -10 ; }`,
      stormRule(device, this.#areStormsBlocked),
    ]);
    this.#context.linkNamespace.nft.run(`add table ${TABLE}\n${lines.join('\n')}\n`);
    for (const device of devices) this.#countedDevices.add(device);
  }

  /** Drops storm frames on every wire, or lets them pass again. */
  setStormsBlocked(blocked: boolean): void {
    if (blocked === this.#areStormsBlocked) return;
    this.#areStormsBlocked = blocked;
    const lines = [...this.#countedDevices].flatMap((device) => [
      `flush chain ${TABLE} ${device}`,
      stormRule(device, blocked),
    ]);
    if (lines.length > 0) this.#context.linkNamespace.nft.run(`${lines.join('\n')}\n`);
    this.#updateNodeStormChains();
  }

  #updateNodeStormChains(): void {
    const chain = `netdev ${NODE_RULES.table} ${NODE_STORM_CHAIN}`;
    const ends = [...this.#context.wires].filter(isDirectWire).flatMap(bothEnds);
    for (const { nft } of new Set(ends.map(({ netns }) => netns)))
      nft.run(`flush chain ${chain}${this.#areStormsBlocked ? `; add rule ${chain} drop` : ''}`);
  }

  /** Returns the link namespace's devices. The rules of a direct wire always count storm frames. */
  #devices(): readonly string[] {
    const indirect = [...this.#context.wires].filter((wire) => !isDirectWire(wire));
    return indirect.flatMap((wire) => bothEnds(wire).map(({ device }) => device));
  }

  /** Restores the hooks of recreated devices. */
  onWireBuilt(devices: readonly string[]): void {
    const counted = devices.filter((device) => this.#countedDevices.delete(device));
    if (counted.length > 0) this.installStormCounters();
    if (this.#areStormsBlocked) this.#updateNodeStormChains();
  }

  /** Marks the start of the storms. Amplification is measured from here. */
  markStormStart(): void {
    this.#sentAtStormStart = this.#context.countSent();
    this.#countsAtStormStart = this.#readStormCounts();
  }

  /** Returns the storm frame counts, by device. */
  #readStormCounts(): ReadonlyMap<string, number> {
    return this.#readCounters(stormCounterName, ({ node }) => (node === null ? TABLE_NAME : NODE_RULES.table));
  }

  /** Returns the counts of all entering frames, by device. */
  #readFrameCounts(): ReadonlyMap<string, number> {
    return this.#readCounters(
      (device) => `seen_${device}`,
      ({ ruleLocation }) => ruleLocation.table,
    );
  }

  #readCounters(
    getName: (device: string) => string,
    getTable: (netns: NetnsHandle) => string,
  ): ReadonlyMap<string, number> {
    const ends = [...this.#segments()].map(({ end }) => end);
    const counts = [...Map.groupBy(ends, ({ netns }) => netns)].flatMap(([netns, group]) => {
      const found = readNftCounters(
        netns.netfilter,
        getTable(netns),
        group.map(({ device }) => getName(device)),
      );
      return group.map(({ device }) => [device, found.get(getName(device)) ?? 0] as const);
    });
    return new Map(counts);
  }

  /**
   * Returns the segment with the highest amplification since the storms started. In a loop-free network the
   * amplification is at most 1.
   */
  findMostAmplifiedSegment(): AmplifiedSegment | null {
    const counts = this.#readStormCounts();
    const sent = this.#countSentInStorm();
    if (sent <= 0) return null;
    let worst: AmplifiedSegment | null = null;
    for (const { wireDirection, end } of this.#segments()) {
      const amplification = this.#amplification(end.device, counts, sent);
      if (worst === null || amplification > worst.amplification) worst = { ...wireDirection, amplification };
    }
    return worst;
  }

  /** Call this after reading the counters. The kernel may send more frames in between, which must not look like a loop. */
  #countSentInStorm(): number {
    return this.#context.countSent() - this.#sentAtStormStart;
  }

  #amplification(device: string, counts: ReadonlyMap<string, number>, sent: number): number {
    const passed = (counts.get(device) ?? 0) - (this.#countsAtStormStart.get(device) ?? 0);
    return sent <= 0 ? 0 : passed / sent;
  }

  *#segments(): Generator<{ readonly wireDirection: WireDirection; readonly end: WireEnd }> {
    for (const wire of this.#context.wires) {
      for (const direction of DIRECTIONS) {
        yield { wireDirection: { link: wire.link, direction }, end: getIngressEnd(wire, direction) };
      }
    }
  }

  tick(nowNs: number, report: ReportSink): void {
    const tickNs = Math.max(this.dueNs, nowNs);
    this.dueNs = tickNs + this.#everyNs - (tickNs % this.#everyNs);
    const frameCounts = this.#readFrameCounts();
    const stormCounts = this.#readStormCounts();
    const sent = this.#countSentInStorm();
    const queues = this.#readQueueStats();
    const segments = [...this.#segments()].map(({ wireDirection, end: { device } }): SegmentTraffic => ({
      ...wireDirection,
      frames: frameCounts.get(device) ?? 0,
      stormFrames: stormCounts.get(device) ?? 0,
      amplification: this.#amplification(device, stormCounts, sent),
      ...(queues.get(device) ?? NO_QUEUE),
    }));
    report({ type: 'traffic', tNs: nowNs, segments });
  }

  /**
   * Returns queue statistics, keyed by the device where the direction enters. A direct wire has a queue only while a
   * fault needs it.
   */
  #readQueueStats(): ReadonlyMap<string, QueueStats> {
    const { qdiscSupport, wires } = this.#context;
    const found = new Map<string, QueueStats>();
    const all = [...this.#segments()].flatMap(({ wireDirection, end }) => {
      const qdiscEnd = getQdiscEnd(wires.get(wireDirection.link), wireDirection.direction);
      const { netns } = qdiscEnd;
      return listQueueDevices(qdiscEnd).map((device) => ({
        end,
        netns,
        location: queueLocation(device, qdiscSupport),
      }));
    });
    for (const [netns, group] of Map.groupBy(all, (each) => each.netns)) {
      const states =
        netns.node === null
          ? netns.socket.get(
              group.map(({ location }) => getQdisc(location)),
              decodeQdisc,
            )
          : netns.socket.dump(dumpQdiscs(), decodeQdisc);
      for (const { end, location } of group) {
        const state = states.find((each) => hasLocation(each, location));
        if (state === undefined) continue;
        const { queueDrops, queuedFrames } = found.get(end.device) ?? NO_QUEUE;
        found.set(end.device, {
          queueDrops: queueDrops + state.drops,
          queuedFrames: queuedFrames + state.queuePackets,
        });
      }
    }
    return found;
  }
}

const NO_QUEUE = { queueDrops: 0, queuedFrames: 0 } as const;

function hasLocation({ location }: QdiscState, { ifindex, handle }: QdiscState['location']): boolean {
  return location.ifindex === ifindex && location.handle === handle;
}

function stormRule(device: string, blocked: boolean): string {
  const rule = `add rule ${TABLE} ${device} ${STORM_FRAME_MATCH} counter name "${stormCounterName(device)}"`;
  return blocked ? `${rule} drop` : rule;
}
