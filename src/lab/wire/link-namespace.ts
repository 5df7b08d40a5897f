import type { RoutesReport } from '../../base/net/route.ts';
import type { Obstacle } from '../../model/desired-state/obstacle.ts';
import type {
  ExpectedEffect,
  Impairment,
  WireDirection,
  DesiredEffect,
} from '../../model/desired-state/desired-effect.ts';
import type { FaultVerificationEvent } from '../../model/events/events.ts';

/**
 * The main thread's interface to the link namespace, the network namespace that lies between the nodes and impairs
 * their traffic. A wire is the veth pairs, qdiscs and nftables rules that implement one link there. A boundary is a
 * time at which the set of active link faults changes.
 * One worker thread runs in that namespace and does all time-critical work: applying faults on schedule, listening to
 * rtnetlink, capturing frames and sending probe packets. All times are lab time: integer nanoseconds of CLOCK_MONOTONIC
 * since the engine's origin (`originNs`).
 * `namespace/` has the worker, which uses the other folders: `links/` (wires and interface state), `rules/` (nftables),
 * `queue/` (qdiscs), `capture/` (control frames), `stream/` (probe packets), `send/` (injected frames and reject
 * replies) and `meter/` (fault verification and traffic counters).
 */
export interface LinkNamespace {
  /** Resolves to the kernel's capabilities when the worker has started. Earlier calls are queued until then. */
  readonly started: Promise<QdiscSupport>;
  /** Returns the current lab time. */
  now(): number;
  /** Assigns the namespace an nsid and reports its links, addresses and bridge ports, starting with a dump. */
  watchNode(node: string, netnsFd: number): Promise<void>;
  /**
   * Creates both veth pairs of every wire with their chains and qdiscs, then brings the ends up. Resolves when all are
   * up.
   */
  addWires(wires: readonly WireSpec[]): Promise<void>;
  /**
   * Replaces a node's link interfaces with new ones in its new namespace, which must be watched. Faults stay active.
   * The interfaces of direct wires must already be in that namespace.
   */
  replaceInterfaces(node: string, netnsFd: number): Promise<void>;
  /**
   * Takes a dead node's links down, or brings them back up. chaos holds the node's namespace open, so its peers would
   * otherwise still see carrier. The direct wires of a dead node are left alone until `replaceInterfaces`.
   */
  setNodeAlive(node: string, alive: boolean): void;
  /**
   * Applies the boundary at `atNs`, or immediately if that time has passed. A boundary contains the complete desired
   * state, not a change.
   */
  schedule(boundary: ScheduledBoundary): void;
  /**
   * Replaces all pending boundaries with these, which must be sorted by time. A boundary whose key was already applied
   * is skipped. Overdue boundaries are applied immediately, with the desired state of the latest one that is due.
   */
  replaceBoundaries(boundaries: readonly ScheduledBoundary[]): void;
  /** Does the slow preparation for these effects in advance, such as computing delay tables. */
  warmUp(effects: readonly DesiredEffect[]): void;
  /** Starts sending probe packets at a fixed rate, on absolute deadlines. */
  startStream(stream: StreamSpec): void;
  /** Sends one extra packet of a stream now, unless its first packet is not due yet. */
  sendExtraPacket(id: string): void;
  /** Stops a stream. Packets already submitted to the kernel are still sent. The final report has `isLast` set. */
  stopStream(id: string): void;
  /** Starts reports of type 'traffic' at multiples of `everyNs`. */
  watchTraffic(everyNs: number): void;
  /**
   * Starts reports of type 'routes' for every node. A further call reads all nodes again.
   * @param scope 'announced' saves the polling for changes that the kernel does not announce, unless another caller
   * needs it
   */
  watchRoutes(scope?: 'all' | 'announced'): Promise<void>;
  /** Starts recording when daemon logs grow. */
  watchLogs(logs: WatchedLogs): void;
  /** Starts reports of type 'netlink' with this socket's messages. The link namespace takes ownership of the socket. */
  watchNetlink(id: string, fd: number): void;
  /** Resolves when all messages that the socket has received so far have been reported. */
  drainNetlink(fd: number): Promise<void>;
  closeNetlink(fd: number): void;
  /**
   * Resolves when all frames and interface changes so far have been reported.
   * @param isLast announces that the streams will stop soon, so that they can stop without delay
   */
  flush(isLast?: boolean): Promise<void>;
  onReport(listener: (reports: readonly LinkNamespaceReport[]) => void): void;
  close(): Promise<void>;
}

