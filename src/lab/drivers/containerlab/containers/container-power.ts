import { existsSync } from 'node:fs';
import { SerialQueue } from '../../../../base/collections/serial-queue.ts';
import { errorMessage } from '../../../../base/errors/chaos-error.ts';
import { readTextOrEmpty } from '../../../../base/linux/fs/read-or-default.ts';
import type { LinkSettings } from '../../../../base/linux/rtnetlink/link-settings.ts';
import { closeNamespaces } from '../../../../base/linux/syscall/namespaces.ts';
import { nullIfStatus } from '../../../undo/docker.ts';
import type { NodeInitExit, NodePower } from '../../lab.ts';
import {
  clearNetworkNamespace,
  createParkingNamespace,
  detachNestedNamespaces,
  readInitialLinks,
  setInterfacesUp,
  unparkInterfaces,
  type PowerHooks,
} from '../../network/park-wires.ts';
import type { ContainerEvents } from './container-events.ts';
import type { ContainerNode } from './container-node.ts';
import { clearWritableLayer, findWritableLayer } from './writable-layer.ts';

/** The callbacks that the driver provides for powering a container off and on. */
interface ContainerPowerHooks extends PowerHooks {
  /** The directories whose files survive a power loss. */
  readonly persistentDirectories: readonly string[];
  /** Restores the bound files before chaos restarts the container. */
  restoreBinds(): void;
  /** Registers the node's new network namespace with the link namespace. Resolves when its links have carrier. */
  reconnectLinks(): Promise<void>;
  /** Reports that a restart from outside chaos did not fully restore the node. */
  onRestartFailure(message: string): void;
}

/**
 * The power switch of a container. It reacts to Docker events, so a fault, a manual `docker restart` and a crash are
 * all handled the same way.
 * While the container is off, its interfaces are kept in a temporary "parking" network namespace, and their veth peers
 * have no carrier. When it starts again, the interfaces move to its new network namespace.
 */
export class ContainerPower implements NodePower {
  readonly #node: ContainerNode;
  readonly #hooks: ContainerPowerHooks;
  readonly #mountedLayer: string | undefined;
  #initialLinkSettings: readonly LinkSettings[];
  #isOn = true;
  #isTurningOff = false;
  #isReleased = false;
  #parkingNetnsFd: number | null = null;
  /** The callers that wait for the container to be on (true) or off (false). */
  readonly #waiters = new Map<boolean, PromiseWithResolvers<void>>();
  /** Serializes parking and restoring, because a container can start again before parking is complete. */
  readonly #queue = new SerialQueue();

