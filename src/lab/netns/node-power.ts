import { errorCode } from '../../errors/chaos-error.ts';
import type { LinkSettings } from '../../linux/rtnetlink/link-settings.ts';
import { processesInNetns } from '../../linux/process/processes.ts';
import { closeNamespaces } from '../../linux/syscall/namespaces.ts';
import type { NodePower } from '../lab.ts';
import { collectCommandResult, spawnInNamespaces, type CommandResult } from '../../linux/process/spawn.ts';
import {
  clearNetworkNamespace,
  createParkingNamespace,
  findMissingLinks,
  readInitialLinks,
  resetLinks,
  setInterfacesUp,
  unparkInterfaces,
  type PowerHooks,
} from '../park-wires.ts';
import type { NetnsNode } from './netns-node.ts';
import { powerOffDisks } from './node-disks.ts';
import { resetSysctls } from './reset-sysctls.ts';

/** The callbacks that the driver provides for powering a node off and on. */
interface NetnsPowerHooks extends PowerHooks {
  /** Reports that the node boots in a different state than at the start of the lab. */
  onIncompleteReset(problems: readonly string[]): void;
}

/** The IPv6 address labels of a new network namespace (RFC 6724, 2.1), with the numbers that Linux uses. */
const ADDRESS_LABELS = {
  '::1/128': 0,
  '::/0': 1,
  '2002::/16': 2,
  '::/96': 3,
  '::ffff:0:0/96': 4,
  'fc00::/7': 5,
  '2001::/32': 6,
  '2001:10::/28': 7,
  'fec0::/10': 11,
  '3ffe::/16': 12,
};

/**
 * Returns the ip(8) commands that restore the routes and rules of a new network namespace. A rule that still exists is
 * not added twice.
 */
function buildResetCommands(family: '-4' | '-6', hadVrf: boolean): readonly string[] {
  const rules = [
    'lookup local pref 0',
    // The kernel adds this rule only for the first VRF that a namespace ever has.
    ...(hadVrf ? ['l3mdev pref 1000'] : []),
    'lookup main pref 32766',
    ...(family === '-4' ? ['lookup default pref 32767'] : []),
  ];
  const labels = Object.entries(ADDRESS_LABELS).map(
    ([prefix, label]) => `addrlabel add prefix ${prefix} label ${label}`,
  );
  return [
    'address flush dev lo',
    'link set lo down',
    'route flush table all',
    'xfrm state flush',
    'xfrm policy flush',
    'rule flush',
    ...rules.map((rule) => `rule add ${rule} protocol kernel`),
    'link set lo up',
    ...(family === '-6' ? ['addrlabel flush', ...labels] : []),
    'nexthop flush',
  ];
}

/**
 * The power switch of a node. Powering off empties the node's network namespace but does not delete it, because probes
 * and observers have sockets in it. The link interfaces move to a temporary "parking" namespace, which removes all
 * their configuration.
 */
export class NetnsNodePower implements NodePower {
  readonly #node: NetnsNode;
  readonly #hooks: NetnsPowerHooks;
  readonly #initialLinkSettings: readonly LinkSettings[];
  #parkingNetnsFd: number | null = null;
  /** The sysctls that could not be reset at the last power-off. */
  #failedSysctlResets: readonly string[] = [];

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

  async turnOff(): Promise<void> {
    if (this.#parkingNetnsFd !== null) return;
    this.#hooks.beforePowerOff?.();
    const parkingNetnsFd = createParkingNamespace();
    this.#parkingNetnsFd = parkingNetnsFd;
    this.#hooks.setPeerCarrier(false);
    await this.#node.crash();
    await killProcesses(this.#node.netnsFd);
    this.#node.inNet(() => {
      clearNetworkNamespace(parkingNetnsFd, this.#initialLinkSettings);
      resetLinks(this.#initialLinkSettings);
    });
    await resetRouting(this.#node.netnsFd);
    this.#hooks.onPowerChange(false);
    this.#failedSysctlResets = resetSysctls(this.#node.netnsFd, parkingNetnsFd);
    await powerOffDisks(this.#node);
  }

  async turnOn(): Promise<void> {
    const parkingNetnsFd = this.#parkingNetnsFd;
    if (parkingNetnsFd === null) return;
    this.#node.inNet(() => {
      this.#hooks.prepareNetns();
    });
    unparkInterfaces(parkingNetnsFd, this.#node.netnsFd, this.#initialLinkSettings, this.#hooks.linkInterfaces);
    this.#node.inNet(() => {
      setInterfacesUp(this.#hooks.linkInterfaces);
    });
    closeNamespaces({ net: parkingNetnsFd });
    this.#parkingNetnsFd = null;
    this.#hooks.setPeerCarrier(true);
    this.#hooks.onPowerChange(true);
    const problems = [
      ...this.findMissingInterfaces().map((name) => `${name} was deleted or moved to another namespace`),
      ...this.#failedSysctlResets.map((sysctl) => `cannot reset ${sysctl}`),
    ];
    if (problems.length > 0) this.#hooks.onIncompleteReset(problems);
    await this.#hooks.startServices();
  }

  /** Frees the parking namespace when the lab ends. */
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
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        if (errorCode(error) !== 'ESRCH') throw error;
      }
    }
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  const names = processesInNetns(netnsFd).map(({ pid, command }) => `${pid} (${command})`);
  throw new Error(`these processes did not exit: ${names.join(', ')}`);
}

async function resetRouting(netnsFd: number): Promise<void> {
  for (const family of ['-4', '-6'] as const) {
    const argv = ['ip', family, '-force', '-batch', '-'];
    const ip = (lines: readonly string[]): Promise<CommandResult> => {
      const child = spawnInNamespaces({ net: netnsFd }, {}, argv);
      return collectCommandResult(child, argv, { input: lines.map((line) => `${line}\n`).join('') });
    };
    const { stdout } = await ip(['rule show']);
    await ip(buildResetCommands(family, stdout.includes('l3mdev')));
  }
}
