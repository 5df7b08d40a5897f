import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../../errors/chaos-error.ts';
import type { LinkSettings } from '../../linux/rtnetlink/link-settings.ts';
import { closeNamespaces, inNetns, createNamespaces } from '../../linux/syscall/namespaces.ts';
import type { NodeInitExit, NodePower } from '../lab.ts';
import {
  emptyNamespace,
  moveWires,
  setWiresUp,
  readInitialLinks,
  resetLinks,
} from '../park-wires.ts';
import type { ContainerEvents } from './container-events.ts';
import type { ContainerNode } from './container-node.ts';

/** The driver's part in powering a container off and on. */
export interface ContainerPowerHooks {
  /** The node's interfaces that are link endpoints. */
  readonly wiredInterfaces: readonly string[];
  /** The directories whose files survive a power loss. */
  readonly disks: readonly string[];
  /** Sets whether the peers of the node's links have carrier. */
  setAlive(alive: boolean): void;
  /** Restores the bound files before chaos restarts the container. */
  restoreBinds(): void;
  /** Sets the sysctls, before the interfaces exist. */
  prepare(): void;
  /** Registers the node's new network namespace with the link namespace. Resolves when its links have carrier. */
  connect(): Promise<void>;
  /** Writes the files, starts the daemons and runs the `exec` lines. */
  startServices(): Promise<void>;
  /** Logs a power change. `end` is the cause if chaos did not turn the node off. */
  onPowerChange(isOn: boolean, end?: NodeInitExit): void;
  /** Reports that a restart from outside chaos did not fully restore the node. */
  onRestartFailure(message: string): void;
}

interface PowerWaiter {
  readonly targetIsOn: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The power switch of a container. It reacts to Docker's events, so a fault, a manual `docker restart` and a crash are
 * handled the same way. The container's interfaces are parked while it is off, and then moved to its new network
 * namespace. Their peers stay in the link namespace, without carrier.
 */
export class ContainerPower implements NodePower {
  readonly #node: ContainerNode;
  readonly #container: Docker.Container;
  readonly #hooks: ContainerPowerHooks;
  #links: readonly LinkSettings[];
  #isOn = true;
  #isTurningOff = false;
  #released = false;
  #parking: number | null = null;
  #waiting: readonly PowerWaiter[] = [];
  /** Serializes parking and restoring, because a container can start again before parking is complete. */
  #queue: Promise<void> = Promise.resolve();

  constructor(
    node: ContainerNode,
    container: Docker.Container,
    events: ContainerEvents,
    hooks: ContainerPowerHooks,
  ) {
    this.#node = node;
    this.#container = container;
    this.#hooks = hooks;
    this.#links = node.inNet(() => readInitialLinks(hooks.wiredInterfaces));
    events.onLifecycle(container.id, {
      died: (end) => {
        this.#handleDeath(end);
      },
      started: () => {
        this.#enqueue(true, () => this.#restore());
      },
    });
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  async turnOff(): Promise<void> {
    if (!this.#isOn) return;
    this.#isTurningOff = true;
    await Promise.all([this.#waitForState(false), ignoreNotRunning(this.#container.kill())]);
  }

  async turnOn(): Promise<void> {
    if (this.#isOn) return;
    const { GraphDriver } = (await this.#container.inspect()) as {
      readonly GraphDriver?: { readonly Data?: Readonly<Record<string, string>> | null };
    };
    clearWritableLayer(GraphDriver?.Data?.['UpperDir'], this.#hooks.disks);
    this.#hooks.restoreBinds();
    await Promise.all([this.#waitForState(true), this.#container.start()]);
  }

  /** Stops following the container when the lab ends. */
  release(): void {
    this.#released = true;
    if (this.#parking !== null) closeNamespaces({ net: this.#parking });
    this.#parking = null;
  }

  #handleDeath(end: NodeInitExit): void {
    if (this.#released) return;
    this.#isOn = false;
    // Open descriptors keep the namespace's interfaces up, so remove the neighbors' carrier explicitly.
    this.#hooks.setAlive(false);
    this.#hooks.onPowerChange(false, this.#isTurningOff ? undefined : end);
    this.#isTurningOff = false;
    this.#enqueue(false, () => {
      this.#park();
    });
  }

  #park(): void {
    this.#hooks.setAlive(false);
    this.#node.leave();
    if (this.#parking !== null) return;
    const parking = createNamespaces({ files: false, pid: false }, () => undefined).net;
    this.#parking = parking;
    this.#node.inNet(() => {
      emptyNamespace(parking, this.#links);
    });
  }

  async #restore(): Promise<void> {
    const { State } = await this.#container.inspect();
    const parking = this.#parking;
    // The container may have stopped again. That event is also queued.
    if (!State.Running || parking === null) return;
    this.#node.enter(State.Pid);
    this.#node.inNet(() => {
      this.#hooks.prepare();
    });
    inNetns(parking, () => {
      resetLinks(this.#links);
      moveWires(this.#node.netnsFd, this.#hooks.wiredInterfaces);
    });
    closeNamespaces({ net: parking });
    this.#parking = null;
    this.#node.inNet(() => {
      setWiresUp(this.#hooks.wiredInterfaces);
    });
    this.#isOn = true;
    await this.#hooks.connect();
    // The interfaces can have different indexes in the new namespace.
    this.#links = this.#node.inNet(() => readInitialLinks(this.#hooks.wiredInterfaces));
    this.#hooks.onPowerChange(true);
    await this.#hooks.startServices();
  }

  #enqueue(targetIsOn: boolean, body: () => void | Promise<void>): void {
    this.#queue = this.#queue
      .then(() => (this.#released ? undefined : body()))
      .then(
        () => {
          for (const waiting of this.#takeWaiters(targetIsOn)) waiting.resolve();
        },
        (error: unknown) => {
          const waiting = this.#takeWaiters(targetIsOn);
          if (waiting.length === 0) this.#hooks.onRestartFailure(errorMessage(error));
          for (const each of waiting) each.reject(error);
        },
      );
  }

  #waitForState(targetIsOn: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting = [...this.#waiting, { targetIsOn, resolve, reject }];
    });
  }

  #takeWaiters(targetIsOn: boolean): readonly PowerWaiter[] {
    const waiters = this.#waiting.filter((waiting) => waiting.targetIsOn === targetIsOn);
    this.#waiting = this.#waiting.filter((waiting) => waiting.targetIsOn !== targetIsOn);
    return waiters;
  }
}

/** A container that is already stopping needs no kill. */
async function ignoreNotRunning(kill: Promise<unknown>): Promise<void> {
  try {
    await kill;
  } catch (error) {
    if ((error as { readonly statusCode?: number }).statusCode !== 409) throw error;
  }
}

/**
 * Clears a stopped container's writable layer, so that the node boots with only the files of its image and disks. The
 * layer is not mounted while the container is stopped. Storage drivers other than overlay2 keep all files.
 */
function clearWritableLayer(
  upper: string | undefined,
  disks: readonly string[],
  directory = '/',
): void {
  if (upper === undefined || !existsSync(upper)) return;
  for (const name of readdirSync(join(upper, directory))) {
    const path = join(directory, name);
    if (disks.includes(path)) continue;
    if (disks.some((disk) => disk.startsWith(`${path}/`))) clearWritableLayer(upper, disks, path);
    else rmSync(join(upper, path), { recursive: true });
  }
}
