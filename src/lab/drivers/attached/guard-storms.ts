import { STORM_MAC_PREFIX } from '../../../model/desired-state/desired-effect.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { runNft, withNodeNetlink } from '../../undo/network.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import { STORM_FRAME_MATCH } from '../../wire/rules/storm-rules.ts';
import type { StartedNode } from '../lab.ts';
import { classifyInterfaces } from './node-interfaces.ts';

/** The table has no `owner` flag, because storm frames can still be on their way when chaos is killed. */
export const STORM_GUARD_TABLE: string = `netdev ${NODE_RULES.table}_storms`;

/** The inner source address of VXLAN and Geneve follows 8 bytes of UDP, 8 of the tunnel, and the destination address. */
const TUNNELED_STORM_MATCH = `meta l4proto udp @th,176,32 0x${STORM_MAC_PREFIX.replaceAll(':', '')}00`;

/**
 * Drops storm frames at every interface of a node that leads out of the lab.
 * @param wireDevices the interfaces that lead to another node
 */
export function guardStorms(node: StartedNode, topology: Topology, wireDevices: readonly string[]): void {
  const { links, management } = withNodeNetlink(node, (socket) => classifyInterfaces(socket, node.name, topology));
  const exits = [...management, ...links.filter(({ name }) => !wireDevices.includes(name))];
  const chains = exits.map(
    ({ name }, i) =>
      `chain exit${i} { type filter hook egress device "${name}" priority 0; ${STORM_FRAME_MATCH} drop; ${TUNNELED_STORM_MATCH} drop; }`,
  );
  runNft(node, `table ${STORM_GUARD_TABLE} {\n${chains.join('\n')}\n}`);
}
