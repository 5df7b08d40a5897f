import type Docker from 'dockerode';
import { unique } from '../../../base/collections/lists.ts';
import { withFile } from '../../../base/linux/fs/with-file.ts';
import { withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { Nftables } from '../../../base/linux/nftables/nftables.ts';
import { IDLE_PROGRAMS } from '../../../base/linux/process/process-details.ts';
import { processesSharingNetns, readArgv, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { FALLBACK_TUNNEL } from '../../../base/linux/rtnetlink/link.ts';
import { decodeQdisc, dumpQdiscs } from '../../../base/linux/rtnetlink/qdisc.ts';
import { inNetnsOf } from '../../undo/network.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { execInContainer } from '../containerlab/containers/container-exec.ts';
import { readManualNetwork } from './manual-network.ts';
import { classifyInterfaces, type NodeInterfaces } from './node-interfaces.ts';
import { countMentions, readStartupText } from './startup-text.ts';
import { findUnsavedFrrLines } from './unsaved-frr-lines.ts';

const VTYSH_TIMEOUT_MS = 20_000;
/** The kernel creates `pimreg` for a multicast routing daemon. */
const IMPLIED_DEVICE = /^(?:lo|pim6?reg\d*)$/u;

export interface UnsavedConfiguration {
  /** Lines of FRR's running configuration. They can contain passwords. */
  readonly frrLines: readonly string[];
  /** Such as 'interface br0'. */
  readonly others: readonly string[];
}

/**
 * Lists the state of a Linux node that a reboot would lose, because nothing in its startup names it. It changes nothing.
 * The settings that chaos restores itself are left out.
 */
export async function findUnsavedConfiguration(
  container: Docker.Container,
  node: TopologyNode,
  topology: Topology,
): Promise<UnsavedConfiguration> {
  const info = await container.inspect();
  const { Pid: pid } = info.State;
  const startup = readStartupText(node, info);
  const processes = processesSharingNetns(pid).filter(({ state }) => state !== 'Z');
  const network = withFile('/proc/self/ns/net', 'r', (hostFd) =>
    inNetnsOf(pid, () =>
      withNetlink((socket) => {
        const interfaces = classifyInterfaces(socket, node.name, topology, `/proc/self/fd/${hostFd}`);
        return [
          ...findUnsavedDevices(socket, interfaces, startup),
          ...readManualNetwork(socket, interfaces, startup).lost,
          ...findUnsavedFirewall(startup),
        ];
      }),
    ),
  );
  const hasFrr = processes.some(({ command }) => command === 'zebra');
  const frrLines = hasFrr ? findUnsavedFrrLines(await readFrrConfiguration(container), startup) : [];
  return { frrLines, others: unique([...network, ...findUnsavedPrograms(processes, pid, startup)]) };
}

async function readFrrConfiguration(container: Docker.Container): Promise<string> {
  const argv = ['vtysh', '-c', 'show running-config'];
  const { code, stdout, stderr } = await execInContainer(container, argv, { timeoutMs: VTYSH_TIMEOUT_MS });
  if (code !== 0) throw new Error(`vtysh failed: ${(stderr || stdout).trim()}`);
  return stdout;
}

function findUnsavedDevices(socket: NetlinkSocket, { own }: NodeInterfaces, startup: string): readonly string[] {
  const devices = own
    .map(({ name }) => name)
    .filter((name) => !IMPLIED_DEVICE.test(name) && !FALLBACK_TUNNEL.test(name));
  const qdiscs = socket
    .dump(dumpQdiscs(), decodeQdisc)
    .filter(({ location }) => location.handle !== 0)
    .map(({ kind }) => kind);
  const select = (label: string, names: readonly string[]): readonly string[] =>
    names.filter((name) => countMentions(startup, name) === 0).map((name) => `${label} ${name}`);
  return [...select('interface', devices), ...select('qdisc', qdiscs)];
}

/** Call it in the node's network namespace. */
function findUnsavedFirewall(startup: string): readonly string[] {
  if (/\b(?:nft|nftables|(?:ip6?|eb)tables|keepalived)\b/u.test(startup)) return [];
  const nft = new Nftables();
  const ruleset = nft.run('list ruleset');
  nft.close();
  // Docker adds a table for its DNS server.
  const tables = ruleset.split(/^(?=table )/mu).filter((table) => table !== '' && !table.includes('DOCKER_OUTPUT'));
  return tables.map((table) => `nftables ${table.slice(0, table.indexOf(' {'))}`);
}

/** A program is expected to return if the startup names it, or a supervisor such as watchfrr does. */
function findUnsavedPrograms(processes: readonly ProcessInfo[], initPid: number, startup: string): readonly string[] {
  const isChild = ({ parent }: ProcessInfo): boolean =>
    parent !== initPid && processes.some(({ pid }) => pid === parent);
  return processes
    .filter((each) => each.pid !== initPid && !isChild(each) && !IDLE_PROGRAMS.includes(each.command))
    .filter(({ command }) => {
      const others = processes.filter((each) => each.command !== command).map(({ pid }) => readArgv(pid).join(' '));
      // The kernel shortens a long name.
      return ![startup, ...others].some((text) => text.includes(command));
    })
    .map(({ command }) => `program ${command}`);
}
