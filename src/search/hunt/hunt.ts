import { Coverage } from './coverage.ts';
import { OutOfTime, type ScheduleRunner } from './findings/experiments.ts';
import type { Trial } from './findings/shrink.ts';
import { Triage, type TriageInputs } from './findings/triage.ts';
import { estimateCostMs } from './run-cost.ts';
import { findFailure, isSuspect, isUndecided, type RunSummary } from './run-summary.ts';
import { BASELINE_SEED, getScheduleKey, type NumberedSchedule, type Schedule } from './schedule.ts';
import { RecoveryRecord } from './search/recovery-record.ts';
import { ScheduleSource, type GeneratedSchedule, type SourceInputs } from './search/schedule-source.ts';

/** The record of earlier hunts that this one resumes. A suspect is a schedule that failed or was undecided. */
export interface HuntHistory {
  readonly hasResult: (schedule: Schedule, place?: 'control') => boolean;
  readonly listSuspects: () => readonly NumberedSchedule[];
  readonly addSuspect: (suspect: NumberedSchedule) => void;
}

export interface HuntInputs
  extends
    Pick<SourceInputs, 'seed' | 'mode' | 'lab' | 'limits' | 'catalog'>,
    Pick<TriageInputs, 'maxFindings' | 'otherSeedCount' | 'onShrinking' | 'onKnownCause' | 'onFinding'> {
  readonly runner: ScheduleRunner;
  readonly history: HuntHistory;
  readonly maxSchedules: number;
  /** If true, the hunt continues even though its first schedules are inconclusive. */
  readonly allowsInconclusive?: boolean;
  /** Once this returns true, the search and the shrinking continue only as far as the results are known. */
  readonly isTimeUp: () => boolean;
  /** Aborts with `OutOfTime` soon after the time is up. It stops the runs that decide nothing about a failure. */
  readonly deadline?: AbortSignal;
  /** Is called for each suspect of an earlier hunt that the limits no longer allow. */
  readonly onExcludedSuspect: (scheduleNumber: number) => void;
}

/** The schedule of the first run, which shows whether the lab passes its checks when nothing goes wrong. */
export const NO_FAULTS: Schedule = { seed: BASELINE_SEED, steps: [] };

/**
 * Returns the number of results from which the schedule with this index is generated. It depends on the index alone,
 * so the schedules are the same however many runs are active and whichever ends first. The lag grows with the hunt,
 * which lets a long hunt use many machines.
 */
function countKnownResults(index: number): number {
  return Math.max(0, Math.floor(index * 0.75) - 5);
}

interface NumberedTrial extends Trial {
  readonly number: number;
}

/** Generates schedules, has them run, and examines their results in order. */
export class Hunt {
  readonly coverage = new Coverage();
  readonly triage: Triage;
  readonly #inputs: HuntInputs;
  /** The schedules that have not started, and those that have started but were not examined. */
  readonly #waiting: GeneratedSchedule[] = [];
  readonly #started: { readonly generated: GeneratedSchedule; readonly result: Promise<RunSummary | undefined> }[] = [];
  readonly #recoveries: RecoveryRecord;
  readonly #startedSeeds = new Set([NO_FAULTS.seed]);
  readonly #examinedSuspects = new Set<string>();
  /** The number of the last schedule that has a result. */
  lastScheduleNumber = 0;
  #generatedCount = 0;
  #activeCount = 0;
  #unexaminedFailureCount = 0;
  #hasEnded = false;

  constructor(inputs: HuntInputs) {
    this.#inputs = inputs;
    this.#recoveries = new RecoveryRecord(inputs.lab.plan);
    this.triage = new Triage({
      ...inputs,
      timedRunner: createTimedRunner(inputs),
      accepted: inputs.limits.accepted,
      onFinding: (finding) => {
        // Narrower limits may allow the shrunk schedule, but not the original one.
        const { schedule } = finding.trial;
        this.#examinedSuspects.add(getScheduleKey(schedule));
        inputs.history.addSuspect({ number: finding.scheduleNumber, schedule });
        return inputs.onFinding(finding);
      },
    });
  }

