import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import { EPOLL, type Epoll } from '../../../base/linux/syscall/epoll.ts';
import { NflogSocket } from '../../../base/linux/nftables/nflog-socket.ts';
import { libcUnchecked } from '../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import { oppositeDirection, REJECT_REPLIES, type WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { SEND_FLAGS } from '../stream/stream-state.ts';
import { getIngressEnd, type WireEnd } from '../links/wire.ts';
import { WireSockets } from './wire-sockets.ts';
import type { WireSet } from '../links/wire-set.ts';
import { buildRejectReply } from './reject-reply.ts';
import type { FaultFilter, VerificationReport } from '../link-namespace.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import { faultHash, REJECT_SNAP_BYTES, REJECT_LOG_GROUP } from '../rules/reject-log.ts';

/** The packets that a fault has rejected in one direction. */
interface RejectTally {
  readonly wireDirection: WireDirection;
  readonly fault: string;
  /** The number of rejected packets for which a reply is allowed. */
  rejectedCount: number;
  /** The number of replies that were sent successfully. */
  repliedCount: number;
  /** The number of rejected packets whose reply could not be built. */
  unanswerableCount: number;
}

export interface RejecterContext {
  readonly clock: TimestampConverter;
  readonly epoll: Epoll;
  readonly wires: WireSet;
  readonly now: () => number;
}

/**
 * Sends a TCP reset or an ICMP error for each packet that a fault rejects. nftables copies each rejected frame to this
 * thread through NFLOG, then drops it. The reply travels in the reverse direction of the same link, whose queue and
 * delay apply to it.
 */
export class Rejecter {
  readonly #context: RejecterContext;
  readonly #nflogSockets = new Map<NetnsHandle, NflogSocket>();
  readonly #fds = new Set<number>();
  /** Keyed by direction and fault hash. */
  readonly #tallies = new Map<string, RejectTally>();
  readonly #sockets = new WireSockets();

  constructor(context: RejecterContext) {
    this.#context = context;
  }

  /** Call this before the rules of these states become active, so that no rejected packet goes without a reply. */
  prepare(states: Iterable<LinkDirectionState>): void {
    for (const { link, direction, drops } of states) {
      for (const { fault, answer } of drops) {
        if (answer === undefined) continue;
        this.#listen(getIngressEnd(this.#context.wires.get(link), direction));
        const key = `${link} ${direction} ${faultHash(fault)}`;
        if (this.#tallies.has(key)) continue;
        this.#tallies.set(key, {
          wireDirection: { link, direction },
          fault,
          rejectedCount: 0,
          repliedCount: 0,
          unanswerableCount: 0,
        });
      }
    }
  }

  #listen({ netns, spec }: WireEnd): void {
    if (this.#nflogSockets.has(netns)) return;
    const { clock, epoll } = this.#context;
    const openNflogSocket = (): NflogSocket => new NflogSocket(clock, REJECT_LOG_GROUP, REJECT_SNAP_BYTES);
    const nflogSocket = netns.node === null ? openNflogSocket() : inNetns(spec.netnsFd, openNflogSocket);
    this.#nflogSockets.set(netns, nflogSocket);
    this.#fds.add(nflogSocket.fd);
    epoll.add(nflogSocket.fd, EPOLL.IN);
  }

  /** Returns true if the descriptor is one of the log sockets. */
  ownsFd(fd: number): boolean {
    return this.#fds.has(fd);
  }

  /** Replies to all packets rejected so far. */
  sendReplies(): void {
    for (const [netns, nflogSocket] of this.#nflogSockets) {
      nflogSocket.drain(this.#context.now(), ({ ifindex, prefix, bytes }) => {
        const [replyName, hash = ''] = prefix.split(' ');
        const reply = REJECT_REPLIES.find((each) => each === replyName);
        const tally = this.#findTally(netns, ifindex, hash);
        if (tally === undefined || reply === undefined) return;
        const frame = buildRejectReply(bytes, reply);
        if (frame === null) return;
        tally.rejectedCount++;
        if (frame === 'unanswerable') tally.unanswerableCount++;
        else if (this.#send(tally.wireDirection, frame)) tally.repliedCount++;
      });
      // After a socket overflow it is unknown which fault the lost packets belonged to, so the overflow counts against
      // every fault.
      const overflowCount = nflogSocket.takeOverflowCount();
      for (const tally of overflowCount === 0 ? [] : this.#tallies.values()) tally.rejectedCount += overflowCount;
    }
  }

  #findTally(netns: NetnsHandle, ifindex: number, hash: string): RejectTally | undefined {
    for (const [key, tally] of this.#tallies) {
      if (!key.endsWith(` ${hash}`)) continue;
      const { link, direction } = tally.wireDirection;
      const end = getIngressEnd(this.#context.wires.get(link), direction);
      if (end.netns === netns && end.deviceIfindex === ifindex) return tally;
    }
    return undefined;
  }

  /** Returns false if the frame could not be sent. */
  #send({ link, direction }: WireDirection, frame: Buffer): boolean {
    const fd = this.#sockets.get(this.#context.wires.get(link), oppositeDirection(direction));
    return libcUnchecked.send(fd, frame, frame.length, SEND_FLAGS) === frame.length;
  }

  /** Returns the reject counts so far of the selected faults. */
  getVerificationReports(isSelected: FaultFilter): VerificationReport[] {
    if (this.#tallies.size === 0) return [];
    this.sendReplies();
    return [...this.#tallies.values()]
      .filter(({ fault, wireDirection }) => isSelected(fault, wireDirection))
      .map(({ wireDirection, fault, rejectedCount, repliedCount, unanswerableCount }) => ({
        type: 'verification',
        ...wireDirection,
        fault,
        quantity: 'refused',
        seen: rejectedCount,
        hit: repliedCount,
        ...(unanswerableCount > 0 && { undecided: unanswerableCount }),
      }));
  }

  close(): void {
    for (const nflogSocket of this.#nflogSockets.values()) nflogSocket.close();
    this.#sockets.close();
  }
}
