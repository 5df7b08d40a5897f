import type { AcceptedFinding } from '../../../experiment/plan/plan-hunt.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import { estimateCostMs } from '../run-cost.ts';
import { findFailure } from '../run-summary.ts';
import { listFaults, withoutFaults, withSteps, type Schedule, type ScheduleStep } from '../schedule.ts';
import { ControlSuspects } from './control-suspects.ts';
import { ExaminationQueue } from './examination-queue.ts';
import { Experiments, OutOfTime, type ScheduleRunner } from './experiments.ts';
import { containsPattern, toExactPattern, toSimilarPattern, type FaultPattern } from './fault-patterns.ts';
import { isOutOfResources, listFailedChecks, type Finding } from './finding.ts';
import { cutRecovery, Shrinker, type FindFailing, type Trial } from './shrink.ts';

export interface TriageInputs {
  readonly lab: HuntedLab;
  /** For the few runs that decide whether a check has a finding. They are made at once, even after the time limit. */
  readonly runner: ScheduleRunner;
  /** For all other runs. They share the time with the search, and throw `OutOfTime` after the time limit. */
  readonly timedRunner: ScheduleRunner;
  readonly maxFindings: number;
  readonly accepted: readonly AcceptedFinding[];
  readonly otherSeedCount: number;
  /** Called when a failure is about to be shrunk. */
  readonly onShrinking: (finding: Finding) => void;
  /** Called if it is not new: with an earlier finding, with a dropped one, or with undefined if it is accepted. */
  readonly onKnownCause: (scheduleNumber: number, finding: Finding | undefined) => void;
  /** Called when a new finding is ready to be saved. */
  readonly onFinding: (finding: Finding) => Promise<void>;
}

/** A failed check with the trial that shows it. */
export interface Failure extends Trial {
  readonly check: string;
  readonly scheduleNumber: number;
}

/** A cause that can explain further failures: a finding, or an entry of `hunt.accept`. */
interface KnownCause {
  readonly checks: readonly string[];
  readonly patterns: FaultPattern[];
  /** The numbers of the schedules that failed for this cause. */
  readonly schedules: Set<number>;
  /** Absent for an accepted cause. */
  readonly finding?: Finding;
  /** Set if the finding is a crash. */
  readonly signature?: string | undefined;
}

/** To confirm a failure, each step is left out once, or each of this many groups of steps. */
const MAX_REMOVED_GROUPS = 5;
/** This many stages of the shrinking leave the faults that identify a known cause. */
const IDENTIFYING_STAGE_COUNT = 2;

