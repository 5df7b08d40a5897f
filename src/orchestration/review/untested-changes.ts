import { digestEntries, hashEntry, listCopiedEntries, toSourceEntry } from '../batch/source-digest.ts';
import { compareText, unique } from '../../base/collections/lists.ts';
import { getOrCreate } from '../../base/collections/maps.ts';
import { builtInImageVersion } from '../../lab/image/known-images.ts';
import { resolveBuiltInImage } from '../../lab/image/resolve.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import type { LabElement } from '../../search/review/lab/match-labs.ts';
import { abbreviate } from '../../search/review/report/list-changes.ts';
import { listSides, mapSides, type PerSide } from '../../search/review/sides.ts';
import { isAtOrBelow } from '../../model/service/disks.ts';

interface DigestedNode extends TopologyNode {
  readonly files: readonly { readonly target: string; readonly digest: string }[];
  /** Identifies the lab's setup scripts and their input files, with which they can configure any node. */
  readonly scripts: readonly string[];
}

type NodePair = readonly [before: DigestedNode, after: DigestedNode];

/** The built-in images that serve requests. The derived traffic of a review does not exercise them. */
const APPLICATION_IMAGES: readonly string[] = ['etcd', 'haproxy', 'mariadb', 'nginx', 'postgres', 'redis'];
/** The added packages whose effect shows in the derived traffic. */
const NETWORK_PACKAGE = /^(?:bird|frr|iptables|keepalived|nftables)/u;

/** Describes the changes between two labs that a review does not test, so that it must not pass them. */
export type ListUntestedChanges = (nodes: readonly Pick<LabElement, 'names'>[]) => readonly string[];

/** Reads the mounted files now. Which node corresponds to which is known only after both labs have run. */
export function prepareUntestedChanges(topologies: PerSide<Topology>, hasScenarios: boolean): ListUntestedChanges {
  if (topologies.old === undefined) return () => [];
  const digests = new Map<string, string>();
  const withDigests = (node: TopologyNode, scripts: readonly string[]): DigestedNode => ({
    ...node,
    scripts,
    files: (hasScenarios ? [] : node.binds)
      .map(({ source, target }) => ({ target, digest: getOrCreate(digests, source, () => digestSource(source)) }))
      .sort((a, b) => compareText(a.target, b.target)),
  });
  const sharedPaths = listSides(topologies).flatMap(([, { setup }]) => setup?.sharedPaths ?? []);
  const labs = mapSides(topologies, ({ nodes, setup }) => {
    const scripts = (hasScenarios ? [] : (setup?.node.binds ?? []))
      .filter(({ target }) => !sharedPaths.some((path) => isAtOrBelow(target, path)))
      .map(({ source, target }) => `${target} ${digestSource(source)}`);
    return new Map(nodes.map((node) => [node.name, withDigests(node, scripts)]));
  });
  const describe = (pairs: readonly NodePair[]): readonly string[] => [
    ...unique(pairs.flatMap(describeReplacedImage)),
    ...(hasScenarios ? [] : describeApplications(pairs)),
  ];
  return (nodes) => {
    const matched = nodes.map(({ names }) => mapSides(names, (name, side) => labs[side]?.get(name)));
    const removed = matched.flatMap(({ old: before, new: after }) => (after === undefined ? (before ?? []) : []));
    const pairs = matched.flatMap(({ old: before, new: after }): readonly NodePair[] => {
      if (after === undefined) return [];
      if (before !== undefined) return [[before, after]];
      // An added node may be any removed node with another name, address and cabling.
      const candidates = removed.map((each): NodePair => [each, after]);
      const similar = candidates.filter(([each]) => each.mappedImage === after.mappedImage);
      if (similar.some((pair) => describe([pair]).length === 0)) return [];
      return similar.length > 0 ? similar : candidates;
    });
    return describe(pairs);
  };
}

/** A public image that was not pulled is replaced with the closest built-in image, which can be the same for two tags. */
function describeReplacedImage([before, after]: NodePair): string | readonly string[] {
  const builtIn = getBuiltInImage(after);
  if (before.image === after.image || builtIn === undefined || builtIn !== getBuiltInImage(before)) return [];
  return `The change from ${before.image} to ${after.image} was not tested, because the built-in image ${builtIn} replaces both. To run public images, use chaos images pull.`;
}

function getBuiltInImage(node: TopologyNode): string | undefined {
  const image = resolveBuiltInImage(node, builtInImageVersion);
  return image && `${image.name}@${image.release}`;
}

function describeApplications(pairs: readonly NodePair[]): readonly string[] {
  const changes = pairs.flatMap((pair) => listChangedApplications(pair).map((name) => ({ name, node: pair[1].name })));
  const verb = pairs.some(haveOtherScripts) ? 'may have changed' : 'changed';
  return [...Map.groupBy(changes, ({ name }) => name)].map(
    ([name, list]) =>
      `The setup of ${name} ${verb} on ${abbreviate(unique(list.map(({ node }) => node)))}, but the review sent no requests to it. Add a scenario that does with --scenario.`,
  );
}

function haveOtherScripts([before, after]: NodePair): boolean {
  return before.scripts.join() !== after.scripts.join();
}

function listChangedApplications(pair: NodePair): readonly string[] {
  const differs = (read: (node: DigestedNode) => unknown): boolean =>
    haveOtherScripts(pair) || JSON.stringify(read(pair[0])) !== JSON.stringify(read(pair[1]));
  const images = unique(pair.map(({ mappedImage }) => mappedImage)).filter(
    (name) =>
      APPLICATION_IMAGES.includes(name) &&
      differs(({ image, env, settings, files }) => [image, Object.entries(env).sort(), settings?.command, files]),
  );
  // The package nginx-light, for example, has its configuration in /etc/nginx.
  const packages = unique(pair.flatMap((node) => node.packages ?? []).map((name) => name.replace(/-.*/u, ''))).filter(
    (name) =>
      !NETWORK_PACKAGE.test(name) && differs(({ files }) => files.filter(({ target }) => target.includes(name))),
  );
  return unique([...images, ...packages]);
}

/** File modes are ignored, because git does not store all their bits. */
function digestSource(source: string): string {
  const entries = exists(source) ? listCopiedEntries(source) : [];
  return digestEntries(entries.map((entry) => ({ ...toSourceEntry(entry, hashEntry), mode: 0 })));
}
