import { DatagramReceiver } from '../../../base/linux/socket/datagram-receiver.ts';
import { ERRNO, lastErrno, libc } from '../../../base/linux/syscall/libc.ts';
import { NLMSG, decodeMessages, encodeMessage, type NetlinkMessage } from '../../../base/linux/netlink/message.ts';
import {
  NETLINK_FAMILY,
  NETLINK_OPTION,
  NetlinkError,
  decodeNetlinkError,
  openNetlink,
  setNetlinkOption,
} from '../../../base/linux/netlink/socket.ts';
import {
  RTM_ADDRESS,
  decodeAddress,
  dumpAddressesRequest,
  type AddressMessage,
} from '../../../base/linux/rtnetlink/address.ts';
import { RTM_LINK, decodeLink, dumpLinks, type LinkMessage } from '../../../base/linux/rtnetlink/link.ts';
import { SOL, setReceiveBuffer } from '../../../base/linux/socket/socket-options.ts';

/** The placeholder namespace ID (nsid) for the link namespace, because a namespace has no ID for itself. */
export const LOCAL_NSID = -1;

const NLM_F_DUMP_INTR = 0x10;
/** RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR */
const MULTICAST_GROUPS = [1, 5, 9];
const BUFFER_BYTES = 8 << 20;
const BATCH_SIZE = 8;
/** The kernel's dump messages are at most 32 kB. */
const MESSAGE_BYTES = 32768;

export interface RtnetlinkHandler {
  onLink(nsid: number, link: LinkMessage): void;
  onAddress(nsid: number, address: AddressMessage): void;
  /** Called for every message, regardless of its type. */
  onMessage?(nsid: number, message: NetlinkMessage): void;
  /** Called when a netlink dump (a listing of all links or all addresses) of the namespace is requested. */
  onDumpStart(nsid: number, kind: DumpKind): void;
  /** Called when the dump is complete. Links or addresses not reported since `onDumpStart` no longer exist. */
  onDumpEnd(nsid: number, kind: DumpKind): void;
  /** The socket buffer overflowed and an unknown number of events was lost. New dumps follow. */
  onOverflow(): void;
}

export type DumpKind = 'links' | 'addresses';

interface PendingDump {
  readonly nsid: number;
  readonly kind: DumpKind;
  readonly done: () => void;
}

/**
 * Listens on one rtnetlink socket to all namespaces that have an ID in the link namespace. Dumps use the same socket,
 * so that dump replies and events arrive in a consistent order.
 */
export class RtnetlinkListener {
  readonly fd: number;
  readonly #handler: RtnetlinkHandler;
  readonly #watchedNsids = new Set<number>([LOCAL_NSID]);
  readonly #dumps: PendingDump[] = [];
  /**
   * An event carries the sequence number of the request that caused it, so start far above the numbers that other
   * programs use.
   */
  #sequence = 0x5a00_0000;
  #isDumpInterrupted = false;
  readonly #receiver = new DatagramReceiver({ batchSize: BATCH_SIZE, dataBytes: MESSAGE_BYTES, addressBytes: 0 });

  constructor(handler: RtnetlinkHandler, bufferBytes: number = BUFFER_BYTES) {
    this.#handler = handler;
    this.fd = openNetlink(NETLINK_FAMILY.ROUTE);
    setReceiveBuffer(this.fd, bufferBytes);
    setNetlinkOption(this.fd, NETLINK_OPTION.LISTEN_ALL_NSID, 1);
    setNetlinkOption(this.fd, NETLINK_OPTION.GET_STRICT_CHK, 1);
    this.joinGroups(MULTICAST_GROUPS);
  }

  joinGroups(groups: readonly number[]): void {
    for (const group of groups) setNetlinkOption(this.fd, NETLINK_OPTION.ADD_MEMBERSHIP, group);
  }

  /**
   * Starts passing a namespace's link and address events to the handler. Calls `done` after the initial dumps of its
   * links and addresses.
   */
  watch(nsid: number, done: () => void): void {
    this.#watchedNsids.add(nsid);
    this.#queueDump({ nsid, kind: 'links', done: () => undefined });
    this.#queueDump({ nsid, kind: 'addresses', done });
  }

