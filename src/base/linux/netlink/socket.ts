import { ChaosError } from '../../errors/chaos-error.ts';
import { libcUnchecked, errnoName, ERRNO, lastErrno, libc } from '../syscall/libc.ts';
import {
  NLM_F,
  NLMSG,
  decodeAttributes,
  decodeMessages,
  encodeMessage,
  decodeCString,
  encodeU32,
  type NetlinkMessage,
  type NetlinkRequest,
} from './message.ts';
import { AF, setSendBuffer, SO, SOCK, SOL } from '../socket/socket-options.ts';

/** The kernel replies during the send call, so a missing reply is a bug in chaos. The timeout prevents a hang. */
const REPLY_TIMEOUT_S = 10;
/** Families, linux/netlink.h. */
export const NETLINK_FAMILY = { ROUTE: 0, XFRM: 6, NETFILTER: 12 } as const;
/** Options of level SOL.NETLINK. */
export const NETLINK_OPTION = {
  ADD_MEMBERSHIP: 1,
  LISTEN_ALL_NSID: 8,
  CAP_ACK: 10,
  EXT_ACK: 11,
  GET_STRICT_CHK: 12,
} as const;

const NLM_F_CAPPED = 0x100;
const NLMSGERR_ATTR_MSG = 1;
/** The message types that start and end a transaction. */
const NFNL_MSG_BATCH = { BEGIN: 0x10, END: 0x11 } as const;
/** Each acknowledgement takes about 1 kB of the socket's receive buffer (208 kB by default). */
const REQUESTS_PER_SEND = 64;

/** The kernel rejected a request. */
export class NetlinkError extends Error {
  readonly errno: number;
  readonly code: string;

  constructor(description: string, errno: number, kernelMessage: string) {
    super(`${description}: ${errnoName(errno)}${kernelMessage === '' ? '' : ` (${kernelMessage})`}`);
    this.name = 'NetlinkError';
    this.errno = errno;
    this.code = errnoName(errno);
  }
}

export function openNetlink(family: number): number {
  const fd = libc.socket(AF.NETLINK, SOCK.RAW | SOCK.CLOEXEC, family);
  for (const option of [NETLINK_OPTION.CAP_ACK, NETLINK_OPTION.EXT_ACK]) {
    setNetlinkOption(fd, option, 1);
  }
  return fd;
}

export function setNetlinkOption(fd: number, option: number, value: number): void {
  libc.setsockopt(fd, SOL.NETLINK, option, encodeU32(value), 4);
}

/**
 * Returns the positive errno and the kernel's error text from an NLMSG_ERROR message or from the NLMSG_DONE of a dump.
 * An errno of 0 means success.
 */
export function decodeNetlinkError(message: NetlinkMessage): { errno: number; kernelMessage: string } {
  const errno = -message.body.readInt32LE(0);
  if (errno === 0 || message.type === NLMSG.DONE) return { errno, kernelMessage: '' };
  const echoedRequestBytes = message.flags & NLM_F_CAPPED ? 16 : message.body.readUInt32LE(4);
  const text = decodeAttributes(message.body, 4 + echoedRequestBytes).get(NLMSGERR_ATTR_MSG);
  return { errno, kernelMessage: decodeCString(text) };
}

/** Runs the synchronous `body` with a temporary socket in the calling thread's network namespace. */
export function withNetlink<T>(body: (socket: NetlinkSocket) => T, family?: number): T {
  const socket = new NetlinkSocket(family);
  try {
    return body(socket);
  } finally {
    socket.close();
  }
}

/**
 * A synchronous netlink socket for requests and replies. It acts in the network namespace where it was created. It does
 * not handle multicast groups.
 */
export class NetlinkSocket {
  readonly fd: number;
  readonly #receiveBuffer: Buffer = Buffer.alloc(65536);
  #sequence = 0;

  constructor(family: number = NETLINK_FAMILY.ROUTE) {
    this.fd = openNetlink(family);
    const timeout = Buffer.alloc(16);
    timeout.writeUInt32LE(REPLY_TIMEOUT_S);
    libc.setsockopt(this.fd, SOL.SOCKET, SO.RCVTIMEO, timeout, timeout.length);
  }

  /**
   * Executes the requests in order, with as few system calls as possible. A failed request does not stop the later ones
   * in its batch.
   */
  request(requests: readonly NetlinkRequest[]): void {
    for (let start = 0; start < requests.length; start += REQUESTS_PER_SEND) {
      this.#sendBatch(requests.slice(start, start + REQUESTS_PER_SEND));
    }
  }

