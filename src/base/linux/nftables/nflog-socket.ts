import type { TimestampConverter } from '../syscall/clock.ts';
import { DatagramReceiver } from '../socket/datagram-receiver.ts';
import { ERRNO, lastErrno, libc } from '../syscall/libc.ts';
import { attribute, decodeAttributes, decodeMessages, type NetlinkRequest } from '../netlink/message.ts';
import { NETLINK_FAMILY, NetlinkSocket } from '../netlink/socket.ts';
import { insertVlanTag } from '../packet/packet-capture.ts';
import { setReceiveBuffer } from '../socket/socket-options.ts';

/** Receives the frames that nftables rules log with `log group N`. See linux/netfilter/nfnetlink_log.h. */

const SUBSYS_ULOG = 4;
const NFULNL_MSG = { PACKET: 0, CONFIG: 1 } as const;
const NFULA_CFG = { CMD: 1, MODE: 2, QTHRESH: 5 } as const;
const NFULA = {
  TIMESTAMP: 3,
  IFINDEX_INDEV: 4,
  IFINDEX_OUTDEV: 5,
  PAYLOAD: 9,
  PREFIX: 10,
  VLAN: 20,
  L2HDR: 21,
} as const;
const NFULA_VLAN = { PROTO: 1, TCI: 2 } as const;
const NFULNL_CFG_CMD_BIND = 1;
const NFULNL_COPY_PACKET = 2;
const BUFFER_BYTES = 4 << 20;
const BATCH_SIZE = 16;
const MIN_MESSAGE_BYTES = 4096;
/** The room for a message's other attributes. */
const ATTRIBUTE_BYTES = 1024;

/**
 * An outgoing or incoming frame. `bytes` starts at the Ethernet header. It is valid only during the callback, so copy
 * it to keep it.
 */
export interface LoggedFrame {
  /** The lab time at which the frame was logged. */
  readonly tNs: number;
  /** The interface on which the frame leaves or arrives. */
  readonly ifindex: number;
  /** The rule's log prefix, or '' if it has none. */
  readonly prefix: string;
  readonly bytes: Buffer;
}

/** Listens to one log group in the network namespace where it was created. */
export class NflogSocket {
  readonly #socket = new NetlinkSocket(NETLINK_FAMILY.NETFILTER);
  readonly #clock: TimestampConverter;
  readonly #receiver: DatagramReceiver;
  readonly #timespec = Buffer.alloc(16);
  #overflowCount = 0;

  /** @throws NetlinkError EPERM or EBUSY if another socket in the namespace listens to this group */
  constructor(clock: TimestampConverter, group: number, copyBytes: number) {
    this.#clock = clock;
    const dataBytes = Math.max(MIN_MESSAGE_BYTES, copyBytes + ATTRIBUTE_BYTES);
    this.#receiver = new DatagramReceiver({ batchSize: BATCH_SIZE, dataBytes, addressBytes: 0 });
    const mode = Buffer.alloc(6);
    mode.writeUInt32BE(copyBytes);
    mode.writeUInt8(NFULNL_COPY_PACKET, 4);
    // Deliver each frame immediately.
    const threshold = Buffer.of(0, 0, 0, 1);
    setReceiveBuffer(this.#socket.fd, BUFFER_BYTES);
    try {
      this.#socket.request([
        configRequest(group, [attribute(NFULA_CFG.CMD, Buffer.of(NFULNL_CFG_CMD_BIND))]),
        configRequest(group, [attribute(NFULA_CFG.MODE, mode), attribute(NFULA_CFG.QTHRESH, threshold)]),
      ]);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  get fd(): number {
    return this.#socket.fd;
  }

  /** Reports all queued frames. `nowNs` is the fallback for kernels before 6.1, which send no timestamp. */
  drain(nowNs: number, onFrame: (frame: LoggedFrame) => void): void {
    for (;;) {
      const count = this.#receiver.receive(this.fd);
      if (count < 0 && lastErrno() === ERRNO.ENOBUFS) {
        this.#overflowCount++;
        continue;
      }
      for (let k = 0; k < count; k++) this.#decodeDatagram(k, nowNs, onFrame);
      if (count < BATCH_SIZE) return;
    }
  }

  #decodeDatagram(k: number, nowNs: number, onFrame: (frame: LoggedFrame) => void): void {
    const start = this.#receiver.dataOffset(k);
    const length = this.#receiver.length(k);
    const datagram = this.#receiver.data.subarray(start, start + length);
    for (const { type, body } of decodeMessages(datagram, length)) {
      if (type !== ((SUBSYS_ULOG << 8) | NFULNL_MSG.PACKET)) continue;
      const attributes = decodeAttributes(body, 4);
      const payload = attributes.get(NFULA.PAYLOAD);
      const outputInterface = attributes.get(NFULA.IFINDEX_OUTDEV);
      const device = outputInterface ?? attributes.get(NFULA.IFINDEX_INDEV);
      if (payload === undefined || device === undefined) continue;
      const tNs = this.#toLabNs(attributes.get(NFULA.TIMESTAMP)) ?? nowNs;
      // For an incoming frame, the Ethernet header is not part of the payload.
      const header = outputInterface === undefined ? attributes.get(NFULA.L2HDR) : undefined;
      const frame = header === undefined ? payload : Buffer.concat([header, payload]);
      const bytes = restoreVlanTag(frame, attributes.get(NFULA.VLAN));
      const prefix = attributes.get(NFULA.PREFIX)?.toString('latin1').replace(/\0.*$/su, '') ?? '';
      onFrame({ tNs, ifindex: device.readInt32BE(0), prefix, bytes });
    }
  }

  /** The timestamp consists of two big-endian u64 values: seconds and microseconds of CLOCK_REALTIME. */
  #toLabNs(timestamp: Buffer | undefined): number | undefined {
    if (timestamp === undefined) return undefined;
    this.#timespec.writeBigInt64LE(timestamp.readBigInt64BE(0), 0);
    this.#timespec.writeBigInt64LE(timestamp.readBigInt64BE(8) * 1000n, 8);
    return this.#clock.toLabNs(this.#timespec, 0);
  }

  /** Returns how often the socket buffer overflowed since the last call. */
  takeOverflowCount(): number {
    const overflowCount = this.#overflowCount;
    this.#overflowCount = 0;
    return overflowCount;
  }

  close(): void {
    libc.close(this.fd);
  }
}

function restoreVlanTag(payload: Buffer, vlan: Buffer | undefined): Buffer {
  const tag = vlan === undefined ? undefined : decodeAttributes(vlan);
  const [protocol, tci] = [tag?.get(NFULA_VLAN.PROTO), tag?.get(NFULA_VLAN.TCI)];
  if (protocol === undefined || tci === undefined) return payload;
  return insertVlanTag(payload, protocol.readUInt16BE(0), tci.readUInt16BE(0));
}

function configRequest(group: number, attributes: readonly Buffer[]): NetlinkRequest {
  const header = Buffer.of(0, 0, group >> 8, group & 0xff);
  return {
    description: `subscribe to log group ${group}`,
    type: (SUBSYS_ULOG << 8) | NFULNL_MSG.CONFIG,
    flags: 0,
    body: Buffer.concat([header, ...attributes]),
  };
}
