import { joinFirst, unique } from '../../base/collections/lists.ts';
import { appendTo, getOwn } from '../../base/collections/maps.ts';
import { buildUnionFind } from '../../base/collections/union-find.ts';
import type { SourcePosition } from '../../base/errors/chaos-error.ts';
import { isLowRate } from '../../base/net/low-rate.ts';
import { collectReachable } from '../../base/collections/reachable.ts';
import type { ImageSource } from './container/container-image.ts';
import type { ContainerMounts } from './container/container-mounts.ts';
import type { ContainerNetwork, ContainerNetworking } from './container/container-networks.ts';
import type { ContainerProcess } from './container/container-process.ts';

/** A lab file with all inheritance resolved, ready for a driver to start. It is plain JSON, stored in run.json. */
export interface Topology {
  readonly name: string;
  /** The path of the lab file, as the user gave it. */
  readonly file: string;
  readonly nodes: readonly TopologyNode[];
  readonly links: readonly TopologyLink[];
  /** The settings in the file that a driver ignores, by node and key. */
  readonly notHonoured: readonly IgnoredSetting[];
  /** Set for a lab that containerlab deploys unchanged: an existing lab, or a lab with vendor nodes. */
  readonly attached?: AttachedLab;
  /** The node positions from an editor. They are used only for diagrams. */
  readonly drawing?: EditorLayout;
  /** The prefix of the lab's container names. Absent if it is `clab-LAB-`. */
  readonly containerPrefix?: string;
  /** The nodes of the lab file that the user has left out. Never empty. */
  readonly leftOut?: readonly string[];
  readonly setup?: LabSetup;
  /** Reports mask these. */
  readonly secrets?: {
    /** The secret values of variables and parameters, and the secrets of mounted files that the scenario has too. */
    readonly values: readonly string[];
    /** The paths of secret files in nodes. */
    readonly paths: readonly string[];
    /** The values that come from the environment, or from lab files and files of variables that Git does not track. */
    readonly privateValues?: readonly string[];
  };
  /** The files that Git tracks, which pages may quote. Absent if there are none, unless Git cannot read the repository. */
  readonly trackedFiles?: {
    readonly hasLabFile: boolean;
    /** The mounted files, by the path of their copy in a run directory. */
    readonly copies: readonly string[];
  };
  /** The networks whose nodes find each other through a name server, as in Docker. */
  readonly networks?: readonly ContainerNetwork[];
}

/** The user's scripts that configure a lab after its nodes have started. */
export interface LabSetup {
  readonly scripts: readonly SetupScript[];
  /** The node in which the scripts run. It has no links, and is not one of the lab's nodes. */
  readonly node: TopologyNode;
  /** The path of the lab file in that node. */
  readonly labFile: string;
  /** Set if the first script deploys the lab, and therefore expects that it is not running yet. */
  readonly deploys?: true;
  /** The variables that the lab file uses, with the values that chaos has substituted. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The paths in the scripts' node of the lab file and of the files that it names. */
  readonly sharedPaths: readonly string[];
  /** The directories in that node that lack some of their files, and those that have no file. */
  readonly incompleteDirectories?: readonly string[];
  readonly emptyDirectories?: readonly string[];
}

export interface SetupScript {
  /** The path from the lab file's directory. */
  readonly name: string;
  /** The command and its working directory in the scripts' node. */
  readonly argv: readonly string[];
  readonly directory: string;
}

/** The key of the notice that names a script which the user may have to declare as the lab's setup. */
export const SETUP_HINT_KEY = 'setup-script';

/** The layout that topology editors store next to a lab file. */
export interface EditorLayout {
  /** The position of each node, in pixels. */
  readonly places: Readonly<Record<string, { readonly x: number; readonly y: number }>>;
  /** The reason why the layout file is unusable. */
  readonly problem?: string;
}

/** A lab that containerlab deploys. Its links connect the nodes directly. */
export interface AttachedLab {
  /** The lab's name in containerlab. */
  readonly lab: string;
  /** The absolute path of the Docker socket. */
  readonly socket: string;
  readonly nodes: readonly AttachedNode[];
  /** The link endpoints that support no faults, or only packet loss and duplication. */
  readonly limits: readonly EndpointFaultRestriction[];
  /**
   * Set if the run deploys and destroys the lab. In the plan, the socket, containers and programs are then empty, and
   * `limits` has only the limits that follow from the lab file.
   */
  readonly deploy?: Deployment;
}

