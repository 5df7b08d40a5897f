import { unique } from '../../../base/collections/lists.ts';
import { listDeclaredAddresses } from '../../../model/service/declared-addresses.ts';
import { isBridge } from '../../../model/topology/topology.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { blackHole } from '../../../plugins/fault/black-hole/black-hole.ts';
import type { PlanContext } from '../plan-context.ts';
import { findWrittenTarget } from './resolve-roles.ts';

/** Returns the link directions toward the hosts of a group, if it has several and they are exactly the target's hosts. */
export function findGroupDirections(
  context: PlanContext,
  group: string,
  targetNodes: readonly string[],
): readonly WireDirection[] | undefined {
  const members = context.groups.expand(group);
  const hosts = context.topology.nodes.filter((node) => !isBridge(node)).map(({ name }) => name);
  const node = hosts.filter((name) => members.includes(name));
  if (node.length < 2 || hosts.some((name) => members.includes(name) !== targetNodes.includes(name))) return undefined;
  return findWrittenTarget(context, blackHole, { node, direction: 'in' })?.directions;
}

/**
 * Returns the addresses of a node, group or selector, or of an interface such as `db:eth1`. Returns undefined after
 * reporting a problem.
 * @param targetNodes the nodes whose links get the fault, if `text` is their peer. All their packets have their own address.
 */
export function findNodeAddresses(
  { topology, groups, problems, readBoundFiles }: PlanContext,
  text: string,
  path: YamlPath,
  targetNodes: readonly string[] = [],
): readonly string[] | undefined {
  const [, name = text, device] = /^([^=:]+):(.+)$/u.exec(text) ?? [];
  const names = groups.find(name, problems, path);
  if (names === undefined) return undefined;
  const own = names.find((each) => targetNodes.includes(each));
  if (own !== undefined && (targetNodes.length > 1 || names.length === 1)) {
    problems.add(path, `${own} cannot be its own peer`, {
      hint: "name other nodes. For the traffic within a group, give 'node' and 'peer' the same group, without 'direction'",
    });
    return undefined;
  }
  const members = topology.nodes
    .filter((node) => names.includes(node.name) && node.name !== own)
    .map((node) => {
      const declared = listDeclaredAddresses(node, readBoundFiles?.(node) ?? (() => undefined));
      return { node, addresses: declared.filter((each) => device === undefined || each.interface === device) };
    });
  const addresses = unique(members.flatMap((member) => member.addresses.map(({ address }) => address)));
  // A group such as a site may have switches, which need no address.
  const unknown = members.find(
    (each) => each.addresses.length === 0 && (addresses.length === 0 || !isBridge(each.node)),
  );
  if (unknown === undefined) return addresses;
  problems.add(
    path,
    `the lab's files give ${unknown.node.name}${device === undefined ? '' : `:${device}`} no address`,
    {
      hint: "write the address instead. chaos reads the lab file, 'ip address add' in commands and scripts, and frr.conf",
    },
  );
  return undefined;
}
