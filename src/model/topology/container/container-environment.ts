import { increment } from '../../../base/collections/maps.ts';
import { getContainerPrefix, listEndpoints, type Topology, type TopologyNode } from '../topology.ts';

const NO_PROXY_HOSTS = ['localhost', '127.0.0.1', '::1', '*.local'];

/**
 * Returns a function that builds a node's environment as containerlab does (core/config.go, nodes/default_node.go). The
 * environment has `env`, the labels as CLAB_LABEL_<KEY>, the number of interfaces to wait for, and all nodes in
 * NO_PROXY. Values that differ between machines (paths, owners, commits) are omitted.
 */
export function createEnvironmentBuilder(topology: Topology): (node: TopologyNode) => Readonly<Record<string, string>> {
  const names = topology.nodes.map(({ name }) => name).sort();
  const allNodeNames = names.join(',');
  const interfaceCounts = new Map<string, number>();
  for (const { node } of listEndpoints(topology)) increment(interfaceCounts, node);
  return (node) => {
    const { name, env } = node;
    const configuredNoProxy = env['no_proxy'] ?? env['NO_PROXY'];
    const noProxyHosts =
      configuredNoProxy === undefined
        ? NO_PROXY_HOSTS
        : [configuredNoProxy, ...NO_PROXY_HOSTS.filter((host) => !configuredNoProxy.includes(host))];
    const noProxy = [...noProxyHosts, allNodeNames].join(',');
    const labelVariables = Object.entries(listContainerLabels(topology, node)).map(([key, value]) => [
      `CLAB_LABEL_${toEnvKey(key)}`,
      value,
    ]);
    return {
      ...env,
      ...(Object.fromEntries(labelVariables) as Record<string, string>),
      CLAB_INTFS: String(interfaceCounts.get(name) ?? 0),
      no_proxy: noProxy,
      NO_PROXY: noProxy,
    };
  };
}

/** Returns the labels that containerlab gives a node's container. */
export function listContainerLabels(
  topology: Topology,
  { name, kind, labels }: TopologyNode,
): Readonly<Record<string, string>> {
  return {
    ...labels,
    containerlab: topology.name,
    'clab-node-name': name,
    'clab-node-longname': getContainerPrefix(topology) + name,
    'clab-node-kind': kind,
  };
}

function toEnvKey(label: string): string {
  return label
    .replaceAll(/[-+./]/gu, '_')
    .replaceAll(/\W/gu, '')
    .toUpperCase();
}
