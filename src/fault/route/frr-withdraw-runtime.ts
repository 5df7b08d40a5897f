import { getIpFamily } from '../../net/ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { NodeFaultContext } from '../inject.ts';
import {
  changeFrrConfig,
  toVtyshCommands,
  negateConfigLine,
  type FrrConfigLine,
} from '../node/frr-config-runtime.ts';

/**
 * Removes `lines` from the running configuration, and hides the prefix in the `router bgp` blocks `redistributing`.
 *
 * Changing a `redistribute` statement would flap all of its prefixes. Instead, a `network` statement adds a better path
 * with the community NO_ADVERTISE (RFC 1997), and bgpd withdraws this one prefix from every neighbor.
 */
export function withdrawFromFrr(
  node: StartedNode,
  prefix: string,
  { lines, redistributing }: { lines: readonly FrrConfigLine[]; redistributing: readonly string[] },
  context: NodeFaultContext,
): Promise<string> {
  const name = `chaos-withdraw-${prefix.replaceAll(/[:/]/gu, '_')}`;
  const hiding = redistributing.map((router): FrrConfigLine => ({
    blocks: [router, `address-family ${getIpFamily(prefix)} unicast`],
    text: `network ${prefix} route-map ${name}`,
  }));
  const ifHiding = (...commands: readonly string[]): readonly string[] =>
    hiding.length === 0 ? [] : commands;
  const routeMap = [`route-map ${name} permit 1`, 'set community no-advertise', 'set weight 65535'];
  return changeFrrConfig(
    node,
    context,
    [
      ...ifHiding(...routeMap, 'exit'),
      ...[...lines.map(negateConfigLine), ...hiding].flatMap(toVtyshCommands),
    ],
    [
      ...[...hiding.map(negateConfigLine), ...lines].flatMap(toVtyshCommands),
      ...ifHiding(`no route-map ${name}`),
    ],
    [prefix, name],
  );
}
