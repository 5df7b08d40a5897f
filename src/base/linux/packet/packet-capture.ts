import { ETHER_TYPE, IP_PROTOCOL } from '../../net/protocol-numbers.ts';
import { BPF, assembleBpf, attachFilter, instruction, jumpIf, type BpfStep } from './classic-bpf.ts';
import type { TimestampConverter } from '../syscall/clock.ts';
import { DatagramReceiver } from '../socket/datagram-receiver.ts';
import { libc } from '../syscall/libc.ts';
import { AF, SO, SOCK, SOL, setReceiveBuffer, setSocketOption } from '../socket/socket-options.ts';

const PACKET_STATISTICS = 6;
const PACKET_AUXDATA = 8;
/** A socket option that only the embedded kernel has (kernel patch 0017). */
const PACKET_TO_HOST = 0x6368;
/**
 * Offsets in struct tpacket_auxdata (linux/if_packet.h), which holds the VLAN tag that the kernel stripped from the
 * frame.
 */
const AUXDATA = { status: 0, vlanTci: 16, vlanTpid: 18 } as const;
const TP_STATUS_VLAN_VALID = 1 << 4;
export const PACKET_OUTGOING = 4;
/** The protocol number that selects all frames. */
export const ETH_P_ALL = 3;
/** The size of struct sockaddr_ll. See packet(7). */
export const SOCKADDR_LL_BYTES = 20;
const BATCH_SIZE = 64;

/** Captured frames are truncated to this size by default. */
export const SNAP_BYTES = 256;
/** Larger than any packet that is passed to a device for segmentation offload. */
export const WHOLE_FRAME_BYTES = 2 ** 17;

const jump = (label: string): BpfStep => jumpIf(0, label, label);

/**
 * Matches the control protocols that observers decode: BPDUs (by destination address), ARP, VRRP (RFC 9568) and OSPF
 * (RFC 2328). It also matches AH, because keepalived can authenticate VRRP with it. It handles up to two VLAN tags in
 * addition to the one that the kernel stripped. Offsets are from the Ethernet header, and X is the length of the tags.
 */
export const CONTROL_TRAFFIC_FILTER: readonly BpfStep[] = [
  instruction(BPF.SET_INDEX, 0),
  instruction(BPF.LOAD_HALF, 12),
  // The filter sees every frame on every wire, and nearly all of them are untagged IPv4.
  jumpIf(ETHER_TYPE.ipv4, 'ipv4'),
  jumpIf(ETHER_TYPE.vlan, 'tagged'),
  jumpIf(ETHER_TYPE.qinq, 'tagged', 'type'),
  { label: 'tagged' },
  instruction(BPF.LOAD_HALF, 16),
  jumpIf(ETHER_TYPE.vlan, 'tagged twice'),
  jumpIf(ETHER_TYPE.qinq, 'tagged twice'),
  instruction(BPF.SET_INDEX, 4),
  jump('type'),
  { label: 'tagged twice' },
  instruction(BPF.SET_INDEX, 8),
  { label: 'type' },
  instruction(BPF.LOAD_HALF_INDEXED, 12),
  jumpIf(ETHER_TYPE.ipv4, 'ipv4'),
  jumpIf(ETHER_TYPE.arp, 'accept'),
  jumpIf(ETHER_TYPE.ipv6, 'ipv6'),
  instruction(BPF.LOAD_WORD, 0),
  jumpIf(0x0180c200, '', 'ignore'),
  instruction(BPF.LOAD_HALF, 4),
  jumpIf(0, 'accept', 'ignore'),
  { label: 'ipv6' },
  instruction(BPF.LOAD_BYTE_INDEXED, 20),
  jump('protocol'),
  { label: 'ipv4' },
  instruction(BPF.LOAD_BYTE_INDEXED, 23),
  jumpIf(IP_PROTOCOL.ah, 'accept'),
  { label: 'protocol' },
  jumpIf(IP_PROTOCOL.vrrp, 'accept'),
  jumpIf(IP_PROTOCOL.ospf, 'accept'),
  { label: 'ignore' },
  instruction(BPF.RETURN, 0),
  { label: 'accept' },
  instruction(BPF.RETURN, SNAP_BYTES),
];

/** A frame on one interface. */
export interface InterfaceFrame {
  readonly tNs: number;
  readonly ifindex: number;
  /**
   * True if the frame was sent on the interface (captured after its queue). False if it was received (captured before
   * any rule).
   */
  readonly isOutgoing: boolean;
  /** The complete frame, including VLAN tags. It is valid only during the callback, so copy it to keep it. */
  readonly bytes: Uint8Array;
}

/** Captures frames with kernel timestamps on all interfaces of the namespace where it was created. */
export class PacketCapture {
  readonly fd: number;
  readonly #clock: TimestampConverter;
  readonly #receiver: DatagramReceiver;

