import { BPF, assemble, attachFilter, type BpfStep } from './classic-bpf.ts';
import type { StampConverter } from './clock.ts';
import { DatagramReceiver } from './datagram-receiver.ts';
import { libc } from './libc.ts';
import { AF, SO, SOCK, SOL, setReceiveBuffer, setSocketOption } from './socket.ts';

const PACKET_STATISTICS = 6;
const PACKET_AUXDATA = 8;
/** of the embedded kernel: patch 0017 */
const PACKET_TO_HOST = 0x6368;
/** struct tpacket_auxdata, linux/if_packet.h: a VLAN tag that the kernel has taken out of the frame */
const AUXDATA = { status: 0, vlanTci: 16, vlanTpid: 18 } as const;
const TP_STATUS_VLAN_VALID = 1 << 4;
export const PACKET_OUTGOING = 4;
/** struct sockaddr_ll, packet(7) */
export const ADDRESS_BYTES = 20;
const BATCH = 64;

/** at most this much of a frame is kept */
export const SNAP_BYTES = 256;
/** longer than what a card that cuts it up is given at once */
export const WHOLE_FRAME = 2 ** 17;

const ETHERTYPE = { IPV4: 0x0800, ARP: 0x0806, IPV6: 0x86dd, VLAN: 0x8100, QINQ: 0x88a8 } as const;
/** VRRP (RFC 9568), which keepalived can put behind an authentication header; OSPF (RFC 2328); UDP for BFD (RFC 5881, port 3784) */
const IP_PROTOCOL = { ICMP: 1, TCP: 6, UDP: 17, AH: 51, OSPF: 89, VRRP: 112 } as const;
const BFD_PORT = 3784;
/** version 4, a header of 20 bytes */
const PLAIN_IPV4 = 0x45;
/** of a later fragment: it has no ports */
const FRAGMENT_OFFSET = 0x1fff;

const load = (code: number, k: number): BpfStep => ({ code, k });
const when = (k: number, yes: string, no = ''): BpfStep => ({ code: BPF.JUMP_EQUAL, k, yes, no });
const always = (label: string): BpfStep => when(0, label, label);

/**
 * Frames of control protocols: BPDUs (by destination), ARP, VRRP, OSPF, BFD; with up to two VLAN tags beside the one that
 * the kernel has taken out. Offsets are from the Ethernet header, X is the length of the tags.
 */
export const CONTROL_TRAFFIC: readonly BpfStep[] = [
  load(BPF.LOAD_HALF, 12),
  when(ETHERTYPE.IPV4, '', 'maybe tagged'),
  // nearly all that passes is what users send, and the filter sees each frame on every wire: a short way for them
  load(BPF.LOAD_BYTE, 23),
  when(IP_PROTOCOL.ICMP, 'leave'),
  when(IP_PROTOCOL.TCP, 'leave'),
  when(IP_PROTOCOL.UDP, '', 'untagged'),
  load(BPF.LOAD_BYTE, 14),
  when(PLAIN_IPV4, '', 'untagged'),
  load(BPF.LOAD_HALF, 20),
  { code: BPF.JUMP_SET, k: FRAGMENT_OFFSET, yes: 'leave' },
  load(BPF.LOAD_HALF, 36),
  when(BFD_PORT, 'take', 'leave'),
  { label: 'maybe tagged' },
  when(ETHERTYPE.VLAN, 'tagged'),
  when(ETHERTYPE.QINQ, 'tagged'),
  { label: 'untagged' },
  load(BPF.SET_INDEX, 0),
  always('type'),
  { label: 'tagged' },
  load(BPF.LOAD_HALF, 16),
  when(ETHERTYPE.VLAN, 'tagged twice'),
  when(ETHERTYPE.QINQ, 'tagged twice'),
  load(BPF.SET_INDEX, 4),
  always('type'),
  { label: 'tagged twice' },
  load(BPF.SET_INDEX, 8),
  { label: 'type' },
  load(BPF.LOAD_HALF_INDEXED, 12),
  when(ETHERTYPE.IPV4, 'ipv4'),
  when(ETHERTYPE.ARP, 'take'),
  when(ETHERTYPE.IPV6, 'ipv6'),
  load(BPF.LOAD_WORD, 0),
  when(0x0180c200, '', 'leave'),
  load(BPF.LOAD_HALF, 4),
  when(0, 'take', 'leave'),
  { label: 'ipv4' },
  load(BPF.LOAD_BYTE_INDEXED, 23),
  when(IP_PROTOCOL.VRRP, 'take'),
  when(IP_PROTOCOL.OSPF, 'take'),
  when(IP_PROTOCOL.AH, 'take'),
  when(IP_PROTOCOL.UDP, '', 'leave'),
  load(BPF.LOAD_HALF_INDEXED, 20),
  { code: BPF.JUMP_SET, k: FRAGMENT_OFFSET, yes: 'leave' },
  // the length of the IPv4 header as well
  load(BPF.LOAD_BYTE_INDEXED, 14),
  load(BPF.AND, 0x0f),
  load(BPF.SHIFT_LEFT, 2),
  load(BPF.ADD_INDEX, 0),
  load(BPF.MOVE_TO_INDEX, 0),
  load(BPF.LOAD_HALF_INDEXED, 16),
  when(BFD_PORT, 'take', 'leave'),
  { label: 'ipv6' },
  load(BPF.LOAD_BYTE_INDEXED, 20),
  when(IP_PROTOCOL.VRRP, 'take'),
  when(IP_PROTOCOL.OSPF, 'take'),
  when(IP_PROTOCOL.UDP, '', 'leave'),
  load(BPF.LOAD_HALF_INDEXED, 56),
  when(BFD_PORT, 'take', 'leave'),
  { label: 'leave' },
  load(BPF.RETURN, 0),
  { label: 'take' },
  load(BPF.RETURN, SNAP_BYTES),
];