  constructor(node: ContainerNode, events: ContainerEvents, hooks: ContainerPowerHooks) {
    this.#node = node;
    this.#hooks = hooks;
    this.#mountedLayer = findWritableLayer(readTextOrEmpty(`/proc/${node.initPid}/mountinfo`));
    this.#initialLinkSettings = node.inNet(() => readInitialLinks(hooks.linkInterfaces));
    events.onLifecycle(node.dockerContainer.id, {
      died: (exit) => {
        this.#handleExit(exit);
      },
      onStart: () => {
        this.#enqueue(true, () => this.#restoreAfterStart());
      },
    });
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  async turnOff(): Promise<void> {
    if (!this.#isOn) return;
    await this.#locateWritableLayer();
    await this.#hooks.disconnect();
    // The container may have stopped in the meantime.
    if (!this.isOn) return;
    this.#hooks.beforePowerOff();
    detachNestedNamespaces(this.#node, this.#initialLinkSettings);
    this.#isTurningOff = true;
    // Docker answers 409 if the container is not running.
    await Promise.all([this.#waitForState(false), nullIfStatus([409], this.#node.dockerContainer.kill())]);
  }

  async turnOn(): Promise<void> {
    if (this.#isOn) return;
    clearWritableLayer(await this.#locateWritableLayer(), this.#hooks.persistentDirectories);
    this.#hooks.restoreBinds();
    await Promise.all([this.#waitForState(true), this.#node.dockerContainer.start()]);
  }

  /** For an image with very many layers, overlay2 mounts relative paths, so Docker has to name the directory. */
  async #locateWritableLayer(): Promise<string> {
    if (this.#mountedLayer !== undefined && existsSync(this.#mountedLayer)) return this.#mountedLayer;
    const { Driver, GraphDriver } = (await this.#node.dockerContainer.inspect()) as {
      readonly Driver: string;
      readonly GraphDriver?: { readonly Data?: Readonly<Record<string, string>> | null };
    };
    const path = GraphDriver?.Data?.['UpperDir'];
    if (path !== undefined && existsSync(path)) return path;
    throw new Error(
      `${this.#node.name}: a power-off must erase the node's files, but chaos cannot find them with Docker's storage driver ${Driver}. Use overlay2, overlayfs or --driver netns`,
    );
  }

  /** Stops reacting to container events and frees the parking namespace. Call it when the lab ends. */
  release(): void {
    this.#isReleased = true;
    if (this.#parkingNetnsFd !== null) closeNamespaces({ net: this.#parkingNetnsFd });
    this.#parkingNetnsFd = null;
  }

  #handleExit(exit: NodeInitExit): void {
    if (this.#isReleased) return;
    this.#isOn = false;
    // Open descriptors keep the namespace's interfaces up, so remove the neighbors' carrier explicitly.
    this.#hooks.setPeerCarrier(false);
    this.#hooks.onPowerChange(false, this.#isTurningOff ? undefined : exit);
    this.#isTurningOff = false;
    this.#enqueue(false, () => this.#parkInterfaces());
  }

  async #parkInterfaces(): Promise<void> {
    this.#hooks.setPeerCarrier(false);
    this.#node.detachFromContainer();
    if (this.#parkingNetnsFd !== null) return;
    const parkingNetnsFd = createParkingNamespace();
    this.#parkingNetnsFd = parkingNetnsFd;
    await clearNetworkNamespace(this.#node.netnsFd, parkingNetnsFd, this.#initialLinkSettings);
  }

  async #restoreAfterStart(): Promise<void> {
    const { State } = await this.#node.dockerContainer.inspect();
    const parkingNetnsFd = this.#parkingNetnsFd;
    // The container may have stopped again. That event is also queued.
    if (!State.Running || parkingNetnsFd === null) return;
    this.#node.attachToContainer(State.Pid);
    this.#node.inNet(() => {
      this.#hooks.prepareNetns();
    });
    unparkInterfaces(parkingNetnsFd, this.#node.netnsFd, this.#initialLinkSettings, this.#hooks.linkInterfaces);
    closeNamespaces({ net: parkingNetnsFd });
    this.#parkingNetnsFd = null;
    this.#node.inNet(() => {
      setInterfacesUp(this.#hooks.linkInterfaces);
    });
    this.#isOn = true;
    await this.#hooks.reconnectLinks();
    // The interfaces can have different indexes in the new namespace.
    this.#initialLinkSettings = this.#node.inNet(() => readInitialLinks(this.#hooks.linkInterfaces));
    this.#hooks.onPowerChange(true);
    await this.#hooks.startServices();
  }

  #enqueue(targetIsOn: boolean, body: () => Promise<void>): void {
    this.#queue
      .run(() => (this.#isReleased ? undefined : body()))
      .then(
        () => this.#takeWaiter(targetIsOn)?.resolve(),
        (error: unknown) => {
          const waiter = this.#takeWaiter(targetIsOn);
          if (waiter === undefined) this.#hooks.onRestartFailure(errorMessage(error));
          else waiter.reject(error);
        },
      );
  }

  #waitForState(targetIsOn: boolean): Promise<void> {
    return this.#waiters.getOrInsertComputed(targetIsOn, () => Promise.withResolvers()).promise;
  }

  #takeWaiter(targetIsOn: boolean): PromiseWithResolvers<void> | undefined {
    const waiter = this.#waiters.get(targetIsOn);
    this.#waiters.delete(targetIsOn);
    return waiter;
  }
}