/** The information that a run needs to deploy a lab with vendor nodes. All paths are absolute. */
export interface Deployment {
  readonly file: string;
  /** The scenario's values for `${NAME}` in the file. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The name of the Docker network for management. */
  readonly network: string;
  /** Set if the lab has several management networks. */
  readonly otherNetworks?: readonly string[];
  readonly images: readonly DeployedImage[];
  readonly licenses: readonly string[];
  /** The files that the lab reads from its clab-NAME directory, relative to the lab file's directory. */
  readonly labDirectoryFiles: readonly string[];
  /** The nodes of kind `bridge`, which containerlab expects to find on the host. */
  readonly bridges: readonly string[];
}

export interface DeployedImage {
  readonly node: string;
  readonly name: string;
  readonly isNeverPulled?: true;
}

export interface AttachedNode {
  readonly name: string;
  /** The container ID. */
  readonly container: string;
  /** The names of the programs that run in the node. */
  readonly programs: readonly string[];
  /** Set for a node with `network-mode: host`. */
  readonly hasHostNetwork?: true;
  /** Why the container cannot be stopped and started again, such as 'it has auto-remove'. */
  readonly stopProblem?: string;
  /** The kernel's names of the link interfaces that the lab file names by an alias. */
  readonly devices?: Readonly<Record<string, string>>;
  /** The tap devices of a VM whose frames tc redirects to a link interface, by the kernel's name of that interface. */
  readonly taps?: Readonly<Record<string, string>>;
  /** The MAC addresses of the link interfaces, by their names in the lab file. containerlab chooses them at random. */
  readonly macs?: Readonly<Record<string, string>>;
}

/**
 * A link endpoint in an existing lab on which some or all faults cannot be injected. `end` is its `node:interface`
 * name, and `why` is the reason to show to the user.
 */
export interface EndpointFaultRestriction {
  readonly end: string;
  /**
   * The faults that are unavailable: `all` faults on outgoing traffic, only those that need a qdisc (`queue`), such as
   * delay and rate limits, or those that remove the `carrier`.
   */
  readonly bars: 'all' | 'queue' | 'carrier';
  readonly why: string;
}

/** A setting in the lab file that chaos does not apply, with a message for the user. */
export interface IgnoredSetting {
  readonly node?: string;
  readonly key: string;
  readonly message: string;
  /** The only driver that ignores the setting. If absent, all drivers do. */
  readonly driver?: string;
  /**
   * Set if the running lab differs from the lab file in a way that can change the result. The run is then inconclusive.
   */
  readonly otherLab?: true;
  readonly position: SourcePosition;
}

/** A vendor's system runs as processes in the node's container, or in a virtual machine inside that container. */
export type VendorRuntime = 'container' | 'vm';

export interface TopologyNode {
  readonly name: string;
  readonly kind: string;
  /** Set if the node runs a vendor's network operating system. */
  readonly vendor?: VendorRuntime;
  /** The image reference, such as 'quay.io/frrouting/frr:10.5.1'. Empty for kinds without an image. */
  readonly image: string;
  /** The original image name in the lab file, if `--image` or the scenario replaced it. */
  readonly writtenImage?: string;
  /** The name of the built-in image that the node runs, such as 'frr'. Empty for a third-party image. */
  readonly mappedImage: string;
  /** For a container, the Debian release that the image tag selects, unless it is the default release. */
  readonly release?: 'bookworm' | 'trixie';
  /**
   * Set if chaos chose a daemon version that may differ from the requested one. It tells the user which version runs,
   * and how to choose another.
   */
  readonly versionAdvice?: string;
  /** Set for a node of containerlab's kind `frr`: its key `daemons`. An empty list allows every daemon. */
  readonly frrDaemons?: readonly string[];
  /** The Debian packages added to the built-in image, sorted. */
  readonly packages?: readonly string[];
  /** The directories that the lab file declares to survive a power-off. Never empty. */
  readonly disks?: readonly DiskSettings[];
  /** The `VOLUME` directories of a pulled image, which also survive a power-off. Never empty. */
  readonly volumes?: readonly string[];
  /** Set for a foreign image: a third-party image that no built-in image replaces. */
  readonly foreign?: ThirdPartyImageSettings;
  /** Set if a run installs the foreign image when it is missing. */
  readonly imageSource?: ImageSource;
  /** Set for an application container: a node with a foreign image that lives as long as its command, as in Docker. */
  readonly process?: ContainerProcess;
  /** The storage of an application container. */
  readonly mounts?: ContainerMounts;
  /** Set for the nodes of a lab with `networks`, except for its switches. */
  readonly networking?: ContainerNetworking;
  readonly binds: readonly TopologyBind[];
  /** The commands to run once the node is up, split into arguments as containerlab does. */
  readonly exec: readonly (readonly string[])[];
  /**
   * The commands that configure the node after its `exec` lines, such as netlab's scripts. If one of them fails, the run
   * is inconclusive. Never empty.
   */
  readonly provisioning?: readonly (readonly string[])[];
  /** What the provisioning makes of the node. For other nodes, chaos infers this from the `exec` lines. */
  readonly role?: 'switch' | 'vlan-router';
  /** Set if the lab has setup scripts: the commands that they seem to run in the node. It is a guess for planning. */
  readonly scriptedCommands?: readonly (readonly string[])[];
  readonly env: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly sysctls: Readonly<Record<string, string>>;
  /** Other settings from the lab file, if any. */
  readonly settings?: NodeSettings;
  /** Absent for a switch, and if the lab file disables it. */
  readonly management?: ManagementInterface;
  /**
   * The addresses that chaos sets before the node runs anything, in link order: automatic addresses, and those in the
   * links' `ipv4` and `ipv6` fields. Absent if the node uses neither.
   */
  readonly addresses?: readonly InterfaceAddress[];
  /** The interfaces that have no peer. */
  readonly looseEnds?: readonly UnconnectedInterface[];
  readonly position: SourcePosition;
}

