import { directionKey, faultDirectionKey } from '../../desired-state/direction-state.ts';
import { DIRECTIONS, type WireDirection } from '../../desired-state/desired-effect.ts';
import { NetlinkError } from '../../linux/netlink/socket.ts';
import { readNftCounters } from '../../linux/nftables/counters.ts';
import { readSentFrames } from '../../linux/rtnetlink/link.ts';
import { TC_ROOT, decodeQdisc, dumpQdiscs, type QdiscState } from '../../linux/rtnetlink/qdisc.ts';
import { getIngressEnd, isDirectWire, type Wire, type WireEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { DirectionQueue } from '../queue/direction-queue.ts';
import { MIN_SEGMENT_BYTES } from '../rules/node-ruleset.ts';

/**
 * Finds frames that a node of an existing lab has sent around the faults. XDP and tc redirects skip the nftables rules,
 * and a packet socket with PACKET_QDISC_BYPASS skips the qdiscs. The interface then counts more frames than they do.
 * The counters are read in an order that never makes a frame in flight look like a bypass.
 */
export class BypassDetector {
  readonly #wires: WireSet;
  /** The results of `readBaseline` by direction, from the start of the run, and by fault and direction. */
  readonly #baselines = new Map<string, number>();
  /** By direction: the interface's count when the current qdisc tree was installed. */
  readonly #trees = new Map<string, { readonly number: number; readonly sent: number }>();
  /** The number of frames found so far. Those that skipped a qdisc are keyed by direction. */
  readonly #found = new Map<string, number>();

  constructor(wires: WireSet) {
    this.#wires = wires;
  }

  onWireBuilt({ link }: Wire): void {
    for (const direction of DIRECTIONS) {
      this.#withEnd({ link, direction }, (end) =>
        this.#baselines.set(directionKey({ link, direction }), readBaseline(end)),
      );
    }
  }

  /** Call this after a direction has changed state. */
  onStateChange(queue: DirectionQueue, startedFaults: readonly string[]): void {
    this.#withEnd(queue, (end) => {
      for (const fault of startedFaults) this.#baselines.set(faultDirectionKey(queue, fault), readBaseline(end));
      if (queue.treeNumber === undefined) return;
      const key = directionKey(queue);
      const [tree, sent] = [this.#trees.get(key), readSentFrames(end.netns.socket, end.deviceIfindex)];
      if (tree?.number !== queue.treeNumber) this.#trees.set(key, { number: queue.treeNumber, sent });
      else this.#record(key, sent - tree.sent - (readRootQdisc(end)?.packets ?? 0));
    });
  }

  /** Returns the number of frames that are known to have bypassed a fault. */
  countBypassed(wireDirection: WireDirection, fault: string): number {
    const key = faultDirectionKey(wireDirection, fault);
    return Math.max(this.#checkRules(wireDirection, key), this.#found.get(directionKey(wireDirection)) ?? 0);
  }

  /** Returns the number of frames that have skipped the rules since the start. No observer has seen them being sent. */
  countUncaptured(): number {
    let count = 0;
    for (const { link } of this.#wires) {
      for (const direction of DIRECTIONS) {
        const baseline = this.#baselines.get(directionKey({ link, direction })) ?? Infinity;
        this.#withEnd({ link, direction }, (end) => (count += Math.max(0, readExcess(end) - baseline)));
      }
    }
    return count;
  }

  #checkRules(wireDirection: WireDirection, key: string): number {
    this.#withEnd(wireDirection, (end) => this.#record(key, readExcess(end) - (this.#baselines.get(key) ?? Infinity)));
    return this.#found.get(key) ?? 0;
  }

  #record(key: string, frames: number): void {
    this.#found.set(key, Math.max(frames, this.#found.get(key) ?? 0));
  }

  #withEnd({ link, direction }: WireDirection, body: (end: WireEnd) => unknown): void {
    const wire = this.#wires.get(link);
    try {
      if (isDirectWire(wire)) body(getIngressEnd(wire, direction));
    } catch (error) {
      // The interface of a stopped container is gone, and sends nothing.
      if (!(error instanceof NetlinkError && error.code === 'ENODEV')) throw error;
    }
  }
}

/** Returns the frames that the interface has sent, minus those that the rules explain. Only a bypass increases it. */
function readExcess(end: WireEnd): number {
  const sent = readSentFrames(end.netns.socket, end.deviceIfindex);
  return sent - readPassedFrames(end);
}

/** Like `readExcess`, but as if the queued frames had been sent. */
function readBaseline(end: WireEnd): number {
  const passed = readPassedFrames(end);
  const { queuePackets = 0, queueBytes = 0 } = readRootQdisc(end) ?? {};
  const queued = queuePackets + Math.ceil(queueBytes / MIN_SEGMENT_BYTES);
  return readSentFrames(end.netns.socket, end.deviceIfindex) + queued - passed;
}

/** Returns an upper bound for the frames that have passed the rules, after segmentation. */
function readPassedFrames({ netns: { netfilter, ruleLocation }, device }: WireEnd): number {
  const read = (name: string, unit: 'bytes' | 'packets'): number =>
    readNftCounters(netfilter, ruleLocation.table, [name], unit).get(name) ?? 0;
  return read(`passed_${device}`, 'packets') + Math.floor(read(`large_${device}`, 'bytes') / MIN_SEGMENT_BYTES);
}

function readRootQdisc({ netns, deviceIfindex }: WireEnd): QdiscState | undefined {
  return netns.socket
    .dump(dumpQdiscs(), decodeQdisc)
    .find(({ location }) => location.ifindex === deviceIfindex && location.parent === TC_ROOT);
}
