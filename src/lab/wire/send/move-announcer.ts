import { minOf } from '../../../base/collections/lists.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { directionKey, type DirectionState } from '../../../model/desired-state/direction-state.ts';
import {
  ANNOUNCEMENT_TIMES_NS,
  buildAnnouncements,
  type AnnouncedInterface,
} from '../../../model/desired-state/frames/announcements.ts';
import { openPacketSender } from '../../../base/linux/packet/packet-sender.ts';
import { DatagramSender } from '../../../base/linux/socket/datagram-sender.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import type { FaultFilter, VerificationReport } from '../link-namespace.ts';
import type { AddressTable, InterfaceTable } from '../links/interfaces.ts';
import type { WireSet } from '../links/wire-set.ts';
import { getDeviceKey, getEgressEnd, getIngressEnd } from '../links/wire.ts';
import { SEND_FLAGS } from '../stream/stream-state.ts';
import { createSettingsReader, listAnnouncedInterfaces, type MovedNode } from './announced-interfaces.ts';
import { paddedFrame } from './frame-sender.ts';

/** Enough for a neighbor advertisement with many VLAN tags. */
const MAX_FRAME_BYTES = 256;

/** The rounds of announcements that follow one arrival of a node at a switch port. */
interface AnnouncementSeries {
  /** The direction in which the node sends on its own link. */
  readonly from: WireDirection;
  /** The direction whose receiver gets the announcements. */
  readonly to: WireDirection;
  /** The move, or null for the return at its end. */
  readonly fault: string | null;
  readonly startNs: number;
  round: number;
}

/** `seen` counts the rounds that were due, and `hit` the rounds that were sent completely. */
type RoundTally = WireDirection & { readonly fault: string; seen: number; hit: number };

export interface MoveAnnouncerContext {
  readonly wires: WireSet;
  readonly interfaces: InterfaceTable;
  readonly addresses: AddressTable;
}

/**
 * Announces the current addresses of a moved node to its new switch. When the node returns, it announces them to the
 * old switch, so that the MAC tables are correct again after the fault.
 */
export class MoveAnnouncer {
  readonly #context: MoveAnnouncerContext;
  /** Keyed by the direction in which the node sends. */
  readonly #series = new Map<string, AnnouncementSeries>();
  readonly #tallies = new Map<string, RoundTally>();
  readonly #sockets = new Map<string, number>();
  #sender: DatagramSender | undefined;
  /** When to call `tick` next, or Infinity if there is nothing to send. */
  dueNs: number = Infinity;

  constructor(context: MoveAnnouncerContext) {
    this.#context = context;
  }

  /** Starts and stops the announcements after the link states have changed. */
  update(
    states: ReadonlyMap<string, DirectionState>,
    before: ReadonlyMap<string, DirectionState>,
    nowNs: number,
  ): void {
    for (const [key, { link, direction, redirects }] of before) {
      if (!redirects.some(({ movedNode }) => movedNode !== undefined)) continue;
      if ((states.get(key)?.redirects.length ?? 0) > 0) continue;
      const from = { link, direction };
      this.#series.set(key, { from, to: from, fault: null, startNs: nowNs, round: 0 });
    }
    for (const [key, { link, direction, redirects, cut, drops }] of states) {
      const [redirect] = redirects;
      if (redirect?.movedNode?.announces === true) {
        const { fault, to } = redirect;
        if (this.#series.get(key)?.fault === fault) continue;
        this.#series.set(key, { from: { link, direction }, to, fault, startNs: nowNs, round: 0 });
      } else if (redirects.length + cut.length + drops.length > 0) {
        // Announcements bypass the rules of their link, so they would escape a fault that drops frames.
        this.#series.delete(key);
      }
    }
    this.#updateDueTime();
  }

  tick(nowNs: number): void {
    for (const series of this.#series.values()) {
      if (getNextRoundNs(series) > nowNs) continue;
      series.round++;
      const isSent = this.#sendRound(series);
      const { from, fault } = series;
      if (fault === null) continue;
      const tally = this.#tallies.getOrInsertComputed(`${directionKey(from)} ${fault}`, () => ({
        ...from,
        fault,
        seen: 0,
        hit: 0,
      }));
      tally.seen++;
      if (isSent) tally.hit++;
    }
    this.#updateDueTime();
  }

  #updateDueTime(): void {
    this.dueNs = minOf([...this.#series.values()].map(getNextRoundNs));
  }

  /** Returns true if the node has addresses, and the kernel accepted all their announcements. */
  #sendRound({ from, to }: AnnouncementSeries): boolean {
    const frames = buildAnnouncements(this.#listInterfaces(from));
    const end = getEgressEnd(this.#context.wires.get(to.link), to.direction);
    const { deviceIfindex, isBuilt, isAdminUp } = end;
    if (frames.length === 0 || !isBuilt || !isAdminUp) return false;
    const fd = this.#sockets.getOrInsertComputed(getDeviceKey(end), () => openPacketSender(deviceIfindex));
    const sender = (this.#sender ??= new DatagramSender({ batchSize: 1, dataBytes: MAX_FRAME_BYTES }));
    const accepted = frames.filter(({ hex, bytes }) => {
      sender.setDatagram(0, paddedFrame(hex, bytes));
      return sender.send(fd, 1, SEND_FLAGS, () => undefined) === 1;
    });
    return accepted.length === frames.length;
  }

  #listInterfaces({ link, direction }: WireDirection): readonly AnnouncedInterface[] {
    const { wires, interfaces, addresses } = this.#context;
    const { nsid, nodeIfindex, spec } = getIngressEnd(wires.get(link), direction);
    const node: MovedNode = {
      interfaces: interfaces.list(nsid),
      getAddresses: (index) => addresses.list(nsid, index),
      ...createSettingsReader(spec.netnsFd),
    };
    return listAnnouncedInterfaces(node, nodeIfindex);
  }

  getVerificationReports(isSelected: FaultFilter): VerificationReport[] {
    return [...this.#tallies.values()]
      .filter((tally) => isSelected(tally.fault, tally))
      .map((tally) => ({ type: 'verification', quantity: 'announced', ...tally }));
  }

  close(): void {
    for (const fd of this.#sockets.values()) libc.close(fd);
  }
}

function getNextRoundNs({ startNs, round }: AnnouncementSeries): number {
  return startNs + (ANNOUNCEMENT_TIMES_NS[round] ?? Infinity);
}
