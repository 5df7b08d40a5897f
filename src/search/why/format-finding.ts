import { formatCount, formatList, formatNs } from '../../base/text/format.ts';
import { parseFaultName } from '../../plugins/fault/fault-name.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import type { CauseFinding } from './find-causes.ts';
import { countSamples, findWorstSample, type TrialSample, type Trial, type TrialVariant } from './trial.ts';

/** The label for the outcome of a trial run. The keys are the values in the JSON output. */
export const TRIAL_OUTCOME_LABELS: Readonly<Record<TrialSample['outcome'], string>> = {
  fails: 'failed',
  holds: 'passed',
  unknown: 'inconclusive',
};

/** Formats a name such as 'without cut' or 'with only cut (50 s earlier)'. */
export function formatTrialName({ without, earlierMs }: TrialVariant, plan: Plan): string {
  const name = describeSteps(without, plan);
  return earlierMs === undefined ? name : `${name} (${formatNs(earlierMs * NS_PER_MS)} earlier)`;
}

function describeSteps(without: readonly string[], { steps }: Plan): string {
  if (without.length === 0) return 'with every step';
  if (without.length === 1) return `without ${formatList(without)}`;
  const kept = steps.map(({ id }) => id).filter((id) => !without.includes(id));
  if (kept.length === 0) return 'without any step';
  const faults = without.filter((name) => !steps.some(({ id }) => id === name));
  return `with only ${formatList(kept)}${faults.length === 0 ? '' : `, without ${formatList(faults)}`}`;
}

/** Formats a tally such as 'passed in 3 of 3'. */
export function formatTrialTally(trial: Trial): string {
  const { outcome } = findWorstSample(trial);
  return `${TRIAL_OUTCOME_LABELS[outcome]} in ${countSamples(trial, outcome)} of ${trial.samples.length}`;
}

/** Returns one sentence for the answer, and one for each inconclusive trial. */
export function describeFinding(finding: CauseFinding, plan: Plan): readonly string[] {
  const inconclusiveTrials = finding.trials.filter((trial) => countSamples(trial, 'unknown') > 0);
  return [
    describeAnswer(finding, plan),
    ...inconclusiveTrials.map(
      (trial) => `A run ${formatTrialName(trial, plan)} was inconclusive, so it gives no evidence.`,
    ),
  ];
}

function describeAnswer({ answer, causes, trials }: CauseFinding, plan: Plan): string {
  const causeList = formatList(causes.map((cause) => formatCause(cause, plan)));
  const areSeveral = causes.length > 1;
  switch (answer) {
    case 'needed':
      return areSeveral
        ? `The failure is caused by steps ${causeList} together: the check passes if any one of them is removed.`
        : `The failure is caused by step ${causeList}: the check passes without it.`;
    case 'sufficient':
      return `${areSeveral ? `Each of the steps ${causeList}` : `Step ${causeList}`} is enough to cause the failure, but removing a single step does not prevent it. The check passes without any step.`;
    case 'combined':
      return 'The failure is caused by a combination of steps. No single step causes it, and removing a single step does not prevent it.';
    case 'no-fault':
      return 'The check also fails without any step. Either the lab has a problem, or the check expects a state that only a fault causes.';
    case 'luck': {
      const control = trials.find(({ without }) => without.length === 0)!;
      const failed = `${countSamples(control, 'fails')} of ${formatCount(control.samples.length, 'run')}`;
      return `No cause was found: with every step, the check failed in only ${failed}, so the passing runs may be due to chance. Try a higher --tries.`;
    }
    case 'unknown':
      return 'No cause was found.';
    case 'not-repeated':
      return 'The failure could not be reproduced, so chaos cannot search for its cause.';
    default:
      return answer satisfies never;
  }
}

/** Formats a cause such as 'cut (black-hole)' or 'both#1 (kill)'. */
function formatCause(cause: string, { steps }: Plan): string {
  const { step: id, index } = parseFaultName(cause);
  const { faults = [] } = steps.find((step) => step.id === id) ?? {};
  const kinds = faults.filter((_, i) => cause === id || i === index).map(({ kind }) => kind);
  return `${cause} (${kinds.join(', ') || 'action'})`;
}
