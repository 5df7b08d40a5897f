import { getOrCreate } from '../../../base/collections/maps.ts';
import { RESOLVER_ADDRESS, RESOLVER_PORT } from '../../../model/topology/container/container-networks.ts';
import { NetlinkError } from '../../../base/linux/netlink/socket.ts';
import { NflogSocket, type LoggedFrame } from '../../../base/linux/nftables/nflog-socket.ts';
import { openSocketInNode } from '../../../base/linux/socket/node-socket.ts';
import {
  encodeSockaddr,
  toSocketAddress,
  type SocketAddress,
  type SocketNamespace,
} from '../../../base/linux/socket/socket-address.ts';
import {
  setReceiveBuffer,
  setSendBuffer,
  setSocketOption,
  SO,
  SOCK,
} from '../../../base/linux/socket/socket-options.ts';
import { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import { EPOLL } from '../../../base/linux/syscall/epoll.ts';
import { libc, libcUnchecked } from '../../../base/linux/syscall/libc.ts';
import { watchDescriptor } from '../../../base/linux/syscall/watch-descriptor.ts';
import { catchError } from '../../../base/errors/catch-error.ts';
import { readUint16Be } from '../../observe/decode/bytes.ts';
import { decodeIp } from '../../observe/decode/ip.ts';

/** Each tap in a node takes the first free log group, starting with this one. */
const FIRST_LOG_GROUP = 53_053;
const MAX_TAPS = 100;
const MAX_PACKET_BYTES = 0xffff;
const BUFFER_BYTES = 32 << 20;
const UDP_HEADER_BYTES = 8;
/** The tap's chains come after the node's own firewall and NAT rules. */
const FIRST_CHAIN_PRIORITY = 1000;
/** The major number of the packet priority that identifies a tap's own packets. Unlike a mark, it selects no route. */
const PRIORITY_MAJOR = 0x7f53;

/** The two ends of a DNS exchange. The server's port is 53. */
export interface DnsFlow {
  readonly server: string;
  readonly client: string;
  readonly clientPort: number;
  readonly ifindex: number;
}

/** A daemon that answers other nodes, or the name server that answers the node's own programs on container networks. */
export type TappedServer = 'daemon' | 'resolver';

const MATCHES: Readonly<Record<TappedServer, { readonly query: string; readonly reply: string }>> = {
  daemon: { query: 'iif != lo udp dport 53', reply: 'oif != lo' },
  resolver: { query: `ip daddr ${RESOLVER_ADDRESS} udp dport ${RESOLVER_PORT}`, reply: `ip saddr ${RESOLVER_ADDRESS}` },
};

export interface DnsTapListener {
  /** Receives a copy of a query, which also reaches the daemon. */
  onQuery(message: Buffer, flow: DnsFlow): void;
  /** Receives a message of the daemon, which reaches the client only through `DnsTap.send`. */
  onReply(message: Buffer, flow: DnsFlow): void;
}

/**
 * Intercepts the UDP replies of a node's name server. Queries reach the daemon unchanged, so it sees each client's own
 * address. Several taps in one node process a reply one after the other.
 */
export class DnsTap {
  readonly table: string;
  /** The number of times that packets were lost because they arrived faster than the engine read them. */
  overflowCount = 0;
  readonly #node: SocketNamespace;
  readonly #listener: DnsTapListener;
  readonly #server: TappedServer;
  readonly #log: NflogSocket;
  readonly #index: number;
  readonly #stopWatching: () => void;
  readonly #senderFds = new Map<string, number>();
  #isClosed = false;

  /** @param replaced the tap whose table this tap takes over in the node's new network namespace */
  constructor(node: SocketNamespace, listener: DnsTapListener, server: TappedServer, replaced?: DnsTap) {
    this.#server = server;
    this.overflowCount = replaced?.overflowCount ?? 0;
    this.#node = node;
    this.#listener = listener;
    [this.#log, this.#index] = node.inNet(() => openFreeLogGroup(replaced === undefined ? 0 : replaced.#index));
    this.table = `inet chaos-dns-${FIRST_LOG_GROUP + this.#index}`;
    setReceiveBuffer(this.#log.fd, BUFFER_BYTES);
    this.#stopWatching = watchDescriptor(this.#log.fd, EPOLL.IN, () => this.read());
  }

  /**
   * The nftables commands that start the tap. If a rule dropped a reply on its way out, the daemon's send would fail with
   * EPERM. The reply is therefore sent to port 0 of the node itself, and dropped when it arrives.
   */
  get startRules(): string {
    const log = `log group ${FIRST_LOG_GROUP + this.#index}`;
    const own = `${PRIORITY_MAJOR.toString(16)}:${this.#index.toString(16)}`;
    const last = `${PRIORITY_MAJOR.toString(16)}:${MAX_TAPS.toString(16)}`;
    const priority = FIRST_CHAIN_PRIORITY + this.#index;
    const { query, reply } = MATCHES[this.#server];
    const isReply = `${reply} udp sport 53 udp dport != 0 meta priority != ${own}-${last}`;
    return `table ${this.table} {
      chain queries { type filter hook input priority ${priority}; ${query} ${log} prefix "query"; }
      chain replies {
        type route hook output priority ${priority};
        meta nfproto ipv4 ${isReply} ${log} udp dport set 0 ip daddr set ip saddr;
        ${this.#server === 'daemon' ? `meta nfproto ipv6 ${isReply} ${log} udp dport set 0 ip6 daddr set ip6 saddr;` : ''}
      }
      chain discard { type filter hook prerouting priority raw; udp sport 53 udp dport 0 drop; }
      chain send { type filter hook output priority raw; meta priority ${own} udp sport set 53; }
    }`;
  }

  /** The nftables commands after which replies go straight to the clients again. `send` still works. */
  get stopRules(): string {
    return `${this.startRules}\nflush chain ${this.table} queries; flush chain ${this.table} replies`;
  }

  /** Passes the waiting packets to the listener. */
  read(): void {
    if (this.#isClosed) return;
    this.#log.drain(0, (frame) => this.#dispatch(frame));
    this.overflowCount += this.#log.takeOverflowCount();
  }

  /** Sends a message from the server's address and port. As for the daemon, that can fail if an address or a route is gone. */
  send(message: Buffer, { server, client, clientPort, ifindex }: DnsFlow): void {
    const toAddress = (address: string): SocketAddress =>
      toSocketAddress(address, address.startsWith('fe80:') ? ifindex : 0);
    const [source, target] = [toAddress(server), encodeSockaddr(toAddress(client), clientPort)];
    catchError(['EADDRNOTAVAIL', 'ENODEV'], () => {
      const fd = getOrCreate(this.#senderFds, `${server}%${source.scope}`, () =>
        openSocketInNode(this.#node, SOCK.DGRAM | SOCK.NONBLOCK | SOCK.CLOEXEC, source.family, (opened) => {
          setSocketOption(opened, SO.PRIORITY, PRIORITY_MAJOR * 0x10000 + this.#index);
          setSendBuffer(opened, BUFFER_BYTES);
          const address = encodeSockaddr(source, 0);
          libc.bind(opened, address, address.length);
        }),
      );
      libcUnchecked.sendto(fd, message, message.length, 0, target, target.length);
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopWatching();
    this.#log.close();
    for (const fd of this.#senderFds.values()) libc.close(fd);
  }

  #dispatch({ bytes, ifindex, prefix }: LoggedFrame): void {
    const packet = decodeIp(bytes);
    if (packet === undefined) return;
    const { source, destination, payload } = packet;
    const message = Buffer.from(payload.subarray(UDP_HEADER_BYTES));
    if (prefix === 'query') {
      const clientPort = readUint16Be(payload, 0);
      this.#listener.onQuery(message, { server: destination, client: source, clientPort, ifindex });
    } else {
      const clientPort = readUint16Be(payload, 2);
      this.#listener.onReply(message, { server: source, client: destination, clientPort, ifindex });
    }
  }
}

function openFreeLogGroup(firstIndex: number): readonly [log: NflogSocket, index: number] {
  for (let index = firstIndex; ; index++) {
    try {
      return [new NflogSocket(new TimestampConverter(0), FIRST_LOG_GROUP + index, MAX_PACKET_BYTES), index];
    } catch (error) {
      // The kernel answers EPERM if another socket has the group.
      const isInUse = error instanceof NetlinkError && ['EPERM', 'EBUSY'].includes(error.code);
      if (!isInUse || index + 1 === MAX_TAPS) throw error;
    }
  }
}
