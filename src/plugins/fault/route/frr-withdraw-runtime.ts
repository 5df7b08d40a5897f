import { getIpFamily } from '../../../base/net/ip-address.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { NodeFaultContext } from '../inject.ts';
import { changeFrrConfig, toVtyshCommands, negateConfigLine, type FrrConfigLine } from '../node/frr-config-runtime.ts';

/**
 * Makes FRR withdraw a prefix until the fault ends. It removes `lines`, which originate the prefix, from the running
 * configuration. `redistributing` lists the `router bgp` blocks that redistribute the prefix.
 * Changing a `redistribute` statement would flap all of its prefixes. Instead, a `network` statement adds a better path
 * with the NO_ADVERTISE community (RFC 1997), so bgpd withdraws only this prefix from every neighbor.
 */
export function withdrawFromFrr(
  node: StartedNode,
  prefix: string,
  { lines, redistributing }: { lines: readonly FrrConfigLine[]; redistributing: readonly string[] },
  context: NodeFaultContext,
): Promise<string> {
  const routeMapName = `chaos-withdraw-${prefix.replaceAll(/[:/]/gu, '_')}`;
  const suppressLines = redistributing.map((router): FrrConfigLine => ({
    parentBlocks: [router, `address-family ${getIpFamily(prefix)} unicast`],
    text: `network ${prefix} route-map ${routeMapName}`,
  }));
  const ifSuppressing = (...commands: readonly string[]): readonly string[] =>
    suppressLines.length === 0 ? [] : commands;
  const routeMap = [`route-map ${routeMapName} permit 1`, 'set community no-advertise', 'set weight 65535'];
  return changeFrrConfig(
    node,
    context,
    [
      ...ifSuppressing(...routeMap, 'exit'),
      ...[...lines.map(negateConfigLine), ...suppressLines].flatMap(toVtyshCommands),
    ],
    [
      ...[...suppressLines.map(negateConfigLine), ...lines].flatMap(toVtyshCommands),
      ...ifSuppressing(`no route-map ${routeMapName}`),
    ],
    [prefix, routeMapName],
  );
}
