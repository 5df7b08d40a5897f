import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { deleteRedirectedUdp } from '../../linux/netlink/conntrack.ts';
import { libc, SystemCallError } from '../../linux/syscall/libc.ts';
import { AF, SOCK } from '../../linux/socket/socket-options.ts';
import { isPoweredOff, type StartedNode } from '../../lab/lab.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { runNft } from '../../undo/network.ts';
import {
  buildAddressAnswer,
  buildErrorAnswer,
  isInDnsZone,
  RCODE,
  readQuestion,
  withTtl,
  type DnsQuestion,
} from '../../observe/decode/dns-message.ts';
import { changesAnswer } from './changes-answer.ts';
import { findDnsDaemonAddress } from './daemon-address.ts';
import type { DnsFaultParams } from './dns.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';

const DNS_PORT = 53;
/** The proxy uses the first free port, starting with this one. */
const FIRST_PROXY_PORT = 53_053;
const PORT_RANGE = 100;
const DEFAULT_TTL_S = 60;
/** How long to wait, when the fault ends, for the daemon to answer pending queries. */
const DRAIN_TIMEOUT_MS = 1000;
const DRAIN_POLL_MS = 5;
/** How long fault verification waits for pending replies if no answer has been changed yet. */
const VERIFY_TIMEOUT_MS = 100;

/** Redirects a node's incoming UDP DNS queries to a proxy, which changes the answers. */
export const injectDns: InjectNodeFault = injectInEachNode(async (node, { fault, undo, verifyEffect, notice }) => {
  const configured = fault.params as DnsFaultParams;
  const sockets = node.inNet(() => readFileSync('/proc/thread-self/net/udp', 'utf8'));
  const params = { ...configured, resolver: findDnsDaemonAddress(configured.resolver, sockets) };
  const { clientsFd, daemonFd, port } = bindProxySockets(node);
  const table = `inet chaos-dns-${port}`;
  const proxy = new DnsFaultProxy(params, clientsFd, daemonFd, () => {
    notice?.(
      node.name,
      "during the fault, the name server sees the proxy's address instead of the client's. Answers that depend on the client address (GeoDNS, views, ACLs) can change for any name.",
    );
  });
  const redirectRules = `table ${table} { chain in { type nat hook prerouting priority -110; udp dport ${DNS_PORT} fib daddr type local redirect to :${port}; }; }`;
  await undo.step({
    about: `${node.name}: nft delete table ${table}`,
    apply: () => {
      runNft(node, redirectRules);
    },
    undo: { do: 'remove-table', node: toNodeRef(node), table },
    release: async () => {
      try {
        if (isPoweredOff(node)) return;
        // Remove the redirect, so that new queries reach the daemon again. Pending answers still need NAT, so keep
        // the chain and add a `ct` rule, which keeps connection tracking enabled.
        runNft(node, `table ${table} { chain in {}; }; flush table ${table}; add rule ${table} in ct state new`);
        await proxy.drain();
        // Delete the conntrack entries of the redirect. If the node has other NAT rules, a client that reuses its
        // source port would otherwise stay redirected.
        node.inNet(() => {
          deleteRedirectedUdp(port);
        });
      } finally {
        proxy.close();
      }
    },
    describeUndo: () =>
      `${node.name}: the fault changed the answer to ${proxy.changedAnswerCount} of ${proxy.queryCount} queries`,
  });
  verifyEffect(async () => {
    if (proxy.changedAnswerCount === 0) await proxy.awaitReplies(VERIFY_TIMEOUT_MS);
    if (proxy.changedAnswerCount > 0) return undefined;
    if (proxy.queryCount > 0 && proxy.daemonReplyCount === 0) {
      return `the name server of ${node.name} did not answer at ${params.resolver}:${DNS_PORT}; set 'resolver' to an address that it listens on`;
    }
    if (proxy.affectedQueryCount > 0) return `no answer from ${node.name} differed from the real answer`;
    return `no other node sent ${node.name} a UDP query for ${params.name ?? 'any name'}`;
  });
  return `${node.name}: queries are redirected to a proxy on port ${port}, which forwards them to ${params.resolver}`;
});

/** Binds the proxy's two sockets. `port` belongs to the socket that clients are redirected to. */
function bindProxySockets(node: StartedNode): { clientsFd: number; daemonFd: number; port: number } {
  const { fd: clientsFd, port } = bindUdpInNode(node);
  try {
    return { clientsFd, daemonFd: bindUdpInNode(node).fd, port };
  } catch (error) {
    libc.close(clientsFd);
    throw error;
  }
}

/** Binds a dual-stack UDP socket in the node's network namespace, which Node.js cannot do itself. */
function bindUdpInNode(node: StartedNode): { readonly fd: number; readonly port: number } {
  return node.inNet(() => {
    const fd = libc.socket(AF.INET6, SOCK.DGRAM | SOCK.CLOEXEC, 0);
    for (let port = FIRST_PROXY_PORT; ; port++) {
      const address = Buffer.alloc(28); // struct sockaddr_in6, any address
      address.writeUInt16LE(AF.INET6, 0);
      address.writeUInt16BE(port, 2);
      try {
        libc.bind(fd, address, address.length);
        return { fd, port };
      } catch (error) {
        const isInUse = error instanceof SystemCallError && error.code === 'EADDRINUSE';
        if (isInUse && port < FIRST_PROXY_PORT + PORT_RANGE) continue;
        libc.close(fd);
        throw error;
      }
    }
  });
}

interface PendingDnsQuery {
  readonly client: RemoteInfo;
  readonly question: DnsQuestion;
  readonly isAffected: boolean;
  /** The client already has the fault's answer. The daemon's reply is only compared with it. */
  readonly isAnswered: boolean;
}

