import { increment } from '../../base/collections/maps.ts';
import type { Trial } from './findings/shrink.ts';
import { isUndecided, type RunSummary } from './run-summary.ts';
import type { ScheduleSource } from './search/schedule-source.ts';

/** Inconclusive runs with a similar reason. */
export interface InconclusiveGroup {
  readonly example: Trial;
  count: number;
}

/** A doubt is persistent if it affects at least this many of the first schedules, and this share of them. */
const PERSISTENT_DOUBT = { count: 5, share: 0.8, scheduleCount: 10 };

/** Accumulates the coverage of a hunt. Inconclusive runs add no coverage. */
export class Coverage {
  readonly outcomes = { pass: 0, fail: 0, inconclusive: 0 };
  readonly inconclusive = new Map<string, InconclusiveGroup>();
  readonly undecidedReasons: string[] = [];
  readonly stepsByKind = new Map<string, number>();
  /** For each check, the number of schedules in which it passed or failed. */
  readonly evaluatedChecks = new Map<string, number>();
  readonly goals = new Map<string, { readonly type: RunSummary['goals'][number]['type']; count: number }>();
  readonly values = new Map<string, Set<string>>();
  readonly combinations = new Set<number>();
  readonly logMessages = new Set<number>();
  /** The log messages of the runs that passed. Absent until one has. */
  passingLogMessages: Set<number> | undefined;
  /** Absent until the run without faults has ended. */
  source: Pick<ScheduleSource, 'catalog' | 'pass'> | undefined;
  /** The runs whose shared doubt has stopped the hunt. */
  persistentDoubt: InconclusiveGroup | undefined;
  labMs = 0;
  longestRunMs = 0;
  overlappingCount = 0;

  get scheduleCount(): number {
    return this.outcomes.pass + this.outcomes.fail + this.outcomes.inconclusive;
  }

  add(trial: Trial): void {
    const { schedule, summary } = trial;
    this.outcomes[summary.outcome] += 1;
    if (summary.outcome === 'inconclusive') {
      this.addInconclusive(trial);
      return;
    }
    this.addStates(summary);
    this.labMs += summary.labMs;
    this.longestRunMs = Math.max(this.longestRunMs, summary.labMs);
    for (const check of new Set([...summary.passedChecks, ...summary.failures.map((failure) => failure.check)])) {
      increment(this.evaluatedChecks, check);
    }
    const injected = schedule.steps.flatMap((step, index) => {
      const times = summary.steps[index];
      return times == null || summary.blamedSteps.includes(index) ? [] : { ...step, ...times };
    });
    for (const { fault } of injected) increment(this.stepsByKind, fault.kind);
    const overlaps = injected.some((a) =>
      injected.some((b) => a !== b && a.atMs <= b.atMs && b.atMs < a.atMs + a.forMs),
    );
    if (overlaps) this.overlappingCount += 1;
  }

  /** Sets `persistentDoubt` if nearly all of the first runs had no verdict although their faults worked. */
  findPersistentDoubt(): void {
    if (this.scheduleCount > PERSISTENT_DOUBT.scheduleCount) return;
    const minCount = Math.max(PERSISTENT_DOUBT.count, PERSISTENT_DOUBT.share * this.scheduleCount);
    this.persistentDoubt = [...this.inconclusive.values()].find(
      ({ example, count }) => count >= minCount && isUndecided(example.summary),
    );
  }

  /** Lists an inconclusive run, without counting it as a schedule. */
  addInconclusive(trial: Trial): void {
    const { schedule, summary } = trial;
    if (isUndecided(summary)) this.undecidedReasons.push(summary.reason);
    const kinds = summary.blamedSteps.slice(0, 1).map((index) => schedule.steps[index]?.fault.kind);
    const key = JSON.stringify([summary.cause ?? summary.reason, kinds]);
    this.inconclusive.getOrInsertComputed(key, () => ({ example: trial, count: 0 })).count += 1;
  }

  /** Adds the states that a run has reached, without counting the run. */
  addStates({ outcome, goals, values, combinations, logMessages }: RunSummary): void {
    for (const { name, type, isMet } of goals) {
      this.goals.getOrInsertComputed(name, () => ({ type, count: 0 })).count += Number(isMet);
    }
    for (const [signal, seen] of values) {
      const all = this.values.getOrInsertComputed(signal, () => new Set());
      for (const value of seen) all.add(value);
    }
    for (const feature of combinations) this.combinations.add(feature);
    for (const feature of logMessages) this.logMessages.add(feature);
    if (outcome !== 'pass') return;
    this.passingLogMessages ??= new Set();
    for (const feature of logMessages) this.passingLogMessages.add(feature);
  }
}
