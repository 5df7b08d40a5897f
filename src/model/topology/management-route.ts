import type { TopologyNode } from './topology.ts';

/** Removes the route without a gateway that stands in for the management network's default route (loose-end.ts). */
export const REMOVE_MANAGEMENT_ROUTE: readonly string[] = ['ip', 'route', 'flush', 'type', 'throw'];

const REMOVAL =
  /\bip (?:-4 )?r\w* del\w* default (?:via 172\.20\.20\.1(?: dev eth0)?|(?:via \S+ )?dev eth0)(?![\w.])/gu;

/** Makes a command that removes Docker's default route succeed, so that the commands after `&&` run too. */
export function adaptRouteRemoval(argv: readonly string[], { management }: TopologyNode): readonly string[] {
  if (management === undefined) return argv;
  if (argv.join(' ').replace(REMOVAL, '') === '') return REMOVE_MANAGEMENT_ROUTE;
  return argv.map((word) => word.replaceAll(REMOVAL, REMOVE_MANAGEMENT_ROUTE.join(' ')));
}
