import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../../errors/chaos-error.ts';
import type { LinkSettings } from '../../linux/rtnetlink/link-settings.ts';
import { closeNamespaces, inNetns, createNamespaces } from '../../linux/syscall/namespaces.ts';
import type { NodeInitExit, NodePower } from '../lab.ts';
import { emptyNamespace, moveWires, setWiresUp, recordLinks, resetLinks } from '../park-wires.ts';
import type { ContainerEvents } from './container-events.ts';
import type { ContainerNode } from './container-node.ts';

/** What the driver does around it. */
export interface ContainerPowerHooks {
  /** interfaces of the node that are ends of wires */
  readonly wired: readonly string[];
  /** directories whose files are there again when the power is */
  readonly disks: readonly string[];
  /** the wires' far ends have carrier, or not */
  setAlive(alive: boolean): void;
  /** while it is off, before it starts by our hand: what it binds is as the lab has it */
  restoreBinds(): void;
  /** sysctls, before the interfaces exist */
  prepare(): void;
  /** the wire room knows the node by its new network namespace; resolves when its links have carrier */
  connect(): Promise<void>;
  /** files, daemons, `exec` lines */
  serve(): Promise<void>;
  /** for the log; `end`: what it died of, where we did not turn it off */
  changed(isOn: boolean, end?: NodeInitExit): void;
  /** somebody started it, and it did not come back whole */
  failed(message: string): void;
}

interface PowerWaiter {
  readonly forOn: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The mains switch of a container. Whoever stops it and starts it again (a fault, `docker restart` by hand, its own
 * death), Docker's events say so, and the same is done: its links are parked while it is off, and are put into the
 * new network namespace that Docker has made for it. Their peers stay in the wire room, without carrier meanwhile.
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
  /** parking and restoring take turns: a container may be started before all is parked */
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
    this.#links = node.inNet(() => recordLinks(hooks.wired));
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

  /** The lab ends: what becomes of the container is no business of ours any more. */
  release(): void {
    this.#released = true;
    if (this.#parking !== null) closeNamespaces({ net: this.#parking });
    this.#parking = null;
  }

  #handleDeath(end: NodeInitExit): void {
    if (this.#released) return;
    this.#isOn = false;
    // open files on its namespace keep its interfaces up: its neighbours must lose carrier by our hand
    this.#hooks.setAlive(false);
    this.#hooks.changed(false, this.#isTurningOff ? undefined : end);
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
    // it may have ended again: its death has its turn as well
    if (!State.Running || parking === null) return;
    this.#node.enter(State.Pid);
    this.#node.inNet(() => {
      this.#hooks.prepare();
    });
    inNetns(parking, () => {
      resetLinks(this.#links);
      moveWires(this.#node.netnsFd, this.#hooks.wired);
    });
    closeNamespaces({ net: parking });
    this.#parking = null;
    this.#node.inNet(() => {
      setWiresUp(this.#hooks.wired);
    });
    this.#isOn = true;
    await this.#hooks.connect();
    // the interfaces can have other indexes in the new namespace
    this.#links = this.#node.inNet(() => recordLinks(this.#hooks.wired));
    this.#hooks.changed(true);
    await this.#hooks.serve();
  }

  #enqueue(forOn: boolean, body: () => void | Promise<void>): void {
    this.#queue = this.#queue
      .then(() => (this.#released ? undefined : body()))
      .then(
        () => {
          for (const waiting of this.#takeWaiters(forOn)) waiting.resolve();
        },
        (error: unknown) => {
          const waiting = this.#takeWaiters(forOn);
          if (waiting.length === 0) this.#hooks.failed(errorMessage(error));
          for (const each of waiting) each.reject(error);
        },
      );
  }

  #waitForState(forOn: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting = [...this.#waiting, { forOn, resolve, reject }];
    });
  }

  #takeWaiters(forOn: boolean): readonly PowerWaiter[] {
    const waiters = this.#waiting.filter((waiting) => waiting.forOn === forOn);
    this.#waiting = this.#waiting.filter((waiting) => waiting.forOn !== forOn);
    return waiters;
  }
}

/** A container that is on its way down by itself needs no kill. */
async function ignoreNotRunning(kill: Promise<unknown>): Promise<void> {
  try {
    await kill;
  } catch (error) {
    if ((error as { readonly statusCode?: number }).statusCode !== 409) throw error;
  }
}

/**
 * What a container wrote to its own layer outlives its end; a node that boots has the files of its image, and of its
 * disks. Nothing is mounted there while it is stopped. A store of another kind than overlay2 keeps all of them.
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
