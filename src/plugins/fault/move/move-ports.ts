import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { reverseDirection, type NodeMove } from '../../../model/desired-state/node-move.ts';
import { endpointName, isBridge, isEndpoint, listEndpoints } from '../../../model/topology/topology.ts';
import type { Topology, TopologyEndpoint } from '../../../model/topology/topology.ts';
import { formatChoices, rejectUnknownName, type ParamRejection } from '../../../input/scenario/rejection.ts';

/**
 * The four link directions of a move, named after their senders. The node's link connects `node` and `oldPort`. The
 * spare link connects `newPort` and `placeholder`, an unused switch whose place the node takes.
 */
export interface MovePorts extends NodeMove {
  readonly oldPort: WireDirection;
  readonly newPort: WireDirection;
}

/** One end of a link, and the direction in which it sends. */
interface LinkPort {
  readonly end: TopologyEndpoint;
  readonly peer: TopologyEndpoint;
  readonly sends: WireDirection;
}

/** Finds the link of the node that moves, and a spare port on its new switch. */
export function resolveMovePorts(
  names: { readonly node: string; readonly to: string },
  topology: Topology,
): MovePorts | ParamRejection {
  if (topology.attached !== undefined) {
    return { message: "'move' is not supported in an existing lab, whose links connect the nodes directly" };
  }
  const own = findNodePort(names.node, topology);
  if ('message' in own) return { ...own, path: ['node'] };
  const spare = findSparePort(names.to, own, topology);
  if ('message' in spare) return { ...spare, path: ['to'] };
  return {
    node: own.sends,
    oldPort: reverseDirection(own.sends),
    newPort: spare.sends,
    placeholder: reverseDirection(spare.sends),
  };
}

function findNodePort(name: string, topology: Topology): LinkPort | ParamRejection {
  const ports = findPorts(name, topology);
  if ('message' in ports) return ports;
  const [port, other] = ports;
  if (port === undefined) return { message: `${name} has no link` };
  if (isSwitch(port.end.node, topology) && !isHostWithBridge(port.end.node, topology)) {
    return { message: `${port.end.node} is a switch; only a host or a router can move` };
  }
  if (other === undefined) return port;
  const expected = formatChoices(ports.map(({ end }) => endpointName(end)));
  return { message: `${name} has ${ports.length} links; name the interface that moves`, expected };
}

function findSparePort(name: string, own: LinkPort, topology: Topology): LinkPort | ParamRejection {
  const ports = findPorts(name, topology);
  if ('message' in ports) return ports;
  const [node = ''] = name.split(':');
  if (!isSwitch(node, topology)) return { message: `${node} is not a switch, so a node cannot move to it` };
  const ends = listEndpoints(topology);
  const isPlaceholder = ({ node: peer }: TopologyEndpoint): boolean =>
    isSwitch(peer, topology) && ends.filter((end) => end.node === peer).length === 1;
  const spare = ports.find(({ peer }) => isPlaceholder(peer));
  if (spare !== undefined) return spare;
  const returnHint = `${own.end.node} returns to ${endpointName(own.peer)} when its move ends, so remove 'keep: true' from that step`;
  if (isEndpoint(name, own.peer)) {
    return { message: `${name} is the original port of ${own.end.node}, not a spare port`, hint: returnHint };
  }
  const [port] = ports;
  if (port !== undefined && isPlaceholder(port.end) && isSwitch(port.peer.node, topology)) {
    return {
      message: `${node} is the placeholder behind a spare port of ${port.peer.node}`,
      near: endpointName(port.peer),
    };
  }
  let number = 1;
  while (ends.some((end) => endpointName(end) === `${node}:eth${number}`)) number++;
  const addHint = `in ${topology.file}, add the node 'spare-${node}: { kind: linux, image: chaos/bridge }' and the link '- endpoints: [${node}:eth${number}, spare-${node}:eth1]'`;
  return {
    message: name === node ? `${node} has no spare port` : `${name} is not a spare port`,
    expected: 'a port with a link to a switch that has no other link',
    hint:
      name === own.peer.node ? `${addHint}. To undo an earlier move, you need no second move: ${returnHint}` : addHint,
  };
}

/** Returns all ports of a node, or the single port that `node:interface` names. */
function findPorts(name: string, { nodes, links }: Topology): readonly LinkPort[] | ParamRejection {
  const ports = links.flatMap(({ id: link, a, b }): LinkPort[] => [
    { end: a, peer: b, sends: { link, direction: 'a>b' } },
    { end: b, peer: a, sends: { link, direction: 'b>a' } },
  ]);
  if (name.includes(':')) {
    const port = ports.find(({ end }) => isEndpoint(name, end));
    return port === undefined ? rejectUnknownName('port', name, listEndpoints({ links }).map(endpointName)) : [port];
  }
  const names = nodes.map((node) => node.name);
  return names.includes(name) ? ports.filter(({ end }) => end.node === name) : rejectUnknownName('node', name, names);
}

/** A node with one link may put that link into a bridge of its own, as a hypervisor does. */
function isHostWithBridge(name: string, topology: Topology): boolean {
  const hasOneLink = listEndpoints(topology).filter(({ node }) => node === name).length === 1;
  return (
    hasOneLink &&
    topology.nodes.some((node) => node.name === name && !isBridge({ ...node, exec: [], scriptedCommands: [] }))
  );
}

function isSwitch(name: string, { nodes }: Topology): boolean {
  return nodes.some((node) => node.name === name && isBridge(node));
}