/** The optional qdiscs that the kernel supports, detected at startup. */
export interface QdiscSupport {
  /** True if sch_netem is available, for delay, jitter, burst loss, corruption, reordering and slots. */
  readonly netem: boolean;
  /** True if sch_prio and sch_netem are available, for impairing a single traffic class. */
  readonly bands: boolean;
  /** True if a `Transmitter` can be built: from ifb, HTB, netem and a tc redirect. */
  readonly ifb: boolean;
}

export interface WatchedLogs {
  /** The directory that has a subdirectory for each node. */
  readonly root: string;
  /** The output file for the times. */
  readonly timesPath: string;
  /** The lab time of the `run-started` event, used to align the times with the events. */
  readonly startedNs: number;
}

export interface LinkNamespaceOptions {
  /**
   * Submits probe packets ahead of time through io_uring, if the kernel supports it. This suits the embedded kernel,
   * where system calls are expensive and timers are accurate to the microsecond. Otherwise the worker sends each packet
   * at its deadline.
   */
  readonly sendAhead: boolean;
  /** With the warp clock, no deadline can be missed. The worker then needs fewer wake-ups and system calls. */
  readonly isWarpClock?: boolean;
  /**
   * Selects whether the kernel or the worker stores all frames in the frame file. The embedded kernel is always told to
   * export the frames, and the runner outside decides whether they are written. Capturing therefore does not change the
   * run.
   */
  readonly frames?: { readonly by: 'kernel' } | { readonly by: 'worker'; readonly path: string } | undefined;
}

/**
 * A send that misses its deadline by more than this counts as late. On a machine with enough CPU, a thread that wakes
 * for each packet stays below this limit.
 */
export const LATE_SEND_NS = 10e6;
/** The operating system of a busy machine delays a timer by up to this long. After a longer delay, a probe has a gap. */
export const MAX_SEND_DELAY_NS = 100e6;
/** The sequence numbers from here on belong to the extra packets of a stream. */
export const FIRST_EXTRA_SEQUENCE = 0xf000_0000;
/** The distance from a packet's sequence number to the byte with the index of its flow. The tag lies between them. */
export const FLOW_INDEX_OFFSET = 8;
/** Stands in a stream's `sendErrors` for a packet that may have been sent much later than its reported time. */
export const SENT_LATE = -1;

/** The configuration of a wire, which implements one link of the topology. */
export interface WireSpec {
  readonly link: string;
  readonly rateBitPerSec: number;
  /** True if the lab file sets the rate. Each frame then has a transmission time. */
  readonly hasRate?: true;
  readonly queueLimitPackets: number;
  /** The permanent delay, jitter and loss in each direction. A direct wire has none. */
  readonly properties?: Impairment;
  /**
   * True for a link of an existing lab (a direct wire). Its two interfaces are already connected, so no devices are
   * created. Faults apply in the sending node, with a separate nftables table and, while needed, a qdisc tree.
   */
  readonly isDirect?: true;
  /** The end of a direct wire that goes down for a carrier loss. Default: `a`. */
  readonly shutdownSide?: 'a' | 'b';
  readonly a: WireEndSpec;
  readonly b: WireEndSpec;
}

