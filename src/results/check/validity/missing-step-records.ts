import { unique } from '../../../base/collections/lists.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import type { StepProblem } from '../result.ts';
import type { RunTimes } from '../log/run-times.ts';

/** The log records that were found for one step. A step that ran must have these, regardless of its outcome. */
interface StepRecords {
  readonly boundaries: Set<string>;
  /** This set and the next two hold fault indexes. */
  readonly verifications: Set<number>;
  readonly nodeFaults: Set<number>;
  readonly targets: Set<number>;
  hasActionResult: boolean;
}

/** Reports steps that ran but lack a mandatory log record, so that their effect is unknown. */
export function findMissingStepRecords(
  run: RunFile,
  events: readonly RunEvent[],
  times: RunTimes,
): readonly StepProblem[] {
  // An interrupt can come before the records of any step are written. The result already reports the interrupt.
  if (times.reason === 'interrupted' || times.reason === 'wall-limit') return [];
  const records = groupRecordsByStep(events);
  return run.plan.steps.flatMap((step) => {
    const stepTimes = times.steps.get(step.id);
    if (stepTimes === undefined) return [];
    // A run that ended early may have ended during this step, or before it cleared a kept fault.
    if (times.reason !== 'completed' && (stepTimes.endNs === null || step.keep)) return [];
    return listMissingRecords(step, records.get(step.id) ?? emptyRecords()).map((record) => {
      return {
        type: 'unverified',
        step: step.id,
        text: `the log does not record ${record} of step '${step.id}'`,
        advice: 'Run the scenario again',
      };
    });
  });
}

function listMissingRecords(step: PlannedStep, records: StepRecords): readonly string[] {
  const missing: string[] = [];
  if (!records.boundaries.has('start') || !records.boundaries.has('end')) missing.push('the start or end');
  if (step.act !== undefined) return records.hasActionResult ? missing : [...missing, 'the result'];
  // `chaos why` removed the faults of this step.
  if (step.faults.length === 0) return missing;
  if (!records.boundaries.has('on') || !records.boundaries.has('off')) missing.push('the active period');
  for (const [index, { target, roles }] of step.faults.entries()) {
    if (roles !== undefined && !records.targets.has(index)) missing.push('the target');
    const isInNodes = target.endpoints.length > 0 || target.nodes !== undefined;
    if (isInNodes) {
      if (!records.nodeFaults.has(index)) missing.push('the effect on the nodes');
    } else if (target.directions.length > 0 && !records.verifications.has(index)) {
      missing.push('the effect on the links');
    }
  }
  return unique(missing);
}

function groupRecordsByStep(events: readonly RunEvent[]): ReadonlyMap<string, StepRecords> {
  const steps = new Map<string, StepRecords>();
  for (const event of selectEvents(events, 'edge', 'dose', 'node-fault', 'target', 'act')) {
    const records = steps.getOrInsertComputed(event.step, emptyRecords);
    if (event.type === 'edge') records.boundaries.add(event.edge);
    else if (event.type === 'dose') records.verifications.add(event.fault);
    else if (event.type === 'node-fault') records.nodeFaults.add(event.fault);
    else if (event.type === 'target') records.targets.add(event.fault);
    else records.hasActionResult = true;
  }
  return steps;
}

function emptyRecords(): StepRecords {
  return {
    boundaries: new Set(),
    verifications: new Set(),
    nodeFaults: new Set(),
    targets: new Set(),
    hasActionResult: false,
  };
}