  #sendBatch(requests: readonly NetlinkRequest[]): void {
    const acknowledged = requests.map((r) => ({ ...r, flags: r.flags | NLM_F.ACK }));
    const firstSequence = this.#send(acknowledged);
    this.#awaitReplies(firstSequence, requests, requests.length);
  }

  /**
   * Executes the requests atomically, in one nfnetlink transaction (linux/netfilter/nfnetlink.h). Only the last request
   * asks for an acknowledgement, so that the replies to a large transaction fit the receive buffer. Failures are always
   * reported.
   */
  transaction(subsystem: number, requests: readonly NetlinkRequest[]): void {
    const last = requests.length - 1;
    const batchedRequests = requests.map((r, k) => (k < last ? r : { ...r, flags: r.flags | NLM_F.ACK }));
    const all = [batchDelimiter(NFNL_MSG_BATCH.BEGIN, subsystem), ...batchedRequests];
    const firstSequence = this.#send([...all, batchDelimiter(NFNL_MSG_BATCH.END, subsystem)]);
    this.#awaitReplies(firstSequence, all, 1);
  }

  /** Sends the requests and returns the sequence number of the first. */
  #send(requests: readonly NetlinkRequest[]): number {
    const firstSequence = this.#sequence + 1;
    this.#sequence += requests.length;
    const data = Buffer.concat(requests.map((r, k) => encodeMessage(r, firstSequence + k)));
    if (libcUnchecked.send(this.fd, data, data.length, 0) < 0) this.#retryWithLargerBuffer(data, lastErrno());
    return firstSequence;
  }

  /** The kernel rejects a message that is larger than the send buffer. */
  #retryWithLargerBuffer(data: Buffer, errno: number): void {
    if (errno === ERRNO.EMSGSIZE) {
      setSendBuffer(this.fd, data.length);
      if (libcUnchecked.send(this.fd, data, data.length, 0) >= 0) return;
      errno = lastErrno();
    }
    if (errno !== ERRNO.EMSGSIZE) throw new NetlinkError('send', errno, '');
    const bytes = String(data.length);
    throw new ChaosError(
      'cannot-run-here',
      `one step changes ${bytes} bytes of rules, which exceeds this user's socket buffer limit (net.core.wmem_max)`,
      { hint: `use --kernel embedded, or run as root: sysctl -w net.core.wmem_max=${bytes}` },
    );
  }

  #awaitReplies(firstSequence: number, requests: readonly NetlinkRequest[], replyCount: number): void {
    let pendingReplies = replyCount;
    let firstError: NetlinkError | undefined;
    while (pendingReplies > 0) {
      for (const message of this.#receive()) {
        if (message.type !== NLMSG.ERROR || message.sequence < firstSequence) continue;
        pendingReplies--;
        if (decodeNetlinkError(message).errno === 0) continue;
        firstError ??= this.#toError(requests[message.sequence - firstSequence], message);
      }
    }
    if (firstError !== undefined) throw firstError;
  }

  /** Sends GET requests and decodes one reply for each. A message is valid only during the call to `read`. */
  get<T>(requests: readonly NetlinkRequest[], read: (message: NetlinkMessage) => T): T[] {
    if (requests.length === 0) return [];
    const firstSequence = this.#send(requests);
    const found: T[] = [];
    let firstError: NetlinkError | undefined;
    let pendingReplies = requests.length;
    while (pendingReplies > 0) {
      for (const message of this.#receive()) {
        if (message.sequence < firstSequence) continue;
        pendingReplies--;
        if (message.type !== NLMSG.ERROR) found.push(read(message));
        else firstError ??= this.#toError(requests[message.sequence - firstSequence], message);
      }
    }
    if (firstError !== undefined) throw firstError;
    return found;
  }

  /** Sends a DUMP request and decodes all replies. */
  dump<T>(request: NetlinkRequest, read: (message: NetlinkMessage) => T): T[] {
    const sequence = ++this.#sequence;
    const data = encodeMessage({ ...request, flags: request.flags | NLM_F.DUMP }, sequence);
    libc.send(this.fd, data, data.length, 0);
    const found: T[] = [];
    for (;;) {
      for (const message of this.#receive()) {
        if (message.sequence !== sequence) continue;
        if (message.type === NLMSG.DONE || message.type === NLMSG.ERROR) {
          if (decodeNetlinkError(message).errno !== 0) throw this.#toError(request, message);
          return found;
        }
        found.push(read(message));
      }
    }
  }

  close(): void {
    libc.close(this.fd);
  }

  #toError(request: NetlinkRequest | undefined, message: NetlinkMessage): NetlinkError {
    const { errno, kernelMessage } = decodeNetlinkError(message);
    return new NetlinkError(request?.description ?? 'netlink', errno, kernelMessage);
  }

  #receive(): Iterable<NetlinkMessage> {
    const length = libcUnchecked.recv(this.fd, this.#receiveBuffer, this.#receiveBuffer.length, 0);
    if (length < 0) throw new NetlinkError('receive', lastErrno(), '');
    return decodeMessages(this.#receiveBuffer, length);
  }
}

function batchDelimiter(type: number, subsystem: number): NetlinkRequest {
  // The body holds the family, the version, and the subsystem in network byte order.
  return { description: 'transaction', type, flags: 0, body: Buffer.of(0, 0, subsystem >> 8, subsystem) };
}