export interface InterfaceAddress {
  readonly interface: string;
  /** The address with its prefix length, such as '10.200.1.1/24'. */
  readonly address: string;
  /** Set if chaos chose the address. */
  readonly isAutomatic?: true;
}

export interface DiskSettings {
  /** A normalized absolute path in the node. */
  readonly path: string;
  readonly bytes: number;
}

/** The node's eth0, which containerlab adds to each container. */
export interface ManagementInterface {
  /** The address with its prefix length, such as '172.20.20.2/24'. */
  readonly address: string;
  readonly mac: string;
}

/** A node interface that is up but has no peer. */
export interface UnconnectedInterface {
  readonly interface: string;
  readonly mac: string;
  /** In bytes. */
  readonly mtu: number;
}

/** The less common keys of a node. clab/node-keys.ts describes how each is handled. */
export interface NodeSettings {
  /** Default: the node's name. */
  readonly hostname?: string;
  /** `entrypoint` and `cmd`, split as containerlab does. It runs instead of the image's services. */
  readonly command?: readonly string[];
  /** The user for the command and the `exec` lines: a name or ID, optionally with `:group`. Default: root. */
  readonly user?: string;
  readonly startupDelayS?: number;
  /** Absent if the node's services are not restarted when they exit. */
  readonly restartPolicy?: RestartPolicy;
  /** The stages that other nodes must reach before this node's daemons and `exec` lines start. */
  readonly waitFor?: readonly WaitFor[];
  /** Missing fields come from the image's health check, or else from Docker's defaults. */
  readonly healthcheck?: Partial<HealthCheck>;
  readonly dns?: DnsSettings;
  /** The mount(8) options by absolute path. */
  readonly tmpfs?: Readonly<Record<string, string>>;
  readonly shmBytes?: number;
  /** The container-only settings in containerlab's format: memory, cpu, cap-add and so on. */
  readonly container?: Readonly<Record<string, string | number | boolean | readonly string[]>>;
}

/** `always` and `unless-stopped` behave the same, because they differ only when the Docker daemon restarts. */
export type RestartPolicy = 'on-failure' | 'always' | 'unless-stopped';

export interface WaitFor {
  readonly node: string;
  /**
   * The state that the other node must reach:
   * - created, linked: it has finished its waits before that stage.
   * - configured: its daemons are ready and its `exec` lines have run.
   * - healthy: its health check succeeds.
   * - exited: its command has ended. The command of an application container must have succeeded.
   */
  readonly until: 'created' | 'linked' | 'configured' | 'healthy' | 'exited';
  /**
   * The state that this node does not enter until the wait is over. Nodes that wait for this node are delayed too. By
   * default, only the daemons and `exec` lines are delayed.
   */
  readonly before?: 'created' | 'linked';
  /** Set if an application container also starts when the other node cannot reach the state. */
  readonly isOptional?: boolean;
}

/** As in Docker, `retries` consecutive failures make a node unhealthy. Failures in the start period do not count. */
export interface HealthCheck {
  /** An empty command turns the check off. */
  readonly argv: readonly string[];
  readonly intervalS: number;
  readonly timeoutS: number;
  readonly retries: number;
  readonly startPeriodS: number;
  /** The interval during the start period. */
  readonly startIntervalS?: number;
}