export interface WireEndSpec {
  readonly node: string;
  readonly interface: string;
  readonly mac: string;
  readonly mtu: number;
  /** Set if the node forwards the frames of other nodes. */
  readonly isSwitch?: true;
  /** The node's network namespace. */
  readonly netnsFd: number;
  /** Set if another tool (containerlab) created the veth pair. This outer end is moved into the link namespace. */
  readonly hostEnd?: HostEnd;
}

export interface HostEnd {
  /** The network namespace that currently has the device. */
  readonly netnsFd: number;
  readonly device: string;
}

/** The complete set of link effects that must be active from a given time. */
export interface ScheduledBoundary {
  readonly id: string;
  /** Only one boundary per key is applied. Defaults to `id`. */
  readonly key?: string;
  readonly atNs: number;
  readonly effects: readonly DesiredEffect[];
  /** The kept faults whose step ends here. Their counts so far are reported with `isAtStepEnd`. */
  readonly keptFaults?: readonly string[];
}

/**
 * A stream of packets from a socket in one node to a socket in another. The worker knows nothing about the protocol.
 */
export interface StreamSpec {
  readonly id: string;
  /** A non-blocking socket. */
  readonly sendFd: number;
  /**
   * If set, each packet is sent on all of these sockets instead, with the same sequence number and the socket's index
   * at `FLOW_INDEX_OFFSET`. The `receiverIndexes` of a report are then these indexes.
   */
  readonly flowFds?: readonly number[] | undefined;
  /** The `struct sockaddr` for sendto(2), if `sendFd` is not connected. */
  readonly destination?: Uint8Array | undefined;
  /**
   * Non-blocking sockets with SO_TIMESTAMPNS, one for each node that has the target address. They may include `sendFd`.
   */
  readonly receiveFds: readonly number[];
  readonly firstAtNs: number;
  /** True if the stream must keep sending together with others, even after a queue has overflowed. */
  readonly isSynchronized?: boolean | undefined;
  readonly intervalNs: number;
  /** The packet template. A big-endian u32 sequence number is written at `sendOffset` before each send. */
  readonly packet: Uint8Array;
  readonly sendOffset: number;
  /** The offset of the sequence number in received packets. */
  readonly receiveOffset: number;
  /** If set, a received packet belongs to the stream only if this big-endian u32 follows its sequence number. */
  readonly tag?: number | undefined;
  /** If true, reports have `sources`. */
  readonly reportsSources?: boolean | undefined;
  /** How often to read the receive sockets. Kernel timestamps keep the receive times exact. */
  readonly drainEveryNs: number;
  /**
   * If set, the worker reports on which links the packets are captured. The packets must then end with a `TRAILER` that
   * starts at `sendOffset`.
   */
  readonly trace?: TraceSpec | undefined;
}

/**
 * The offsets of the trailer's words from the end of a traced packet. Tags and tunnels add headers but do not change
 * the end.
 */
export const TRAILER = { sequence: 12, stream: 8, magic: 4 } as const;

/** A packet outside the schedule of its stream. These packets are numbered from `FIRST_EXTRA_SEQUENCE`. */
export interface ExtraPacket {
  readonly sentNs: number;
  /** Set if the packet could not be sent. */
  readonly errno: number | undefined;
}

export interface TraceSpec {
  /** The offset of the TTL or hop limit from the end of the packet, which no tunnel changes. */
  readonly ttlFromEnd: number;
}

/** A packet of a traced stream, seen entering a wire (before any fault) or leaving it. */
export interface PacketObservation extends WireDirection {
  readonly tNs: number;
  readonly stage: 'in' | 'out';
  readonly sequence: number;
  readonly ttl: number;
}

export interface ReassembledPacket {
  readonly atNs: number;
  readonly receiverIndex: number;
  readonly source: string | undefined;
}

export interface StreamTrace {
  /** The captures since the last report, in order. A packet's captures are reported no later than its reception. */
  readonly sightings: readonly PacketObservation[];
  /** Captures before this time may be missing because the socket buffer overflowed. -Infinity if it never did. */
  readonly incompleteUntilNs: number;
}

