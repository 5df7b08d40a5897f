import { countText, listText } from '../check/words.ts';
import { parseFaultName } from '../fault/fault-name.ts';
import type { Plan } from '../plan/plan.ts';
import type { Finding } from './find-causes.ts';
import { countOf, worstSample, type Trial } from './trial.ts';

/** 'without cut', 'with cut alone' */
export function trialName(without: readonly string[], { steps }: Plan): string {
  if (without.length === 0) return 'with every step';
  if (without.length === 1) return `without ${listText(without)}`;
  const kept = steps.map(({ id }) => id).filter((id) => !without.includes(id));
  return kept.length === 0 ? 'without any step' : `with ${listText(kept)} alone`;
}

/** 'holds in 3 of 3' */
export function tallyText(trial: Trial): string {
  const { outcome } = worstSample(trial);
  return `${outcome} in ${countOf(trial, outcome)} of ${trial.samples.length}`;
}

/** The answer, and what it leaves open, a sentence each. */
export function findingSentences(finding: Finding, plan: Plan): readonly string[] {
  const open = finding.trials.filter((trial) => countOf(trial, 'unknown') > 0);
  return [
    answerText(finding, plan),
    ...open.map(
      ({ without }) => `A run ${trialName(without, plan)} was inconclusive, and proves nothing.`,
    ),
  ];
}

function answerText({ answer, causes, trials }: Finding, plan: Plan): string {
  const named = listText(causes.map((cause) => causeText(cause, plan)));
  const areSeveral = causes.length > 1;
  switch (answer) {
    case 'needed':
      return areSeveral
        ? `The failure takes ${named} together: without any one of them it is gone.`
        : `Without ${named} the failure is gone.`;
    case 'sufficient':
      return `No single step is needed: the check fails with ${areSeveral ? 'each of ' : ''}${named} alone, and holds without any step.`;
    case 'combined':
      return 'The failure takes several steps, and no particular one: it stays whichever is left out, and none alone brought it about.';
    case 'no-fault':
      return 'The check fails without any step too: look at the lab, or at whether the check expects what only a fault brings about.';
    case 'luck': {
      const control = trials.find(({ without }) => without.length === 0)!;
      const failed = `${countOf(control, 'fails')} of ${countText(control.samples.length, 'run')}`;
      return `Nothing is proven: with every step the check failed in only ${failed}, so where it held that may be luck. More --tries may tell.`;
    }
    case 'unknown':
      return 'No cause is proven.';
    case 'not-repeated':
      return 'The failure did not repeat, so leaving something out would prove nothing.';
    default:
      return answer satisfies never;
  }
}

/** 'cut (black-hole)', 'both#1 (kill)' */
function causeText(cause: string, { steps }: Plan): string {
  const { step: id, index } = parseFaultName(cause);
  const { faults = [] } = steps.find((step) => step.id === id) ?? {};
  const kinds = faults.filter((_, i) => cause === id || i === index).map(({ kind }) => kind);
  return `${cause} (${kinds.join(', ') || 'act'})`;
}
