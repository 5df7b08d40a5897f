import { countText, listText, percentText } from '../check/words.ts';
import { differenceText, rangeText, seedsText } from './compare-words.ts';
import { totalOf } from './compared-checks.ts';
import { isOrdered, toleratedOf } from './compared-measures.ts';
import type { ComparedCheck, ComparedMeasure } from './comparison.ts';

/** The reason why one check or measure does not pass the gate. */
export interface Objection {
  /** worse: a regression. suspect: it looks worse, or it changed in an unknown direction. imprecise: it only needs more runs */
  readonly kind: 'worse' | 'suspect' | 'imprecise';
  readonly why: string;
}

export function checkObjection(check: ComparedCheck): Objection | undefined {
  const { before, after, judged, difference } = check;
  // Expected failures do not fail the gate.
  if (after.failed === 0) return undefined;
  const failed = `failed in ${String(after.failed)} of ${countText(totalOf(after), 'run')}`;
  if (difference === null) {
    return { kind: 'suspect', why: `${failed}, and the baseline has no result for it` };
  }
  const total = totalOf(before);
  if (before.held === total) {
    return {
      kind: 'worse',
      why: `${failed}, but never in the baseline (${countText(total, 'run')})`,
    };
  }
  const both = `${failed}, and in ${String(total - before.held)} of ${String(total)} in the baseline`;
  const isMoreFrequent = after.held * total < before.held * totalOf(after);
  if (isMoreFrequent && judged === 'moved') return { kind: 'worse', why: both };
  const why = `${both}: too few runs to rule out chance; ${seedsText(check)}`;
  if (isMoreFrequent) return { kind: 'suspect', why };
  return judged === 'too-few' && before.held > 0 ? { kind: 'imprecise', why } : undefined;
}

/** A measure passes only if its confidence interval excludes a regression of this many tolerances. */
const MARGIN_IN_TOLERANCES = 2;

export function measureObjection(
  measure: ComparedMeasure,
  tolerance: number,
): Objection | undefined {
  const { better, before, after, difference, judged } = measure;
  // The comparison lists a measure without values as missing evidence.
  if (better === 'neither' || difference === null) return undefined;
  const unseen = new Set(after.filter((one) => typeof one === 'string' && !before.includes(one)));
  if (unseen.size > 0) {
    const values = listText([...unseen].map((value) => `'${String(value)}'`));
    return { kind: 'suspect', why: `the baseline never had the value ${values}. ${DECLARE_TEXT}` };
  }
  if (judged === 'steady') return undefined;
  const hasDirection = better !== null && isOrdered(measure);
  const harmOf = (change: number): number => {
    if (!hasDirection) return Math.abs(change);
    return better === 'lower' ? change : -change;
  };
  const tolerated = toleratedOf(measure, tolerance);
  const change = `${rangeText(measure)} (${differenceText(measure)})`;
  if (harmOf(difference.difference) > tolerated) {
    if (!hasDirection) {
      const hint = isOrdered(measure) ? DECLARE_DIRECTION : DECLARE_TEXT;
      return {
        kind: 'suspect',
        why: `${change}, and chaos cannot tell whether this is better or worse. ${hint}`,
      };
    }
    if (judged === 'moved') return { kind: 'worse', why: change };
    const why = `${change}: too few runs to rule out chance; ${seedsText(measure)}`;
    return { kind: 'suspect', why };
  }
  const worst = Math.max(harmOf(difference.low), harmOf(difference.high));
  if (judged === 'moved' || worst <= MARGIN_IN_TOLERANCES * tolerated) return undefined;
  const runs = `${String(before.length)} before, ${String(after.length)} now`;
  const margin = percentText(MARGIN_IN_TOLERANCES * tolerance);
  const why = `${change}: too few runs (${runs}) to rule out a regression of ${margin} (twice the tolerance); ${seedsText(measure)}`;
  return { kind: 'imprecise', why };
}

const DECLARE_DIRECTION = "Add 'better: lower', 'higher' or 'neither' to the measure.";
const DECLARE_TEXT = "Add 'better: neither' to the measure if any value is acceptable.";
