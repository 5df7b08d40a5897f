import { getToleratedLimit, MAX_ROUNDS, type ConfirmedByPrediction, type ValueDifference } from './judge.ts';

/** The case that `testPredictions` examines. */
export interface PredictedCase {
  /** Returns the differences in the samples so far. */
  readonly listDifferences: () => readonly ValueDifference[];
  /** Returns false if it could not add a sample. */
  readonly takeRound: () => Promise<boolean>;
  /** Set if the routes explain the first round's differences. Returns true if a later round has the same routes. */
  readonly checkRoutes?: ((round: number) => Promise<boolean>) | undefined;
  readonly tolerance: number;
  /** The number of wrong predictions in all earlier cases of the review. */
  readonly earlierMissCount: Promise<number>;
}

export interface PredictionResult {
  readonly confirmed: ConfirmedByPrediction | undefined;
  readonly missCount: number;
}

type SeparatedDifference = ValueDifference & Required<Pick<ValueDifference, 'gap'>>;

/** If both sides exceed a threshold with the probability q, only a given one does so with q(1 - q), which is at most 1/4. */
const CHANCE_PER_ROUND = 1 / 4;
const MIN_PREDICTED_ROUNDS = 3;

/**
 * Returns the number of rounds for which a prediction must be right. One prediction gets 3 rounds, the next two get 4,
 * the next four get 5, and so on, so their chances add up to 1/32. A confirmed prediction passes its share on to the next
 * one, as in the fallback procedure for multiple tests.
 */
function countPredictedRounds(missCount: number): number {
  return MIN_PREDICTED_ROUNDS + Math.floor(Math.log2(missCount + 1));
}

/**
 * Confirms a difference that every round shows. It puts a threshold between the samples of the two sides, and predicts
 * that further rounds will stay on their sides of it. Only those rounds count as evidence, so the test needs no
 * correction for the number of values from which the difference was chosen. If the routes explain the difference, it
 * first predicts the routes, which is cheaper.
 */
export async function testPredictions(subject: PredictedCase): Promise<PredictionResult> {
  const { listDifferences, takeRound, checkRoutes, tolerance, earlierMissCount } = subject;
  const listSeparated = (): readonly SeparatedDifference[] =>
    listDifferences().filter((each): each is SeparatedDifference => each.gap !== undefined);
  let missCount = 0;
  /** Returns the p-value, or undefined if the prediction is wrong. */
  const predict = async (isRightIn: (count: number) => Promise<boolean>): Promise<number | undefined> => {
    for (let count = 1; await isRightIn(count); count += 1) {
      if (count < MIN_PREDICTED_ROUNDS || count < countPredictedRounds(missCount + (await earlierMissCount))) continue;
      return CHANCE_PER_ROUND ** count;
    }
    missCount += 1;
    return undefined;
  };
  const confirm = (effects: readonly SeparatedDifference[], pValue: number): PredictionResult => ({
    confirmed: { risesByKey: new Map(effects.map(({ of, hasRisen }) => [of.key, hasRisen])), pValue },
    missCount,
  });
  const routesPValue = checkRoutes && (await predict(checkRoutes));
  if (routesPValue !== undefined) return confirm(listSeparated(), routesPValue);
  const rounds = { count: 0, canContinue: true };
  while (rounds.canContinue && rounds.count < MAX_ROUNDS / 2) {
    const [lead] = listSeparated().toSorted((a, b) => compareLeads(a, b, tolerance));
    if (lead === undefined) break;
    const threshold = Math.min((lead.gap[0] + lead.gap[1]) / 2, Number.MAX_VALUE);
    const isRight = ({ of, hasRisen, gap: [low, high] }: SeparatedDifference): boolean =>
      of.key === lead.of.key && hasRisen === lead.hasRisen && low <= threshold && threshold < high;
    const pValue = await predict(async () => {
      rounds.canContinue = await takeRound();
      rounds.count += 1;
      return rounds.canContinue && listSeparated().some(isRight);
    });
    if (pValue === undefined) continue;
    // The sides differ in this case. Its other differences are reported too if every round has shown them.
    const effects = listSeparated().filter(({ change }) => lead.change !== 'better' || change === 'better');
    return confirm(effects, pValue);
  }
  return { confirmed: undefined, missCount };
}

/** Sorts improvements last, and otherwise the widest gap first, in multiples of the tolerated change. */
function compareLeads(a: SeparatedDifference, b: SeparatedDifference, tolerance: number): number {
  const getWidth = ({ of, gap: [low, high] }: SeparatedDifference): number =>
    Math.min((high - low) / (getToleratedLimit(low, of, tolerance) - low), Number.MAX_VALUE);
  return Number(a.change === 'better') - Number(b.change === 'better') || getWidth(b) - getWidth(a);
}