export type BoundaryReport = Extract<LinkNamespaceReport, { type: 'boundary' }>;
export type StreamReport = Extract<LinkNamespaceReport, { type: 'stream' }>;
/** Queues a report for the main thread. */
export type ReportSink = (report: LinkNamespaceReport) => void;
/** Selects the faults and link directions for which verification reports are wanted. */
export type FaultFilter = (fault: string, wireDirection: WireDirection) => boolean;

/** An event that the worker thread sends to the main thread. */
export type LinkNamespaceReport =
  /** A boundary was applied. The kernel changes were made between `fromNs` and `toNs`. */
  | {
      readonly type: 'boundary';
      readonly id: string;
      readonly scheduledNs: number;
      readonly fromNs: number;
      readonly toNs: number;
      /** Every direction that loses or copies frames after this boundary. */
      readonly obstacles: readonly Obstacle[];
      /** The configuration read back from the kernel, for each direction whose set of faults has changed. */
      readonly readBacks: readonly (WireDirection & { readonly readBack: string })[];
    }
  | VerificationReport
  /** A fault has removed or restored the carrier of a direct wire. */
  | { readonly type: 'carrier'; readonly link: string; readonly isLost: boolean }
  | ({ readonly type: 'routes' } & RoutesReport)
  | NetlinkReport
  /** A control frame, captured as it entered a wire ('in', before any fault) or left it ('out'). */
  | (WireDirection & {
      readonly type: 'frame';
      readonly tNs: number;
      readonly stage: 'in' | 'out';
      /** At most 256 bytes, starting at the Ethernet header. */
      readonly bytes: Uint8Array;
    })
  /** Duplicates of recently reported frames that were only counted, because of a flood. */
  | (WireDirection & {
      readonly type: 'frames-left-out';
      readonly tNs: number;
      readonly stage: 'in' | 'out';
      readonly count: number;
      readonly sinceNs: number;
    })
  /** A node's interface was added, changed or deleted (`gone`). */
  | {
      readonly type: 'link';
      readonly tNs: number;
      readonly node: string;
      readonly interface: string;
      readonly ifindex: number;
      readonly gone: boolean;
      readonly adminUp: boolean;
      readonly carrier: boolean;
      readonly mac: string;
      /** The name of the bridge that has this interface as a port. */
      readonly bridge: string | null;
      /**
       * IFLA_BRPORT_STATE: 0 disabled, 1 listening, 2 learning, 3 forwarding, 4 blocking. Null if it is not a bridge
       * port.
       */
      readonly portState: number | null;
      /** The ifindex of the lower interface of a VLAN or macvlan, or 0 if there is none. */
      readonly lower: number;
      /** The VLAN tag of its frames on the lower interface, or null if they are untagged. */
      readonly vlan: number | null;
      readonly isVrf?: true;
      /** The network identifier of a VXLAN interface. */
      readonly vni?: number;
    }
  /** An IP address was added to a node's interface (`present`) or removed from it. */
  | {
      readonly type: 'address';
      readonly tNs: number;
      readonly node: string;
      readonly interface: string;
      /** For example '10.0.0.1/24'. */
      readonly address: string;
      readonly present: boolean;
    }
  /** The probe packets that a stream has sent and received since its last report. */
  | {
      readonly type: 'stream';
      readonly id: string;
      /** The sequence number of the first packet in `sentNs`. The others follow consecutively. */
      readonly firstSequence: number;
      readonly sentNs: Float64Array;
      /** Packets for which send(2) failed, so they never left the node. */
      readonly sendErrors: readonly { readonly sequence: number; readonly errno: number }[];
      readonly receivedSequence: Uint32Array;
      readonly receivedNs: Float64Array;
      /** For each received packet, the index in `receiveFds` of the socket that received it. */
      readonly receiverIndexes: Float64Array;
      /** For each received packet, the bytes of its source address in hex. */
      readonly sources?: readonly string[];
      /** Packets that arrived in fragments on a socket that marks them. They do not count as received. */
      readonly reassembled?: readonly ReassembledPacket[];
      readonly trace?: StreamTrace;
      /** All sends and receptions before this time have been reported. */
      readonly completeToNs: number;
      /** The longest time by which a send in this batch missed its deadline. */
      readonly maxLateNs: number;
      /** The number of sends in this batch that were more than `LATE_SEND_NS` late. */
      readonly lateSends: number;
      /** True for the final report of a stopped stream. Its sockets are no longer used. */
      readonly isLast: boolean;
      /** The extra packets since the last report, if any. They are not in `sentNs` or `sendErrors`. */
      readonly extraPackets?: readonly ExtraPacket[];
    }
  | {
      readonly type: 'traffic';
      readonly tNs: number;
      /** One entry for each direction of each wire. The counters are cumulative. */
      readonly segments: readonly SegmentTraffic[];
    }
  /** A broadcast storm exceeded its amplification limit. It was stopped, and its frames are dropped on every link. */
  | (WireDirection & {
      readonly type: 'storm-aborted';
      readonly tNs: number;
      readonly fault: string;
      /**
       * The link direction with the highest amplification, which is the number of storm frames counted there per frame
       * sent.
       */
      readonly segment: WireDirection;
      readonly amplification: number;
      /** The configured amplification limit. */
      readonly maxAmplification: number;
    })
  /** A socket buffer overflowed, so frames or netlink events between `sinceNs` and `tNs` were lost. */
  | {
      readonly type: 'gap';
      readonly source: 'capture' | 'netlink';
      readonly lost: number;
      readonly sinceNs: number;
      readonly tNs: number;
    }
  | {
      readonly type: 'error';
      readonly message: string;
      /** True if the cause is a resource limit of the machine. */
      readonly isLimit?: boolean;
    };

