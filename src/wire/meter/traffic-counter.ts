import { groupBy } from '../../collections/group-by.ts';
import { readNftCounters } from '../../linux/nftables/counters.ts';
import { decodeQdisc, dumpQdiscs, getQdisc, type QdiscState } from '../../linux/rtnetlink/qdisc.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import { queueLocation } from '../queue/qdisc-tree.ts';
import { bothEnds, entryEnd, isDirect, queueEnd, type WireEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { QdiscSupport, LinkNamespaceReport, SegmentTraffic } from '../link-namespace.ts';
import {
  STORM_SOURCE,
  type Direction,
  type WireDirection,
} from '../../desired-state/desired-effect.ts';

const TABLE = 'netdev traffic';
const DIRECTIONS: readonly Direction[] = ['a>b', 'b>a'];
const IS_STORM = `ether saddr & ff:ff:ff:00:00:00 == ${STORM_SOURCE}:00:00:00`;

export interface TrafficContext {
  readonly linkNamespace: NetnsHandle;
  readonly wires: WireSet;
  readonly qdiscSupport: QdiscSupport;
}

/** Counts all frames and storm frames on every wire, and measures storm amplification per segment. */
export class TrafficCounter {
  readonly #context: TrafficContext;
  readonly #counted = new Set<string>();
  #blocked = false;
  #everyNs = 0;
  /** The sent and counted storm frames at the start of the active storms. */
  #markedSent = 0;
  #marked: ReadonlyMap<string, number> = new Map();
  /** The number of storm frames sent so far. */
  sent = 0;
  /** When to report next, or Infinity if no reports were requested. */
  dueNs: number = Infinity;

  constructor(context: TrafficContext) {
    this.#context = context;
  }

  /** Starts a report every `everyNs`. The shortest requested interval applies to all subscribers. */
  watch(everyNs: number, nowNs: number): void {
    this.prepare();
    if (this.#everyNs > 0 && this.#everyNs <= everyNs) return;
    this.#everyNs = everyNs;
    this.dueNs = (Math.floor(nowNs / everyNs) + 1) * everyNs;
  }

  /** Starts counting storm frames on all current wires. */
  prepare(): void {
    const devices = this.#devices().filter((device) => !this.#counted.has(device));
    if (devices.length === 0) return;
    const lines = devices.flatMap((device) => [
      `add counter ${TABLE} ${stormCounter(device)}`,
      `add chain ${TABLE} ${device} { type filter hook ingress device "${device}" priority -10 ; }`,
      stormRule(device, this.#blocked),
    ]);
    this.#context.linkNamespace.nft.run(`add table ${TABLE}\n${lines.join('\n')}\n`);
    for (const device of devices) this.#counted.add(device);
  }

  /** Drops storm frames on every wire, or lets them pass again. */
  setStormsBlocked(blocked: boolean): void {
    if (blocked === this.#blocked) return;
    this.#blocked = blocked;
    const lines = [...this.#counted].flatMap((device) => [
      `flush chain ${TABLE} ${device}`,
      stormRule(device, blocked),
    ]);
    this.#context.linkNamespace.nft.run(`${lines.join('\n')}\n`);
  }

  /** Returns the link namespace's devices. Storms are never sent on direct wires. */
  #devices(): readonly string[] {
    const indirect = [...this.#context.wires].filter((wire) => !isDirect(wire));
    return indirect.flatMap((wire) => bothEnds(wire).map(({ device }) => device));
  }

  /** Restores the hooks of recreated devices. */
  onWireBuilt(devices: readonly string[]): void {
    const counted = devices.filter((device) => this.#counted.delete(device));
    if (counted.length > 0) this.prepare();
  }

  /** Marks the start of the storms. Amplification is measured from here. */
  markStormStart(): void {
    this.#markedSent = this.sent;
    this.#marked = this.#stormCounts();
  }

  /** Returns the storm frame counts, by device. */
  #stormCounts(): ReadonlyMap<string, number> {
    const devices = this.#devices();
    const found = readNftCounters(
      this.#context.linkNamespace.netfilter,
      'traffic',
      devices.map(stormCounter),
    );
    return new Map(devices.map((device) => [device, found.get(stormCounter(device)) ?? 0]));
  }

  /** Returns the counts of all entering frames, by device. */
  #frameCounts(): ReadonlyMap<string, number> {
    const ends = [...this.#segments()].map(({ end }) => end);
    const found = [...groupBy(ends, ({ netns }) => netns)].flatMap(([netns, group]) => {
      const names = group.map(({ device }) => `seen_${device}`);
      return [...readNftCounters(netns.netfilter, netns.rules.table, names)];
    });
    return new Map(found.map(([name, count]) => [name.slice('seen_'.length), count]));
  }

  /** Returns the segment with the highest amplification since the mark. In a loop-free network it is at most 1. */
  worstSegment(): (WireDirection & { readonly amplification: number }) | null {
    if (this.sent <= this.#markedSent) return null;
    const counts = this.#stormCounts();
    let worst: (WireDirection & { readonly amplification: number }) | null = null;
    for (const { at, end } of this.#segments()) {
      const { device } = end;
      const amplification = this.#amplification(device, counts);
      if (worst === null || amplification > worst.amplification) worst = { ...at, amplification };
    }
    return worst;
  }

  #amplification(device: string, counts: ReadonlyMap<string, number>): number {
    const sent = this.sent - this.#markedSent;
    const passed = (counts.get(device) ?? 0) - (this.#marked.get(device) ?? 0);
    return sent <= 0 ? 0 : passed / sent;
  }

  *#segments(): Generator<{ readonly at: WireDirection; readonly end: WireEnd }> {
    for (const wire of this.#context.wires) {
      for (const direction of DIRECTIONS) {
        yield { at: { link: wire.link, direction }, end: entryEnd(wire, direction) };
      }
    }
  }

  tick(nowNs: number, report: (report: LinkNamespaceReport) => void): void {
    const tNs = this.dueNs;
    this.dueNs = Math.max(tNs, nowNs) + this.#everyNs - (Math.max(tNs, nowNs) % this.#everyNs);
    const all = this.#frameCounts();
    const storm = this.#stormCounts();
    const queues = this.#queues();
    const segments = [...this.#segments()].map(({ at, end: { device } }): SegmentTraffic => ({
      ...at,
      frames: all.get(device) ?? 0,
      stormFrames: storm.get(device) ?? 0,
      amplification: this.#amplification(device, storm),
      ...(queues.get(device) ?? NO_QUEUE),
    }));
    report({ type: 'traffic', tNs: nowNs, segments });
  }

  /**
   * Returns queue statistics, keyed by the device where the direction enters. A direct wire has a queue only while a
   * fault needs it.
   */
  #queues(): ReadonlyMap<string, Pick<SegmentTraffic, 'overflowed' | 'waiting'>> {
    const { qdiscSupport, wires } = this.#context;
    const found = new Map<string, Pick<SegmentTraffic, 'overflowed' | 'waiting'>>();
    const all = [...this.#segments()].map(({ at, end }) => {
      const { netns, deviceIndex } = queueEnd(wires.get(at.link), at.direction);
      return { end, netns, location: queueLocation(deviceIndex, qdiscSupport) };
    });
    for (const [netns, group] of groupBy(all, (each) => each.netns)) {
      const states =
        netns.node === null
          ? netns.socket.get(
              group.map(({ location }) => getQdisc(location)),
              decodeQdisc,
            )
          : netns.socket.dump(dumpQdiscs(), decodeQdisc);
      for (const { end, location } of group) {
        const state = states.find((each) => isAt(each, location));
        if (state !== undefined)
          found.set(end.device, { overflowed: state.drops, waiting: state.queuePackets });
      }
    }
    return found;
  }
}

const NO_QUEUE = { overflowed: 0, waiting: 0 } as const;

function isAt({ location }: QdiscState, { device, handle }: QdiscState['location']): boolean {
  return location.device === device && location.handle === handle;
}

function stormCounter(device: string): string {
  return `in_${device}`;
}

function stormRule(device: string, blocked: boolean): string {
  const rule = `add rule ${TABLE} ${device} ${IS_STORM} counter name "${stormCounter(device)}"`;
  return blocked ? `${rule} drop` : rule;
}
