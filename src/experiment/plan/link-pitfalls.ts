import { buildUnionFind } from '../../base/collections/union-find.ts';
import type { LinkProperties, Topology, TopologyLink } from '../../model/topology/topology.ts';
import { getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { formatDuration, formatRatio } from '../../input/scenario/quantity-format.ts';
import type { ScenarioPitfall } from './pitfalls.ts';
import type { Plan, PlannedProbe } from './plan.ts';

/** These probes do not repeat a lost packet. */
const DATAGRAM_PROBES: readonly string[] = ['icmp', 'udp', 'matrix'];
const ONE_WAY_PROBES: readonly string[] = ['udp', 'matrix', 'path'];

/** Finds the probes that the permanent delay or loss of a link makes fail without any fault. */
export function findLinkPitfalls({ probes, ready, topology }: Plan): readonly ScenarioPitfall[] {
  const readySignals = new Set(ready.that.flatMap(({ expression }) => getSignalPaths(expression)));
  const pitfalls: ScenarioPitfall[] = [];
  for (const probe of probes) {
    const { id, kind, ok } = probe;
    const crossings = ONE_WAY_PROBES.includes(kind) ? 1 : 2;
    const { timeout = Infinity } = probe.params as { readonly timeout?: number };
    const slow = findUnavoidableLink(probe, topology, ({ delayNs = 0 }) => crossings * delayNs >= timeout);
    if (slow !== undefined) {
      pitfalls.push({
        position: slow.position,
        message: `the delay of link ${slow.id} is too long for the timeout of probe '${id}' (${formatDuration(timeout)})`,
        hint: "give the probe a longer 'timeout'",
      });
    }
    const signal = [`${id}.answered`, `${id}.ok`].find((path) => readySignals.has(path));
    if (signal === undefined || !DATAGRAM_PROBES.includes(kind)) continue;
    const allowedRatio = signal === `${id}.ok` && ok.windowNs > 0 ? ok.lossBelow : 0;
    const lossy = findUnavoidableLink(probe, topology, ({ lossRatio = 0 }) => crossings * lossRatio > allowedRatio);
    if (lossy === undefined) continue;
    pitfalls.push({
      position: lossy.position,
      message: `link ${lossy.id} loses ${formatRatio(lossy.properties?.lossRatio ?? 0)} of the packets in each direction, so probe '${id}' loses more than ${signal} in 'ready' allows`,
      hint: `${signal === `${id}.ok` ? '' : `use ${id}.ok, and `}give the probe a limit well above its loss, as in ok: {loss: '< 20%', over: 1s}`,
    });
  }
  return pitfalls;
}

/** Returns a link with such properties if the probe cannot reach its destination without one. */
function findUnavoidableLink(
  { params }: PlannedProbe,
  { nodes, links }: Topology,
  isHarmful: (properties: LinkProperties) => boolean,
): TopologyLink | undefined {
  const harmful = new Set(links.filter(({ properties }) => properties !== undefined && isHarmful(properties)));
  if (harmful.size === 0) return undefined;
  const { from = [], to = from } = params as Partial<Record<'from' | 'to', string | readonly string[]>>;
  const findNode = (target: string): string | readonly string[] =>
    nodes.find(
      ({ name, exec, addresses = [] }) =>
        name === target ||
        [...exec.flat(), ...addresses.map(({ address }) => address)].some((word) => word.startsWith(`${target}/`)),
    )?.name ?? [];
  const findPart = buildUnionFind(links.filter((link) => !harmful.has(link)).map(({ a, b }) => [a.node, b.node]));
  const parts = new Set([from, to].flat().flatMap(findNode).map(findPart));
  if (parts.size < 2) return undefined;
  const leavesPart = ({ a, b }: TopologyLink): boolean =>
    findPart(a.node) !== findPart(b.node) && [a, b].some(({ node }) => parts.has(findPart(node)));
  const candidates = [...harmful].filter(leavesPart);
  return candidates.find(({ a, b }) => [a, b].every(({ node }) => parts.has(findPart(node)))) ?? candidates[0];
}