/** See resolv.conf(5). */
export interface DnsSettings {
  readonly servers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** The lab file keys of a node with a foreign image, passed to containerlab unchanged. */
export interface ThirdPartyImageSettings {
  readonly 'image-pull-policy'?: string;
  readonly entrypoint?: string;
  readonly cmd?: string;
  readonly user?: string;
}

export interface TopologyBind {
  /**
   * An absolute host path when read from the lab file. Relative to the run directory once it is copied there. A slash at
   * its end marks a directory of an application container, whose symbolic links are not followed.
   */
  readonly source: string;
  /** The absolute path in the node. */
  readonly target: string;
  readonly readOnly: boolean;
}

export interface TopologyLink {
  /** `vars.chaos.name` if set, `a~b` if that is unambiguous, and otherwise `a:eth1~b:eth1`. */
  readonly id: string;
  readonly a: TopologyEndpoint;
  readonly b: TopologyEndpoint;
  /** The MTU of the node interfaces. */
  readonly mtu: number;
  readonly rateBitPerSec: number;
  /** True if the lab file sets the rate. Each packet then has a transmission time. */
  readonly hasRate?: true;
  readonly queueLimitPackets: number;
  /** Absent if the link has no delay and no loss. */
  readonly properties?: LinkProperties;
  readonly position: SourcePosition;
}

/** The permanent delay, jitter and loss in each direction of a link. A value of 0 is left out. */
export interface LinkProperties {
  readonly delayNs?: number;
  /** The delay varies uniformly by up to this value. It is at most `delayNs`. */
  readonly jitterNs?: number;
  readonly lossRatio?: number;
}

export interface TopologyEndpoint {
  readonly node: string;
  /** In a vendor node, this is the name from the lab file, which may be an alias. See `getDeviceName`. */
  readonly interface: string;
  /** The alternative name (ip-link(8)), if the name in the lab file is not a valid interface name. */
  readonly altName?: string;
  /** Default: 'aa:c1:ab:' followed by a hash of `node:interface`. */
  readonly mac: string;
}

export function getContainerPrefix({ name, containerPrefix }: Topology): string {
  return containerPrefix ?? `clab-${name}-`;
}

/** Lists the nodes that need an image and their bound files: those of the lab, and that of its setup scripts. */
export function listNodesWithSetup({ nodes, setup }: Pick<Topology, 'nodes' | 'setup'>): readonly TopologyNode[] {
  return setup === undefined ? nodes : [...nodes, setup.node];
}

/** The key of the notice that Git cannot read the repository. It depends on the machine, so the engine must not log it. */
export const GIT_NOTICE_KEY = 'git';

export function getSettingsIgnoredBy(topology: Topology, driver: string): readonly IgnoredSetting[] {
  return topology.notHonoured.filter((each) => each.driver === undefined || each.driver === driver);
}

/** Merges equal notices from several nodes into one lab-wide notice: 'no such file (a, b and 10 more)'. */
export function mergeEqualNotices(notices: readonly IgnoredSetting[]): readonly IgnoredSetting[] {
  const groups = Map.groupBy(notices, ({ key, message, driver }) => JSON.stringify([key, message, driver]));
  return [...groups.values()].flatMap((equalNotices) => {
    const names = unique(equalNotices.flatMap(({ node }) => node ?? []));
    const [first] = equalNotices;
    if (first === undefined || names.length < 2) return first ?? [];
    const { node: _, ...labNotice } = first;
    const limit = names.length > MAX_LISTED_NODES + 1 ? MAX_LISTED_NODES : names.length;
    return [{ ...labNotice, message: `${first.message} (${joinFirst(names, limit)})` }];
  });
}

const MAX_LISTED_NODES = 5;

/** Checks whether a node forwards frames between its interfaces, based on its kind, its role, its image and its commands. */
export function isBridge(node: TopologyNode): boolean {
  if (node.vendor !== undefined) return false;
  if (node.kind === 'bridge' || node.kind === 'ovs-bridge' || node.role === 'switch') return true;
  if (node.mappedImage === 'bridge' || node.mappedImage === 'openvswitch') return true;
  // In a router, a script's bridge usually belongs to a tunnel.
  const scripted = ['frr', 'bird'].includes(node.mappedImage) ? [] : (node.scriptedCommands ?? []);
  return (
    scripted.some((argv) => argv.includes('addbr')) ||
    [...node.exec, ...scripted].some((argv) => argv.some((word, i) => word === 'type' && argv[i + 1] === 'bridge'))
  );
}

/** Checks whether `text` names this endpoint. It may use the interface name from the lab file. */
export function isEndpoint(text: string, endpoint: TopologyEndpoint): boolean {
  const { node, altName } = endpoint;
  if (text === endpointName(endpoint)) return true;
  return altName !== undefined && text.replaceAll(/[ /]/gu, '-') === `${node}:${altName}`;
}

/** Returns the kernel's name of a link interface. The name behind an alias is known only while the lab is running. */
export function getDeviceName(
  { attached }: Pick<Topology, 'attached'>,
  end: Pick<TopologyEndpoint, 'node' | 'interface'>,
): string {
  const { devices = {} } = attached?.nodes.find(({ name }) => name === end.node) ?? {};
  return getOwn(devices, end.interface) ?? end.interface;
}

/** Returns the MAC address of an endpoint, which in an existing lab is not the planned one. */
export function getEndpointMac({ attached }: Pick<Topology, 'attached'>, end: TopologyEndpoint): string {
  const { macs = {} } = attached?.nodes.find(({ name }) => name === end.node) ?? {};
  return getOwn(macs, end.interface) ?? end.mac;
}

/** Returns `node:interface`. */
export function endpointName(endpoint: Pick<TopologyEndpoint, 'node' | 'interface'>): string {
  return `${endpoint.node}:${endpoint.interface}`;
}

/** Returns the links of each node, by node name. */
export function groupLinksByNode(links: readonly TopologyLink[]): ReadonlyMap<string, readonly TopologyLink[]> {
  const linksByNode = new Map<string, TopologyLink[]>();
  for (const link of links) {
    for (const node of unique([link.a.node, link.b.node])) appendTo(linksByNode, node, link);
  }
  return linksByNode;
}

/** Checks whether a link has a permanent delay or a low rate. The lab then needs netem, even in a run without faults. */
export function hasSlowLink({ links }: Pick<Topology, 'links'>): boolean {
  return links.some(({ properties, rateBitPerSec }) => properties?.delayNs !== undefined || isLowRate(rateBitPerSec));
}

/** Returns both ends of every link. */
export function listEndpoints({ links }: Pick<Topology, 'links'>): readonly TopologyEndpoint[] {
  return links.flatMap(({ a, b }) => [a, b]);
}

/** Returns a function that maps an endpoint to a name that all endpoints of its LAN share. */
export function createLanLookup({
  nodes,
  links,
}: Pick<Topology, 'nodes' | 'links'>): (end: TopologyEndpoint) => string {
  const bridges = new Set(nodes.filter(isBridge).map(({ name }) => name));
  const getKey = (end: TopologyEndpoint): string => (bridges.has(end.node) ? end.node : endpointName(end));
  const findRoot = buildUnionFind(links.map(({ a, b }) => [getKey(a), getKey(b)]));
  return (end) => findRoot(getKey(end));
}

/** Returns the names of a node's interfaces on these links. */
export function listNodeInterfaces(
  node: string,
  links: readonly Record<'a' | 'b', Pick<TopologyEndpoint, 'node' | 'interface'>>[],
): readonly string[] {
  return links
    .flatMap(({ a, b }) => [a, b])
    .filter((end) => end.node === node)
    .map((end) => end.interface);
}

/**
 * Returns the link whose ID is `text`. If there is none, returns all links with that endpoint (`leaf1:eth1`), or
 * between those nodes or endpoints in any order (`leaf1~spine1`).
 */
export function findLinksByName(text: string, { links }: Topology): readonly TopologyLink[] {
  const exact = links.find((link) => link.id === text);
  return exact === undefined
    ? links.filter((link) => listLinkNames(link).includes(text) || isEndpoint(text, link.a) || isEndpoint(text, link.b))
    : [exact];
}

/** Returns all names of a link, starting with its ID. */
export function listLinkNames({ id, a, b }: TopologyLink): readonly string[] {
  const [left, right] = [endpointName(a), endpointName(b)];
  const nodes = [`${a.node}~${b.node}`, `${b.node}~${a.node}`];
  return [id, left, right, ...nodes, `${left}~${right}`, `${right}~${left}`];
}

/** Returns the nodes that are reachable from one end of a link over `links`, without using that link. */
export function findNodesBehind(
  end: TopologyEndpoint,
  excluded: TopologyLink,
  links: readonly TopologyLink[],
): ReadonlySet<string> {
  const linksByNode = groupLinksByNode(links.filter((link) => link !== excluded));
  return collectReachable([end.node], (node) => (linksByNode.get(node) ?? []).flatMap(({ a, b }) => [a.node, b.node]));
}
