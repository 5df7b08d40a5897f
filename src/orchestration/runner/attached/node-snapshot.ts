import { execFile, type ExecException } from 'node:child_process';
import { constants, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { readArgv, readNamespaceId, processesSharingNetns } from '../../../base/linux/process/processes.ts';
import { withSystemPath } from '../../../base/linux/paths/system-path.ts';
import {
  getDeviceName,
  listNodeInterfaces,
  type AttachedLab,
  type Topology,
} from '../../../model/topology/topology.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { listStoppedNodes } from '../../../experiment/plan/steps/fault-scope.ts';
import { CHANGE_KIND, listFileChanges, type DockerFileChange } from './file-changes.ts';
import { withoutBootState } from './boot-state.ts';
import { createDockerClient } from '../../../lab/undo/docker.ts';
import {
  formatAddressSettings,
  formatLinkSettings,
  formatQdiscSettings,
  parseJsonLists,
  formatRouteSettings,
  formatNftRules,
} from './network-lines.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import type { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';

/**
 * A snapshot of a node in an existing lab: text lines, by category, for everything that a fault could leave behind. It
 * omits counters, timers and normal changes in the lab, such as dynamic routes and variable data files.
 */
export type NodeSnapshot = Readonly<Record<string, readonly string[]>>;

export type LabSnapshot = ReadonlyMap<string, NodeSnapshot>;

interface NetworkQuery {
  /** A sh(1) script that runs in the node's network namespace. It sees the host's files, programs and /sys. */
  readonly script: string;
  readonly parseOutput: (stdout: string) => readonly string[];
}

const splitLines = (stdout: string): readonly string[] => stdout.trimEnd().split('\n');

/** Creates a query for a script that prints iproute2 JSON. `format` converts the objects to lines. */
function jsonQuery(script: string, format: typeof formatLinkSettings): NetworkQuery {
  return { script, parseOutput: (stdout) => format(parseJsonLists(stdout)).toSorted() };
}

/** Lists only persistent routes, not those from routing protocols, DHCP or router advertisements. */
const ROUTES_SCRIPT = ['-4', '-6']
  .map((family) => `printf 'route show table all proto %s\\n' boot static kernel | ip -j ${family} -batch -`)
  .join(' && ');

/**
 * Lists the root, ingress and egress tc filters of each interface. An interface that disappears in the meantime prints
 * no filters. Interfaces with `noqueue`, the default in containers, are skipped because that qdisc accepts no filters.
 */
const FILTERS_SCRIPT = `set -f
for name in $(tc qdisc show | sed -n '/^qdisc noqueue/!s/.* dev \\([^ ]*\\).*/\\1/p' | sort -u); do
  for hook in '' ingress egress; do tc filter show dev $name $hook | sed "s/^/$name $hook: /"; done
done`;

const ADDRESS_CATEGORY = 'addresses';
const SYSCTL_CATEGORY = 'kernel settings';
const STOPPED_SUFFIX = ' (stopped)';

const QDISC_QUERY = jsonQuery('tc -j qdisc show', formatQdiscSettings);
const FILTER_QUERY: NetworkQuery = { script: FILTERS_SCRIPT, parseOutput: splitLines };
const LINK_QUERY = jsonQuery('ip -j -details link show', formatLinkSettings);

/** The commands that read a node's network state, by category. The changes in one category are reported as one line. */
const NETWORK_QUERIES: Readonly<Record<string, NetworkQuery>> = {
  'nftables rules': { script: 'nft --stateless list ruleset', parseOutput: formatNftRules },
  'queueing disciplines': QDISC_QUERY,
  'tc filters': FILTER_QUERY,
  links: LINK_QUERY,
  [ADDRESS_CATEGORY]: jsonQuery('ip -j address show', formatAddressSettings),
  routes: jsonQuery(ROUTES_SCRIPT, formatRouteSettings),
  'routing rules': { script: 'ip -4 rule show && ip -6 rule show', parseOutput: splitLines },
  [SYSCTL_CATEGORY]: {
    // The lists of congestion control algorithms are excluded, because the host loads them on demand.
    script: `grep -r '' /proc/sys/net/ipv4 /proc/sys/net/ipv6 2>/dev/null |
      grep -v -e stable_secret -e /route/ -e /tcp_available_ -e /tcp_allowed_ | sort`,
    parseOutput: splitLines,
  },
};

const MAX_OUTPUT_BYTES = 64 << 20;
/**
 * Files that programs write during normal operation: variable data as defined by hier(7), and shell and vtysh history.
 */
const VARIABLE_DATA_PATH = /^\/(?:run|tmp|var\/(?:run|lock|log|tmp|lib|cache|spool|mail))(?:\/|$)|\/\.[^/]*hist[^/]*$/u;
const MAX_HASHED_FILE_BYTES = 1 << 20;

async function readLabSnapshot(lab: AttachedLab, topology: Topology): Promise<LabSnapshot> {
  const docker = await createDockerClient(`unix://${lab.socket}`);
  const snapshots = new Map<string, NodeSnapshot>();
  for (const { name, container } of lab.nodes) {
    const handle = docker.getContainer(container);
    const info = await handle.inspect();
    const { State } = info;
    if (!State.Running) {
      snapshots.set(name, { container: [State.Status] });
      continue;
    }
    const changes = isVendorNode(topology, name)
      ? []
      : await listFileChanges(handle, info, (path) => VARIABLE_DATA_PATH.test(path));
    try {
      snapshots.set(name, await readNodeSnapshot(name, State, topology, changes));
    } catch (error) {
      const { State: now } = await handle.inspect();
      if (now.Running && now.Pid === State.Pid) throw error;
      // The container stopped while it was being read.
      snapshots.set(name, { container: [now.Status] });
    }
  }
  return snapshots;
}

function isVendorNode({ nodes }: Topology, name: string): boolean {
  return nodes.some((node) => node.name === name && node.vendor !== undefined);
}

export async function readNodeSnapshot(
  node: string,
  { Pid: pid, Status: status }: { readonly Pid: number; readonly Status: string },
  topology: Topology,
  changes: readonly DockerFileChange[],
): Promise<NodeSnapshot> {
  if (isVendorNode(topology, node)) {
    // The vendor's system changes its files, processes, routes and rules by itself.
    return {
      container: [`${status}, pid ${pid}`],
      ...(await readLinkFaultState(node, pid, topology)),
      processes: listCommandLines(pid).filter((line) => line.endsWith(STOPPED_SUFFIX)),
    };
  }
  const network = await (hasHostNetwork(pid) ? readLinkFaultState(node, pid, topology) : readNetwork(node, pid));
  const mounts = readFileSync(`/proc/${pid}/mountinfo`, 'utf8').split('\n');
  return {
    container: [`running, pid ${pid}`],
    ...network,
    mounts: mounts.map((line) => line.split(' ').slice(3).join(' ')),
    processes: listCommandLines(pid),
    files: listChangedFiles(pid, changes),
  };
}

/** A node with `network-mode: host` shares its network with all other programs of the machine. */
function hasHostNetwork(pid: number): boolean {
  return readNamespaceId(pid, 'net') === readNamespaceId('self', 'net');
}

async function readNetwork(node: string, pid: number): Promise<NodeSnapshot> {
  const queries = Object.entries(NETWORK_QUERIES);
  // Starting a process from this large one costs more than most queries, so they share one shell.
  const script = queries.map(([, query]) => `(${query.script})`).join(" && printf '\\0' && ");
  const outputs = (await runInNetworkNamespace(node, pid, script)).split('\0');
  return Object.fromEntries(queries.map(([category, { parseOutput }], i) => [category, parseOutput(outputs[i] ?? '')]));
}

/** Reads only the network settings that link faults change. */
async function readLinkFaultState(node: string, pid: number, topology: Topology): Promise<NodeSnapshot> {
  const devices = listNodeInterfaces(node, topology.links).map((name) =>
    getDeviceName(topology, { node, interface: name }),
  );
  const taps = Object.values(topology.attached?.nodes.find(({ name }) => name === node)?.taps ?? {});
  const read = async (
    { script, parseOutput }: NetworkQuery,
    isOurs: (line: string) => boolean,
  ): Promise<readonly string[]> => parseOutput(await runInNetworkNamespace(node, pid, script)).filter(isOurs);
  const linkSettings = devices.flatMap((device) => [`${device}: up`, `${device}: txqlen`]);
  return {
    'nftables rules': await read({ script: 'nft list tables', parseOutput: splitLines }, (line) =>
      / chaos/u.test(line),
    ),
    'queueing disciplines': await read(QDISC_QUERY, (line) =>
      devices.some((device) => line.includes(` dev ${device} root`)),
    ),
    'tc filters': await read(
      FILTER_QUERY,
      (line) => taps.some((tap) => line.startsWith(`${tap} `)) && / pref 1 /u.test(line),
    ),
    links: await read(LINK_QUERY, (line) => linkSettings.some((setting) => line.startsWith(setting))),
  };
}

/** @throws ChaosError 'cannot-run-here' with the error output of the script */
function runInNetworkNamespace(node: string, pid: number, script: string): Promise<string> {
  const argv = [`--net=/proc/${pid}/ns/net`, 'sh', '-c', script];
  return new Promise((resolve, reject) => {
    const done = (cause: ExecException | null, stdout: string, stderr: string): void => {
      if (cause === null) resolve(stdout);
      else {
        const message = `cannot read the network state of node '${node}': ${stderr.trim() || cause.message}`;
        reject(
          new ChaosError('cannot-run-here', message, { hint: `the command was: nsenter ${argv.join(' ')}`, cause }),
        );
      }
    };
    execFile('nsenter', argv, { maxBuffer: MAX_OUTPUT_BYTES, env: withSystemPath() }, done);
  });
}

/**
 * Matches the stable part of a process title. The rest changes with the activity: 'postgres: user db 10.0.0.2(44321)
 * idle'.
 */
const PROCESS_TITLE_PREFIX = /^[^ /]+(?=: )/u;

/** Returns the distinct command lines in a node. PIDs are omitted, so a restarted process counts as unchanged. */
function listCommandLines(pid: number): readonly string[] {
  const mountNamespace = hasHostNetwork(pid) ? readNamespaceId(pid, 'mnt') : undefined;
  const titles = processesSharingNetns(pid).flatMap((entry) => {
    if (mountNamespace !== undefined && readNamespaceId(entry.pid, 'mnt') !== mountNamespace) return [];
    const argv = readArgv(entry.pid);
    const line = argv.join(' ').trim();
    const title = (argv.length === 1 && PROCESS_TITLE_PREFIX.exec(line)?.[0]) || line;
    return title === '' ? [] : [`${title}${entry.state === 'T' ? STOPPED_SUFFIX : ''}`];
  });
  return unique(titles).sort();
}

/** Lists the files that differ from the image, with their metadata and checksums. */
function listChangedFiles(pid: number, changes: readonly DockerFileChange[]): readonly string[] {
  // Docker also lists each parent directory of a changed file.
  const parentDirectories = new Set(changes.map(({ Path }) => dirname(Path)));
  return changes
    .filter(
      ({ Path, Kind }) =>
        !VARIABLE_DATA_PATH.test(Path) && (Kind !== CHANGE_KIND.MODIFIED || !parentDirectories.has(Path)),
    )
    .map(({ Path }) => `${Path} ${describeFile(toNodePath(pid, Path))}`)
    .sort();
}

function describeFile(file: ConfinedPath): string {
  return readOrDefault('was removed', () =>
    file.use((path) => {
      const { mode, uid, gid, size } = statSync(path);
      const metadata = [mode.toString(8), uid, gid].join(' ');
      const isRegularFile = (mode & constants.S_IFMT) === constants.S_IFREG;
      if (!isRegularFile || size > MAX_HASHED_FILE_BYTES) return metadata;
      return `${metadata} ${shortChecksum(readFileSync(path))}`;
    }),
  );
}

/**
 * Compares snapshots from before and after a run, and returns lines such as 'r1: queueing disciplines: + kind tbf ...'.
 * A line counts as added only if it is in every later snapshot and in no earlier one, and the reverse for a removed
 * line. This ignores short-lived entries, such as a health check process or a DHCP lease.
 */
export function diffLabSnapshots(before: readonly LabSnapshot[], after: readonly LabSnapshot[]): readonly string[] {
  const floatingAddresses = findFloatingAddresses(before, after);
  return [...(before[0]?.keys() ?? [])].flatMap((node) => {
    const categories = Object.keys(after.at(-1)?.get(node) ?? {});
    return categories.flatMap((category) => {
      let lines = changedLines(before, after, node, category);
      if (category === ADDRESS_CATEGORY) lines = lines.filter((line) => !floatingAddresses.has(extractAddress(line)));
      if (category === SYSCTL_CATEGORY) lines = selectChangedValues(lines);
      if (lines.length === 0) return [];
      return [`${node}: ${category}: ${joinFirst(lines, MAX_REPORTED_LINES, '; ')}`];
    });
  });
}

/**
 * Keeps the lines such as '+ /proc/sys/net/ipv4/ip_forward:1' whose sysctl has both an old and a new value. Sysctls
 * come and go with the machine's modules and with links, which have their own category.
 */
function selectChangedValues(lines: readonly string[]): readonly string[] {
  const linesByPath = Map.groupBy(lines, (line) => line.slice(2, line.indexOf(':')));
  return [...linesByPath.values()].filter((group) => new Set(group.map(([sign]) => sign)).size > 1).flat();
}

const MAX_REPORTED_LINES = 4;

type SnapshotLines = readonly string[];

/** Returns the differences in one category of one node, as '- old' and '+ new'. */
function changedLines(
  labBefore: readonly LabSnapshot[],
  labAfter: readonly LabSnapshot[],
  node: string,
  category: string,
): readonly string[] {
  const selectLines = (snapshot: LabSnapshot): SnapshotLines => snapshot.get(node)?.[category] ?? [];
  const [before, after] = [labBefore.map(selectLines), labAfter.map(selectLines)];
  const lines = [
    ...onlyIn(before, after).map((line) => `- ${line.trim()}`),
    ...onlyIn(after, before).map((line) => `+ ${line.trim()}`),
  ];
  if (lines.length > 0) return lines;
  const all = [...before, ...after].map((snapshot) => new Set(snapshot));
  const inOrder = (snapshot: SnapshotLines | undefined): string =>
    (snapshot ?? []).filter((line) => all.every((entry) => entry.has(line))).join('\n');
  return inOrder(before.at(-1)) === inOrder(after.at(-1)) ? [] : ['the order has changed'];
}

/** Returns the lines that are in every snapshot of `side` and in no snapshot of `other`. */
function onlyIn(side: readonly SnapshotLines[], other: readonly SnapshotLines[]): readonly string[] {
  const otherLines = new Set(other.flat());
  const [first = [], ...rest] = side.map((lines) => new Set(lines));
  return [...first].filter((line) => !otherLines.has(line) && rest.every((lines) => lines.has(line)));
}

/** Extracts the address from a line such as '- 10.0.0.100/24 on eth1 scope global'. */
const extractAddress = (line: string): string => line.split(' ')[1] ?? '';

/**
 * Finds the addresses that moved from one node to another. They are not leftovers: failover daemons (VRRP, Pacemaker)
 * move them, and may not move them back.
 */
function findFloatingAddresses(before: readonly LabSnapshot[], after: readonly LabSnapshot[]): ReadonlySet<string> {
  const lines = [...(before[0]?.keys() ?? [])].flatMap((node) => changedLines(before, after, node, ADDRESS_CATEGORY));
  const [removed, added] = ['-', '+'].map((sign) => lines.filter((line) => line.startsWith(sign)).map(extractAddress));
  return new Set(removed?.filter((address) => added?.includes(address)));
}

const SETTLE_TIMEOUT_MS = 3000;
/** The daemons of a node that has just booted are still starting. */
const BOOT_SETTLE_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 200;

/**
 * Takes snapshots of a lab's nodes. The returned function lists the changes since then, after giving the daemons time
 * to settle.
 */
export async function startLabChangeCheck(
  lab: AttachedLab,
  { topology, steps }: Pick<Plan, 'topology' | 'steps'>,
): Promise<() => Promise<readonly string[]>> {
  const read = async (): Promise<LabSnapshot> =>
    withoutBootState(await readLabSnapshot(lab, topology), { topology, steps });
  const before = [await read()];
  await sleep(POLL_INTERVAL_MS);
  before.push(await read());
  return async () => {
    const deadline =
      performance.now() + (listStoppedNodes(steps).length > 0 ? BOOT_SETTLE_TIMEOUT_MS : SETTLE_TIMEOUT_MS);
    const after: LabSnapshot[] = [];
    for (;;) {
      after.push(await read());
      const changes = diffLabSnapshots(before, after);
      if (changes.length === 0 || performance.now() > deadline) return changes;
      await sleep(POLL_INTERVAL_MS);
    }
  };
}
