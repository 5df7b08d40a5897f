import { catchError } from '../../../base/errors/catch-error.ts';
import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import type { LinkSettings } from '../../../base/linux/rtnetlink/link-settings.ts';
import { processesInNetns } from '../../../base/linux/process/processes.ts';
import { closeNamespaces } from '../../../base/linux/syscall/namespaces.ts';
import type { NodePower } from '../lab.ts';
import {
  clearNetworkNamespace,
  createParkingNamespace,
  detachNestedNamespaces,
  findMissingLinks,
  readInitialLinks,
  type PowerHooks,
} from '../network/park-wires.ts';
import type { NetnsNode } from './netns-node.ts';
import { powerOffDisks } from './node-disks.ts';

/** The callbacks that the driver provides for powering a node off and on. */
interface NetnsPowerHooks extends PowerHooks {
  /** Registers the node's new network namespace with the link namespace, and creates its link interfaces. */
  connectNetns(): Promise<void>;
}

/**
 * The power switch of a node. Each boot gets new namespaces and link interfaces, so it inherits no kernel state. While
 * the node is off, a temporary "parking" namespace holds its old interfaces, so that faults can still change its links.
 */
export class NetnsNodePower implements NodePower {
  readonly #node: NetnsNode;
  readonly #hooks: NetnsPowerHooks;
  readonly #initialLinkSettings: readonly LinkSettings[];
  #parkingNetnsFd: number | null = null;
  /** Serializes the switching, because a fault and a fence agent may both use the switch. */
  readonly #switching = new SerialQueue();

  constructor(node: NetnsNode, hooks: NetnsPowerHooks) {
    this.#node = node;
    this.#hooks = hooks;
    this.#initialLinkSettings = node.inNet(() => readInitialLinks(hooks.linkInterfaces));
  }

  /** Returns the link interfaces that the running node has deleted or moved to another network namespace. */
  findMissingInterfaces(): readonly string[] {
    return this.#node.inNet(() => findMissingLinks(this.#initialLinkSettings));
  }

  get isOn(): boolean {
    return this.#parkingNetnsFd === null;
  }

  turnOff(): Promise<void> {
    return this.#switching.run(() => this.#cutPower());
  }

  async turnOn(): Promise<void> {
    // The services start outside the queue, because a node can lose power while it boots.
    if (await this.#switching.run(() => this.#restorePower())) await this.#hooks.startServices();
  }

  async #cutPower(): Promise<void> {
    if (this.#parkingNetnsFd !== null) return;
    const parkingNetnsFd = createParkingNamespace();
    this.#parkingNetnsFd = parkingNetnsFd;
    await this.#hooks.disconnect();
    this.#hooks.beforePowerOff();
    detachNestedNamespaces(this.#node, this.#initialLinkSettings);
    await this.#node.crash();
    await killProcesses(this.#node.netnsFd);
    await clearNetworkNamespace(this.#node.netnsFd, parkingNetnsFd, this.#initialLinkSettings);
    this.#hooks.onPowerChange(false);
    await (this.#node.storage?.stop() ?? powerOffDisks(this.#node));
  }

  /** Returns false if the node is already on. */
  async #restorePower(): Promise<boolean> {
    if (this.isOn) return false;
    this.#node.replaceNetns(() => this.#hooks.prepareNetns());
    await this.#hooks.connectNetns();
    this.release();
    this.#hooks.setPeerCarrier(true);
    this.#hooks.onPowerChange(true);
    return true;
  }

  /** Frees the parking namespace. */
  release(): void {
    if (this.#parkingNetnsFd !== null) closeNamespaces({ net: this.#parkingNetnsFd });
    this.#parkingNetnsFd = null;
  }
}

/** Kills the processes that remain in the network namespace after the node's init has exited. */
async function killProcesses(netnsFd: number): Promise<void> {
  for (let attempt = 0; attempt < 50; attempt++) {
    const remaining = processesInNetns(netnsFd);
    if (remaining.length === 0) return;
    for (const { pid } of remaining) {
      catchError('ESRCH', () => process.kill(pid, 'SIGKILL'));
    }
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  const names = processesInNetns(netnsFd).map(({ pid, command }) => `${pid} (${command})`);
  throw new Error(`these processes did not exit: ${names.join(', ')}`);
}
