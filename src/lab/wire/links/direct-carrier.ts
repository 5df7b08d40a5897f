import { readCarrier, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import {
  formatRestoreErrors,
  RESTORE_POLL_MS,
  RESTORE_TIMEOUT_MS,
  restoreOnce,
} from '../../undo/network-state/restore.ts';
import { saveInterface, withoutNextHops } from '../../undo/network-state/save.ts';
import type { SavedNetwork } from '../../undo/undo-action.ts';
import type { ReportSink } from '../link-namespace.ts';
import { bothEnds, getShutdownEnd, type Wire, type WireEnd } from './wire.ts';

/** An interface that a fault holds down. */
interface Outage {
  /** The configuration that the kernel has deleted. Absent if the interface was already down. */
  readonly saved?: SavedNetwork;
  /** The kernel's count of carrier gains at the start. Absent if the node was powered off. */
  readonly upCount?: number;
}

/**
 * Removes the carrier of direct wires. A veth has carrier whenever both of its ends are up, so one end must go down.
 * The kernel then deletes the routes and IPv6 addresses of that end, which a pulled cable leaves in place. They are
 * therefore restored as soon as the end is up again.
 */
export class DirectCarrier {
  readonly #now: () => number;
  readonly #report: ReportSink;
  readonly #outages = new Map<WireEnd, Outage>();
  /** The ends that had carrier at some time during their latest finished outage. */
  readonly #raisedEnds = new Set<WireEnd>();
  readonly #pendingRestores = new Map<WireEnd, { readonly saved: SavedNetwork; readonly deadlineNs: number }>();
  #isWarm = false;
  /** When to call `tick` next, or Infinity if there is nothing to restore. */
  dueNs: number = Infinity;

  constructor(now: () => number, report: ReportSink) {
    this.#now = now;
    this.#report = report;
  }

  /** The first reading of a node's configuration is much slower than later ones, and would delay the probes. */
  warmUp(wire: Wire): void {
    const { isBuilt, netns, deviceIfindex } = getShutdownEnd(wire);
    if (isBuilt && !this.#isWarm) saveInterface(netns.socket, deviceIfindex);
    this.#isWarm = true;
  }

  /** Applies the `isCarrierLost` state of these direct wires. */
  update(wires: readonly Wire[]): void {
    for (const wire of wires) {
      const isLost = bothEnds(wire).some(({ isCarrierLost }) => isCarrierLost);
      const end = getShutdownEnd(wire);
      if (isLost === this.#outages.has(end)) continue;
      if (!isLost && this.wasRaised(wire)) this.#raisedEnds.add(end);
      else this.#raisedEnds.delete(end);
      if (isLost) this.#takeDown(end);
      else this.#bringUp(end);
      this.#report({ type: 'carrier', link: wire.link, isLost });
    }
  }

  /** Returns whether a wire has had carrier during its current outage, or during its last one if there is none. */
  wasRaised(wire: Wire): boolean {
    const end = getShutdownEnd(wire);
    const outage = this.#outages.get(end);
    if (outage === undefined) return this.#raisedEnds.has(end);
    if (!end.isBuilt) return false;
    const { carrier, upCount } = readCarrier(end.netns.socket, end.deviceIfindex);
    return carrier || upCount !== (outage.upCount ?? upCount);
  }

  /** Restores the configuration of the ends that are up again. The kernel can reject some of it for a few seconds. */
  tick(): void {
    this.dueNs = Infinity;
    for (const [end, { saved, deadlineNs }] of this.#pendingRestores) {
      const errors = end.isBuilt ? restoreOnce(end.netns.socket, saved) : [];
      const nowNs = this.#now();
      if (errors.length > 0 && nowNs < deadlineNs) {
        this.dueNs = nowNs + RESTORE_POLL_MS * 1e6;
        continue;
      }
      this.#pendingRestores.delete(end);
      if (errors.length > 0) throw new Error(`${formatEnd(end)}: ${formatRestoreErrors(errors)}`);
    }
  }

  #takeDown(end: WireEnd): void {
    const unrestored = this.#pendingRestores.get(end)?.saved;
    this.#pendingRestores.delete(end);
    if (!end.isBuilt) {
      this.#outages.set(end, {});
      return;
    }
    const { netns, deviceIfindex } = end;
    const { adminUp, upCount } = readCarrier(netns.socket, deviceIfindex);
    if (!adminUp) {
      this.#outages.set(end, { upCount });
      return;
    }
    // A real carrier loss deletes next-hop objects too.
    const saved = unrestored ?? withoutNextHops(saveInterface(netns.socket, deviceIfindex));
    this.#outages.set(end, { saved, upCount });
    netns.socket.request([setLinkUp(deviceIfindex, false, formatEnd(end))]);
  }

  #bringUp(end: WireEnd): void {
    const saved = this.#outages.get(end)?.saved;
    this.#outages.delete(end);
    if (saved === undefined || !end.isBuilt) return;
    end.netns.socket.request([setLinkUp(end.deviceIfindex, true, formatEnd(end))]);
    this.#pendingRestores.set(end, { saved, deadlineNs: this.#now() + RESTORE_TIMEOUT_MS * 1e6 });
    this.tick();
  }
}

function formatEnd({ spec }: WireEnd): string {
  return `${spec.node}:${spec.interface}`;
}
