import { compareText, unique } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { addressBytes, getIpFamily, type IpFamily } from '../../../base/net/ip-address.ts';
import { isIpAddress, getPrefixLength, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import { formatMac, normalizeMac } from '../../../base/net/mac-address.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { bridge } from '../../../model/service/daemons/bridge.ts';
import { deriveMac } from '../../clab/network/mac.ts';
import type { Topology, TopologyLink, TopologyNode } from '../../../model/topology/topology.ts';
import type { ComposeAttachment, ComposeNetwork } from '../project.ts';
import { translateNames } from './names.ts';
import { readNetworkOptions, type NetworkOptions } from './network-options.ts';
import { publishPorts, type PortTarget } from './ports.ts';
import { createSubnets, type Subnet } from './subnets.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

export interface TranslatedNetworks extends Pick<Topology, 'nodes' | 'links' | 'networks'> {
  /** The addresses and names of each replica. `nodes` has only the switches, the host and the clients. */
  readonly fields: ReadonlyMap<string, NodeFields>;
}

/** A Docker bridge has no rate limit. At the default rate of a lab link, a database would need minutes to copy 1 GB. */
const LINK_CAPACITY = { rateBitPerSec: 10e9, queueLimitPackets: 10_000 };
/** A Linux bridge has 1023 ports. The host and the client take two. */
const MAX_MEMBERS = 1021;
/** The key of the network of `network_mode: bridge`. No key in a file has a space. */
const DEFAULT_BRIDGE = 'default bridge';
/** Every Docker host has this address, and `host-gateway` stands for it. */
const BRIDGE_GATEWAY = '172.17.0.1';
const FAMILIES: readonly IpFamily[] = ['ipv4', 'ipv6'];

interface Network extends NetworkOptions {
  /** The name of the switch. */
  readonly node: string;
  readonly path: YamlPath;
  readonly definition: ComposeNetwork;
  readonly subnets: readonly Subnet[];
  /** The node that has each MAC address. */
  readonly macs: Map<string, string>;
}

/** One interface of a node. */
interface Attachment {
  readonly network: Network;
  readonly path: YamlPath;
  readonly settings: ComposeAttachment;
  readonly addresses: { readonly subnet: Subnet; readonly address: string }[];
}

interface AttachmentRequest extends Pick<Attachment, 'path' | 'settings'> {
  readonly key: string;
}

/** @param replicas in the order in which Docker starts them */
export function translateNetworks(replicas: readonly ServiceReplica[], translation: Translation): TranslatedNetworks {
  const takeName = createNamePool(replicas, translation);
  const requests = new Map(replicas.map((replica) => [replica, listRequests(replica, translation)]));
  const host = takeName('host', ['services'], 'the Docker host');
  const networksByKey = createNetworks([...requests.values()].flat(), takeName, translation);
  const attachments = new Map(
    [...requests].map(([{ node }, list]) => [
      node,
      list.flatMap(({ key, ...request }): Attachment[] => {
        const network = networksByKey.get(key);
        return network === undefined ? [] : [{ ...request, network, addresses: [] }];
      }),
    ]),
  );
  assignAddresses(attachments, translation);

  const networks = [...networksByKey.values()];
  const findSubnet = (address: string): Subnet | undefined =>
    networks.flatMap(({ subnets }) => subnets).find((subnet) => subnet.has(address));
  const hostAddress = findSubnet(BRIDGE_GATEWAY)?.gateway ?? BRIDGE_GATEWAY;
  const links: TopologyLink[] = [];
  const connect = (replica: NamedNode, list: readonly Attachment[]): NodeFields =>
    connectNode(replica, list, hostAddress, links, translation);
  const fields = new Map(replicas.map((each) => [each.node, connect(each, attachments.get(each.node) ?? [])]));
  const createNode = (name: string, path: YamlPath, added: NodeFields): TopologyNode => {
    const position = translation.project.positionOf(path, 'key');
    const empty = { binds: [], exec: [], env: {}, labels: {}, sysctls: {} };
    return { name, kind: 'linux', image: 'linux', mappedImage: 'linux', ...empty, position, ...added };
  };
  const nodes = networks.map(({ node, path }) =>
    createNode(node, path, { kind: 'bridge', image: '', mappedImage: 'bridge', sysctls: bridge.sysctls }),
  );
  if (networks.length === 0) return { nodes, links, fields };

  const gateways = networks.map((network): Attachment => {
    const addresses = network.subnets.map((subnet) => ({ subnet, address: subnet.gateway }));
    return { network, path: network.path, settings: {}, addresses };
  });
  const getTarget = ({ node }: ServiceReplica): PortTarget | undefined => {
    const { network, addresses: own = [] } = sortByPreference(attachments.get(node) ?? []).find(hasGateway) ?? {};
    const targets = own.map(({ address }) => address);
    return network && { host, network: network.node, addresses: targets, defaultHostAddress: network.hostAddress };
  };
  const ports = publishPorts(replicas, getTarget, translation);
  const boundAddresses = unique([hostAddress, ...[...ports.values()].flat().flatMap((port) => port.hostAddress ?? [])])
    .filter((each) => !each.startsWith('127.') && findSubnet(each) === undefined)
    .map((each) => ({ interface: 'lo', address: `${each}/32` }));
  const addresses = [...addLinks(host, gateways, links, translation), ...boundAddresses];
  const networking = { attachments: [], gateways: [], extraHosts: [] };
  nodes.push(createNode(host, ['services'], { addresses, networking, sysctls: getHostSysctls(gateways) }));

  const described = [...networksByKey].map(([key, network]) => {
    const { node, path, subnets, definition } = network;
    const common = { node, domain: definition.name, host, publishedPorts: ports.get(node) ?? [] };
    const own = FAMILIES.flatMap((family) => {
      const subnet = subnets.find((each) => each.family === family);
      const address = subnet?.takeLast('the client');
      return subnet === undefined || address === undefined ? [] : [{ subnet, address }];
    });
    if (own.length === 0) {
      translation.notify(path, 'networks', `the network ${node} has no free address, so it has no client node`);
      return common;
    }
    const client = takeName(`${node}-client`, path, `the client of the network ${node}`);
    const service = { command: null, entrypoint: null, ...(key === DEFAULT_BRIDGE && { network_mode: 'bridge' }) };
    const added = connect({ node: client, path, service }, [{ network, path, settings: {}, addresses: own }]);
    const automatic = added.addresses?.map((each) => ({ ...each, isAutomatic: true as const })) ?? [];
    nodes.push(createNode(client, path, { ...added, addresses: automatic }));
    return { ...common, client };
  });
  return { nodes, links, fields, networks: described };
}

type NameTaker = (preferred: string, path: YamlPath, role: string, suffix?: string) => string;

/** Returns a function that finds an unused node name. Services keep their names. */
function createNamePool(replicas: readonly ServiceReplica[], translation: Translation): NameTaker {
  const taken = new Set(replicas.flatMap(({ node, serviceName }) => [node, serviceName]));
  return (preferred, path, role, suffix = '-node') => {
    let name = preferred
      .replace(/^(?![a-z\d])/iu, 'net')
      .replaceAll(/[^\w.-]/gu, '-')
      .slice(0, 48);
    while (taken.has(name)) name += suffix;
    taken.add(name);
    if (name !== preferred)
      translation.notify(
        path,
        'networks',
        `${role} is the node ${name}, because the name ${preferred} is not available`,
      );
    return name;
  };
}

/** Lists the networks of a service in the order of its interfaces. */
function listRequests({ service, path }: ServiceReplica, translation: Translation): readonly AttachmentRequest[] {
  const { network_mode: mode, networks = { default: null }, mac_address: mac } = service;
  const modePath = [...path, 'network_mode'];
  const primary = mac === undefined ? {} : { mac_address: mac };
  if (mode === 'bridge' || mode === 'default') return [{ key: DEFAULT_BRIDGE, path: modePath, settings: primary }];
  if (mode !== undefined && mode !== 'none') {
    const message = `'network_mode: ${mode}' is not supported, because each container needs its own links for faults`;
    const hint = "remove 'network_mode' in an override file (network_mode: !reset null), and use service names";
    translation.refuse(modePath, { message, hint });
  }
  return Object.entries(mode === undefined ? networks : {})
    .map(([key, settings]) => ({ key, path: [...path, 'networks', key], settings: settings ?? {} }))
    .sort((a, b) => (b.settings.priority ?? 0) - (a.settings.priority ?? 0) || compareText(a.key, b.key))
    .map((request, index) => (index === 0 ? { ...request, settings: { ...primary, ...request.settings } } : request));
}

/** Returns the networks that have members, by key. */
function createNetworks(
  requests: readonly AttachmentRequest[],
  takeName: NameTaker,
  translation: Translation,
): ReadonlyMap<string, Network> {
  const { name: project, networks: definitions = {} } = translation.project.model;
  const declared = [...Map.groupBy(requests, ({ key }) => key)]
    .sort(([a], [b]) => compareText(a, b))
    .map(([key, members]) => {
      const isDefaultBridge = key === DEFAULT_BRIDGE;
      const definition: ComposeNetwork = isDefaultBridge
        ? { name: 'bridge', ipam: { config: [{ subnet: `${BRIDGE_GATEWAY}/16` }] } }
        : (getOwn(definitions, key) ?? { name: `${project}_${key}` });
      const path = isDefaultBridge ? (members[0]?.path ?? []) : ['networks', key];
      const refuse = (message: string): void => translation.refuse(path, { message }, 'key');
      if (members.length > MAX_MEMBERS) refuse(`the network has ${members.length} containers (limit ${MAX_MEMBERS})`);
      if (definition.external === true && ['host', 'none'].includes(definition.name)) {
        refuse(`Docker's network '${definition.name}' is not supported`);
      }
      const configs = definition.external === true ? guessSubnets(members) : (definition.ipam?.config ?? []);
      const hasIpv6 =
        definition.enable_ipv6 ?? (definition.external && configs.some(({ subnet }) => subnet?.includes(':')));
      const families = FAMILIES.filter((family) => (family === 'ipv4' ? definition.enable_ipv4 !== false : hasIpv6));
      if (families.length === 0) refuse('the network has neither IPv4 nor IPv6');
      return { key, name: isDefaultBridge ? 'bridge' : key, path, definition, configs, families };
    });
  for (const [name, [, second]] of Map.groupBy(declared, ({ definition }) => definition.name)) {
    const message = `two networks have the name '${name}', which is not supported`;
    if (second !== undefined) translation.refuse(second.path, { message, hint: 'use one key for both' }, 'key');
  }
  const subnets = createSubnets(declared, translation);
  return new Map(
    declared.map(({ key, name, path, definition }, index) => {
      const node = takeName(name, path, `the switch of the network ${name}`, '-net');
      const options = readNetworkOptions(definition, path, translation);
      return [key, { ...options, node, path, definition, subnets: subnets[index] ?? [], macs: new Map() }];
    }),
  );
}

/** The file does not give the subnets of an external network, so they must follow from the fixed addresses. */
function guessSubnets(members: readonly AttachmentRequest[]): readonly { readonly subnet: string }[] {
  return FAMILIES.flatMap((family) => {
    const fixed = members
      .flatMap(({ settings }) => settings[`${family}_address`] ?? [])
      .filter((each) => isIpAddress(each, family));
    const candidates = (family === 'ipv4' ? [24, 16, 8] : [64]).map((length) =>
      unique(fixed.map((address) => toNetworkPrefix(address, length))),
    );
    return (candidates.find(({ length }) => length === 1) ?? []).map((subnet) => ({ subnet }));
  });
}

/** Takes all fixed addresses first. Docker does not, and can therefore fail to start the same file. */
function assignAddresses(attachments: ReadonlyMap<string, readonly Attachment[]>, translation: Translation): void {
  const all = [...attachments].flatMap(([node, list]) =>
    list.flatMap((attachment) => FAMILIES.map((family) => ({ node, attachment, family }))),
  );
  const fixed = all.map(({ node, attachment: { network, path, settings }, family }) => {
    const [text, at] = [settings[`${family}_address`], [...path, `${family}_address`]];
    if (!text) return undefined;
    const subnets = network.subnets.filter((subnet) => subnet.family === family);
    const subnet = subnets.find((each) => isIpAddress(text) && each.has(text)) ?? subnets[0];
    const message = `the network ${network.node} has no subnet for ${text}`;
    if (subnet === undefined) translation.refuse(at, { message, hint: `set enable_${family}: true` });
    return { subnet, address: subnet?.reserve(text, node, at) };
  });
  for (const [index, { node, attachment, family }] of all.entries()) {
    const subnets = attachment.network.subnets.filter((subnet) => subnet.family === family);
    let taken = fixed[index];
    for (const subnet of subnets) {
      const address = taken === undefined ? subnet.takeNext(node) : undefined;
      if (address !== undefined) taken = { subnet, address };
    }
    const { subnet, address } = taken ?? {};
    if (subnet !== undefined && address !== undefined) attachment.addresses.push({ subnet, address });
    if (taken !== undefined || subnets.length === 0) continue;
    const message = `${subnets.map(({ prefix }) => prefix).join(', ')} has no free address for ${node}`;
    translation.refuse(attachment.path, { message, hint: 'use a larger subnet or ip_range' }, 'key');
  }
}

type NamedNode = Pick<ServiceReplica, 'node' | 'service' | 'path'> & Partial<ServiceReplica>;

/** Adds the links of a replica or a client, and returns its addresses, routes and names. */
function connectNode(
  replica: NamedNode,
  attachments: readonly Attachment[],
  hostAddress: string,
  links: TopologyLink[],
  translation: Translation,
): NodeFields {
  const { node, service, containerName, serviceName } = replica;
  const { dns, ...names } = translateNames(replica, hostAddress, translation);
  const preferred = sortByPreference(attachments);
  const routed = preferred.filter(hasGateway).flatMap(({ addresses }) => addresses);
  const ownNames = containerName === undefined || serviceName === undefined ? [] : [containerName, serviceName];
  const networking = {
    attachments: preferred.map(({ network, addresses, settings }) => ({
      network: network.node,
      addresses: addresses.map(({ address }) => address),
      names: unique([...ownNames, ...(settings.aliases ?? [])]),
    })),
    gateways: FAMILIES.flatMap((family) => routed.find(({ subnet }) => subnet.family === family)?.subnet.gateway ?? []),
    ...names,
  };
  const sysctls = Object.entries(getIpv6Sysctls(attachments)).filter(([key]) => service.sysctls?.[key] === undefined);
  const addresses = addLinks(node, attachments, links, translation);
  return { addresses, networking, settings: { dns }, sysctls: Object.fromEntries(sysctls) };
}

/** Sorts a container's networks as Docker does to choose the default gateway and to look up a name. */
function sortByPreference(attachments: readonly Attachment[]): readonly Attachment[] {
  return [...attachments].sort(
    (a, b) =>
      (b.settings.gw_priority ?? 0) - (a.settings.gw_priority ?? 0) ||
      Number(hasGateway(b)) - Number(hasGateway(a)) ||
      (hasGateway(a) ? b.addresses.length - a.addresses.length : 0) ||
      compareText(a.network.definition.name, b.network.definition.name),
  );
}

function hasGateway({ network }: Attachment): boolean {
  return network.definition.internal !== true;
}

/** Without IPv6 networks, only the loopback interface has IPv6. */
function getIpv6Sysctls(attachments: readonly Attachment[]): TopologyNode['sysctls'] {
  const hasIpv6 = attachments.some(({ addresses }) => addresses.some(({ address }) => getIpFamily(address) === 'ipv6'));
  return hasIpv6 ? {} : { 'net.ipv6.conf.default.disable_ipv6': '1' };
}

function getHostSysctls(attachments: readonly Attachment[]): TopologyNode['sysctls'] {
  return {
    ...getIpv6Sysctls(attachments),
    'net.ipv6.conf.all.forwarding': '1',
    // A connection to a published port on 127.0.0.1 leaves the host.
    'net.ipv4.conf.all.route_localnet': '1',
  };
}

/** Adds a link for each attachment, and returns the addresses of the node's interfaces. */
function addLinks(
  node: string,
  attachments: readonly Attachment[],
  links: TopologyLink[],
  translation: Translation,
): NonNullable<TopologyNode['addresses']> {
  const [reserved, used] = [new Set(attachments.map(({ settings }) => settings.interface_name)), new Set(['lo'])];
  return attachments.flatMap(({ network, path, settings, addresses }) => {
    const refuse = (key: string, message: string): void => translation.refuse([...path, key], { message });
    let name = settings.interface_name;
    for (let n = 0; name === undefined; n++) {
      const candidate = `${network.interfacePrefix}${n}`;
      if (!reserved.has(candidate) && !used.has(candidate)) name = candidate;
    }
    if (!/^\w[\w.-]{0,14}$/u.test(name)) refuse('interface_name', `'${name}' is not a valid interface name`);
    else if (used.has(name)) refuse('interface_name', `${node} already has an interface '${name}'`);
    used.add(name);

    // Docker before version 28 also derives the MAC address from the IP address.
    const derived = `02:42:${formatMac(addressBytes(addresses[0]?.address ?? '0.0.0.0').subarray(-4))}`;
    const mac = normalizeMac(settings.mac_address ?? derived) ?? '';
    const owner = addresses.length > 0 ? network.macs.get(mac) : undefined;
    if (!/^.[02468ace]/u.test(mac) || mac === '00:00:00:00:00:00')
      refuse('mac_address', `'${settings.mac_address ?? ''}' is not a unicast MAC address`);
    else if (owner !== undefined) refuse('mac_address', `the MAC address ${mac} is already used by ${owner}`);
    network.macs.set(mac, node);

    const port = `port${network.macs.size}`;
    const [a, b] = [
      { node, interface: name, mac },
      { node: network.node, interface: port, mac: deriveMac(network.node, port) },
    ];
    const position = translation.project.positionOf(path, 'key');
    links.push({ id: `${node}~${network.node}`, a, b, mtu: network.mtu, ...LINK_CAPACITY, position });
    return addresses.map(({ subnet, address }) => ({
      interface: a.interface,
      address: `${address}/${getPrefixLength(subnet.prefix)}`,
    }));
  });
}
