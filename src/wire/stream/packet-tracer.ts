import { BPF, type BpfStep } from '../../linux/packet/classic-bpf.ts';
import type { TimestampConverter } from '../../linux/syscall/clock.ts';
import { PacketCapture, type InterfaceFrame } from '../../linux/packet/packet-capture.ts';
import type { WirePassage } from '../capture/control-capture.ts';
import {
  TRAILER,
  type PacketSighting,
  type StreamTrace,
  type TraceSpec,
} from '../link-namespace.ts';

const MAGIC = 0x7ace_c4a0;
const SNAP_BYTES = 512;
const BUFFER_BYTES = 16 << 20;

const TRACED_PACKETS_FILTER: readonly BpfStep[] = [
  { code: BPF.LOAD_LENGTH, k: 0 },
  { code: BPF.SUBTRACT, k: TRAILER.magic },
  { code: BPF.MOVE_TO_INDEX, k: 0 },
  { code: BPF.LOAD_WORD_INDEXED, k: 0 },
  { code: BPF.JUMP_EQUAL, k: MAGIC, no: 'ignore' },
  { code: BPF.RETURN, k: SNAP_BYTES },
  { label: 'ignore' },
  { code: BPF.RETURN, k: 0 },
];

interface TracedStream extends TraceSpec {
  readonly sightings: PacketSighting[];
}

type FrameLocator = (frame: InterfaceFrame) => WirePassage | undefined;

/**
 * Captures the packets of traced streams on all wires. It has a separate socket, so that looping packets cannot
 * displace control frames.
 */
export class PacketTracer {
  readonly #clock: TimestampConverter;
  readonly #now: () => number;
  readonly #locateFrame: FrameLocator;
  readonly #byNumber: TracedStream[] = [];
  readonly #byId = new Map<string, TracedStream>();
  /** Opened only for the first traced stream, because its filter runs for every frame in the lab. */
  #capture: PacketCapture | undefined;
  #blindToNs = -Infinity;

  constructor(clock: TimestampConverter, now: () => number, locateFrame: FrameLocator) {
    this.#clock = clock;
    this.#now = now;
    this.#locateFrame = locateFrame;
  }

  /** Starts tracing a stream, and writes the trailer into its `packet` template. */
  follow(id: string, packet: Buffer, spec: TraceSpec): void {
    this.#capture ??= new PacketCapture(
      this.#clock,
      TRACED_PACKETS_FILTER,
      BUFFER_BYTES,
      SNAP_BYTES,
    );
    packet.writeUInt32BE(this.#byNumber.length, packet.length - TRAILER.stream);
    packet.writeUInt32BE(MAGIC, packet.length - TRAILER.magic);
    const traced: TracedStream = { ...spec, sightings: [] };
    this.#byNumber.push(traced);
    this.#byId.set(id, traced);
  }

  /** Returns a stream's sightings since the last call, or undefined if it is not traced. */
  take(id: string): StreamTrace | undefined {
    const traced = this.#byId.get(id);
    if (traced === undefined || this.#capture === undefined) return undefined;
    this.#capture.drain((frame) => this.#recordSighting(frame));
    if (this.#capture.takeDrops() > 0) this.#blindToNs = this.#now();
    return { sightings: traced.sightings.splice(0), blindToNs: this.#blindToNs };
  }

  #recordSighting(frame: InterfaceFrame): void {
    const { buffer, byteOffset, length } = frame.bytes;
    const bytes = new DataView(buffer, byteOffset, length);
    const traced = this.#byNumber[bytes.getUint32(length - TRAILER.stream)];
    const passage = this.#locateFrame(frame);
    if (traced === undefined || passage === undefined) return;
    if (length < traced.ttlFromEnd || length >= SNAP_BYTES || isIcmp(bytes)) return;
    const { link, direction, stage } = passage;
    const sequence = bytes.getUint32(length - TRAILER.sequence);
    const ttl = bytes.getUint8(length - traced.ttlFromEnd);
    traced.sightings.push({ tNs: frame.tNs, link, direction, stage, sequence, ttl });
  }

  close(): void {
    this.#capture?.close();
  }
}

const ETHERNET_HEADER_BYTES = 14;
const IPV6_HEADER_BYTES = 40;
const ICMP = { ipv4: 1, ipv6: 58 } as const;

/**
 * Detects ICMP errors and redirects, which quote a packet including its trailer. To see through tags and tunnels, it
 * searches for an IP header whose protocol is ICMP and whose length reaches the end of the frame.
 */
function isIcmp(frame: DataView): boolean {
  for (let at = ETHERNET_HEADER_BYTES; at + IPV6_HEADER_BYTES < frame.byteLength; at += 2) {
    const version = frame.getUint8(at) >> 4;
    const rest = frame.byteLength - at;
    const isIpv4 = version === 4 && frame.getUint16(at + 2) === rest;
    if (isIpv4 && frame.getUint8(at + 9) === ICMP.ipv4) return true;
    const isIpv6 = version === 6 && frame.getUint16(at + 4) === rest - IPV6_HEADER_BYTES;
    if (isIpv6 && frame.getUint8(at + 6) === ICMP.ipv6) return true;
  }
  return false;
}