/** A frame on one interface. */
export interface CapturedFrame {
  readonly tNs: number;
  readonly ifindex: number;
  /** sent by this machine on that interface (after its queue), rather than received there (before any rule) */
  readonly outgoing: boolean;
  /** as it is on the wire, VLAN tags included; who keeps it past the call makes a copy */
  readonly bytes: Uint8Array;
}

/** One packet socket on all interfaces of the namespace that the thread is in, with the kernel's time stamps. */
export class PacketCapture {
  readonly fd: number;
  readonly #clock: StampConverter;
  readonly #receiver: DatagramReceiver;

  constructor(
    clock: StampConverter,
    filter: readonly BpfStep[],
    bufferBytes: number,
    snapBytes: number = SNAP_BYTES,
  ) {
    this.#clock = clock;
    const sizes = { batch: BATCH, dataBytes: snapBytes, nameBytes: ADDRESS_BYTES };
    this.#receiver = new DatagramReceiver(sizes);
    this.fd = openCapture(filter, bufferBytes);
    const yes = Buffer.alloc(4);
    yes.writeInt32LE(1);
    libc.setsockopt(this.fd, SOL.PACKET, PACKET_AUXDATA, yes, yes.length);
  }

  /** The embedded kernel writes all frames of wires, whatever the filter says, to a file of the host if it was given one. */
  offerToHost(originNs: number, mostBytes: number): void {
    const request = Buffer.alloc(16);
    request.writeBigInt64LE(BigInt(originNs), 0);
    request.writeBigUInt64LE(BigInt(mostBytes), 8);
    libc.setsockopt(this.fd, SOL.PACKET, PACKET_TO_HOST, request, request.length);
  }

  /** Every frame that waits in the socket. */
  drain(take: (frame: CapturedFrame) => void): void {
    const { data, names, control } = this.#receiver;
    for (;;) {
      const count = this.#receiver.receive(this.fd);
      for (let k = 0; k < count; k++) {
        const name = this.#receiver.nameOffset(k);
        const start = this.#receiver.dataOffset(k);
        take({
          tNs: this.#clock.labNs(control, this.#receiver.stampOffset(k)),
          ifindex: names.readInt32LE(name + 4),
          outgoing: names.readUInt8(name + 10) === PACKET_OUTGOING,
          bytes: this.#withTag(k, data.subarray(start, start + this.#receiver.length(k))),
        });
      }
      if (count < BATCH) return;
    }
  }

  #withTag(k: number, frame: Uint8Array): Uint8Array {
    const { control } = this.#receiver;
    const at = this.#receiver.controlOffset(k, SOL.PACKET, PACKET_AUXDATA);
    const isTagged =
      at >= 0 && (control.readUInt32LE(at + AUXDATA.status) & TP_STATUS_VLAN_VALID) !== 0;
    if (!isTagged) return frame;
    const tci = control.readUInt16LE(at + AUXDATA.vlanTci);
    return insertTag(frame, control.readUInt16LE(at + AUXDATA.vlanTpid), tci);
  }

  /** Frames that the socket had no room for since the last call. */
  takeDrops(): number {
    return takeDrops(this.fd);
  }

  close(): void {
    libc.close(this.fd);
  }
}

/** A copy of a frame with the tag that the kernel keeps beside it, behind the addresses. */
export function insertTag(frame: Uint8Array, protocol: number, tci: number): Buffer {
  const whole = Buffer.alloc(frame.length + 4);
  whole.set(frame.subarray(0, 12));
  whole.writeUInt16BE(protocol, 12);
  whole.writeUInt16BE(tci, 14);
  whole.set(frame.subarray(12), 16);
  return whole;
}

/** A packet socket on all interfaces that receives, stamped, what the filter returns non-zero for. */
export function openCapture(filter: readonly BpfStep[], bufferBytes: number): number {
  // protocol 0 receives nothing until bind: no frame can come in before the filter stands
  const fd = libc.socket(AF.PACKET, SOCK.RAW | SOCK.CLOEXEC | SOCK.NONBLOCK, 0);
  attachFilter(fd, assemble(filter));
  setReceiveBuffer(fd, bufferBytes);
  setSocketOption(fd, SO.TIMESTAMPNS, 1);
  const address = Buffer.alloc(ADDRESS_BYTES);
  address.writeUInt16LE(AF.PACKET, 0);
  address.writeUInt16BE(3, 2); // ETH_P_ALL
  libc.bind(fd, address, ADDRESS_BYTES);
  return fd;
}

const statistics = Buffer.alloc(8);
const statisticsLength = Buffer.alloc(4);

/** Frames that a packet socket had no room for since the last call. */
export function takeDrops(fd: number): number {
  statisticsLength.writeUInt32LE(8);
  libc.getsockopt(fd, SOL.PACKET, PACKET_STATISTICS, statistics, statisticsLength);
  return statistics.readUInt32LE(4);
}
