import { unique } from '../../../base/collections/lists.ts';
import { endpointName } from '../../../model/topology/topology.ts';
import { toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { Side } from '../sides.ts';
import type { LabElement, LabMatch } from './match-labs.ts';
import type { LabSurvey } from './survey.ts';

/** A prefix that a node routes differently on the two sides, without any failure. */
export interface RouteDifference {
  readonly node: LabElement;
  readonly prefix: string;
  /** The links, or other interfaces and actions, that each side uses. Empty if that side has no such route. */
  readonly old: readonly string[];
  readonly new: readonly string[];
}

/** Compares the main routing tables. It leaves out the networks that only one side has. */
export function listRouteDifferences(
  surveys: Readonly<Record<Side, LabSurvey>>,
  match: LabMatch,
): readonly RouteDifference[] {
  const networks = { old: listNetworks(surveys.old), new: listNetworks(surveys.new) };
  const linksByEnd = { old: indexLinks(surveys.old, match, 'old'), new: indexLinks(surveys.new, match, 'new') };
  return match.nodes.flatMap((node) => {
    const { old: oldName, new: newName } = node.names;
    if (oldName === undefined || newName === undefined) return [];
    const tables = { old: surveys.old.routes.get(oldName), new: surveys.new.routes.get(newName) };
    const listExits = (side: Side, prefix: string): readonly string[] =>
      unique(
        (tables[side]?.get(prefix) ?? []).map((hop) => {
          const [device = ''] = hop.split(' ');
          return linksByEnd[side].get(`${node.names[side]}:${device}`) ?? hop;
        }),
      ).sort();
    return unique([...(tables.old?.keys() ?? []), ...(tables.new?.keys() ?? [])])
      .filter((prefix) => networks.old.has(prefix) === networks.new.has(prefix))
      .map((prefix) => ({ node, prefix, old: listExits('old', prefix), new: listExits('new', prefix) }))
      .filter((route) => route.old.join() !== route.new.join());
  });
}

function listNetworks({ addresses }: LabSurvey): ReadonlySet<string> {
  return new Set([...addresses.values()].flat().map(({ address }) => toNetworkPrefix(address)));
}

function indexLinks({ topology }: LabSurvey, { links }: LabMatch, side: Side): ReadonlyMap<string, string> {
  const names = new Map(links.map((link) => [link.names[side], link.name]));
  return new Map(
    topology.links.flatMap(({ id, a, b }) => [a, b].map((end) => [endpointName(end), names.get(id) ?? id])),
  );
}
