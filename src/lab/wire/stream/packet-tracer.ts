import { ETHERNET_HEADER_BYTES, IP_PROTOCOL } from '../../../base/net/protocol-numbers.ts';
import { BPF, type BpfStep } from '../../../base/linux/packet/classic-bpf.ts';
import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import { PacketCapture, type InterfaceFrame } from '../../../base/linux/packet/packet-capture.ts';
import type { WireCapturePoint } from '../capture/control-capture.ts';
import { TRAILER, type PacketObservation, type StreamTrace, type TraceSpec } from '../link-namespace.ts';

const TRAILER_MAGIC = 0x7ace_c4a0;
const SNAP_BYTES = 512;
const BUFFER_BYTES = 16 << 20;

const TRACED_PACKETS_FILTER: readonly BpfStep[] = [
  { code: BPF.LOAD_LENGTH, k: 0 },
  { code: BPF.SUBTRACT, k: TRAILER.magic },
  { code: BPF.MOVE_TO_INDEX, k: 0 },
  { code: BPF.LOAD_WORD_INDEXED, k: 0 },
  { code: BPF.JUMP_EQUAL, k: TRAILER_MAGIC, no: 'ignore' },
  { code: BPF.RETURN, k: SNAP_BYTES },
  { label: 'ignore' },
  { code: BPF.RETURN, k: 0 },
];

interface TracedStream extends TraceSpec {
  readonly sightings: PacketObservation[];
}

type FrameLocator = (frame: InterfaceFrame) => WireCapturePoint | undefined;

/**
 * Records on which links the packets of traced probe streams enter and leave. It has a separate socket, so that looping
 * packets cannot push control frames out of the capture buffer.
 */
export class PacketTracer {
  readonly #clock: TimestampConverter;
  readonly #now: () => number;
  readonly #locateFrame: FrameLocator;
  readonly #streamsByNumber: TracedStream[] = [];
  readonly #streamsById = new Map<string, TracedStream>();
  /** Opened only for the first traced stream, because its filter runs for every frame in the lab. */
  #capture: PacketCapture | undefined;
  #incompleteUntilNs = -Infinity;

  constructor(clock: TimestampConverter, now: () => number, locateFrame: FrameLocator) {
    this.#clock = clock;
    this.#now = now;
    this.#locateFrame = locateFrame;
  }

  /** Starts tracing a stream, and writes the trailer into its `packet` template. */
  startTracing(id: string, packet: Buffer, spec: TraceSpec): void {
    this.#capture ??= new PacketCapture(this.#clock, TRACED_PACKETS_FILTER, BUFFER_BYTES, SNAP_BYTES);
    packet.writeUInt32BE(this.#streamsByNumber.length, packet.length - TRAILER.stream);
    packet.writeUInt32BE(TRAILER_MAGIC, packet.length - TRAILER.magic);
    const traced: TracedStream = { ...spec, sightings: [] };
    this.#streamsByNumber.push(traced);
    this.#streamsById.set(id, traced);
  }

  /** Returns where a stream's packets were captured since the last call, or undefined if the stream is not traced. */
  takeTrace(id: string): StreamTrace | undefined {
    const traced = this.#streamsById.get(id);
    if (traced === undefined || this.#capture === undefined) return undefined;
    this.#capture.drain((frame) => this.#recordSighting(frame));
    if (this.#capture.takeDropCount() > 0) this.#incompleteUntilNs = this.#now();
    return { sightings: traced.sightings.splice(0), incompleteUntilNs: this.#incompleteUntilNs };
  }

  #recordSighting(frame: InterfaceFrame): void {
    const { buffer, byteOffset, length } = frame.bytes;
    const bytes = new DataView(buffer, byteOffset, length);
    const traced = this.#streamsByNumber[bytes.getUint32(length - TRAILER.stream)];
    const capturePoint = this.#locateFrame(frame);
    if (traced === undefined || capturePoint === undefined) return;
    if (length < traced.ttlFromEnd || length >= SNAP_BYTES || isIcmp(bytes)) return;
    const { link, direction, stage } = capturePoint;
    const sequence = bytes.getUint32(length - TRAILER.sequence);
    const ttl = bytes.getUint8(length - traced.ttlFromEnd);
    traced.sightings.push({ tNs: frame.tNs, link, direction, stage, sequence, ttl });
  }

  close(): void {
    this.#capture?.close();
  }
}

const IPV6_HEADER_BYTES = 40;
const ICMP = { ipv4: IP_PROTOCOL.icmp, ipv6: IP_PROTOCOL.icmpv6 } as const;

/**
 * Detects ICMP errors and redirects, which quote a packet including its trailer. To see through tags and tunnels, it
 * searches for an IP header whose protocol is ICMP and whose length reaches the end of the frame.
 */
function isIcmp(frame: DataView): boolean {
  for (let offset = ETHERNET_HEADER_BYTES; offset + IPV6_HEADER_BYTES < frame.byteLength; offset += 2) {
    const version = frame.getUint8(offset) >> 4;
    const remainingBytes = frame.byteLength - offset;
    const isIpv4 = version === 4 && frame.getUint16(offset + 2) === remainingBytes;
    if (isIpv4 && frame.getUint8(offset + 9) === ICMP.ipv4) return true;
    const isIpv6 = version === 6 && frame.getUint16(offset + 4) === remainingBytes - IPV6_HEADER_BYTES;
    if (isIpv6 && frame.getUint8(offset + 6) === ICMP.ipv6) return true;
  }
  return false;
}