  /** The number of runs that have failed, but whose cause is not known yet. */
  get unexaminedFailureCount(): number {
    return this.#unexaminedFailureCount + this.triage.queue.scheduleCount;
  }

  /** @param baseline the result of `NO_FAULTS` */
  async run(baseline: RunSummary): Promise<void> {
    const source = new ScheduleSource({
      ...this.#inputs,
      baseline,
      recoveries: this.#recoveries,
      isValid: this.#inputs.runner.isValid,
      hasKnownCause: (steps) => this.triage.hasKnownCause(steps),
      hasSharedCause: (steps) => this.triage.hasSharedCause(steps),
    });
    try {
      this.coverage.source = source;
      this.coverage.addStates(baseline);
      await this.triage.examine({ schedule: NO_FAULTS, summary: baseline }, 0);
      for (let number = 1; this.#wantsFindings && this.coverage.persistentDoubt === undefined; number++) {
        this.#generate(source);
        this.#startRuns();
        const next = this.#started.shift();
        if (next === undefined) break;
        const summary = await next.result;
        if (summary === undefined) continue;
        this.lastScheduleNumber = number;
        source.learn(next.generated, summary);
        const { schedule } = next.generated;
        await this.#examine({ schedule, summary, number });
        await this.#whileExamining(this.triage.queue.advance(estimateCostMs(schedule, this.#inputs.lab.plan)));
        if (!this.#inputs.allowsInconclusive) this.coverage.findPersistentDoubt();
      }
      await this.triage.queue.finish();
      await this.#examineEarlierSuspects();
    } finally {
      this.#hasEnded = true;
    }
  }

  get #wantsFindings(): boolean {
    return !this.triage.hasEnoughFindings;
  }

  #generate(source: ScheduleSource): void {
    const { maxSchedules } = this.#inputs;
    while (this.#generatedCount < maxSchedules) {
      if (countKnownResults(this.#generatedCount) > this.coverage.scheduleCount) return;
      this.#waiting.push(source.next());
      this.#generatedCount += 1;
    }
  }

  #startRuns(): void {
    const { runner, history, isTimeUp, deadline } = this.#inputs;
    // A failure keeps its slot for the runs that examine it.
    const hasRoom = (): boolean => this.#activeCount + this.#unexaminedFailureCount < runner.countSlots();
    const isIdle = (): boolean => this.#started.length + this.#activeCount + this.#unexaminedFailureCount === 0;
    while (!this.#hasEnded && (isIdle() || hasRoom())) {
      const [generated] = this.#waiting;
      if (generated === undefined || (isTimeUp() && !history.hasResult(generated.schedule))) return;
      this.#waiting.shift();
      const suspect = { number: this.#generatedCount - this.#waiting.length, schedule: generated.schedule };
      const isNewSeed = !this.#startedSeeds.has(generated.schedule.seed);
      this.#startedSeeds.add(generated.schedule.seed);
      this.#activeCount += 1;
      const result = runner
        .run(generated.schedule, deadline, isNewSeed)
        .then((summary) => {
          this.#activeCount -= 1;
          this.#recordSuspect({ ...suspect, summary });
          this.#startRuns();
          return summary;
        })
        .catch((error: unknown) => {
          if (!(error instanceof OutOfTime)) throw error;
          this.#hasEnded = true;
          return undefined;
        });
      // The error is thrown when it is this run's turn.
      result.catch(() => undefined);
      this.#started.push({ generated, result });
    }
  }

  #recordSuspect({ number, schedule, summary }: NumberedTrial): void {
    if (summary.failures.length > 0) this.#unexaminedFailureCount += 1;
    if (isSuspect(summary)) this.#inputs.history.addSuspect({ number, schedule });
  }

