import { minOf } from '../../../base/collections/lists.ts';
import { getToleratedLimit, type ConfirmedByPrediction, type ValueDifference } from './judge.ts';

/** The case that `testPredictions` examines. */
export interface PredictedCase {
  /** Returns the differences in the samples so far. */
  readonly listDifferences: () => readonly ValueDifference[];
  /**
   * Returns false if it could not add a sample.
   * @param lead set for the first prediction of a case, which is usually right
   */
  readonly takeRound: (lead?: ValueDifference) => Promise<boolean>;
  readonly onConfirmed: (confirmed: ConfirmedByPrediction) => void;
  /** Set if the routes explain the first round's differences. Returns true if a later round has the same routes. */
  readonly checkRoutes?: ((round: number) => Promise<boolean>) | undefined;
  /** Whether to also follow the regressions that only some rounds show. */
  readonly isPatient: boolean;
  readonly tolerance: number;
  /** The number of wrong predictions in all earlier cases of the review. */
  readonly earlierMissCount: Promise<number>;
}

/** A round supports a prediction, refutes it, or does neither. */
type RoundResult = 'hit' | 'miss' | 'neither';

const MIN_PREDICTED_ROUNDS = 3;

/**
 * If both sides exceed a threshold with the probability q, only a given one does so with q(1 - q), which is at most 1/4.
 * If rounds in which neither does are skipped, that chance is at most 1/2. The second way gets half of the significance
 * level of the first.
 */
function computePValue(hitCount: number, roundCount: number): number {
  return hitCount === roundCount ? 4 ** -hitCount : 2 * 2 ** -hitCount;
}

/**
 * One prediction gets the level 1/64, the next two get 1/256, the next four get 1/1024, and so on. With both ways of
 * `computePValue`, these add up to 4.7 %. A confirmed prediction passes its share on to the next one, as in the fallback
 * procedure for multiple tests.
 */
function getSignificanceLevel(missCount: number): number {
  return 4 ** -(MIN_PREDICTED_ROUNDS + Math.floor(Math.log2(missCount + 1)));
}

/**
 * Rules out that the seed explains a difference, as it can through an election or a random fault. It puts a threshold
 * between the worst cases of the two sides, and predicts that only the same side will exceed it again. Only further rounds
 * count as evidence, so the test needs no correction for the number of values from which the difference was chosen. If the
 * routes explain the difference, it first predicts the routes, which is cheaper.
 * @returns the number of wrong predictions
 */
export async function testPredictions(subject: PredictedCase): Promise<number> {
  const { listDifferences, takeRound, onConfirmed, checkRoutes, isPatient, tolerance, earlierMissCount } = subject;
  let missCount = 0;
  /** Confirms the lead together with the differences that at least as many rounds have shown. */
  const predict = async (lead: ValueDifference, tryRound: (round: number) => Promise<RoundResult>): Promise<void> => {
    for (let roundCount = 1, hitCount = 0; ; roundCount += 1) {
      const result = await tryRound(roundCount);
      if (result === 'miss') break;
      hitCount += Number(result === 'hit');
      const pValue = computePValue(hitCount, roundCount);
      if (pValue > getSignificanceLevel(0) || pValue > getSignificanceLevel(missCount + (await earlierMissCount)))
        continue;
      const all = listDifferences().filter(({ change }) => lead.change !== 'better' || change === 'better');
      const shownCount = findAgain(all, lead)!.exceeding.length;
      const effects = all.filter(({ exceeding }) => exceeding.length >= shownCount);
      return onConfirmed(new Map(effects.map(({ of, hasRisen }) => [of.key, { hasRisen, pValue }])));
    }
    missCount += 1;
  };
  const listOpen = (): readonly ValueDifference[] => {
    const all = listDifferences();
    if (all.some(({ change, isConfirmed }) => isConfirmed && change !== 'better')) return [];
    return all.filter(({ change, isSeparated, isUnresolved }) =>
      change === 'better' ? !isPatient && isSeparated && !isUnresolved : isPatient || isSeparated,
    );
  };
  const chooseLead = (): ValueDifference | undefined =>
    listOpen()
      .filter(({ pValue, exceeding }) => pValue === 1 && exceeding.length > 0)
      .sort((a, b) => compareLeads(a, b, tolerance))[0];
  const first = chooseLead();
  if (first && checkRoutes) await predict(first, async (round) => ((await checkRoutes(round)) ? 'hit' : 'miss'));
  const rounds = { canContinue: true };
  while (rounds.canContinue) {
    const lead = chooseLead();
    if (lead === undefined) {
      // More rounds can replace an estimate with a measurement, or give the other side a value.
      if (!isPatient || listOpen().every(({ isUnresolved }) => isUnresolved)) break;
      rounds.canContinue = await takeRound();
      continue;
    }
    const threshold = Math.min((lead.lowWorst + minOf(lead.exceeding)) / 2, Number.MAX_VALUE);
    let aboveCount = lead.exceeding.length;
    await predict(lead, async () => {
      rounds.canContinue = await takeRound(isPatient || missCount > 0 ? undefined : lead);
      const now = findAgain(listDifferences(), lead);
      if (!rounds.canContinue || now === undefined || now.lowWorst > threshold) return 'miss';
      const earlierCount = aboveCount;
      aboveCount = now.exceeding.filter((value) => value > threshold).length;
      if (aboveCount > earlierCount) return 'hit';
      return isPatient ? 'neither' : 'miss';
    });
  }
  return missCount;
}

function findAgain(differences: readonly ValueDifference[], lead: ValueDifference): ValueDifference | undefined {
  return differences.find(({ of, hasRisen }) => of.key === lead.of.key && hasRisen === lead.hasRisen);
}

/** Sorts improvements last, and otherwise by the number of rounds and then by the gap, in multiples of the tolerated change. */
function compareLeads(a: ValueDifference, b: ValueDifference, tolerance: number): number {
  const getWidth = ({ of, lowWorst, exceeding }: ValueDifference): number =>
    Math.min((minOf(exceeding) - lowWorst) / (getToleratedLimit(lowWorst, of, tolerance) - lowWorst), Number.MAX_VALUE);
  return (
    Number(a.change === 'better') - Number(b.change === 'better') ||
    b.exceeding.length - a.exceeding.length ||
    getWidth(b) - getWidth(a)
  );
}
