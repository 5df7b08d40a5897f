import { formatFaultName } from '../../plugins/fault/fault-name.ts';
import type { PlannedStep } from '../../experiment/plan/plan.ts';
import {
  countSamples,
  findWorstSample,
  isFailureRateSignificant,
  type TrialSample,
  type Trial,
  type TrialVariant,
} from './trial.ts';

/** The result of `chaos why`. A trial is a set of runs of the timeline with some steps removed. */
export interface CauseFinding {
  /**
   * One of:
   * - needed: removing any one of `causes` removes the failure.
   * - sufficient: no step is needed, and each of `causes` alone produces the failure.
   * - combined: the failure needs several steps, but no particular one.
   * - no-fault: the check also fails without any step.
   * - luck: the failure is intermittent even with nothing removed.
   * - unknown: the deciding runs were inconclusive.
   * - not-repeated: the run did not fail again.
   */
  readonly answer: 'needed' | 'sufficient' | 'combined' | 'no-fault' | 'luck' | 'unknown' | 'not-repeated';
  readonly causes: readonly string[];
  readonly trials: readonly Trial[];
}

/** Runs a variant of the timeline once. Try 0 uses the seed of the original run. */
export type RunTrial = (variant: TrialVariant, tryIndex: number) => Promise<TrialSample>;

type CandidateStep = Pick<PlannedStep, 'id' | 'faults'>;
type OpenTrial = Trial & { readonly samples: TrialSample[] };
type CauseConclusion = Omit<CauseFinding, 'trials'>;

/**
 * Finds the steps that cause a check to fail. It removes one step at a time, and then one fault at a time from the
 * steps that are needed. Removing a step also changes the random outcomes after it. A failure therefore counts as gone
 * only if it is absent in all `tries` runs, and occurs often enough in the same number of control runs (with nothing
 * removed).
 * @param late a short timeline without the early steps, which is searched first
 */
export async function findCauses(
  steps: readonly CandidateStep[],
  tries: number,
  run: RunTrial,
  late?: Required<TrialVariant>,
): Promise<CauseFinding> {
  const full = new TrialRunner(tries, run, { without: [] });
  const short = late && new TrialRunner(tries, run, { without: late.without, earlierMs: late.earlierMs });
  const lateSteps = steps.filter(({ id }) => late?.without.includes(id) === false);
  const conclusion = (short && (await searchLateSteps(lateSteps, short, full))) ?? (await searchForCauses(steps, full));
  return { ...conclusion, trials: [...(short?.all ?? []), ...full.all] };
}

/** A cause in the short timeline counts only if the full timeline, with its original seed, also passes without it. */
async function searchLateSteps(
  steps: readonly CandidateStep[],
  short: TrialRunner,
  full: TrialRunner,
): Promise<CauseConclusion | undefined> {
  if ((await short.runOnce([])) !== 'fails') return undefined;
  const conclusion = await searchForCauses(steps, short);
  if (conclusion.answer !== 'needed') return undefined;
  const outcomes = await Promise.all(conclusion.causes.map((cause) => full.runOnce([cause])));
  return outcomes.every((outcome) => outcome === 'holds') ? conclusion : undefined;
}

async function searchForCauses(steps: readonly CandidateStep[], trials: TrialRunner): Promise<CauseConclusion> {
  const ids = steps.map(({ id }) => id);
  if (ids.length === 0) return { answer: 'no-fault', causes: [] };
  const outcomes = await trials.runWithoutEach(ids.map((id) => [id]));
  const needed = steps.filter((_, index) => outcomes[index] === 'holds');
  if (needed.length === 0) {
    const [withoutAll] = await trials.runWithoutEach([ids]);
    if (withoutAll !== 'holds') return { answer: withoutAll === 'fails' ? 'no-fault' : 'unknown', causes: [] };
  }
  const control = await trials.runControl();
  if (control !== 'fails') return { answer: control, causes: [] };
  return needed.length > 0 ? narrowToFaults(needed, trials) : tryEachStepAlone(ids, trials);
}

