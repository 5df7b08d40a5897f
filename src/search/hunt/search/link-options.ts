import { unique } from '../../../base/collections/lists.ts';
import { listExecAddresses } from '../../../model/topology/exec-addresses.ts';
import {
  createLanLookup,
  endpointName,
  type TopologyEndpoint,
  type TopologyLink,
} from '../../../model/topology/topology.ts';
import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import { hasProcesses, type HuntedLab, type HuntedNode } from '../hunted-lab.ts';
import type { FaultOption } from './fault-options.ts';
import { mayChangeInterfaces } from './within-limits.ts';
import { listSites } from './failure-groups.ts';
import { IMPAIRMENTS } from './node-options.ts';
import { routingProtocols } from '../../../model/events/routing-protocols.ts';

/** The traffic classes that a lab carries if it has this observer. */
const PROTOCOLS_BY_OBSERVER: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(routingProtocols.map(({ observer, frameClasses }) => [observer.kind, frameClasses])),
  arp: ['arp'],
  bond: ['lacp'],
  stp: ['bpdu'],
  vrrp: ['vrrp'],
};

/** The observers and probes whose daemons use TCP. */
const TCP_WATCHES: readonly string[] = ['bgp', 'quorum', 'replication', 'ledger', 'tcp', 'http'];

/** Lists the faults that fit the lab's links. */
export function listLinkOptions(lab: HuntedLab, limits: HuntLimits): readonly FaultOption[] {
  const links = lab.topology.links.filter(({ id }) => limits.links.has(id));
  const watches = unique([...lab.plan.observers, ...lab.plan.probes].map(({ kind }) => kind));
  const hasCoreLink = links.some((link) => !isAccessLink(link, lab));
  return [
    ...links.flatMap((link) => listOptionsFor(link, lab, limits, { watches, hasCoreLink })),
    ...listSpoofingOptions(
      links.filter((link) => !isContainerLink(link, lab)),
      lab,
    ),
    ...listPartitions(lab, limits),
  ];
}

function isContainerLink({ a, b }: TopologyLink, lab: HuntedLab): boolean {
  return [a, b].some(({ node }) => lab.findNode(node)?.node.process !== undefined);
}

function isAccessLink({ a, b }: TopologyLink, lab: HuntedLab): boolean {
  return [a, b].some(({ node }) => lab.findNode(node)?.isPlainHost === true);
}

function mayHaveDaemon(node: HuntedNode | undefined): boolean {
  return node !== undefined && (node.hasOwnCommand ? hasProcesses(node) : node.services.length > 0);
}

function listOptionsFor(
  link: TopologyLink,
  lab: HuntedLab,
  limits: HuntLimits,
  { watches, hasCoreLink }: { readonly watches: readonly string[]; readonly hasCoreLink: boolean },
): FaultOption[] {
  const near = [link.a.node, link.b.node];
  // A link to a host matters less only if the daemons have other links.
  const isMinor = hasCoreLink && isAccessLink(link, lab);
  const option = (kind: string, settings: FaultOption['settings'], more: Partial<FaultOption> = {}): FaultOption => ({
    kind,
    settings,
    near,
    weight: isMinor ? 1 : 3,
    ...more,
  });
  const whole = { link: link.id };
  const directions = [link.a, link.b].map((end) => ({ end: endpointName(end), direction: 'in' }));
  const oneWay = { shape: 'one-way', weight: isMinor ? 1 : 2 } as const;
  const protocols = isAccessLink(link, lab) ? [] : watches.flatMap((kind) => PROTOCOLS_BY_OBSERVER[kind] ?? []);
  // An application container does not manage its interface, and its network is a bridge without other hosts.
  const ends = isContainerLink(link, lab) ? [] : [link.a, link.b];
  const switchPorts = ends.filter(({ node }) => lab.findNode(node)?.isSwitch === true);
  // A plain host has no daemon that would restore its routes afterwards.
  const daemonEnds = ends.filter(({ node }) => mayHaveDaemon(lab.findNode(node)) && mayChangeInterfaces(node, limits));
  return [
    option('black-hole', whole),
    ...directions.map((target) => option('black-hole', target, oneWay)),
    option('impair', whole, IMPAIRMENTS),
    ...directions.map((target) => option('impair', target, { ...IMPAIRMENTS, ...oneWay })),
    option('carrier-loss', whole),
    ...daemonEnds.map((end) => option('admin-down', { end: endpointName(end) })),
    ...protocols.map((protocol) => option('drop', { ...whole, protocol })),
    ...(watches.some((kind) => TCP_WATCHES.includes(kind)) ? [option('refuse', whole)] : []),
    // Frames come from the host on an access port.
    ...(switchPorts.length === 1 ? switchPorts : []).flatMap((port) => {
      const target = { end: endpointName(port), direction: 'in' };
      const storm = option('storm', target, {
        vary: (dice) => ({ rate: `${dice.logBetween(100, 2000)}/s` }),
        typical: [{ rate: '500/s' }],
      });
      const rogueKinds = watches.includes('stp') ? ['superior-bpdu', 'topology-change'] : [];
      return [storm, ...rogueKinds.map((kind) => option(kind, target))];
    }),
  ];
}

