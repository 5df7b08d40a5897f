import { faultName } from '../fault/fault-name.ts';
import type { PlannedStep } from '../plan/plan.ts';
import { countOf, isBeyondLuck, type Sample, type Trial } from './trial.ts';

/** What the runs prove. */
export interface Finding {
  /**
   * needed: it is gone without any one of `causes`. sufficient: no step is needed, and each of `causes` alone brings it about.
   * combined: it takes several steps, and no particular one. no-fault: it fails without all steps too. luck: it comes and goes
   * with nothing left out. unknown: runs that would decide it were inconclusive. not-repeated: the run did not fail again.
   */
  readonly answer:
    'needed' | 'sufficient' | 'combined' | 'no-fault' | 'luck' | 'unknown' | 'not-repeated';
  readonly causes: readonly string[];
  readonly trials: readonly Trial[];
}

/** Runs the timeline without these steps or faults. Draw 0 has the seed of the run. */
export type RunTrial = (without: readonly string[], draw: number) => Promise<Sample>;

type Step = Pick<PlannedStep, 'id' | 'faults'>;
type Conclusion = Omit<Finding, 'trials'>;

/**
 * Leaves out one step at a time, and then one fault at a time of the steps that are needed. Any change of a run redraws its luck,
 * so a failure counts as gone only if it stays away in `tries` runs, and comes often enough in as many with nothing left out.
 */
export async function findCauses(
  steps: readonly Step[],
  tries: number,
  run: RunTrial,
): Promise<Finding> {
  const trials = new Trials(tries, run);
  const conclusion = await search(steps, trials);
  return { ...conclusion, trials: trials.all };
}

async function search(steps: readonly Step[], trials: Trials): Promise<Conclusion> {
  const ids = steps.map(({ id }) => id);
  if (ids.length === 0) return { answer: 'no-fault', causes: [] };
  const needed: Step[] = [];
  for (const step of steps) if ((await trials.without([step.id])) === 'holds') needed.push(step);
  if (needed.length === 0) {
    const bare = await trials.without(ids);
    if (bare !== 'holds') return { answer: bare === 'fails' ? 'no-fault' : 'unknown', causes: [] };
  }
  const control = await trials.control();
  if (control !== 'fails') return { answer: control, causes: [] };
  return needed.length > 0 ? narrowToFaults(needed, trials) : tryEachAlone(ids, trials);
}

async function narrowToFaults(needed: readonly Step[], trials: Trials): Promise<Conclusion> {
  const causes: string[] = [];
  for (const step of needed) {
    const faults: string[] = [];
    for (const name of step.faults.map((_, index) => faultName(step, index))) {
      if ((await trials.without([name])) === 'holds') faults.push(name);
    }
    causes.push(...(faults.length > 0 ? faults : [step.id]));
  }
  return { answer: 'needed', causes };
}

async function tryEachAlone(ids: readonly string[], trials: Trials): Promise<Conclusion> {
  // a step of which nothing is known may be needed after all
  if (trials.hasUnknown()) return { answer: 'unknown', causes: [] };
  const causes: string[] = [];
  for (const id of ids) {
    if ((await trials.without(ids.filter((other) => other !== id))) === 'fails') causes.push(id);
  }
  if (causes.length > 0) return { answer: 'sufficient', causes };
  return { answer: trials.hasUnknown() ? 'unknown' : 'combined', causes };
}

/** Makes each trial once, with no more runs than decide it. */
class Trials {
  readonly #tries: number;
  readonly #run: RunTrial;
  readonly #made = new Map<string, Trial>();

  constructor(tries: number, run: RunTrial) {
    this.#tries = tries;
    this.#run = run;
  }

  get all(): readonly Trial[] {
    return [...this.#made.values()];
  }

  hasUnknown(): boolean {
    return this.all.some((trial) => trial.without.length > 0 && countOf(trial, 'unknown') > 0);
  }

  /** 'holds': in every try. One failure shows that it can fail without them. */
  async without(names: readonly string[]): Promise<Sample['outcome']> {
    const { samples } = await this.#make(names, ({ outcome }) => outcome !== 'holds');
    return samples.at(-1)?.outcome ?? 'unknown';
  }

  /** 'fails': so often, with nothing left out, that its absence means something. */
  async control(): Promise<'fails' | 'luck' | 'unknown'> {
    const trial = await this.#make([], () => false);
    if (isBeyondLuck(countOf(trial, 'fails'), this.#tries)) return 'fails';
    return countOf(trial, 'holds') > 0 ? 'luck' : 'unknown';
  }

  async #make(without: readonly string[], decides: (sample: Sample) => boolean): Promise<Trial> {
    const key = without.join(' ');
    const made = this.#made.get(key);
    if (made !== undefined) return made;
    const samples: Sample[] = [];
    while (samples.length < this.#tries && !samples.some(decides)) {
      samples.push(await this.#run(without, samples.length));
    }
    const trial = { without, samples };
    this.#made.set(key, trial);
    return trial;
  }
}