async function narrowToFaults(needed: readonly CandidateStep[], trials: TrialRunner): Promise<CauseConclusion> {
  const listFaults = (step: CandidateStep): string[] => step.faults.map((_, index) => formatFaultName(step, index));
  const names = needed.flatMap(listFaults);
  const outcomes = await trials.runWithoutEach(names.map((name) => [name]));
  const causes = needed.flatMap((step) => {
    const faults = listFaults(step).filter((name) => outcomes[names.indexOf(name)] === 'holds');
    return faults.length > 0 ? faults : [step.id];
  });
  return { answer: 'needed', causes };
}

async function tryEachStepAlone(ids: readonly string[], trials: TrialRunner): Promise<CauseConclusion> {
  // A step with an inconclusive trial may still be needed.
  if (trials.hasUnknown()) return { answer: 'unknown', causes: [] };
  const outcomes = await trials.runWithoutEach(ids.map((id) => ids.filter((other) => other !== id)));
  const causes = ids.filter((_, index) => outcomes[index] === 'fails');
  if (causes.length > 0) return { answer: 'sufficient', causes };
  return { answer: trials.hasUnknown() ? 'unknown' : 'combined', causes };
}

/**
 * Runs and caches trials. It asks for many runs at once, but decides only when all of them have ended. The runs and their
 * order therefore do not depend on the number of cores.
 */
class TrialRunner {
  readonly #maxTries: number;
  readonly #run: RunTrial;
  readonly #base: TrialVariant;
  readonly #cache = new Map<string, OpenTrial>();

  /** @param base the changes that all trials have in common */
  constructor(tries: number, run: RunTrial, base: TrialVariant) {
    this.#maxTries = tries;
    this.#run = run;
    this.#base = base;
  }

  get all(): readonly Trial[] {
    return [...this.#cache.values()];
  }

  hasUnknown(): boolean {
    return [...this.#cache].some(([removed, trial]) => removed !== '' && countSamples(trial, 'unknown') > 0);
  }

  async runOnce(without: readonly string[]): Promise<TrialSample['outcome']> {
    const trial = this.#getTrial(without);
    await this.#extend(trial, 1);
    return findWorstSample(trial).outcome;
  }

  /**
   * Runs one trial for each list of steps. Its outcome is 'holds' (passed) if the check passes in every try. A single
   * failure shows that the check can fail without these steps, so the trials get 1 try, then 2 more, then 4 more.
   */
  async runWithoutEach(lists: readonly (readonly string[])[]): Promise<readonly TrialSample['outcome'][]> {
    const trials = lists.map((without) => this.#getTrial(without));
    for (let tries = 1; tries < 2 * this.#maxTries; tries = 2 * tries + 1) {
      const open = trials.filter(({ samples }) => samples.every(({ outcome }) => outcome === 'holds'));
      await Promise.all(open.map((trial) => this.#extend(trial, Math.min(tries, this.#maxTries))));
    }
    return trials.map((trial) => findWorstSample(trial).outcome);
  }

  /** Returns 'fails' if the unchanged timeline fails often enough for the absence of the failure to be significant. */
  async runControl(): Promise<'fails' | 'luck' | 'unknown'> {
    const trial = this.#getTrial([]);
    await this.#extend(trial, this.#maxTries);
    if (isFailureRateSignificant(countSamples(trial, 'fails'), this.#maxTries)) return 'fails';
    return countSamples(trial, 'holds') > 0 ? 'luck' : 'unknown';
  }

  async #extend({ samples, ...variant }: OpenTrial, tries: number): Promise<void> {
    const missing = [...Array(tries).keys()].slice(samples.length);
    samples.push(...(await Promise.all(missing.map((tryIndex) => this.#run(variant, tryIndex)))));
  }

  #getTrial(without: readonly string[]): OpenTrial {
    const variant = { ...this.#base, without: [...this.#base.without, ...without] };
    return this.#cache.getOrInsertComputed(without.join(' '), () => ({ ...variant, samples: [] }));
  }
}
