import { countText, listText } from '../check/words.ts';
import { parseFaultName } from '../fault/fault-name.ts';
import type { Plan } from '../plan/plan.ts';
import type { Finding } from './find-causes.ts';
import { countOf, worstSample, type Sample, type Trial } from './trial.ts';

/** How the outcome of a trial run is shown. The keys are the values in the JSON output. */
export const OUTCOME_TEXTS: Readonly<Record<Sample['outcome'], string>> = {
  fails: 'failed',
  holds: 'passed',
  unknown: 'inconclusive',
};

/** 'without cut', 'with only cut' */
export function trialName(without: readonly string[], { steps }: Plan): string {
  if (without.length === 0) return 'with every step';
  if (without.length === 1) return `without ${listText(without)}`;
  const kept = steps.map(({ id }) => id).filter((id) => !without.includes(id));
  return kept.length === 0 ? 'without any step' : `with only ${listText(kept)}`;
}

/** 'passed in 3 of 3' */
export function tallyText(trial: Trial): string {
  const { outcome } = worstSample(trial);
  return `${OUTCOME_TEXTS[outcome]} in ${countOf(trial, outcome)} of ${trial.samples.length}`;
}

/** The answer, and what it leaves open, a sentence each. */
export function findingSentences(finding: Finding, plan: Plan): readonly string[] {
  const open = finding.trials.filter((trial) => countOf(trial, 'unknown') > 0);
  return [
    answerText(finding, plan),
    ...open.map(
      ({ without }) =>
        `A run ${trialName(without, plan)} was inconclusive, so it gives no evidence.`,
    ),
  ];
}

function answerText({ answer, causes, trials }: Finding, plan: Plan): string {
  const named = listText(causes.map((cause) => causeText(cause, plan)));
  const areSeveral = causes.length > 1;
  switch (answer) {
    case 'needed':
      return areSeveral
        ? `The failure is caused by steps ${named} together: the check passes if any one of them is removed.`
        : `The failure is caused by step ${named}: the check passes without it.`;
    case 'sufficient':
      return `${areSeveral ? `Each of the steps ${named}` : `Step ${named}`} is enough to cause the failure, but removing a single step does not prevent it. The check passes without any step.`;
    case 'combined':
      return 'The failure is caused by a combination of steps. No single step causes it, and removing a single step does not prevent it.';
    case 'no-fault':
      return 'The check also fails without any step. Either the lab has a problem, or the check expects a state that only a fault causes.';
    case 'luck': {
      const control = trials.find(({ without }) => without.length === 0)!;
      const failed = `${countOf(control, 'fails')} of ${countText(control.samples.length, 'run')}`;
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

/** 'cut (black-hole)', 'both#1 (kill)' */
function causeText(cause: string, { steps }: Plan): string {
  const { step: id, index } = parseFaultName(cause);
  const { faults = [] } = steps.find((step) => step.id === id) ?? {};
  const kinds = faults.filter((_, i) => cause === id || i === index).map(({ kind }) => kind);
  return `${cause} (${kinds.join(', ') || 'action'})`;
}