  constructor(
    clock: TimestampConverter,
    filter: readonly BpfStep[],
    bufferBytes: number,
    snapBytes: number = SNAP_BYTES,
  ) {
    this.#clock = clock;
    const sizes = { batchSize: BATCH_SIZE, dataBytes: snapBytes, addressBytes: SOCKADDR_LL_BYTES };
    this.#receiver = new DatagramReceiver(sizes);
    this.fd = openCaptureSocket(filter, bufferBytes);
    const enabled = Buffer.alloc(4);
    enabled.writeInt32LE(1);
    libc.setsockopt(this.fd, SOL.PACKET, PACKET_AUXDATA, enabled, enabled.length);
  }

  /**
   * Makes the embedded kernel write all frames of all links to a host file, if the kernel was started with such a file.
   * The socket's filter does not apply.
   */
  exportToHost(originNs: number, maxBytes: number): void {
    const request = Buffer.alloc(16);
    request.writeBigInt64LE(BigInt(originNs), 0);
    request.writeBigUInt64LE(BigInt(maxBytes), 8);
    libc.setsockopt(this.fd, SOL.PACKET, PACKET_TO_HOST, request, request.length);
  }

  /** Reports all queued frames. */
  drain(onFrame: (frame: InterfaceFrame) => void): void {
    const { data, senderAddresses, control } = this.#receiver;
    for (;;) {
      const count = this.#receiver.receive(this.fd);
      for (let k = 0; k < count; k++) {
        const nameOffset = this.#receiver.senderAddressOffset(k);
        const start = this.#receiver.dataOffset(k);
        onFrame({
          tNs: this.#clock.toLabNs(control, this.#receiver.timestampOffset(k)),
          ifindex: senderAddresses.readInt32LE(nameOffset + 4),
          isOutgoing: senderAddresses.readUInt8(nameOffset + 10) === PACKET_OUTGOING,
          bytes: this.#restoreVlanTag(k, data.subarray(start, start + this.#receiver.length(k))),
        });
      }
      if (count < BATCH_SIZE) return;
    }
  }

  #restoreVlanTag(k: number, frame: Uint8Array): Uint8Array {
    const { control } = this.#receiver;
    const offset = this.#receiver.controlOffset(k, SOL.PACKET, PACKET_AUXDATA);
    const isTagged = offset >= 0 && (control.readUInt32LE(offset + AUXDATA.status) & TP_STATUS_VLAN_VALID) !== 0;
    if (!isTagged) return frame;
    const tci = control.readUInt16LE(offset + AUXDATA.vlanTci);
    return insertVlanTag(frame, control.readUInt16LE(offset + AUXDATA.vlanTpid), tci);
  }

  /** Returns how many frames overflowed the socket buffer since the last call. */
  takeDropCount(): number {
    return takeSocketDrops(this.fd);
  }

  close(): void {
    libc.close(this.fd);
  }
}

/**
 * Returns a copy of the frame with a VLAN tag inserted after the MAC addresses. The kernel stores the tag separately.
 */
export function insertVlanTag(frame: Uint8Array, protocol: number, tci: number): Buffer {
  const tagged = Buffer.alloc(frame.length + 4);
  tagged.set(frame.subarray(0, 12));
  tagged.writeUInt16BE(protocol, 12);
  tagged.writeUInt16BE(tci, 14);
  tagged.set(frame.subarray(12), 16);
  return tagged;
}

/** Opens a packet socket, by default on all interfaces. It receives the frames that match the filter, with timestamps. */
export function openCaptureSocket(filter: readonly BpfStep[], bufferBytes: number, ifindex = 0): number {
  // With protocol 0 the socket receives nothing until bind, so no frame arrives before the filter is attached.
  const fd = libc.socket(AF.PACKET, SOCK.RAW | SOCK.CLOEXEC | SOCK.NONBLOCK, 0);
  attachFilter(fd, assembleBpf(filter));
  setReceiveBuffer(fd, bufferBytes);
  setSocketOption(fd, SO.TIMESTAMPNS, 1);
  bindPacketSocket(fd, ETH_P_ALL, ifindex);
  return fd;
}

/** Binds a packet socket to a protocol and an interface. Interface 0 means all interfaces. */
export function bindPacketSocket(fd: number, protocol: number, ifindex = 0): void {
  const address = Buffer.alloc(SOCKADDR_LL_BYTES);
  address.writeUInt16LE(AF.PACKET, 0);
  address.writeUInt16BE(protocol, 2);
  address.writeInt32LE(ifindex, 4);
  libc.bind(fd, address, SOCKADDR_LL_BYTES);
}

const statistics = Buffer.alloc(8);
const statisticsLength = Buffer.alloc(4);

/** Returns how many frames overflowed a packet socket's buffer since the last call. */
export function takeSocketDrops(fd: number): number {
  return takeStatistics(fd).readUInt32LE(4);
}

/** Returns how many frames matched a packet socket's filter since the last call, even if they overflowed its buffer. */
export function takeSocketMatches(fd: number): number {
  return takeStatistics(fd).readUInt32LE(0);
}

function takeStatistics(fd: number): Buffer {
  statisticsLength.writeUInt32LE(8);
  libc.getsockopt(fd, SOL.PACKET, PACKET_STATISTICS, statistics, statisticsLength);
  return statistics;
}