  /** Processes all queued messages. */
  drain(): void {
    for (;;) {
      const count = this.#receiver.receive(this.fd);
      if (count < 0) {
        if (lastErrno() !== ERRNO.ENOBUFS) return;
        this.#resynchronize();
        continue;
      }
      for (let k = 0; k < count; k++) this.#handleDatagram(k);
    }
  }

  close(): void {
    libc.close(this.fd);
  }

  #handleDatagram(k: number): void {
    const { data, control } = this.#receiver;
    const start = this.#receiver.dataOffset(k);
    const length = this.#receiver.length(k);
    const nsidOffset = this.#receiver.controlOffset(k, SOL.NETLINK, NETLINK_OPTION.LISTEN_ALL_NSID);
    const eventNsid = nsidOffset < 0 ? LOCAL_NSID : control.readInt32LE(nsidOffset);
    for (const message of decodeMessages(data.subarray(start, start + length), length)) {
      const dump = this.#dumps[0];
      const isDumpReply = dump !== undefined && message.sequence === this.#sequence;
      if (isDumpReply && message.flags & NLM_F_DUMP_INTR) this.#isDumpInterrupted = true;
      if (isDumpReply && (message.type === NLMSG.DONE || message.type === NLMSG.ERROR)) {
        this.#finishDump(dump, message);
      } else {
        this.#dispatch(isDumpReply ? dump.nsid : eventNsid, message);
      }
    }
  }

  #dispatch(nsid: number, message: NetlinkMessage): void {
    if (!this.#watchedNsids.has(nsid)) return;
    this.#handler.onMessage?.(nsid, message);
    if (message.type === RTM_LINK.NEW || message.type === RTM_LINK.DEL) {
      this.#handler.onLink(nsid, decodeLink(message));
    } else if (message.type === RTM_ADDRESS.NEW || message.type === RTM_ADDRESS.DEL) {
      this.#handler.onAddress(nsid, decodeAddress(message));
    }
  }

  /** Queues a dump. The kernel runs only one dump at a time per socket. */
  #queueDump(dump: PendingDump): void {
    this.#dumps.push(dump);
    if (this.#dumps.length === 1) this.#sendDump(dump);
  }

  #sendDump(dump: PendingDump): void {
    const nsid = dump.nsid === LOCAL_NSID ? undefined : dump.nsid;
    this.#handler.onDumpStart(dump.nsid, dump.kind);
    this.#isDumpInterrupted = false;
    const request = dump.kind === 'links' ? dumpLinks(nsid) : dumpAddressesRequest(nsid);
    const data = encodeMessage(request, ++this.#sequence);
    libc.send(this.fd, data, data.length, 0);
  }

  #finishDump(dump: PendingDump, message: NetlinkMessage): void {
    const { errno, kernelMessage } = decodeNetlinkError(message);
    if (errno === 0 && this.#isDumpInterrupted) {
      this.#sendDump(dump);
      return;
    }
    this.#dumps.shift();
    try {
      if (errno !== 0) this.#handleDumpError(dump, errno, kernelMessage);
      this.#handler.onDumpEnd(dump.nsid, dump.kind);
      dump.done();
    } finally {
      const next = this.#dumps[0];
      if (next !== undefined) this.#sendDump(next);
    }
  }

  /** EINVAL means that the namespace was deleted and has lost its ID, so stop watching it. */
  #handleDumpError({ nsid, kind }: PendingDump, errno: number, kernelMessage: string): void {
    if (errno === ERRNO.EINVAL && nsid !== LOCAL_NSID) this.#watchedNsids.delete(nsid);
    else throw new NetlinkError(`list the ${kind} of namespace ${nsid}`, errno, kernelMessage);
  }

  #resynchronize(): void {
    this.#handler.onOverflow();
    // Only events are lost, because the kernel pauses a dump until there is space. Dump everything again.
    for (const nsid of this.#watchedNsids) this.watch(nsid, () => undefined);
  }
}