  /** A schedule counts as its first suspect: the whole run, or else its first bursts. */
  async #examine(whole: NumberedTrial): Promise<void> {
    const suspects: NumberedTrial[] = [];
    for await (const suspect of this.#findSuspects(whole, suspects)) {
      if (suspects.push(suspect) === 1) this.coverage.add(suspect);
      await this.#submit(suspect);
      if (!this.#wantsFindings) return;
    }
    if (suspects.length > 0) return;
    this.coverage.add(whole);
    await this.#submit(whole);
  }

  /**
   * Yields the run if it is a suspect, and its first bursts if a check objects to the recovery from those. One check's
   * failure may be accepted or dropped, so the other checks are still asked. That decides whether the schedule has
   * passed, so it happens even after the time limit.
   * @param earlier the suspects that have been yielded so far
   */
  async *#findSuspects(whole: NumberedTrial, earlier: readonly Trial[]): AsyncGenerator<NumberedTrial> {
    const { runner } = this.#inputs;
    if (isSuspect(whole.summary)) yield whole;
    this.#recoveries.learn(whole);
    for (const schedule of this.#recoveries.cutAtSlowRecoveries(whole)) {
      if (!runner.isValid(schedule)) continue;
      this.#activeCount += 1;
      const summary = await runner.run(schedule);
      this.#activeCount -= 1;
      this.#recoveries.learn({ schedule, summary });
      const failures = summary.failures.filter(
        ({ check }) => !earlier.some((each) => findFailure(each.summary, check)),
      );
      if (failures.length === 0 && (earlier.length > 0 || !isUndecided(summary))) continue;
      const shorter = { ...whole, schedule, summary: { ...summary, failures } };
      this.#recordSuspect(shorter);
      yield shorter;
    }
  }

  async #submit(trial: NumberedTrial): Promise<void> {
    if (trial.summary.outcome !== 'pass') this.#examinedSuspects.add(getScheduleKey(trial.schedule));
    if (trial.summary.failures.length > 0) this.#unexaminedFailureCount -= 1;
    await this.#whileExamining(this.triage.examine(trial, trial.number));
  }

  /** Keeps the search out of one slot. */
  async #whileExamining(work: Promise<void>): Promise<void> {
    this.#activeCount += 1;
    await work;
    this.#activeCount -= 1;
  }

  /** Another `hunt` block or control, or a lower `--runs`, gives other schedules. It must not hide the earlier failures. */
  async #examineEarlierSuspects(): Promise<void> {
    const { history, runner, onExcludedSuspect } = this.#inputs;
    const { findings } = this.triage;
    const ownCount = findings.length;
    const suspects = history.listSuspects();
    // Validation plans a schedule, which is slow. The schedules that this hunt has examined are known to be valid.
    const allowed = suspects.filter(
      ({ schedule }) => this.#examinedSuspects.has(getScheduleKey(schedule)) || runner.isValid(schedule),
    );
    const excluded = new Set(suspects.map(({ number }) => number));
    for (const { number } of allowed) excluded.delete(number);
    for (const number of excluded) onExcludedSuspect(number);
    for (const { number, schedule } of allowed) {
      const key = getScheduleKey(schedule);
      if (!this.#wantsFindings) return;
      if (this.#examinedSuspects.has(key)) continue;
      this.#examinedSuspects.add(key);
      const trial = { schedule, summary: await runner.run(schedule) };
      if (isUndecided(trial.summary)) this.coverage.addInconclusive(trial);
      await this.triage.examine(trial, number);
      for (const finding of findings.slice(ownCount)) finding.isEarlier = true;
    }
  }
}

/** Returns a runner that starts no run after the time limit, and stops its runs at the deadline. */
function createTimedRunner({ runner, history, isTimeUp, deadline }: HuntInputs): ScheduleRunner {
  const limit =
    <T>(run: (schedule: Schedule, signal?: AbortSignal) => Promise<T>, place?: 'control') =>
    (schedule: Schedule): Promise<T> =>
      isTimeUp() && !history.hasResult(schedule, place) ? Promise.reject(new OutOfTime()) : run(schedule, deadline);
  return { ...runner, run: limit(runner.run), runControl: runner.runControl && limit(runner.runControl, 'control') };
}
