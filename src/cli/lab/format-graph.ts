import { endpointName, type Topology, type TopologyLink } from '../../model/topology/topology.ts';
import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { formatLinkProperties } from '../../experiment/plan/describe/describe-links.ts';
import { alignColumns } from '../../results/report/columns.ts';

export const GRAPH_FORMATS = ['text', 'mermaid', 'dot', 'json'] as const;
type GraphFormat = (typeof GRAPH_FORMATS)[number];

/** Formats the nodes and links of a topology for `chaos lab graph`. */
export function formatGraph(topology: Topology, format: GraphFormat): string {
  const formatters = { text: formatTextGraph, mermaid: formatMermaidGraph, dot: formatDotGraph, json: toSafeJson };
  return formatters[format](topology);
}

function formatTextGraph(topology: Topology): string {
  const nodes = topology.nodes.map((node) => {
    const labels = Object.entries(node.labels).map(([key, value]) => `${key}=${value}`);
    return [`  ${node.name}`, describeImage(node) || node.kind, labels.join(' ')];
  });
  const links = topology.links.map((link) => [
    `  ${link.id}`,
    `${endpointName(link.a)} -- ${endpointName(link.b)}`,
    `${link.rateBitPerSec / 1e6} Mbit/s`,
    `MTU ${link.mtu}`,
    ...(link.properties === undefined ? [] : [formatLinkProperties(link.properties)]),
  ]);
  return [topology.name, 'nodes', ...alignColumns(nodes), 'links', ...alignColumns(links), ''].join('\n');
}

const quote = (text: string): string => `"${text.replaceAll('"', "'")}"`;

function quoteLabel({ id, properties }: TopologyLink, lineBreak: string): string {
  return quote(properties === undefined ? id : `${id}${lineBreak}${formatLinkProperties(properties)}`);
}

function formatMermaidGraph(topology: Topology): string {
  const ids = new Map(topology.nodes.map((node, i) => [node.name, `n${i}`]));
  const nodes = topology.nodes.map(
    (node) => `  ${ids.get(node.name) ?? ''}[${quote(`${node.name}<br>${describeImage(node)}`)}]`,
  );
  const links = topology.links.map(
    (link) => `  ${ids.get(link.a.node) ?? ''} ---|${quoteLabel(link, '<br>')}| ${ids.get(link.b.node) ?? ''}`,
  );
  return ['graph LR', ...nodes, ...links, ''].join('\n');
}

function formatDotGraph(topology: Topology): string {
  const nodes = topology.nodes.map(
    (node) => `  ${quote(node.name)} [label=${quote(`${node.name}\\n${describeImage(node)}`)}];`,
  );
  const links = topology.links.map(
    (link) =>
      `  ${quote(link.a.node)} -- ${quote(link.b.node)} [label=${quoteLabel(link, '\\n')}, ` +
      `taillabel=${quote(link.a.interface)}, headlabel=${quote(link.b.interface)}];`,
  );
  const head = `graph ${quote(topology.name)} {`;
  return [head, '  node [shape=box];', ...nodes, ...links, '}', ''].join('\n');
}

function describeImage({ vendor, kind, mappedImage }: Topology['nodes'][number]): string {
  return vendor === undefined ? mappedImage : kind;
}