/** Finds the cause of each failure: a known one if possible, and otherwise a new finding. */
export class Triage {
  readonly findings: Finding[] = [];
  readonly accepted: readonly (AcceptedFinding & { readonly schedules: Set<number> })[];
  /** The failures that the control shows with the same schedule. */
  readonly alsoInControl: Failure[] = [];
  /** The failures in inconclusive runs that no valid run has confirmed. */
  readonly unconfirmed: Failure[] = [];
  /** The schedules that failed a check which has a finding, when no time was left to look for another cause. */
  readonly unexamined = new Set<number>();
  readonly queue = new ExaminationQueue(() => this.#reachesMaxFindings('open', 'shrinking'));
  readonly #inputs: TriageInputs;
  readonly #experiments: Experiments;
  readonly #timedExperiments: Experiments;
  readonly #acceptedCauses: readonly KnownCause[];
  /** The accepted causes, followed by those of the findings. */
  readonly #causes: KnownCause[];
  readonly #controlPatterns: FaultPattern[] = [];
  readonly #controlSuspects: ControlSuspects;
  /** The checks that fail without any fault, with their causes. */
  readonly #brokenChecks = new Map<string, KnownCause>();

  constructor(inputs: TriageInputs) {
    this.#inputs = inputs;
    this.#experiments = new Experiments(inputs.runner);
    this.#timedExperiments = new Experiments(inputs.timedRunner, (schedule) =>
      this.queue.waitForTurn(estimateCostMs(schedule, inputs.lab.plan)),
    );
    this.#controlSuspects = new ControlSuspects(inputs.lab);
    this.accepted = inputs.accepted.map((entry) => ({ ...entry, schedules: new Set() }));
    this.#acceptedCauses = this.accepted.map((entry) => ({
      checks: entry.checks,
      patterns: [toExactPattern(entry.faults, inputs.lab)],
      schedules: entry.schedules,
    }));
    this.#causes = [...this.#acceptedCauses];
  }

  get hasEnoughFindings(): boolean {
    return this.#reachesMaxFindings('open');
  }

  /** Returns whether the steps contain the cause of a finding, or of a failure that was accepted. */
  hasKnownCause(steps: readonly ScheduleStep[]): boolean {
    return this.#causes.some(({ schedules, patterns }) => schedules.size > 0 && containsAny(steps, patterns));
  }

  /** Returns whether the steps contain the known or probable cause of a failure that the control shares. */
  hasSharedCause(steps: readonly ScheduleStep[]): boolean {
    return this.#controlSuspects.hasSuspect(steps) || containsAny(steps, this.#controlPatterns);
  }

  /** Begins to explain every check that failed in the run. A run that passes shows which faults are harmless. */
  async examine(trial: Trial, scheduleNumber: number): Promise<void> {
    if (trial.summary.outcome === 'pass') this.#controlSuspects.addPassed(trial.schedule.steps);
    const explained = new Set<string>();
    for (const { check } of trial.summary.failures) {
      const failure = { ...trial, check, scheduleNumber };
      await this.queue.add({
        scheduleNumber,
        isUrgent: () => !this.#hasFinding(failure),
        run: () => this.#examineFailure(failure, explained),
      });
    }
  }

  /** @param explained the checks of the same run that have a cause already */
  async #examineFailure(failure: Failure, explained: Set<string>): Promise<void> {
    const { check, scheduleNumber, summary } = failure;
    const isShrinking = this.findings.some((finding) => finding.status === 'shrinking' && isRelated(finding, failure));
    if (!this.#brokenChecks.has(check) && (isShrinking || this.#hasFinding(failure))) await this.queue.waitForTurn(0);
    const broken = this.#brokenChecks.get(check);
    broken?.schedules.add(scheduleNumber);
    if (broken !== undefined || explained.has(check) || this.hasEnoughFindings) return;
    const explaining = summary.outcome === 'fail' ? this.#explain(failure) : this.#confirm(failure);
    const cause = await explaining.catch((error: unknown) => {
      if (!(error instanceof OutOfTime)) throw error;
      this.unexamined.add(scheduleNumber);
      return undefined;
    });
    if (cause === undefined) return;
    for (const name of listExplainedChecks(cause, check)) {
      explained.add(name);
      if (scheduleNumber === 0) this.#brokenChecks.set(name, cause);
    }
  }

  #reachesMaxFindings(...statuses: readonly Finding['status'][]): boolean {
    const counted = this.findings.filter((finding) => statuses.includes(finding.status) && !isOutOfResources(finding));
    return counted.length >= this.#inputs.maxFindings;
  }

  /** Returns whether the check has a finding. A crash without resources stands only for runs with such a crash. */
  #hasFinding({ check, summary }: Failure): boolean {
    const lacksResources = summary.failures.some((failure) => failure.isOutOfResources === true);
    return this.findings.some(
      (finding) =>
        finding.status === 'open' &&
        listFailedChecks(finding).includes(check) &&
        (lacksResources || !isOutOfResources(finding)),
    );
  }

  /** Dropping or accepting a failure decides the result only for a check without a finding. */
  #getExperiments(failure: Failure, cause?: KnownCause): Experiments {
    return cause?.finding !== undefined || this.#hasFinding(failure) ? this.#timedExperiments : this.#experiments;
  }

  #drop(failure: Failure): void {
    const isFirst = !this.alsoInControl.some(({ scheduleNumber }) => scheduleNumber === failure.scheduleNumber);
    if (isFirst) this.#controlSuspects.addDropped(failure.schedule.steps);
    this.alsoInControl.push(failure);
  }

  /** A run is usually inconclusive because of one step, so the failure may remain without that step. */
  async #confirm(failure: Failure): Promise<KnownCause | undefined> {
    const { check, schedule, summary } = failure;
    const experiments = this.#getExperiments(failure);
    const candidates = listRepairs(schedule.steps, summary.blamedSteps).map((steps) => withSteps(schedule, steps));
    const confirmed = await experiments.findFailing(check, candidates, { ignoresControl: true });
    if (confirmed !== undefined) return await this.#explain({ ...failure, ...confirmed });
    const accepted = this.#acceptedCauses.find((cause) => isCause(cause, check, schedule));
    if (accepted !== undefined) accepted.schedules.add(failure.scheduleNumber);
    else if (await experiments.isSuspectedInControl(check, schedule)) this.#drop(failure);
    else this.unconfirmed.push(failure);
    return accepted;
  }

  async #explain(failure: Failure): Promise<KnownCause | undefined> {
    const { check, schedule } = failure;
    const { lab } = this.#inputs;
    if ((await this.#getExperiments(failure).askControl(check, schedule)) === 'fail') {
      this.#drop(failure);
      if (schedule.steps.length === 1) this.#controlPatterns.push(toSimilarPattern(listFaults(schedule), lab));
      return undefined;
    }
    for (const cause of this.#causes.filter(({ checks }) => checks.includes(check))) {
      for (const pattern of cause.patterns.filter((each) => containsPattern(schedule.steps, each))) {
        if (!(await this.#isSufficient(pattern, failure, this.#getExperiments(failure, cause)))) continue;
        cause.schedules.add(failure.scheduleNumber);
        cause.finding?.variants.push(withSteps(schedule, selectSteps(schedule, pattern)));
        await this.#explainRest(failure, cause, pattern);
        return cause;
      }
    }
    const stages: Schedule[] = [];
    const cause = await this.#shrink(failure, stages);
    if (cause !== undefined && stages[0] !== undefined) {
      await this.#explainRest(failure, cause, this.#getExplainedFaults(cause, stages[0]));
    }
    return cause;
  }

  /** An accepted cause does not explain similar faults on other targets. */
  #getExplainedFaults({ finding, patterns }: KnownCause, shrunk: Schedule): FaultPattern {
    const { lab } = this.#inputs;
    if (finding !== undefined) return toSimilarPattern(listFaults(shrunk), lab);
    return patterns.find((each) => containsPattern(shrunk.steps, each)) ?? toExactPattern(listFaults(shrunk), lab);
  }

  /** Looks for a second cause in the steps that remain without a part of the first one. */
  async #explainRest(failure: Failure, cause: KnownCause, pattern: FaultPattern): Promise<void> {
    const { schedule, summary, scheduleNumber } = failure;
    const rests = pattern.map((matches) => schedule.steps.filter(({ fault }) => !matches(fault)));
    const candidates = rests.filter(({ length }) => length > 0).map((steps) => withSteps(schedule, steps));
    try {
      for (const check of listExplainedChecks(cause, failure.check)) {
        if (findFailure(summary, check) === undefined) continue;
        const rest = await this.#getExperiments(failure, cause).findFailing(check, candidates);
        if (rest !== undefined) await this.#explain({ ...rest, check, scheduleNumber });
      }
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      this.unexamined.add(scheduleNumber);
    }
  }

  /** Returns whether the steps that match the pattern are enough for the failure, and the lab alone is not. */
  async #isSufficient(
    pattern: FaultPattern,
    { check, schedule, summary }: Failure,
    experiments: Experiments,
  ): Promise<boolean> {
    const failsWithoutFaults = async (labMs: number): Promise<boolean> =>
      (await experiments.findFailing(check, [withoutFaults(schedule, labMs)])) !== undefined;
    if (pattern.length === 0) return schedule.steps.length === 0 || (await failsWithoutFaults(summary.labMs));
    const steps = selectSteps(schedule, pattern);
    if (steps.length > pattern.length) return false;
    const alone = await experiments.findFailing(check, [withSteps(schedule, steps)]);
    if (alone === undefined) return false;
    // Blaming the wrong cause does harm only if that cause is accepted.
    const isAccepted = this.#acceptedCauses.some(({ patterns }) => patterns.includes(pattern));
    return !isAccepted || !(await failsWithoutFaults(alone.summary.labMs));
  }

  /** @param stages receives the schedule after each stage of the shrinking */
  async #shrink(failure: Failure, stages: Schedule[]): Promise<KnownCause | undefined> {
    const { check, scheduleNumber, schedule, summary } = failure;
    const { lab, onShrinking, onKnownCause, onFinding } = this.#inputs;
    const finding: Finding = {
      check,
      scheduleNumber,
      originalStepCount: schedule.steps.length,
      trial: { schedule, summary },
      status: 'shrinking',
      isShrunk: false,
      schedules: new Set([scheduleNumber]),
      variants: [],
    };
    this.findings.push(finding);
    const discard = (): unknown => this.findings.splice(this.findings.indexOf(finding), 1);
    onShrinking(finding);
    try {
      const known = await this.#reduce(failure, finding, stages, true);
      if (known !== undefined) {
        discard();
        known.schedules.add(scheduleNumber);
        this.#merge(known, stages);
        onKnownCause(scheduleNumber, known.finding);
        return known;
      }
      finding.isShrunk = true;
      await this.#askControl(finding);
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      // Each finding costs a run from boot, so a check or a schedule gets only one that is not shrunk.
      const hasUnshrunk = this.findings.some(
        (other) => other.status === 'open' && !other.isShrunk && isRelated(other, failure),
      );
      const mayBeKnown = stages.length < IDENTIFYING_STAGE_COUNT && this.#hasFinding(failure);
      if (!finding.isShrunk && (hasUnshrunk || mayBeKnown)) {
        discard();
        throw error;
      }
    }
    const patterns = stages.map((stage) => toSimilarPattern(listFaults(stage), lab));
    finding.variants.push(...stages.slice(0, 1));
    if (finding.control === 'fail') {
      finding.status = 'also-in-control';
      this.#controlPatterns.push(...patterns);
      onKnownCause(scheduleNumber, finding);
      return undefined;
    }
    finding.status = 'open';
    await onFinding(finding);
    const { signature } = findFailure(finding.trial.summary, check) ?? {};
    const cause = { checks: listFailedChecks(finding), patterns, schedules: finding.schedules, finding, signature };
    this.#causes.push(cause);
    if (finding.isShrunk) await this.#tryOtherSeeds(finding);
    return cause;
  }

  /** Shrinks the trial of a finding, and stops early if it has a known cause. */
  async #reduce(
    failure: Failure,
    finding: Finding,
    stages: Schedule[],
    cutsRecovery: boolean,
  ): Promise<KnownCause | undefined> {
    const { check, trial: original } = finding;
    const shorten = cutsRecovery ? (schedule: Schedule) => this.#shorten(schedule, finding) : undefined;
    const findFailing: FindFailing = async (candidates) => {
      // The time limit must not turn an accepted failure into a finding.
      const isDecisive = stages.length < IDENTIFYING_STAGE_COUNT && this.#mayBeAccepted(finding);
      const experiments = isDecisive ? this.#getExperiments(failure) : this.#timedExperiments;
      const allowed = candidates.filter((candidate) => !this.#slipsIntoAccepted(check, stages[0], candidate));
      const found = await experiments.findFailing(check, allowed, { shorten });
      finding.trial = found ?? finding.trial;
      return found;
    };
    const shrinker = new Shrinker(check, original, findFailing, this.#inputs.lab);
    for (const stage of ['removeSteps', 'simplifySteps', 'reduceTimes', 'removeSteps'] as const) {
      await shrinker[stage]();
      stages.push(shrinker.best.schedule);
      const known = this.#findKnownCause(check, shrinker.best);
      if (known !== undefined) return known;
    }
    if (!cutsRecovery || shrinker.best === original) return undefined;
    // The rest of the recovery can show other failures, or make the run inconclusive.
    const complete = await this.#timedExperiments.findFailing(check, [shrinker.best.schedule]);
    finding.trial = complete ?? original;
    if (complete !== undefined) return undefined;
    stages.length = 0;
    return await this.#reduce(failure, finding, stages, false);
  }

  #findKnownCause(check: string, { schedule, summary }: Trial): KnownCause | undefined {
    const { signature } = findFailure(summary, check) ?? {};
    return (
      this.#causes.find((cause) => isCause(cause, check, schedule, 'exactly')) ??
      this.#causes.find((cause) => signature !== undefined && cause.signature === signature)
    );
  }

  #mayBeAccepted({ check, trial }: Finding): boolean {
    const kinds = listFaults(trial.schedule).map(({ kind }) => kind);
    return this.accepted.some(
      ({ checks, faults }) => checks.includes(check) && faults.every(({ kind }) => kinds.includes(kind)),
    );
  }

  #shorten(schedule: Schedule, { check, trial }: Finding): Schedule {
    return cutRecovery(schedule, check, trial, this.#inputs.lab.plan);
  }

  /** Other kinds of fault may break the check for another reason. That reason must not get the failure accepted. */
  #slipsIntoAccepted(check: string, original: Schedule | undefined, candidate: Schedule): boolean {
    const listKinds = (schedule: Schedule): string =>
      listFaults(schedule)
        .map(({ kind }) => kind)
        .sort()
        .join();
    if (original === undefined || listKinds(original) === listKinds(candidate)) return false;
    return this.#acceptedCauses.some((cause) => isCause(cause, check, candidate, 'exactly'));
  }

  /** Lets the stages of a failure's shrinking identify its cause from now on. */
  #merge(cause: KnownCause, stages: readonly Schedule[]): void {
    const { finding } = cause;
    // An accepted finding hides failures, so it covers only the faults that the user has listed.
    if (finding === undefined) return;
    const unknown = stages.filter((stage) => !isCause(cause, finding.check, stage, 'exactly'));
    cause.patterns.push(...unknown.map((stage) => toSimilarPattern(listFaults(stage), this.#inputs.lab)));
    finding.variants.push(stages[0]!);
  }

  async #askControl(finding: Finding): Promise<void> {
    const experiments = this.#timedExperiments;
    const { check, trial } = finding;
    const control = await experiments.askControl(check, trial.schedule);
    if (control === undefined) return;
    // With a marginal schedule, the control may have passed by luck.
    const { failed } = await experiments.tryOtherSeeds(check, trial.schedule, this.#countSeeds(finding), 'control');
    finding.control = failed > 0 ? 'fail' : control;
    if (finding.control === 'inconclusive')
      finding.controlProblem = await experiments.explainControl(check, trial.schedule);
  }

  async #tryOtherSeeds(finding: Finding): Promise<void> {
    const { check, trial } = finding;
    const total = this.#countSeeds(finding);
    const shorten = (schedule: Schedule): Schedule => this.#shorten(schedule, finding);
    try {
      finding.otherSeeds = await this.#timedExperiments.tryOtherSeeds(check, trial.schedule, total, { shorten });
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
    }
  }

  #countSeeds(finding: Finding): number {
    return isOutOfResources(finding) ? 0 : this.#inputs.otherSeedCount;
  }
}

