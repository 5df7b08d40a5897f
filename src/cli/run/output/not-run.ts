import { formatAssignments } from '../../../runner/read/planned-runs.ts';
import { firstErrorLine, type RejectedScenario } from '../batch/rejected-scenario.ts';
import type { PlannedRunOutcome } from '../batch/run-queue.ts';
import type { NotRun } from '../../../history/history-data.ts';

/** Identifies a run without a result, and gives the reason. The JUnit file and the run history both list such runs. */
type NotRunDescription = Required<Omit<NotRun, 'invokedAt'>>;

export function describeRejected({ scenario, file, errorOutput }: RejectedScenario): NotRunDescription {
  return { scenario, file, variant: [], seed: null, reason: firstErrorLine(errorOutput) };
}

export function describeNotRun({ plannedRun, note, errorOutput = '' }: PlannedRunOutcome): NotRunDescription {
  const { name: scenario, file, seed } = plannedRun.inputs.plan;
  const reason = errorOutput === '' ? note : firstErrorLine(errorOutput);
  return { scenario, file, variant: formatAssignments(plannedRun.set), seed, reason };
}
