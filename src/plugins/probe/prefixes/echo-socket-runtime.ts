import { DatagramReceiver } from '../../../base/linux/socket/datagram-receiver.ts';
import { DatagramSender } from '../../../base/linux/socket/datagram-sender.ts';
import {
  RECEIVE_BUFFER_BYTES,
  bindDatagramSocket,
  openPingSocket,
  type NodeSocket,
} from '../../../base/linux/socket/datagram-socket.ts';
import {
  encodeSockaddr,
  toSocketAddress,
  type SocketEndpoints,
  type SocketNamespace,
} from '../../../base/linux/socket/socket-address.ts';
import { MSG, setSendBuffer } from '../../../base/linux/socket/socket-options.ts';
import { TimestampConverter, monotonicNs } from '../../../base/linux/syscall/clock.ts';
import { ECHO_REQUEST, ICMP_HEADER_BYTES } from '../icmp/icmp-runtime.ts';

const BATCH_SIZE = 128;
/** The ICMP header and a 32-bit sequence number. */
const PACKET_BYTES = ICMP_HEADER_BYTES + 4;
const MAX_ADDRESS_BYTES = 28;

export interface EchoRequest {
  readonly sequence: number;
  readonly address: string;
}

/** Sends echo requests to many addresses, with few system calls. */
export class EchoSocket {
  readonly #socket: NodeSocket;
  readonly #endpoints: SocketEndpoints;
  readonly #clock: TimestampConverter;
  readonly #packet = Buffer.alloc(PACKET_BYTES);
  readonly #sender = new DatagramSender({
    batchSize: BATCH_SIZE,
    dataBytes: PACKET_BYTES,
    addressBytes: MAX_ADDRESS_BYTES,
  });
  readonly #receiver = new DatagramReceiver({ batchSize: BATCH_SIZE, dataBytes: PACKET_BYTES, addressBytes: 0 });
  #isBound = false;

  constructor(node: SocketNamespace, endpoints: SocketEndpoints, nowNs: number) {
    this.#clock = new TimestampConverter(monotonicNs() - nowNs);
    this.#endpoints = endpoints;
    const { family } = endpoints.target;
    this.#socket = openPingSocket(node, family, (fd) => {
      // A restart of the node replaces the socket.
      this.#isBound = false;
      // The packets on a slow link still count against the buffer.
      setSendBuffer(fd, RECEIVE_BUFFER_BYTES);
    });
    this.#packet[0] = ECHO_REQUEST[family];
  }

  /** Binds the socket to its source address and VRF. Returns false if they do not exist yet. */
  bind(): boolean {
    this.#isBound ||= bindDatagramSocket(this.#socket.fd, this.#endpoints);
    return this.#isBound;
  }

  /** A request that the kernel rejects, for example without a route, simply gets no reply. */
  send(requests: readonly EchoRequest[]): void {
    if (!this.bind()) return;
    for (let start = 0; start < requests.length; start += BATCH_SIZE) {
      const batch = requests.slice(start, start + BATCH_SIZE);
      for (const [k, { sequence, address }] of batch.entries()) {
        this.#packet.writeUInt32BE(sequence, ICMP_HEADER_BYTES);
        this.#sender.setDatagram(k, this.#packet);
        this.#sender.setDestination(k, encodeSockaddr(toSocketAddress(address), 0));
      }
      this.#sender.send(this.#socket.fd, batch.length, MSG.DONTWAIT, () => undefined);
    }
  }

  receive(onReply: (sequence: number, receivedNs: number) => void): void {
    const receiver = this.#receiver;
    for (let count = BATCH_SIZE; count === BATCH_SIZE;) {
      count = receiver.receive(this.#socket.fd);
      for (let k = 0; k < count; k++) {
        const timestampOffset = receiver.timestampOffset(k);
        if (receiver.length(k) < PACKET_BYTES || timestampOffset < 0) continue;
        const sequence = receiver.data.readUInt32BE(receiver.dataOffset(k) + ICMP_HEADER_BYTES);
        onReply(sequence, this.#clock.toLabNs(receiver.control, timestampOffset));
      }
    }
  }

  synchronizeClock(): void {
    this.#clock.synchronize();
  }

  close(): void {
    this.#socket.close();
  }
}
