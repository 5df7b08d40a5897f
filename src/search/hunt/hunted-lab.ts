import { unique } from '../../base/collections/lists.ts';
import { listCommandWords, recognizeStore } from '../../model/topology/container/container-software.ts';
import {
  groupLinksByNode,
  isBridge,
  listLinkNames,
  type Topology,
  type TopologyLink,
  type TopologyNode,
} from '../../model/topology/topology.ts';
import type { SignalSpec } from '../../plugins/observe/observer.ts';
import { listSignals } from '../../plugins/observe/signals.ts';
import { directionKey } from '../../model/desired-state/direction-state.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';
import type { WrittenFault } from '../../experiment/plan/plan-hunt.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { findWrittenTarget, getTargetLab } from '../../experiment/plan/target/resolve-roles.ts';
import { targetKeys } from '../../experiment/plan/target/resolve-target.ts';
import type { RunSummary } from './run-summary.ts';

/** The daemons and disks of a node. They depend on its image and on mounted files, so the caller looks them up. */
export interface NodeContents {
  readonly services: readonly string[];
  /** True if the lab file or a third-party image gives the node a command. */
  readonly hasOwnCommand: boolean;
  /** The other programs, by process name. Only a run shows them. */
  readonly programs?: readonly string[];
  /** The programs that must not be killed, because chaos could not start them again. */
  readonly unrestartable?: readonly string[];
  readonly diskPaths: readonly string[];
}

export interface HuntedNode extends NodeContents {
  readonly node: TopologyNode;
  readonly name: string;
  readonly links: readonly TopologyLink[];
  readonly isSwitch: boolean;
  /** True for a host that only sends or answers test traffic. Faults on it say little about the system under test. */
  readonly isPlainHost: boolean;
}

/** Answers the questions that a hunt has about its lab. */
export class HuntedLab {
  readonly plan: Plan;
  readonly topology: Topology;
  readonly nodes: readonly HuntedNode[];
  readonly signals: readonly SignalSpec[];
  readonly #nodesByName: ReadonlyMap<string, HuntedNode>;
  readonly #linksByName = new Map<string, TopologyLink>();
  readonly #roles = new Map<string, string>();
  readonly #targets = new Map<string, string | undefined>();

  constructor(plan: Plan, getContents: (node: TopologyNode) => NodeContents) {
    this.plan = plan;
    this.topology = plan.topology;
    this.signals = listSignals({ ...plan, steps: [] });
    const linksByNode = groupLinksByNode(plan.topology.links);
    this.nodes = plan.topology.nodes.map((node) => {
      const contents = getContents(node);
      const links = linksByNode.get(node.name) ?? [];
      const isSwitch = isBridge(node);
      const isPlainHost = !hasProcesses(contents) && links.length < 2 && !isSwitch;
      return { ...contents, node, name: node.name, links, isSwitch, isPlainHost };
    });
    this.#nodesByName = new Map(this.nodes.map((node) => [node.name, node]));
    for (const link of plan.topology.links) {
      for (const name of listLinkNames(link)) this.#linksByName.set(name, link);
    }
    for (const link of plan.topology.links) this.#linksByName.set(link.id, link);
  }

  /**
   * Returns the lab with the processes that the run without faults has shown. A node with its own command may not start
   * the services of its image, and only some versions of an image have a daemon such as FRR's mgmtd.
   */
  withProcesses(baseline: RunSummary): HuntedLab {
    const [started, running] = [groupNamesByNode(baseline.services), groupNamesByNode(baseline.programs)];
    const unrestartable = groupNamesByNode(baseline.unrestartable ?? []);
    return new HuntedLab(this.plan, ({ name }) => {
      const { services: listed, hasOwnCommand, diskPaths } = this.findNode(name)!;
      const working = started(name);
      const services = listed.filter((service) => !hasOwnCommand || working.includes(service));
      const programs = unique([...working, ...running(name)]).filter((program) => !services.includes(program));
      return { services, programs: programs.sort(), unrestartable: unrestartable(name), hasOwnCommand, diskPaths };
    });
  }

  findNode(name: unknown): HuntedNode | undefined {
    return typeof name === 'string' ? this.#nodesByName.get(name) : undefined;
  }

  /** Finds a link by any of its names. */
  findLink(name: unknown): TopologyLink | undefined {
    return typeof name === 'string' ? this.#linksByName.get(name) : undefined;
  }

  /**
   * Returns a text that is equal for all ways to write one target, such as a link and the node that has only this link.
   * Returns undefined if the fault has no fixed target.
   */
  identifyTarget({ kind, settings }: WrittenFault): string | undefined {
    const written = Object.fromEntries(targetKeys.flatMap((key) => (key in settings ? [[key, settings[key]]] : [])));
    return this.#targets.getOrInsertComputed(JSON.stringify([kind, written]), () => {
      const target = findWrittenTarget(getTargetLab(this.plan), faultKinds[kind]!, written);
      if (target === undefined) return undefined;
      const { directions, endpoints, nodes = [] } = target;
      return JSON.stringify([directions.map(directionKey), endpoints, nodes].map((names) => names.toSorted()));
    });
  }

  /** Returns the nodes that a signal such as `gw.master` can name. */
  listNamedNodes(signal: unknown): readonly HuntedNode[] {
    const states = this.signals.find(({ path }) => path === signal)?.states ?? [];
    return states.flatMap((state) => this.findNode(state) ?? []);
  }

  /** Returns a text that is equal for interchangeable nodes, such as the members of a cluster. */
  getRole(name: string): string {
    return this.#roles.getOrInsertComputed(name, () => {
      const found = this.findNode(name);
      return found === undefined ? name : `${found.links.length} ${describeSoftware(found)}`;
    });
  }

  /** Groups the given nodes by the software that they run. Each group is usually a cluster. */
  listClusters(names: ReadonlySet<string>): readonly (readonly HuntedNode[])[] {
    const servers = this.nodes.filter((node) => names.has(node.name) && !node.isSwitch && hasProcesses(node));
    return [...Map.groupBy(servers, describeSoftware).values()].filter((members) => members.length > 1);
  }
}

/** @param paths entries such as `r1/zebra` */
function groupNamesByNode(paths: readonly string[]): (node: string) => readonly string[] {
  const byNode = Map.groupBy(paths, (path) => path.slice(0, path.indexOf('/')));
  return (node) => (byNode.get(node) ?? []).map((path) => path.slice(node.length + 1));
}

export function hasProcesses({ services, programs = [] }: NodeContents): boolean {
  return services.length + programs.length > 0;
}

function describeSoftware({ node, services, programs = [] }: HuntedNode): string {
  // One image often has several programs, such as a server and its worker. Their options differ within a cluster.
  const words = listCommandWords(node).filter((word) => word !== '-c');
  const command =
    recognizeStore(node) ??
    words
      .join(' ')
      .split(/(?:^| )-/u)[0]!
      .replaceAll(/\d+/gu, '');
  return JSON.stringify([node.image, command, services, programs]);
}

/** Returns the settings that leave the restart after SIGKILL to the restart policy of an application container. */
export function getKillSettings(nodes: readonly HuntedNode[]): { readonly restart?: false } {
  const hasPolicy = nodes.every(({ node }) => node.process !== undefined && node.settings?.restartPolicy !== undefined);
  return hasPolicy ? { restart: false } : {};
}
