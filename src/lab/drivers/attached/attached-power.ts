import type Docker from 'dockerode';
import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { bootContainer, disconnectContainer, killContainer } from '../../undo/container-boot.ts';
import { withNodeNetlink } from '../../undo/network.ts';
import { listLinkSettings } from '../../undo/network-state/link-settings.ts';
import { saveSysctls } from '../../undo/network-state/sysctls.ts';
import { ParkingNamespace } from '../../undo/parking-namespace.ts';
import type { ContainerBoot } from '../../undo/undo-action.ts';
import type { ContainerNode } from '../containerlab/containers/container-node.ts';
import type { LabContext, NodePower } from '../lab.ts';
import { clearNetworkNamespace } from '../network/park-wires.ts';
import { readManualNetwork } from './manual-network.ts';
import { classifyInterfaces } from './node-interfaces.ts';
import { readStartupText } from './startup-text.ts';

export interface AttachedPowerHooks {
  /** Called when the node has a new network namespace, before its links come up. */
  prepareNetns(): void;
  /** Called when the peers have lost or regained their carrier. */
  onLinksChanged(): Promise<void>;
  /** Waits for the rest of a boot. The signal is aborted by the next power-off and by the end of the run. */
  finishBoot(signal: AbortSignal): Promise<void>;
}

/** The power switch of a container in an existing lab. The container keeps its files. */
export class AttachedPower implements NodePower {
  readonly boot: ContainerBoot;
  readonly #node: ContainerNode;
  readonly #hooks: AttachedPowerHooks;
  readonly #context: LabContext;
  readonly #parking: ParkingNamespace;
  /** An undo that has timed out is repeated while it is still running. */
  readonly #queue = new SerialQueue();
  #isOn = true;
  #bootAbort = new AbortController();
  #bootResult: Promise<unknown> = Promise.resolve();

  private constructor(node: ContainerNode, boot: ContainerBoot, hooks: AttachedPowerHooks, context: LabContext) {
    this.boot = boot;
    this.#node = node;
    this.#hooks = hooks;
    this.#context = context;
    this.#parking = new ParkingNamespace(boot.name, process.ppid);
  }

  /** Call it before the first fault, so that the node does not boot with the changes of another fault. */
  static async create(
    node: ContainerNode,
    topology: Topology,
    hooks: AttachedPowerHooks,
    context: LabContext,
  ): Promise<AttachedPower> {
    return new AttachedPower(node, readBoot(node, await node.dockerContainer.inspect(), topology), hooks, context);
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  turnOff(): Promise<void> {
    return this.#queue.run(() => this.#stop());
  }

  turnOn(): Promise<void> {
    return this.#queue.run(async () => {
      // An earlier boot has failed halfway.
      if (this.#parking.exists) await this.#stop();
      const wasOn = this.#isOn;
      const { name } = this.#node;
      await bootContainer(this.boot, this.#parking, {
        onLinksReturned: (pid) => this.#reconnect(pid),
        onExecFailed: (argv, code) => {
          const message = `${formatShellCommand(argv)} exited with code ${code} after the reboot`;
          this.#context.onEvent({ type: 'notice', node: name, key: 'power', message });
        },
      });
      if (wasOn) return;
      await this.#hooks.onLinksChanged();
      this.#bootAbort = new AbortController();
      const signal = AbortSignal.any([this.#bootAbort.signal, this.#context.signal]);
      this.#bootResult = this.#hooks.finishBoot(signal).then(
        () => undefined,
        (error: unknown) => (signal.aborted ? undefined : error),
      );
    });
  }

  /** Resolves when the latest boot is complete, or was cut short. */
  async waitUntilBooted(): Promise<void> {
    const error = await this.#bootResult;
    if (error instanceof Error) throw error;
  }

  async #stop(): Promise<void> {
    if (!this.#isOn) return;
    const node = this.#node;
    const { linkNamespace } = this.#context;
    this.#bootAbort.abort();
    linkNamespace.setNodeAlive(node.name, false);
    await linkNamespace.flush();
    this.#context.beforePowerOff?.(node.name);
    this.#isOn = false;
    node.detachFromContainer();
    this.#context.onEvent({ type: 'node-down', node: node.name });
    disconnectContainer(this.boot, this.#parking, node);
    await Promise.all([this.#hooks.onLinksChanged(), killContainer(node.dockerContainer)]);
    await clearNetworkNamespace(node.netnsFd);
  }

  async #reconnect(pid: number): Promise<void> {
    const node = this.#node;
    const { linkNamespace } = this.#context;
    node.attachToContainer(pid);
    this.#isOn = true;
    this.#hooks.prepareNetns();
    await linkNamespace.watchNode(node.name, node.netnsFd);
    linkNamespace.setNodeAlive(node.name, true);
    await linkNamespace.replaceInterfaces(node.name, node.netnsFd);
    this.#context.onEvent({ type: 'node-up', node: node.name, level: node.level });
  }
}

function readBoot(node: ContainerNode, info: Docker.ContainerInspectInfo, topology: Topology): ContainerBoot {
  const management = Object.entries(info.NetworkSettings.Networks)
    .filter(([, { IPAddress }]) => IPAddress !== '')
    .map(([name, each]) => {
      const { Aliases, DriverOpts } = each as Docker.EndpointSettings;
      const IPAMConfig = { IPv4Address: each.IPAddress, IPv6Address: each.GlobalIPv6Address };
      return [name, { IPAMConfig, Aliases, DriverOpts }] as const;
    });
  const startup = node.topology.vendor === undefined ? readStartupText(node.topology, info) : undefined;
  return withNodeNetlink(node, (socket) => {
    const interfaces = classifyInterfaces(socket, node.name, topology);
    return {
      node: node.name,
      container: node.container,
      name: info.Name.slice(1),
      interfaces: interfaces.links.map(({ name }) => name),
      management: Object.fromEntries(management),
      exec: node.topology.exec,
      ...(startup !== undefined && {
        network: readManualNetwork(socket, interfaces, startup).saved,
        linkSettings: listLinkSettings(socket),
        sysctls: saveSysctls(),
      }),
    };
  });
}
