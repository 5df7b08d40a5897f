import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { connectUdpFrom } from '../../../base/linux/socket/datagram-socket.ts';
import { openSocketInNode } from '../../../base/linux/socket/node-socket.ts';
import { encodeSockaddr, toSocketAddress } from '../../../base/linux/socket/socket-address.ts';
import { setReceiveBuffer, SOCK } from '../../../base/linux/socket/socket-options.ts';
import { connectTcpFrom } from '../../../base/linux/socket/tcp-socket.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { addressBytes } from '../../../base/net/ip-address.ts';
import * as dns from '../../../base/net/dns-message.ts';
import { runNft } from '../../undo/network.ts';
import { ContainerNames } from '../../../model/topology/container/container-names.ts';
import { RESOLVER_ADDRESS, RESOLVER_PORT } from '../../../model/topology/container/container-networks.ts';
import { isPoweredOff, type StartedNode } from '../lab.ts';
import type { Topology } from '../../../model/topology/topology.ts';

/** The TTL, the timeout and the number of servers are those of Docker's name server. */
const TTL_S = 600;
const UPSTREAM_TIMEOUT_MS = 4000;
const MAX_UPSTREAMS = 3;
/** Limits the engine's descriptors, also if an upstream server sends each query back. */
const MAX_SOCKETS = 256;
const IDLE_TIMEOUT_MS = 8000;
const RECEIVE_BUFFER_BYTES = 1 << 20;

/** These rules leave port 53 free for the node's own programs. Unlike NAT, they need no connection tracking. */
const PORT_RULES = `table ip chaos-resolver { chain output { type filter hook output priority raw - 1; ${['udp', 'tcp']
  .map(
    (protocol) => `
      ip daddr ${RESOLVER_ADDRESS} ${protocol} dport 53 ${protocol} dport set ${RESOLVER_PORT};
      ip saddr ${RESOLVER_ADDRESS} ${protocol} sport ${RESOLVER_PORT} ${protocol} sport set 53;`,
  )
  .join('')} }; }`;

/** Recent kernels do not let a user namespace rewrite packets, except through NAT. */
const NAT_RULES = `table ip chaos-resolver { chain output { type nat hook output priority -100;
  ip daddr ${RESOLVER_ADDRESS} meta l4proto { udp, tcp } th dport 53 dnat to ${RESOLVER_ADDRESS}:${RESOLVER_PORT}; }; }`;

type Transport = 'udp' | 'tcp';

/** Starts the name server of each node that has one, for all of its boots. Returns a function that stops them. */
export function startResolvers(topology: Topology, nodes: readonly StartedNode[]): () => void {
  const names = new ContainerNames(topology);
  const nodesByName = new Map(nodes.map((node) => [node.name, node]));
  const isRunning = (name: string): boolean => !isPoweredOff(nodesByName.get(name)!);
  const stops = nodes.flatMap((node) => {
    if (node.topology.networking?.resolver === undefined) return [];
    const resolver = new Resolver(node, names, isRunning);
    let close = listen(node, resolver);
    const unsubscribe = node.onNetnsReplaced?.(() => {
      close();
      close = listen(node, resolver);
    });
    return () => {
      unsubscribe?.();
      close();
    };
  });
  return () => {
    for (const stop of stops.splice(0)) stop();
  };
}

/** Serves queries in the node's current network namespace. Returns a function that closes the sockets. */
function listen(node: StartedNode, resolver: Resolver): () => void {
  try {
    runNft(node, PORT_RULES);
  } catch {
    runNft(node, NAT_RULES);
  }
  const address = encodeSockaddr(toSocketAddress(RESOLVER_ADDRESS), RESOLVER_PORT);
  const open = (type: number): number =>
    openSocketInNode(node, type | SOCK.NONBLOCK | SOCK.CLOEXEC, 'ipv4', (fd) => {
      setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
      libc.bind(fd, address, address.length);
    });
  let isClosed = false;
  const udp = createSocket('udp4', (query, client) => {
    void resolver.answer(query, 'udp').then((reply) => {
      if (reply !== undefined && !isClosed && client.port !== 0) udp.send(reply, client.port, client.address);
    });
  });
  // A send fails if the node's firewall drops the reply.
  udp.on('error', () => undefined).bind({ fd: open(SOCK.DGRAM) });
  const connections = new Set<Socket>();
  const tcp = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    connections.add(socket);
    socket.on('error', () => undefined).on('close', () => connections.delete(socket));
    socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy());
    serveConnection(socket, resolver).catch(() => socket.destroy());
  });
  tcp.maxConnections = MAX_SOCKETS;
  tcp.on('error', () => undefined).listen({ fd: open(SOCK.STREAM) });
  for (const server of [udp, tcp]) server.unref();
  return () => {
    isClosed = true;
    for (const server of [udp, tcp]) server.close();
    for (const socket of connections) socket.destroy();
  };
}

