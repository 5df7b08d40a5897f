import { faultKinds } from '../fault/registry.ts';
import type { RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';

/** How long a storm, or a flood of control frames too dense to log, still counts as the cause of a delay. */
const LOOKBACK_NS = 2e9;

/** Describes the storm in the lab that kept the machine busy at a given time. Returns undefined if none is known. */
export function findLabStorm(
  run: RunFile,
  events: readonly RunEvent[],
  atNs: number,
): string | undefined {
  const stormSteps = new Set(
    run.plan.steps
      .filter(({ faults }) => faults.some(({ kind }) => faultKinds[kind]?.storms === true))
      .map(({ id }) => id),
  );
  const activeSteps = new Set<string>();
  let floodedLink: string | undefined;
  for (const event of events) {
    if (event.t > atNs) break;
    if (event.type === 'edge' && stormSteps.has(event.step)) {
      if (event.edge === 'on') activeSteps.add(event.step);
      // The storm's frames stay in the queues for a while after it ends.
      if (event.edge === 'end' && event.t < atNs - LOOKBACK_NS) activeSteps.delete(event.step);
    }
    if (event.type === 'frames-left-out' && event.t >= atNs - LOOKBACK_NS) floodedLink = event.link;
  }
  const [step] = activeSteps;
  if (step !== undefined) return `the storm from step '${step}'`;
  return floodedLink === undefined ? undefined : `a storm of control packets on ${floodedLink}`;
}
