import { setTimeout as wait } from 'node:timers/promises';
import { increment } from '../../../base/collections/maps.ts';
import { isPoweredOff, type StartedNode } from '../../../lab/drivers/lab.ts';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { toNodeRef } from '../../../lab/undo/refs.ts';
import { runNft } from '../../../lab/undo/network.ts';
import {
  buildAddressAnswer,
  buildErrorAnswer,
  isInDnsZone,
  RCODE,
  readHeader,
  readQuestion,
  withTtl,
  type DnsQuestion,
} from '../../../base/net/dns-message.ts';
import { changesAnswer } from './changes-answer.ts';
import { DnsTap, type DnsFlow, type DnsTapListener, type TappedServer } from './dns-tap-runtime.ts';
import type { DnsFaultParams } from './dns.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';

const DEFAULT_TTL_S = 60;
/** How long fault verification waits for a reply of the daemon if no answer has been changed yet. */
const VERIFY_TIMEOUT_MS = 100;
const VERIFY_POLL_MS = 5;

/** Changes the answers that a node's name server sends over UDP. */
export const injectDns: InjectNodeFault = injectInEachNode(async (node, { fault, undo, verifyEffect }) => {
  const params = fault.params as DnsFaultParams;
  const server = chooseServer(node);
  const changer = new AnswerChanger(node, params, server);
  let { tap } = changer;
  let unsubscribe: (() => void) | undefined;
  await undo.step({
    about: `${node.name}: nft delete table ${tap.table}`,
    apply: () => {
      runNft(node, tap.startRules);
      // A container may exit because of the fault. Its next start must not end the fault.
      if (node.topology.process === undefined) return;
      unsubscribe = node.onNetnsReplaced?.(() => {
        changer.close();
        tap = changer.tap = new DnsTap(node, changer, server, tap);
        runNft(node, tap.startRules);
      });
    },
    undo: { do: 'remove-table', node: toNodeRef(node), table: tap.table },
    release: () => {
      unsubscribe?.();
      try {
        if (isPoweredOff(node)) return;
        runNft(node, tap.stopRules);
        tap.read();
        changer.sendDelayedAnswers();
      } finally {
        changer.close();
      }
    },
    describeUndo: () =>
      `${node.name}: the fault changed the answer to ${changer.changedAnswerCount} of ${changer.queryCount} queries`,
  });
  verifyEffect(async () => {
    tap.read();
    for (let waitedMs = 0; waitedMs < VERIFY_TIMEOUT_MS && changer.awaitsFirstChange; waitedMs += VERIFY_POLL_MS) {
      await wait(VERIFY_POLL_MS);
    }
    if (tap.overflowCount > 0) return `chaos lost DNS messages of ${node.name}, because they arrived too fast`;
    if (changer.changedAnswerCount > 0) return undefined;
    if (changer.affectedReplyCount > 0) return `no answer from ${node.name} differed from the real answer`;
    if (changer.affectedQueryCount > 0) return `the name server of ${node.name} did not answer`;
    if (server === 'resolver') return { idle: `${node.name} did not look up ${params.name ?? 'any name'} over UDP` };
    return { idle: `no other node sent ${node.name} a UDP query for ${params.name ?? 'any name'}` };
  });
  return `${node.name}: the answers of the name server are intercepted`;
});

/** In a node that has both kinds of server, the fault is meant for the daemon. */
function chooseServer(node: StartedNode): TappedServer {
  if (node.topology.networking?.resolver === undefined) return 'daemon';
  const readSockets = (file: string): string => readTextOrEmpty(`/proc/thread-self/net/${file}`);
  const listensOnPort53 = node.inNet(() =>
    ['udp', 'udp6'].some((file) => /^ *\d+: \w+:0035 /mu.test(readSockets(file))),
  );
  return listensOnPort53 ? 'daemon' : 'resolver';
}

class AnswerChanger implements DnsTapListener {
  tap: DnsTap;
  queryCount = 0;
  /** The number of queries that the fault applies to. */
  affectedQueryCount = 0;
  affectedReplyCount = 0;
  changedAnswerCount = 0;
  readonly #params: DnsFaultParams;
  /**
   * Counts the affected queries that the daemon has not answered yet, by client and ID. A client may repeat a query.
   */
  readonly #pendingCounts = new Map<string, number>();
  /** Maps the timer of each delayed answer to the function that sends it. */
  readonly #delayedAnswers = new Map<NodeJS.Timeout, () => void>();

  constructor(node: StartedNode, params: DnsFaultParams, server: TappedServer) {
    this.#params = params;
    this.tap = new DnsTap(node, this, server);
  }

  get awaitsFirstChange(): boolean {
    return this.changedAnswerCount === 0 && this.#pendingCounts.size > 0;
  }

  /** A forged answer is sent at once, because the daemon may need long for a name that it cannot resolve. */
  onQuery(query: Buffer, flow: DnsFlow): void {
    const question = readQuestion(query);
    if (question === undefined || readHeader(query)?.isResponse === true) return;
    this.queryCount++;
    if (!this.#appliesTo(question)) return;
    const forged = this.#forgeAnswer(query, question);
    if (forged !== undefined) this.tap.send(forged, flow);
    else if (this.#params.answer === 'wrong') return;
    this.affectedQueryCount++;
    increment(this.#pendingCounts, toQueryKey(flow, question.id));
  }

  onReply(reply: Buffer, flow: DnsFlow): void {
    const { answer: kind, delay = 0, ttl = 0 } = this.#params;
    if (!this.#takePendingQuery(reply, flow)) {
      this.tap.send(reply, flow);
      return;
    }
    this.affectedReplyCount++;
    if (changesAnswer(this.#params, reply)) this.changedAnswerCount++;
    if (kind === 'ttl') this.tap.send(withTtl(reply, Math.round(ttl / 1e9)), flow);
    if (kind !== 'slow') return;
    const send = (): void => {
      clearTimeout(timer);
      this.#delayedAnswers.delete(timer);
      this.tap.send(reply, flow);
    };
    const timer = setTimeout(send, delay / 1e6);
    this.#delayedAnswers.set(timer, send);
  }

  sendDelayedAnswers(): void {
    for (const send of this.#delayedAnswers.values()) send();
  }

  close(): void {
    for (const timer of this.#delayedAnswers.keys()) clearTimeout(timer);
    this.#delayedAnswers.clear();
    this.tap.close();
  }

  /** An error reply may lack the question. */
  #appliesTo(question: DnsQuestion | undefined): boolean {
    const { name } = this.#params;
    return name === undefined || question === undefined || isInDnsZone(question.name, name);
  }

  /** Returns whether the reply belongs to an affected query. */
  #takePendingQuery(reply: Buffer, flow: DnsFlow): boolean {
    const header = readHeader(reply);
    // An ID can come again for another name, if the daemon never answered the first query.
    if (header?.isResponse !== true || !this.#appliesTo(readQuestion(reply))) return false;
    const key = toQueryKey(flow, header.id);
    const count = this.#pendingCounts.get(key) ?? 0;
    if (count > 1) this.#pendingCounts.set(key, count - 1);
    else this.#pendingCounts.delete(key);
    return count > 0;
  }

  /** Returns the fault's answer. It is undefined if it depends on the daemon's reply, or if the query has another type. */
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
}

function toQueryKey({ client, clientPort }: DnsFlow, id: number): string {
  return `${client} ${clientPort} ${id}`;
}
