import { addPassFilter, listIngressRedirects } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { listLinks } from '../../../base/linux/rtnetlink/link.ts';
import { runNft, withNodeNetlink } from '../../undo/network.ts';
import { requireInterface } from '../../wire/links/adopt-veth-pairs.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import type { StartedNode } from '../lab.ts';

/** The table has no `owner` flag, so that the VM stays connected if chaos is killed. */
export const TAPS_TABLE: string = `netdev ${NODE_RULES.table}_taps`;

/** The tap of each link interface. */
export type Taps = readonly (readonly [device: string, tap: string])[];

/**
 * Makes the frames of a VM pass the fault rules. vrnetlab redirects them from a tap to the link interface with tc, and
 * the kernel skips nftables for such frames (`nf_skip_egress` in net/core/dev.c). So a tc filter lets them pass the
 * redirect, and an nftables rule forwards them to the same interface.
 */
export function forwardTaps(node: StartedNode, taps: Taps): void {
  if (taps.length === 0) return;
  const chains = taps.map(
    ([device, tap], i) => `chain tap${i} { type filter hook ingress device "${tap}" priority 0; fwd to "${device}"; }`,
  );
  runNft(node, `table ${TAPS_TABLE} {\n${chains.join('\n')}\n}`);
  withNodeNetlink(node, (socket) => {
    socket.request(taps.map(([, tap]) => addPassFilter(requireInterface(socket, tap, node.name).index)));
  });
}

/** Returns whether a booting node has created all its taps and their redirects. */
export function hasRedirectedTaps(node: StartedNode, taps: Taps): boolean {
  return withNodeNetlink(node, (socket) => {
    const indexes = new Map(listLinks(socket).map(({ name, index }) => [name, index]));
    return taps.every(([, tap]) => indexes.has(tap) && listIngressRedirects(socket, indexes.get(tap)!).length > 0);
  });
}
