import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { getToleratedLimit, toBadness, type ValueDifference } from './judge.ts';
import { getValue, listReviewedValues, type CaseSample } from './sample.ts';

/** The result of repeating the worst sample of a finding without a checkpoint. */
export interface BootCheck {
  /** The kind of finding. In an audit, it is always 'worse'. */
  readonly change: ValueDifference['change'];
  readonly disagreement: string | undefined;
}

/** Describes how a run from boot differs from its twin. Returns undefined if all values agree within the tolerance. */
export function findDisagreement(twin: CaseSample, fromBoot: CaseSample, tolerance: number): string | undefined {
  if (fromBoot.problem !== undefined && twin.problem === undefined) {
    return `a run from boot has no result: ${fromBoot.problem}`;
  }
  const differing = listReviewedValues([twin, fromBoot]).find((of) => {
    const [first, second] = [getValue(twin, of), getValue(fromBoot, of)];
    if (first === null || second === null) return first !== second;
    const values = [toBadness(first, of), toBadness(second, of)];
    return maxOf(values) > getToleratedLimit(minOf(values), of, tolerance);
  });
  return (
    differing &&
    `a run from boot disagrees with the same run from a checkpoint about ${differing.subject}. To review without checkpoints, set CHAOS_CHECKPOINTS=off and use a new directory`
  );
}

/** Returns the reason why a finding must not be reported, or undefined if a run from boot has confirmed it. */
export function explainUnconfirmed(check: BootCheck | undefined, change: BootCheck['change']): string | undefined {
  return check?.change === change ? check.disagreement : 'no run from boot has confirmed this yet';
}
