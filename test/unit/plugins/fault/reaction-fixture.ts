import { ReactionMonitor } from '../../../../src/experiment/engine/timeline/reaction-monitor.ts';
import type { ReactionCounts } from '../../../../src/plugins/fault/reaction.ts';
import type { StartedLab } from '../../../../src/lab/drivers/lab.ts';
import type { Topology } from '../../../../src/model/topology/topology.ts';
import type { PlannedStep } from '../../../../src/experiment/plan/plan.ts';
import type { WireDirection } from '../../../../src/model/desired-state/desired-effect.ts';
import type { NeighborMessage } from '../../../../src/base/net/neighbor-message.ts';
import { lab, S } from '../observe/two-site-lab.ts';

/**
 * Sets up a reaction monitor for a fault that is active from 10 s to 16 s. Returns the monitor, and a function that
 * measures whether the nodes reacted to the fault's frames.
 */
export async function createReactionFixture(
  kind: string,
  params: unknown,
  direction: WireDirection = { link: 'fw-b~sw-b', direction: 'a>b' },
  topology: Topology = lab,
): Promise<{ monitor: ReactionMonitor; measure: (toS?: number) => ReactionCounts | null }> {
  const fault = { kind, params, target: { directions: [direction], endpoints: [] } };
  const steps = [{ id: 'step', faults: [fault] }] as unknown as readonly PlannedStep[];
  const monitor = new ReactionMonitor();
  await monitor.prepare({ steps, topology });
  const measure = (toS = 16): ReactionCounts | null =>
    monitor.measure('step', direction, { fromNs: 10 * S, toNs: toS * S });
  return { monitor, measure };
}

/** Returns a fake lab whose nodes report each of these neighbor updates once. */
export function createNeighborLab(updates: Readonly<Record<string, NeighborMessage[]>>): StartedLab {
  const node = (name: string): unknown => ({
    inNet: () => ({
      read: () => ({ updates: updates[name]?.splice(0) ?? [], isComplete: true }),
    }),
  });
  return { topology: lab, node } as unknown as StartedLab;
}
