import type { SourcePosition } from '../errors/chaos-error.ts';

/** A lab file with all inheritance resolved: what a driver raises. Plain JSON; it travels in run.json. */
export interface Topology {
  readonly name: string;
  /** the lab file, as the user named it */
  readonly file: string;
  readonly nodes: readonly TopologyNode[];
  readonly links: readonly TopologyLink[];
  /** what the file asks for and the driver can't honour, by node and key */
  readonly notHonoured: readonly IgnoredSetting[];
  /** it runs already, and goes on when a run is over */
  readonly attached?: AttachedLab;
  /** how people have drawn it: for pictures alone */
  readonly drawing?: LabDrawing;
}

/** What editors of lab files keep beside the file. */
export interface LabDrawing {
  /** by node, px */
  readonly places: Readonly<Record<string, { readonly x: number; readonly y: number }>>;
  /** why there is none, though there is a file for it */
  readonly problem?: string;
}

/** A lab that somebody else has deployed with containerlab: what faults meet there. */
export interface AttachedLab {
  /** containerlab's name of it */
  readonly lab: string;
  /** of the Docker that it runs in: an absolute path */
  readonly socket: string;
  readonly nodes: readonly AttachedNode[];
  /** ends of links where a fault cannot act, or can only lose and copy */
  readonly limits: readonly EndLimit[];
}

export interface AttachedNode {
  readonly name: string;
  /** id of its container */
  readonly container: string;
  /** programs that run in it, by their names */
  readonly programs: readonly string[];
}

export interface EndLimit {
  readonly end: string;
  /** all: no fault can act on what leaves there; queue: none that needs a queueing discipline (delay, rate, ...) */
  readonly bars: 'all' | 'queue';
  readonly why: string;
}

export interface IgnoredSetting {
  readonly node?: string;
  readonly key: string;
  readonly message: string;
  /** only this driver does not honour it; absent: none does */
  readonly driver?: string;
  /** The lab differs from its file in a way that can change the result, so the run is inconclusive. */
  readonly otherLab?: true;
  readonly position: SourcePosition;
}

export interface TopologyNode {
  readonly name: string;
  readonly kind: string;
  /** the image as written, e.g. 'quay.io/frrouting/frr:10.5.1'; '' for kinds without one */
  readonly image: string;
  /** The image in the lab file, if `--image` or the scenario has put another image in its place. */
  readonly writtenImage?: string;
  /** the image of ours that it maps to (a key of the service registry), e.g. 'frr'; '' for one that none stands for */
  readonly mappedImage: string;
  /** Debian packages that it has beside those of the image of ours, sorted; absent: none */
  readonly packages?: readonly string[];
  /** of an image that none of ours stands for */
  readonly foreign?: ForeignImageSettings;
  readonly binds: readonly TopologyBind[];
  /** commands run in the node once it is up, shlex-split as containerlab does */
  readonly exec: readonly (readonly string[])[];
  readonly env: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly sysctls: Readonly<Record<string, string>>;
  /** what else the lab file says of how it runs; absent: nothing */
  readonly settings?: NodeSettings;
  /** absent: the lab file says that it has none, or the node is a switch */
  readonly management?: ManagementInterface;
  /** interfaces that no wire leads away from */
  readonly looseEnds?: readonly LooseEnd[];
  readonly position: SourcePosition;
}

/** The node's eth0, as containerlab gives it one. */
export interface ManagementInterface {
  /** '172.20.20.2/24' */
  readonly address: string;
  readonly mac: string;
}

export interface LooseEnd {
  readonly interface: string;
  readonly mac: string;
  /** bytes */
  readonly mtu: number;
}

/** Keys of a node that most labs do without; what each becomes is in clab/node-keys.ts. */
export interface NodeSettings {
  /** default: the node's name */
  readonly hostname?: string;
  /** entrypoint and cmd, split as containerlab does: run instead of what the image starts */
  readonly command?: readonly string[];
  /** whose the command and the exec lines are, as a name or a number, with a group after a colon; default: root */
  readonly user?: string;
  readonly startupDelayS?: number;
  /** before its daemons and exec lines: other nodes must be so far */
  readonly waitFor?: readonly WaitFor[];
  readonly healthcheck?: HealthCheck;
  readonly dns?: DnsSettings;
  /** options of mount(8) by absolute path */
  readonly tmpfs?: Readonly<Record<string, string>>;
  readonly shmBytes?: number;
  /** what only a container has, as containerlab takes it: memory, cpu, cap-add, ... */
  readonly container?: Readonly<Record<string, string | number | boolean | readonly string[]>>;
}

export interface WaitFor {
  readonly node: string;
  /**
   * created, linked: it waits for nobody any more before that stage; configured: its daemons and exec lines are done; healthy:
   * its test succeeds; exited: its command has ended
   */
  readonly until: 'created' | 'linked' | 'configured' | 'healthy' | 'exited';
  /** the stage that it keeps this node from, and so those who wait for that; default: its daemons and exec lines */
  readonly before?: 'created' | 'linked';
}