export interface NetlinkReport {
  readonly type: 'netlink';
  readonly id: string;
  /** When the messages were read from the socket. */
  readonly tNs: number;
  /** The concatenated netlink messages. */
  readonly bytes: Uint8Array;
  /** False if messages were lost since the last report. */
  readonly isComplete: boolean;
}

/** The traffic counters of one link direction. */
export interface SegmentTraffic extends WireDirection {
  /** The number of frames that entered this direction, counted before any fault. */
  readonly frames: number;
  /** The number of those frames that came from a storm fault, on any link. */
  readonly stormFrames: number;
  /** Storm frames per frame sent, since the current or most recent storms began. It is 0 before any storm. */
  readonly amplification: number;
  /** The number of frames dropped because this direction's queue was full. */
  readonly queueDrops: number;
  /** The number of frames that are currently in that queue. */
  readonly queuedFrames: number;
}

/**
 * The measured effect of one fault in one link direction. `seen` is the number of frames that the fault matched, and
 * `hit` is the number that it affected.
 */
export interface VerificationReport extends WireDirection, Pick<FaultVerificationEvent, StoredMeasurement> {
  readonly type: 'verification';
  /** The fault name from `DesiredEffect.fault`. */
  readonly fault: string;
  readonly quantity: ExpectedEffect['quantity'];
  /** True for the interim counts of a kept fault, taken when its step ends. */
  readonly isAtStepEnd?: true;
  /** For a fault that varies while active, the configured value averaged over these frames. */
  readonly asked?: number;
  /** For a loss that varies while active, the ratio of its rule averaged over the time. */
  readonly timeRatio?: number;
  /**
   * The value measured from frame timestamps, or null if no frame was usable. For such a measurement, `seen` is the
   * number of observed frames and `hit` is the number of usable ones.
   */
  readonly measured?: number | null;
}

/** The fields that the event log stores under the same names. */
type StoredMeasurement =
  | 'seen'
  | 'hit'
  | 'near'
  | 'undecided'
  | 'routed'
  | 'misdirected'
  | 'bypassed'
  | 'raised'
  | 'unsent'
  | 'netem'
  | 'interval';
