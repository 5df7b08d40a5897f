import { ETHER_TYPE, IP_PROTOCOL } from '../../net/protocol-numbers.ts';
import { assembleBpf, attachFilter, BPF, BPF_ANCILLARY, instruction, jumpIf, type BpfStep } from './classic-bpf.ts';
import { DatagramReceiver } from '../socket/datagram-receiver.ts';
import { libc } from '../syscall/libc.ts';
import { bindPacketSocket, ETH_P_ALL, SOCKADDR_LL_BYTES, PACKET_OUTGOING, takeSocketDrops } from './packet-capture.ts';
import { AF, setReceiveBuffer, SOCK } from '../socket/socket-options.ts';

/** A flow is the source address, destination address, source port and destination port of a packet, as bytes in a string. */

/** Loads the EtherType. From linux/filter.h. */
const SKF_AD_PROTOCOL = 0xfffff000;
/** IP in IP, IPv6 in IP, a routing header, ESP and AH. The kernel can add them without a tunnel interface. */
const ENCAPSULATIONS = [4, 41, 43, 50, 51];
const IPSEC_NAT_PORT = 4500;
const TCP_RST = 0x04;
/** The longest IPv4 header, and a TCP header up to its flags. */
const SNAP_BYTES = 74;
const BATCH_SIZE = 128;
const BUFFER_BYTES = 2 ** 21;

/**
 * Matches outgoing TCP packets, and outgoing packets that may encapsulate TCP. Offsets start at the IP header. The BPF
 * register X holds the length of an IP header without options.
 */
const FILTER: readonly BpfStep[] = [
  instruction(BPF.LOAD_WORD, BPF_ANCILLARY.PACKET_TYPE),
  jumpIf(PACKET_OUTGOING, '', 'ignore'),
  instruction(BPF.LOAD_WORD, SKF_AD_PROTOCOL),
  jumpIf(ETHER_TYPE.mpls, 'accept'),
  jumpIf(ETHER_TYPE.ipv6, 'ipv6'),
  jumpIf(ETHER_TYPE.ipv4, '', 'ignore'),
  instruction(BPF.SET_INDEX, 20),
  instruction(BPF.LOAD_BYTE, 9),
  jumpIf(0, 'protocol', 'protocol'),
  { label: 'ipv6' },
  instruction(BPF.SET_INDEX, 40),
  instruction(BPF.LOAD_BYTE, 6),
  { label: 'protocol' },
  ...[IP_PROTOCOL.tcp, ...ENCAPSULATIONS].map((protocol) => jumpIf(protocol, 'accept')),
  jumpIf(IP_PROTOCOL.udp, '', 'ignore'),
  instruction(BPF.LOAD_HALF_INDEXED, 0),
  jumpIf(IPSEC_NAT_PORT, 'accept'),
  { label: 'ignore' },
  instruction(BPF.RETURN, 0),
  { label: 'accept' },
  instruction(BPF.RETURN, SNAP_BYTES),
];

/** Watches outgoing TCP packets after all filter rules and NAT, in the network namespace where it was created. */
export class OutgoingFlowMonitor {
  readonly #fd = libc.socket(AF.PACKET, SOCK.DGRAM | SOCK.CLOEXEC | SOCK.NONBLOCK, 0);
  readonly #receiver = new DatagramReceiver({
    batchSize: BATCH_SIZE,
    dataBytes: SNAP_BYTES,
    addressBytes: SOCKADDR_LL_BYTES,
  });

  constructor() {
    attachFilter(this.#fd, assembleBpf(FILTER));
    setReceiveBuffer(this.#fd, BUFFER_BYTES);
    bindPacketSocket(this.#fd, ETH_P_ALL);
  }

  /**
   * Returns the flows seen since the last call, ignoring resets. `isComplete` is false if packets were dropped or
   * encapsulated.
   */
  read(): { readonly flows: ReadonlySet<string>; readonly isComplete: boolean } {
    const receiver = this.#receiver;
    const flows = new Set<string>();
    let isComplete = true;
    for (let count = BATCH_SIZE; count === BATCH_SIZE;) {
      count = receiver.receive(this.#fd);
      for (let k = 0; k < count; k++) {
        const start = receiver.dataOffset(k);
        const packet = receiver.data.subarray(start, start + receiver.length(k));
        const ethertype = receiver.senderAddresses.readUInt16BE(receiver.senderAddressOffset(k) + 2);
        const segment = decodeSegment(ethertype, packet);
        if (segment === undefined) isComplete = false;
        else if (!segment.isReset) flows.add(segment.flow);
      }
    }
    return { flows, isComplete: takeSocketDrops(this.#fd) === 0 && isComplete };
  }

  close(): void {
    libc.close(this.#fd);
  }
}

/** Returns undefined if the packet has no visible TCP header. */
function decodeSegment(
  ethertype: number,
  packet: Buffer,
): { readonly flow: string; readonly isReset: boolean } | undefined {
  if (ethertype === ETHER_TYPE.mpls) return undefined;
  const { protocol, addressesStart, addressesEnd, tcpOffset } =
    ethertype === ETHER_TYPE.ipv4
      ? { protocol: packet[9], addressesStart: 12, addressesEnd: 20, tcpOffset: 4 * ((packet[0] ?? 0) & 0x0f) }
      : { protocol: packet[6], addressesStart: 8, addressesEnd: 40, tcpOffset: 40 };
  const flags = packet[tcpOffset + 13];
  if (protocol !== IP_PROTOCOL.tcp || flags === undefined) return undefined;
  return {
    flow: packet.toString('latin1', addressesStart, addressesEnd) + packet.toString('latin1', tcpOffset, tcpOffset + 4),
    isReset: (flags & TCP_RST) !== 0,
  };
}
