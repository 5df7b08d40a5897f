import { formatFaultName } from '../fault/fault-name.ts';
import type { PlannedStep } from '../plan/plan.ts';
import { countSamples, isFailureRateSignificant, type TrialSample, type Trial } from './trial.ts';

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

/** Runs the timeline once without these steps or faults. Try 0 uses the seed of the original run. */
export type RunTrial = (without: readonly string[], tryIndex: number) => Promise<TrialSample>;

type CandidateStep = Pick<PlannedStep, 'id' | 'faults'>;
type CauseConclusion = Omit<CauseFinding, 'trials'>;

/**
 * Finds the steps that cause a check to fail. It removes one step at a time, and then one fault at a time from the
 * steps that are needed. Removing a step also changes the random outcomes after it. A failure therefore counts as gone
 * only if it is absent in all `tries` runs, and occurs often enough in the same number of control runs (with nothing
 * removed).
 */
export async function findCauses(steps: readonly CandidateStep[], tries: number, run: RunTrial): Promise<CauseFinding> {
  const trials = new TrialRunner(tries, run);
  const conclusion = await searchForCauses(steps, trials);
  return { ...conclusion, trials: trials.all };
}

async function searchForCauses(steps: readonly CandidateStep[], trials: TrialRunner): Promise<CauseConclusion> {
  const ids = steps.map(({ id }) => id);
  if (ids.length === 0) return { answer: 'no-fault', causes: [] };
  const needed: CandidateStep[] = [];
  for (const step of steps) if ((await trials.runWithout([step.id])) === 'holds') needed.push(step);
  if (needed.length === 0) {
    const withoutAll = await trials.runWithout(ids);
    if (withoutAll !== 'holds') return { answer: withoutAll === 'fails' ? 'no-fault' : 'unknown', causes: [] };
  }
  const control = await trials.runControl();
  if (control !== 'fails') return { answer: control, causes: [] };
  return needed.length > 0 ? narrowToFaults(needed, trials) : tryEachStepAlone(ids, trials);
}

async function narrowToFaults(needed: readonly CandidateStep[], trials: TrialRunner): Promise<CauseConclusion> {
  const causes: string[] = [];
  for (const step of needed) {
    const faults: string[] = [];
    for (const name of step.faults.map((_, index) => formatFaultName(step, index))) {
      if ((await trials.runWithout([name])) === 'holds') faults.push(name);
    }
    causes.push(...(faults.length > 0 ? faults : [step.id]));
  }
  return { answer: 'needed', causes };
}

async function tryEachStepAlone(ids: readonly string[], trials: TrialRunner): Promise<CauseConclusion> {
  // A step with an inconclusive trial may still be needed.
  if (trials.hasUnknown()) return { answer: 'unknown', causes: [] };
  const causes: string[] = [];
  for (const id of ids) {
    if ((await trials.runWithout(ids.filter((other) => other !== id))) === 'fails') causes.push(id);
  }
  if (causes.length > 0) return { answer: 'sufficient', causes };
  return { answer: trials.hasUnknown() ? 'unknown' : 'combined', causes };
}

/** Runs and caches trials. A trial stops as soon as its result is decided. */
class TrialRunner {
  readonly #maxTries: number;
  readonly #run: RunTrial;
  readonly #cache = new Map<string, Trial>();

  constructor(tries: number, run: RunTrial) {
    this.#maxTries = tries;
    this.#run = run;
  }

  get all(): readonly Trial[] {
    return [...this.#cache.values()];
  }

  hasUnknown(): boolean {
    return this.all.some((trial) => trial.without.length > 0 && countSamples(trial, 'unknown') > 0);
  }

  /**
   * Runs a trial without these steps. Returns 'holds' (passed) if the check passes in every try. A single failure shows
   * that the check can fail without these steps.
   */
  async runWithout(names: readonly string[]): Promise<TrialSample['outcome']> {
    const { samples } = await this.#getOrRun(names, ({ outcome }) => outcome !== 'holds');
    return samples.at(-1)?.outcome ?? 'unknown';
  }

  /** Returns 'fails' if the unchanged timeline fails often enough for the absence of the failure to be significant. */
  async runControl(): Promise<'fails' | 'luck' | 'unknown'> {
    const trial = await this.#getOrRun([], () => false);
    if (isFailureRateSignificant(countSamples(trial, 'fails'), this.#maxTries)) return 'fails';
    return countSamples(trial, 'holds') > 0 ? 'luck' : 'unknown';
  }

  async #getOrRun(without: readonly string[], isDecisive: (sample: TrialSample) => boolean): Promise<Trial> {
    const key = without.join(' ');
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    const samples: TrialSample[] = [];
    while (samples.length < this.#maxTries && !samples.some(isDecisive)) {
      samples.push(await this.#run(without, samples.length));
    }
    const trial = { without, samples };
    this.#cache.set(key, trial);
    return trial;
  }
}