async function serveConnection(socket: Socket, resolver: Resolver): Promise<void> {
  for await (const query of readMessages(socket)) {
    const reply = await resolver.answer(query, 'tcp');
    if (reply === undefined) break;
    await new Promise((resolve) => socket.write(withLength(reply), resolve));
  }
  socket.destroy();
}

/** Over TCP, each message follows its length (RFC 1035, 4.2.2). */
async function* readMessages(socket: Socket): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 2 && rest.length >= 2 + rest.readUInt16BE(0)) {
      const end = 2 + rest.readUInt16BE(0);
      yield rest.subarray(2, end);
      rest = rest.subarray(end);
    }
  }
}

function withLength(message: Buffer): Buffer {
  return Buffer.concat([Buffer.from([message.length >> 8, message.length & 0xff]), message]);
}

/** Answers the queries of one node. */
class Resolver {
  readonly #node: StartedNode;
  readonly #names: ContainerNames;
  readonly #isRunning: (node: string) => boolean;
  readonly #rotations = new Map<string, number>();
  #forwardedCount = 0;

  constructor(node: StartedNode, names: ContainerNames, isRunning: (node: string) => boolean) {
    this.#node = node;
    this.#names = names;
    this.#isRunning = isRunning;
  }

  /** Returns undefined for a message that is not a query. */
  async answer(query: Buffer, transport: Transport): Promise<Buffer | undefined> {
    const question = dns.readQuestion(query);
    if (question === undefined || dns.readHeader(query)?.isResponse === true) return undefined;
    const records = this.#findRecords(question);
    if (records !== undefined) {
      const maxBytes = transport === 'tcp' ? 0xffff : dns.readUdpLimit(query, question);
      return dns.buildRecordsAnswer(query, question, records, TTL_S, maxBytes);
    }
    for (const server of this.#node.topology.networking?.resolver?.upstreams.slice(0, MAX_UPSTREAMS) ?? []) {
      if (this.#forwardedCount >= MAX_SOCKETS) break;
      this.#forwardedCount++;
      const reply = await this.#forward(query, server, transport).catch(() => undefined);
      this.#forwardedCount--;
      const { id, rcode } = (reply && dns.readHeader(reply)) ?? {};
      if (id === question.id && rcode !== dns.RCODE.servfail && rcode !== dns.RCODE.refused) return reply;
    }
    return dns.buildErrorAnswer(query, question, dns.RCODE.servfail);
  }

  /** Returns the data of the answer's records, or undefined if the question is for another server. */
  #findRecords({ name, type }: dns.DnsQuestion): readonly Buffer[] | undefined {
    const { topology } = this.#node;
    const { A, AAAA, MX, PTR } = dns.RECORD_TYPE;
    if (type === PTR) {
      const target = this.#names.lookUpReverse(topology, name, this.#isRunning);
      return target === undefined ? undefined : [dns.encodeName(target)];
    }
    if (type !== A && type !== AAAA && type !== MX) return undefined;
    const owners = this.#names.lookUp(topology, name, this.#isRunning);
    const isKept = topology.networking?.resolver?.keepsShortNames === true && type !== MX && !name.includes('.');
    if (owners.length === 0 && !isKept) return undefined;
    const records = owners
      .flatMap(({ addresses }) => addresses.map(addressBytes))
      .filter(({ length }) => type === (length === 4 ? A : AAAA));
    if (records.length < 2) return records;
    // Docker shuffles the addresses. A rotation also spreads the clients, and is repeatable.
    const first = (this.#rotations.get(`${type} ${name}`) ?? 0) % records.length;
    this.#rotations.set(`${type} ${name}`, first + 1);
    return [...records.slice(first), ...records.slice(0, first)];
  }

  /** Sends the query from inside the node, so that link faults affect it. */
  async #forward(query: Buffer, server: string, transport: Transport): Promise<Buffer | undefined> {
    const endpoints = { target: toSocketAddress(server), port: 53 };
    const signal = AbortSignal.timeout(UPSTREAM_TIMEOUT_MS);
    if (transport === 'tcp') {
      const socket = connectTcpFrom(this.#node, endpoints);
      signal.addEventListener('abort', () => socket.destroy());
      socket.write(withLength(query));
      for await (const reply of readMessages(socket)) return reply;
      return undefined;
    }
    await using socket = connectUdpFrom(this.#node, endpoints).on('error', () => undefined);
    await once(socket, 'connect', { signal });
    socket.send(query);
    const [reply] = (await once(socket, 'message', { signal })) as [Buffer];
    return reply;
  }
}
