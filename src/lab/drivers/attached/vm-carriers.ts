import { setTimeout as sleep } from 'node:timers/promises';
import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { isMonitorListening, setVmCarrier } from '../../undo/qemu-monitor.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { isPoweredOff, type LabContext, type StartedNode } from '../lab.ts';

const MONITOR_POLL_MS = 200;

/** The end of a link in a VM. */
export interface VmLinkEnd {
  readonly link: string;
  readonly node: StartedNode;
  readonly tap: string;
  readonly peer: StartedNode;
}

/**
 * Passes the carrier of links on to the VMs at their ends, because a tap hides it from the guest. A port has carrier
 * unless a fault has removed it or the peer is powered off.
 */
export class VmCarriers {
  readonly #ends: readonly VmLinkEnd[];
  readonly #context: LabContext;
  readonly #lostLinks = new Set<string>();
  readonly #endsWithoutCarrier = new Set<VmLinkEnd>();
  /** The nodes that have booted, but whose QEMU may not be running yet. */
  readonly #startingNodes = new Set<StartedNode>();
  /** A monitor handles one command at a time. */
  readonly #queue = new SerialQueue();

  private constructor(ends: readonly VmLinkEnd[], context: LabContext) {
    this.#ends = ends;
    this.#context = context;
  }

  /** Journals the return of the carrier, and starts following the link faults. */
  static async start(ends: readonly VmLinkEnd[], context: LabContext): Promise<VmCarriers> {
    for (const { node, tap } of ends) {
      await context.journal?.(`${node.name}: restore the carrier behind ${tap}`, {
        do: 'vm-link-up',
        node: toNodeRef(node),
        tap,
      });
    }
    const carriers = new VmCarriers(ends, context);
    context.linkNamespace.onReport((reports) => {
      for (const report of reports) if (report.type === 'carrier') carriers.#onCarrierChange(report);
    });
    return carriers;
  }

  #onCarrierChange({ link, isLost }: { readonly link: string; readonly isLost: boolean }): void {
    if (isLost) this.#lostLinks.add(link);
    else this.#lostLinks.delete(link);
    void this.update();
  }

  /** Call it when a node starts to boot. Its VM will have carrier on all ports. */
  onBoot(node: StartedNode): void {
    this.#startingNodes.add(node);
    for (const end of this.#ends) if (end.node === node) this.#endsWithoutCarrier.delete(end);
  }

  /** Waits until the monitors of a booting node are listening, and then passes the lost carriers on. */
  async waitForVm(node: StartedNode, signal: AbortSignal): Promise<void> {
    const taps = this.#ends.filter((end) => end.node === node).map(({ tap }) => tap);
    while (!taps.every((tap) => isMonitorListening(node, tap))) await sleep(MONITOR_POLL_MS, undefined, { signal });
    this.#startingNodes.delete(node);
    await this.update();
  }

  /** Call it after a power change. A failure makes the run inconclusive. */
  update(): Promise<void> {
    const changes = this.#ends.map((end) => [end, !this.#lostLinks.has(end.link) && !isPoweredOff(end.peer)] as const);
    return this.#queue.run(async () => {
      for (const [end, hasCarrier] of changes) await this.#apply(end, hasCarrier);
    });
  }

  async #apply(end: VmLinkEnd, hasCarrier: boolean): Promise<void> {
    const { node, tap, link } = end;
    // At the end of the run, the journal restores the carrier.
    if (isPoweredOff(node) || this.#context.signal.aborted || hasCarrier !== this.#endsWithoutCarrier.has(end)) return;
    try {
      const isRunning = await setVmCarrier(node, tap, hasCarrier);
      if (hasCarrier) this.#endsWithoutCarrier.delete(end);
      else if (isRunning) this.#endsWithoutCarrier.add(end);
      else if (!this.#startingNodes.has(node)) throw new Error("QEMU's monitor does not accept connections");
    } catch (error) {
      if (isPoweredOff(node)) return;
      const message = `the VM did not ${hasCarrier ? 'regain' : 'lose'} its carrier on link ${link}: ${errorMessage(error)}`;
      this.#context.onEvent({ type: 'notice', node: node.name, message, inconclusive: true });
    }
  }

  /** Resolves when no command is on its way to a monitor. */
  stop(): Promise<void> {
    return this.#queue.run(() => undefined);
  }
}