/** As Docker counts: so many failures in a row make a node unhealthy, those of its first seconds not counted. */
export interface HealthCheck {
  readonly argv: readonly string[];
  readonly intervalS: number;
  readonly timeoutS: number;
  readonly retries: number;
  readonly startPeriodS: number;
}

/** resolv.conf(5) */
export interface DnsSettings {
  readonly servers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** What containerlab is told of an image that runs as it is: the keys of the lab file, as they are written there. */
export interface ForeignImageSettings {
  readonly 'image-pull-policy'?: string;
  readonly entrypoint?: string;
  readonly cmd?: string;
  readonly user?: string;
}

export interface TopologyBind {
  /** absolute host path when read from the lab file; relative to the run directory once staged into a run */
  readonly source: string;
  /** absolute path in the node */
  readonly target: string;
  readonly readOnly: boolean;
}

export interface TopologyLink {
  /** `vars.chaos.name`, else `a~b` where that is unambiguous, else `a:eth1~b:eth1` */
  readonly id: string;
  readonly a: TopologyEndpoint;
  readonly b: TopologyEndpoint;
  /** of the node ends */
  readonly mtu: number;
  readonly rateBitPerSec: number;
  readonly queueLimitPackets: number;
  readonly position: SourcePosition;
}

export interface TopologyEndpoint {
  readonly node: string;
  readonly interface: string;
  /** what the lab file calls it, where no interface can have such a name: an alternative one (ip-link(8)) */
  readonly altName?: string;
  /** 'aa:c1:ab:..': hash of node:interface unless given */
  readonly mac: string;
}

/** What of a lab file this driver leaves out. */
export function settingsIgnoredBy(topology: Topology, driver: string): readonly IgnoredSetting[] {
  return topology.notHonoured.filter((each) => each.driver === undefined || each.driver === driver);
}

/** What is said alike of several nodes is said once, of the lab, with their names: 'no such file (a, b and 10 more)'. */
export function mergeEqualNotices(notices: readonly IgnoredSetting[]): readonly IgnoredSetting[] {
  const groups = new Map<string, IgnoredSetting[]>();
  for (const each of notices) {
    const same = JSON.stringify([each.key, each.message, each.driver]);
    groups.set(same, [...(groups.get(same) ?? []), each]);
  }
  return [...groups.values()].flatMap((same) => {
    const names = [...new Set(same.flatMap(({ node }) => node ?? []))];
    const [first] = same;
    if (first === undefined || names.length < 2) return first ?? [];
    const { node: _, ...labNotice } = first;
    const more = names.length - MAX_LISTED_NODES;
    const shown = more > 1 ? names.slice(0, MAX_LISTED_NODES) : names;
    const rest = more > 1 ? ` and ${String(more)} more` : '';
    return [{ ...labNotice, message: `${first.message} (${shown.join(', ')}${rest})` }];
  });
}

const MAX_LISTED_NODES = 5;

/** Does this node forward frames between its interfaces? By kind, by image, or because it makes a bridge itself. */
export function isBridge(node: TopologyNode): boolean {
  if (node.kind === 'bridge' || node.kind === 'ovs-bridge') return true;
  if (node.mappedImage === 'bridge' || node.mappedImage === 'openvswitch') return true;
  return node.exec.some((argv) =>
    argv.some((word, i) => word === 'type' && argv[i + 1] === 'bridge'),
  );
}

/** Does `text` mean this end? It may say the name of the interface as the lab file does. */
export function isEndpoint(text: string, endpoint: TopologyEndpoint): boolean {
  const { node, altName } = endpoint;
  if (text === endpointName(endpoint)) return true;
  return altName !== undefined && text.replaceAll(/[ /]/gu, '-') === `${node}:${altName}`;
}

/** `node:interface` */
export function endpointName(endpoint: Pick<TopologyEndpoint, 'node' | 'interface'>): string {
  return `${endpoint.node}:${endpoint.interface}`;
}

/**
 * The links that a text names: the one of that id; else all that have an end called so (`leaf1:eth1`) or that are between
 * such nodes or ends (`leaf1~spine1`, in any order).
 */
export function findLinksByName(text: string, { links }: Topology): readonly TopologyLink[] {
  const exact = links.find((link) => link.id === text);
  return exact === undefined
    ? links.filter(
        (link) =>
          linkNames(link).includes(text) || isEndpoint(text, link.a) || isEndpoint(text, link.b),
      )
    : [exact];
}

/** Its id first. */
export function linkNames({ id, a, b }: TopologyLink): readonly string[] {
  const [left, right] = [endpointName(a), endpointName(b)];
  const nodes = [`${a.node}~${b.node}`, `${b.node}~${a.node}`];
  return [id, left, right, ...nodes, `${left}~${right}`, `${right}~${left}`];
}
