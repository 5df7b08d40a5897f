import type { TimestampConverter } from '../../linux/syscall/clock.ts';
import { EPOLL, type Epoll } from '../../linux/syscall/epoll.ts';
import { NflogSocket } from '../../linux/nftables/nflog-socket.ts';
import { libcUnchecked, libc } from '../../linux/syscall/libc.ts';
import { inNetns } from '../../linux/syscall/namespaces.ts';
import { openPacketSender } from '../../linux/packet/packet-sender.ts';
import type { SteeredState } from '../../desired-state/steering.ts';
import {
  oppositeDirection,
  REJECT_REPLIES,
  type WireDirection,
} from '../../desired-state/desired-effect.ts';
import { SEND_FLAGS } from '../stream/stream-state.ts';
import { entryEnd, isDirect, queueEnd, type WireEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import { buildRejectReply } from './reject-reply.ts';
import type { VerificationReport } from '../link-namespace.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import { DUPLICATED_MARK } from '../rules/nft-commands.ts';
import { faultHash, REJECT_SNAP_BYTES, REJECT_LOG_GROUP } from '../rules/reject-log.ts';

/** The packets that a fault has rejected in one direction. */
interface RejectTally {
  readonly at: WireDirection;
  readonly fault: string;
  /** The packets for which a reply is allowed. */
  seen: number;
  /** The replies that the wire accepted. */
  replied: number;
}

export interface RejecterContext {
  readonly clock: TimestampConverter;
  readonly epoll: Epoll;
  readonly wires: WireSet;
  readonly now: () => number;
}

/**
 * Replies to rejected packets. The rules log such a frame to the worker before they drop it. The reply is sent in the
 * reverse direction of the same wire, whose queue and delay apply to it.
 */
export class Rejecter {
  readonly #context: RejecterContext;
  readonly #loggers = new Map<NetnsHandle, NflogSocket>();
  readonly #fds = new Map<number, NetnsHandle>();
  /** Keyed by direction and fault hash. */
  readonly #tallies = new Map<string, RejectTally>();
  /** Keyed by the sending device. */
  readonly #sockets = new Map<string, number>();

  constructor(context: RejecterContext) {
    this.#context = context;
  }

  /** Call this before the rules of these states become active, so that no rejected packet goes without a reply. */
  prepare(states: Iterable<SteeredState>): void {
    for (const { link, direction, drops } of states) {
      for (const { fault, answer: reply } of drops) {
        if (reply === undefined) continue;
        const key = `${link} ${direction} ${faultHash(fault)}`;
        if (this.#tallies.has(key)) continue;
        this.#tallies.set(key, { at: { link, direction }, fault, seen: 0, replied: 0 });
        this.#listen(entryEnd(this.#context.wires.get(link), direction));
      }
    }
  }

  #listen({ netns, spec }: WireEnd): void {
    if (this.#loggers.has(netns)) return;
    const { clock, epoll } = this.#context;
    const openLogger = (): NflogSocket =>
      new NflogSocket(clock, REJECT_LOG_GROUP, REJECT_SNAP_BYTES);
    const logger = netns.node === null ? openLogger() : inNetns(spec.netnsFd, openLogger);
    this.#loggers.set(netns, logger);
    this.#fds.set(logger.fd, netns);
    epoll.add(logger.fd, EPOLL.IN);
  }

  /** Returns true if the descriptor is one of the log sockets. */
  has(fd: number): boolean {
    return this.#fds.has(fd);
  }

  /** Replies to all packets rejected so far. */
  sendReplies(): void {
    for (const [netns, logger] of this.#loggers) {
      logger.drain(this.#context.now(), ({ ifindex, prefix, bytes }) => {
        const [replyName, hash = ''] = prefix.split(' ');
        const reply = REJECT_REPLIES.find((each) => each === replyName);
        const tally = this.#findTally(netns, ifindex, hash);
        if (tally === undefined || reply === undefined) return;
        const frame = buildRejectReply(bytes, reply);
        if (frame === null) return;
        tally.seen++;
        if (this.#send(tally.at, frame)) tally.replied++;
      });
      // It is unknown which fault the lost packets belonged to.
      const lost = logger.takeLosses();
      for (const tally of lost === 0 ? [] : this.#tallies.values()) tally.seen += lost;
    }
  }

  #findTally(netns: NetnsHandle, ifindex: number, hash: string): RejectTally | undefined {
    for (const [key, tally] of this.#tallies) {
      if (!key.endsWith(` ${hash}`)) continue;
      const { link, direction } = tally.at;
      const end = entryEnd(this.#context.wires.get(link), direction);
      if (end.netns === netns && end.deviceIndex === ifindex) return tally;
    }
    return undefined;
  }

  /** Returns false if the wire did not accept the frame. */
  #send({ link, direction }: WireDirection, frame: Buffer): boolean {
    const wire = this.#context.wires.get(link);
    const end = queueEnd(wire, oppositeDirection(direction));
    const key = `${end.device} ${String(end.deviceIndex)}`;
    let fd = this.#sockets.get(key);
    if (fd === undefined) {
      // On a direct wire, the reply is sent from the peer node, with a mark that bypasses the faults there.
      fd = isDirect(wire)
        ? inNetns(end.spec.netnsFd, () =>
            openPacketSender(end.deviceIndex, Number(DUPLICATED_MARK)),
          )
        : openPacketSender(end.deviceIndex);
      this.#sockets.set(key, fd);
    }
    return libcUnchecked.send(fd, frame, frame.length, SEND_FLAGS) === frame.length;
  }

  /** Returns the reject counts so far of the selected faults. */
  verifications(isSelected: (fault: string, at: WireDirection) => boolean): VerificationReport[] {
    if (this.#tallies.size === 0) return [];
    this.sendReplies();
    return [...this.#tallies.values()]
      .filter(({ fault, at }) => isSelected(fault, at))
      .map(({ at, fault, seen, replied }) => ({
        ...{ type: 'dose', ...at, fault, quantity: 'refused', seen, hit: replied },
      }));
  }

  close(): void {
    for (const logger of this.#loggers.values()) logger.close();
    for (const fd of this.#sockets.values()) libc.close(fd);
  }
}
