import type { PlannedStep } from '../plan/plan.ts';
import type { RunEvent } from '../record/events.ts';
import type { RunFile } from '../record/run-file.ts';
import type { RunTimes } from './run-times.ts';

/** What a step of a finished run has left in the log, whatever came of it. */
interface Left {
  readonly edges: Set<string>;
  /** by the index of the fault */
  readonly doses: Set<number>;
  readonly acts: Set<number>;
  readonly targets: Set<number>;
  hasActed: boolean;
}

/** Steps that were played and of which something is not in the log that always is: nobody knows what they did. */
export function unrecordedOf(
  run: RunFile,
  events: readonly RunEvent[],
  times: RunTimes,
): readonly string[] {
  const left = leftByStep(events);
  return run.plan.steps.flatMap((step) => {
    const played = times.steps.get(step.id);
    // a run that ended early may have ended in the middle of it
    if (played === undefined || (played.endNs === null && times.reason !== 'completed')) return [];
    return missingOf(step, left.get(step.id) ?? nothing()).map((what) => {
      return `the log does not record ${what} of step '${step.id}'`;
    });
  });
}

function missingOf(step: PlannedStep, left: Left): readonly string[] {
  const missing: string[] = [];
  if (!left.edges.has('start') || !left.edges.has('end')) missing.push('the start or end');
  if (step.act !== undefined) return left.hasActed ? missing : [...missing, 'the result'];
  // `chaos why` has left it out
  if (step.faults.length === 0) return missing;
  if (!left.edges.has('on') || !left.edges.has('off')) missing.push('the active period');
  for (const [index, { target, live }] of step.faults.entries()) {
    if (live !== undefined && !left.targets.has(index)) missing.push('the target');
    const isInNodes = target.endpoints.length > 0 || target.nodes !== undefined;
    if (isInNodes) {
      if (!left.acts.has(index)) missing.push('the effect on the nodes');
    } else if (target.directions.length > 0 && !left.doses.has(index)) {
      missing.push('the effect on the links');
    }
  }
  return [...new Set(missing)];
}

function leftByStep(events: readonly RunEvent[]): ReadonlyMap<string, Left> {
  const steps = new Map<string, Left>();
  for (const event of events) {
    if (!('step' in event)) continue;
    let left = steps.get(event.step);
    if (left === undefined) steps.set(event.step, (left = nothing()));
    if (event.type === 'edge') left.edges.add(event.edge);
    else if (event.type === 'dose') left.doses.add(event.fault);
    else if (event.type === 'node-fault') left.acts.add(event.fault);
    else if (event.type === 'target') left.targets.add(event.fault);
    else if (event.type === 'act') left.hasActed = true;
  }
  return steps;
}

function nothing(): Left {
  return {
    edges: new Set(),
    doses: new Set(),
    acts: new Set(),
    targets: new Set(),
    hasActed: false,
  };
}
