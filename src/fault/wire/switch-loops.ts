import { isBridge, type Topology, type TopologyLink } from '../../lab/topology.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { formatQuantity } from '../../scenario/units.ts';

/** Faster links of a loop keep the machine busy for ever: in the warp clock time stands still as long as it is. */
const MAX_LOOP_BIT_PER_SEC = 10e6;

/** Links that frames could go round on, if spanning tree failed: those of a ring of switches. */
export function findRingLinks(topology: Topology): readonly TopologyLink[] {
  const switches = new Set(topology.nodes.filter(isBridge).map(({ name }) => name));
  const switchLinks = topology.links.filter(
    ({ a, b }) => switches.has(a.node) && switches.has(b.node),
  );
  return switchLinks.filter((link) => {
    const reached = new Set([link.a.node]);
    const stack = [link.a.node];
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      for (const other of switchLinks) {
        if (other === link) continue;
        const peer =
          other.a.node === node ? other.b.node : other.b.node === node ? other.a.node : node;
        if (reached.has(peer)) continue;
        reached.add(peer);
        stack.push(peer);
      }
    }
    return reached.has(link.b.node);
  });
}

/** Why frames must not be let go round on these links, or undefined. */
export function validateLoopRates(links: readonly TopologyLink[]): ParamRejection | undefined {
  const fast = links.find(({ rateBitPerSec }) => rateBitPerSec > MAX_LOOP_BIT_PER_SEC);
  if (fast === undefined) return undefined;
  const maxRate = formatQuantity({ dimension: 'bit-rate', value: MAX_LOOP_BIT_PER_SEC });
  const actualRate = formatQuantity({ dimension: 'bit-rate', value: fast.rateBitPerSec });
  return {
    message: `frames may loop on link ${fast.id}, and its rate of ${actualRate} is too high for that; set a rate of at most ${maxRate} in the lab file (vars: {chaos: {rate: 2mbit}})`,
  };
}