/** Forwards queries to the DNS daemon and alters the answers. */
class DnsFaultProxy {
  readonly #params: DnsFaultParams;
  readonly #clientSocket: Socket;
  readonly #daemonSocket: Socket;
  readonly #pendingQueries = new Map<number, PendingDnsQuery>();
  /** Maps the timer of each delayed answer to the function that sends it. */
  readonly #delayedAnswers = new Map<NodeJS.Timeout, () => void>();
  #isDraining = false;
  #lastId = 0;
  /** Called before the first reply of the daemon is passed on to a client. */
  #onFirstRelay: (() => void) | undefined;
  queryCount = 0;
  /** The number of queries that the fault applies to. */
  affectedQueryCount = 0;
  daemonReplyCount = 0;
  changedAnswerCount = 0;

  constructor(params: DnsFaultParams, clientsFd: number, daemonFd: number, onFirstRelay: () => void) {
    this.#onFirstRelay = onFirstRelay;
    this.#params = params;
    this.#clientSocket = createUdpSocket(clientsFd);
    this.#daemonSocket = createUdpSocket(daemonFd);
    this.#clientSocket.on('message', (query, from) => {
      this.#handleQuery(query, from);
    });
    this.#daemonSocket.on('message', (reply) => {
      this.#handleReply(reply);
    });
  }

  /** Sends the delayed answers immediately, and waits for the daemon's outstanding replies. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const send of this.#delayedAnswers.values()) send();
    // Wait at least once, because sending is asynchronous and queries may be waiting in the socket.
    for (let waitedMs = 0; waitedMs < DRAIN_TIMEOUT_MS; waitedMs += DRAIN_POLL_MS) {
      await wait(DRAIN_POLL_MS);
      if ([...this.#pendingQueries.values()].every(({ isAnswered }) => isAnswered)) return;
    }
  }

  async awaitReplies(timeoutMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < timeoutMs && this.#pendingQueries.size > 0; waitedMs += DRAIN_POLL_MS) {
      await wait(DRAIN_POLL_MS);
    }
  }

  close(): void {
    for (const timer of this.#delayedAnswers.keys()) clearTimeout(timer);
    for (const socket of [this.#clientSocket, this.#daemonSocket]) {
      try {
        socket.close();
      } catch {
        // Already closed. Healing must be idempotent.
      }
    }
  }

  #handleQuery(query: Buffer, from: RemoteInfo): void {
    const question = readQuestion(query);
    if (question === undefined) return;
    this.queryCount++;
    const { name, answer: kind } = this.#params;
    const matchesName = name === undefined || isInDnsZone(question.name, name);
    const response = matchesName ? this.#forgeAnswer(query, question) : undefined;
    const isAnswered = response !== undefined;
    const isAffected = isAnswered || (matchesName && (kind === 'slow' || kind === 'ttl'));
    if (isAffected) this.affectedQueryCount++;
    if (isAnswered) this.#clientSocket.send(response, from.port, from.address);
    // Use a new ID, because different clients may use the same one.
    this.#lastId = (this.#lastId + 1) & 0xffff;
    this.#pendingQueries.set(this.#lastId, { client: from, question, isAffected, isAnswered });
    const forwarded = Buffer.from(query);
    forwarded.writeUInt16BE(this.#lastId, 0);
    this.#daemonSocket.send(forwarded, DNS_PORT, `::ffff:${this.#params.resolver}`);
  }

  /** Returns the fault's answer, or undefined if it depends on the daemon's reply. */
  #forgeAnswer(query: Buffer, question: DnsQuestion): Buffer | undefined {
    const { answer: kind, address = '', ttl } = this.#params;
    const ttlS = ttl === undefined ? DEFAULT_TTL_S : Math.round(ttl / 1e9);
    switch (kind) {
      case 'servfail':
      case 'nxdomain':
        return buildErrorAnswer(query, question, RCODE[kind]);
      case 'wrong':
        return buildAddressAnswer(query, question, address, ttlS);
      case 'slow':
      case 'ttl':
        return undefined;
      default:
        return kind satisfies never;
    }
  }

  #handleReply(message: Buffer): void {
    if (message.length < 2) return;
    const pending = this.#pendingQueries.get(message.readUInt16BE(0));
    if (pending === undefined) return;
    this.#pendingQueries.delete(message.readUInt16BE(0));
    this.daemonReplyCount++;
    if (pending.isAffected && changesAnswer(this.#params, message)) this.changedAnswerCount++;
    if (pending.isAnswered) return;
    this.#onFirstRelay?.();
    this.#onFirstRelay = undefined;
    const { answer: kind, delay = 0, ttl = 0 } = this.#params;
    const reply = pending.isAffected && kind === 'ttl' ? withTtl(message, Math.round(ttl / 1e9)) : message;
    const response = Buffer.from(reply);
    response.writeUInt16BE(pending.question.id, 0);
    const { port, address } = pending.client;
    if (!pending.isAffected || kind !== 'slow' || this.#isDraining) {
      this.#clientSocket.send(response, port, address);
      return;
    }
    const send = (): void => {
      clearTimeout(timer);
      this.#delayedAnswers.delete(timer);
      this.#clientSocket.send(response, port, address);
    };
    const timer = setTimeout(send, delay / 1e6);
    this.#delayedAnswers.set(timer, send);
  }
}

function createUdpSocket(fd: number): Socket {
  const socket = createSocket('udp6');
  // Sending to a client that has gone away causes an error, which is harmless.
  socket.on('error', () => undefined);
  socket.bind({ fd });
  return socket;
}
