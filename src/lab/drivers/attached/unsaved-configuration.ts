import type Docker from 'dockerode';
import { unique } from '../../../base/collections/lists.ts';
import { withFile } from '../../../base/linux/fs/with-file.ts';
import { withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { Nftables } from '../../../base/linux/nftables/nftables.ts';
import { IDLE_PROGRAMS } from '../../../base/linux/process/process-details.ts';
import { processesSharingNetns, readArgv, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { listLinks } from '../../../base/linux/rtnetlink/link.ts';
import { decodeQdisc, dumpQdiscs, TC_ROOT } from '../../../base/linux/rtnetlink/qdisc.ts';
import { inNetnsOf } from '../../undo/network.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { execInContainer } from '../containerlab/containers/container-exec.ts';
import { readManualNetwork } from './manual-network.ts';
import { classifyInterfaces, type NodeInterfaces } from './node-interfaces.ts';
import { countMentions, readStartupText } from './startup-text.ts';

const VTYSH_TIMEOUT_MS = 20_000;
/** The lines that FRR prints without being configured, and those that only open or close a section. */
const IMPLIED_FRR_LINE =
  /^(?:$|!|end$|exit|Building |Current |frr |hostname |domainname |log |line vty|(?:no )?service integrated|(?:no )?ip(?:v6)? forwarding|interface |vrf |address-family )/u;

/**
 * Lists the state of a Linux node that a reboot would lose, because nothing in its startup names it. It changes nothing.
 * The addresses and routes that chaos restores itself are left out.
 */
export async function findUnsavedConfiguration(
  container: Docker.Container,
  node: TopologyNode,
  topology: Topology,
): Promise<readonly string[]> {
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
  return unique([
    // The rest of a line can be a password.
    ...frrLines.map((line) => `FRR's '${line.replace(/^((?:\S+ ){2}\S+) .*|(password) .*/u, '$1$2 ...')}'`),
    ...network,
    ...findUnsavedPrograms(processes, pid, startup),
  ]);
}

async function readFrrConfiguration(container: Docker.Container): Promise<string> {
  const argv = ['vtysh', '-c', 'show running-config'];
  const { code, stdout, stderr } = await execInContainer(container, argv, { timeoutMs: VTYSH_TIMEOUT_MS });
  if (code !== 0) throw new Error(`vtysh failed: ${(stderr || stdout).trim()}`);
  return stdout;
}

/** Returns the lines that the running configuration has more often than the startup text. */
export function findUnsavedFrrLines(running: string, startup: string): readonly string[] {
  // FRR numbers the entries of a list by itself.
  const normalize = (text: string): string => text.replaceAll(/ seq \d+/gu, '');
  const saved = normalize(startup);
  const lines = normalize(running)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => !IMPLIED_FRR_LINE.test(line));
  return [...Map.groupBy(lines, (line) => line)].flatMap(([line, { length }]) =>
    countMentions(saved, line) < length ? line : [],
  );
}

function findUnsavedDevices(socket: NetlinkSocket, { own }: NodeInterfaces, startup: string): readonly string[] {
  // The kernel adds devices such as `gre0` to every namespace, and leaves them down.
  const up = listLinks(socket).filter(({ adminUp, name }) => adminUp && name !== 'lo');
  const devices = own.filter(({ index }) => up.some((each) => each.index === index)).map(({ name }) => name);
  const qdiscs = socket
    .dump(dumpQdiscs(), decodeQdisc)
    .filter(({ location }) => location.parent === TC_ROOT && location.handle !== 0)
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
