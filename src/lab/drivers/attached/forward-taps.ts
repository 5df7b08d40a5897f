import { addPassFilter } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { runNft, withNodeNetlink } from '../../undo/network.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { requireInterface } from '../../wire/links/adopt-veth-pairs.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import type { LabContext, StartedNode } from '../lab.ts';

/** The table has no `owner` flag, so that the VM stays connected if chaos is killed. */
const TABLE = `netdev ${NODE_RULES.table}_taps`;

/**
 * Makes the frames of a VM pass the fault rules. vrnetlab redirects them from a tap to the link interface with tc, and
 * the kernel skips nftables for such frames (`nf_skip_egress` in net/core/dev.c). So a tc filter lets them pass the
 * redirect, and an nftables rule forwards them to the same interface.
 * @param taps the tap of each link interface
 */
export async function forwardTaps(
  node: StartedNode,
  taps: readonly (readonly [device: string, tap: string])[],
  context: LabContext,
): Promise<void> {
  if (taps.length === 0) return;
  const names = taps.map(([, tap]) => tap);
  const undo = { do: 'restore-taps', node: toNodeRef(node), taps: names, table: TABLE } as const;
  await context.journal?.(`${node.name}: restore the tc redirects of the VM`, undo);
  const chains = taps.map(
    ([device, tap], i) => `chain tap${i} { type filter hook ingress device "${tap}" priority 0; fwd to "${device}"; }`,
  );
  runNft(node, `table ${TABLE} {\n${chains.join('\n')}\n}`);
  withNodeNetlink(node, (socket) => {
    socket.request(names.map((tap) => addPassFilter(requireInterface(socket, tap, node.name).index)));
  });
}