/** Lets each host on a switch claim the addresses of the next host in its LAN. */
function listSpoofingOptions(links: readonly TopologyLink[], lab: HuntedLab): FaultOption[] {
  const isSwitch = ({ node }: TopologyEndpoint): boolean => lab.findNode(node)?.isSwitch === true;
  const hasUnicast = lab.plan.probes.length > 0 || lab.plan.observers.some(({ kind }) => TCP_WATCHES.includes(kind));
  const hostEnds = links.flatMap(({ a, b }) => (isSwitch(a) === isSwitch(b) ? [] : [isSwitch(a) ? b : a]));
  return [...Map.groupBy(hostEnds, createLanLookup(lab.topology)).values()]
    .filter((ends) => ends.length > 1)
    .flatMap((ends) =>
      ends.flatMap((end, index): FaultOption[] => {
        const victim = ends[(index + 1) % ends.length]!;
        const { node } = lab.findNode(victim.node)!;
        const target = { end: endpointName(end), direction: 'out' };
        const near = [victim.node];
        // Without unicast traffic, no ARP cache has the address.
        const addresses = (hasUnicast ? [...(node.addresses ?? []), ...listExecAddresses(node)] : [])
          .filter((each) => each.interface === victim.interface)
          .map(({ address }) => address.replace(/\/\d+$/u, ''));
        return [
          { kind: 'mac-flapping', settings: { ...target, of: endpointName(victim) }, near },
          ...addresses.map((address) => ({ kind: 'duplicate-ip', settings: { ...target, address }, near })),
        ];
      }),
    );
}

/** Divides each cluster, and cuts each site off from the other nodes. */
function listPartitions(lab: HuntedLab, limits: HuntLimits): FaultOption[] {
  const sites = listSites(lab, limits).map((site): FaultOption => {
    const near = site.map(({ name }) => name);
    // The host and the clients of application containers are on no side.
    const others = site.some(({ node }) => node.process)
      ? lab.nodes.filter(({ name }) => limits.nodes.has(name))
      : lab.nodes;
    const rest = others.filter((node) => !node.isSwitch && !site.includes(node)).map(({ name }) => name);
    return { kind: 'partition', settings: { groups: [near, rest] }, near, shape: 'group' };
  });
  const clusters = lab.listClusters(limits.nodes).map((members): FaultOption => {
    const near = members.map(({ name }) => name);
    const vary: FaultOption['vary'] = (dice) => {
      const rest = [...near];
      const take = (count: number): string[] =>
        Array.from({ length: count }, () => rest.splice(dice.between(0, rest.length - 1), 1)[0]!).sort();
      const minority = take(dice.between(1, near.length / 2));
      // A node that is on neither side reaches both.
      if (rest.length > 1 && dice.chance(0.3)) take(1);
      return { groups: [minority, rest] };
    };
    // Between routers, a fault on a link or on a node does the same. Each member is cut off from all the others, and
    // from the next one only.
    const areRouters = members.some(({ links }) =>
      links.some(({ a, b }) => near.includes(a.node) && near.includes(b.node)),
    );
    const typical = (areRouters ? [] : near).flatMap((name, index) => [
      { groups: [[name], near.toSpliced(index, 1)] },
      { groups: [[name], [near[(index + 1) % near.length]]] },
    ]);
    return { kind: 'partition', settings: {}, near, weight: 3, vary, typical };
  });
  return [...clusters, ...sites];
}
