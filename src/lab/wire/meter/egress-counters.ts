import { readNftCounters } from '../../../base/linux/nftables/counters.ts';
import { BPF, BPF_ANCILLARY, instruction, jumpIf } from '../../../base/linux/packet/classic-bpf.ts';
import { PACKET_OUTGOING, openCaptureSocket, takeSocketMatches } from '../../../base/linux/packet/packet-capture.ts';
import { mayRedirectTo } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { readSentFrames } from '../../../base/linux/rtnetlink/link.ts';
import { TC_ROOT, decodeQdisc, dumpQdiscs, type QdiscState } from '../../../base/linux/rtnetlink/qdisc.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import type { WireEnd } from '../links/wire.ts';
import { MIN_SEGMENT_BYTES } from '../rules/node-ruleset.ts';

const OUTGOING_FILTER = [
  instruction(BPF.LOAD_WORD, BPF_ANCILLARY.PACKET_TYPE),
  jumpIf(PACKET_OUTGOING, '', 'ignore'),
  instruction(BPF.RETURN, 1),
  { label: 'ignore' },
  instruction(BPF.RETURN, 0),
];

/** The counters at the start of an interval. */
export interface EgressBaseline {
  /** The frames that were sent or queued, minus the packets that had passed the rules. */
  readonly excess: number;
  /** The most frames that segmentation can have added. */
  readonly segments: number;
  /** The frames that had skipped the qdisc. */
  readonly direct: number;
  readonly qdiscDrops: number;
}

/**
 * Counts a node's outgoing frames at three points: after the nftables rules, after the qdisc and at the interface. The
 * counters are read in an order that never makes a frame in flight look like a bypass.
 */
export class EgressCounters {
  /** The `buildCount` of the interface that is counted. */
  readonly buildCount: number;
  readonly #end: WireEnd;
  /** A packet socket sees each frame after the qdisc and after segmentation. Only its statistics are read. */
  readonly #socketFd: number;
  #dequeued = 0;

  constructor(end: WireEnd) {
    this.#end = end;
    this.buildCount = end.buildCount;
    this.#socketFd = inNetns(end.spec.netnsFd, () => openCaptureSocket(OUTGOING_FILTER, 0, end.deviceIfindex));
  }

  readBaseline(): EgressBaseline {
    const { passed, segments } = this.#readRules();
    const { queuePackets = 0, queueBytes = 0, drops = 0 } = this.#readRootQdisc() ?? {};
    const dequeued = this.#readDequeued();
    const sent = this.#readSent();
    return {
      excess: sent + queuePackets - passed,
      segments: segments - Math.ceil(queueBytes / MIN_SEGMENT_BYTES),
      direct: sent - dequeued,
      qdiscDrops: drops,
    };
  }

  /** Returns the frames that have skipped the qdisc, as those of XDP and of PACKET_QDISC_BYPASS do. */
  countDirect(since: EgressBaseline): number {
    return this.#readSent() - this.#readDequeued() - since.direct;
  }

  /**
   * Returns the frames that may have skipped the rules. Segmentation after the rules looks the same in the counters. It
   * is accepted as the explanation only if the node has no way around the rules: no direct frames and no tc redirect.
   */
  countUnfiltered(since: EgressBaseline): number {
    const dropped = Math.max(0, (this.#readRootQdisc()?.drops ?? 0) - since.qdiscDrops);
    const sent = this.#readSent();
    const { passed, segments } = this.#readRules();
    const excess = sent - passed - since.excess;
    if (excess + dropped <= 0) return 0;
    const { spec, netns, deviceIfindex } = this.#end;
    const hasWayAround =
      this.countDirect(since) > 0 || inNetns(spec.netnsFd, () => mayRedirectTo(netns.socket, deviceIfindex));
    return hasWayAround ? excess + dropped : Math.max(0, excess - (segments - since.segments));
  }

  close(): void {
    libc.close(this.#socketFd);
  }

  #readRules(): { readonly passed: number; readonly segments: number } {
    const { netns, device } = this.#end;
    const read = (name: string, unit: 'bytes' | 'packets'): number =>
      readNftCounters(netns.netfilter, netns.ruleLocation.table, [name], unit).get(name) ?? 0;
    const passed = read(`passed_${device}`, 'packets');
    return { passed, segments: Math.floor(read(`large_${device}`, 'bytes') / MIN_SEGMENT_BYTES) };
  }

  #readRootQdisc(): QdiscState | undefined {
    const { netns, deviceIfindex } = this.#end;
    return netns.socket
      .dump(dumpQdiscs(), decodeQdisc)
      .find(({ location }) => location.ifindex === deviceIfindex && location.parent === TC_ROOT);
  }

  #readDequeued(): number {
    this.#dequeued += takeSocketMatches(this.#socketFd);
    return this.#dequeued;
  }

  #readSent(): number {
    return readSentFrames(this.#end.netns.socket, this.#end.deviceIfindex);
  }
}