function isRelated(finding: Finding, { check, scheduleNumber }: Failure): boolean {
  return finding.check === check || finding.scheduleNumber === scheduleNumber;
}

/** Lists parts of an inconclusive schedule that may give a valid run. */
function listRepairs(steps: readonly ScheduleStep[], blamed: readonly number[]): readonly (readonly ScheduleStep[])[] {
  const blamedKinds = blamed.map((index) => steps[index]?.fault.kind);
  const groupSize = Math.ceil(steps.length / MAX_REMOVED_GROUPS);
  return [
    // After a crash, the later steps may miss their target.
    steps.slice(0, blamed[0]),
    steps.filter((_, index) => !blamed.includes(index)),
    steps.filter(({ fault }) => !blamedKinds.includes(fault.kind)),
    ...Array.from({ length: MAX_REMOVED_GROUPS }, (_, group) => steps.toSpliced(group * groupSize, groupSize)),
  ].filter(({ length }) => length > 0 && length < steps.length);
}

/** An accepted cause hides failures, so each of its checks must be shown to fail for this cause. */
function listExplainedChecks({ finding, checks }: KnownCause, check: string): readonly string[] {
  return finding === undefined ? [check] : checks;
}

function containsAny(steps: readonly ScheduleStep[], patterns: readonly FaultPattern[]): boolean {
  return patterns.some((pattern) => pattern.length > 0 && containsPattern(steps, pattern));
}

function selectSteps({ steps }: Schedule, pattern: FaultPattern): readonly ScheduleStep[] {
  return steps.filter(({ fault }) => pattern.some((matches) => matches(fault)));
}

function isCause(cause: KnownCause, check: string, { steps }: Schedule, match?: 'exactly'): boolean {
  const matches = (pattern: FaultPattern): boolean =>
    containsPattern(steps, pattern) && (match === undefined || pattern.length === steps.length);
  return cause.checks.includes(check) && cause.patterns.some(matches);
}
