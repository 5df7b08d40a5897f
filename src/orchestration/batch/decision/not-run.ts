import type { NotRun } from '../../../results/history/history-data.ts';
import { summarizeError } from '../../../base/errors/format-error.ts';
import type { RejectedScenario } from '../planning/rejected-scenario.ts';
import type { MissingOutcome } from './outcomes.ts';

/** Identifies a run without a result, and gives the reason. The JUnit file and the run history both list such runs. */
type NotRunDescription = Required<Omit<NotRun, 'invokedAt'>>;

export const MISSING_RESULT_NOTES: Readonly<Record<MissingOutcome['type'], string>> = {
  rejected: 'did not run',
  lost: 'no result',
  cancelled: 'not started: interrupted',
};

export function describeRejected({ scenario, file, error }: RejectedScenario): NotRunDescription {
  return { scenario, file, variant: [], seed: null, reason: summarizeError(error) };
}

export function describeNotRun({ type, run, error }: MissingOutcome): NotRunDescription {
  const { scenario, file, variant, seed } = run;
  return {
    scenario,
    file,
    variant,
    seed,
    reason: type === 'cancelled' ? MISSING_RESULT_NOTES[type] : summarizeError(error),
  };
}
