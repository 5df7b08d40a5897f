import type { Plan, PlannedCondition } from '../../../plan/plan.ts';
import type { EngineMessage } from '../../../events/engine-message.ts';
import type { RunEvent } from '../../../events/events.ts';
import { evaluate, getSignalPaths } from '../../../scenario/expression/evaluate.ts';
import { UnusualSignals } from './unusual-signals.ts';

/** The progress of one step. Times are in nanoseconds since ready. */
export interface TrackedStep {
  readonly name: string;
  /** The longest planned duration. */
  readonly maxDurationNs: number;
  fromNs: number | null;
  toNs: number | null;
  /** The reason why the step was skipped. */
  skipped?: string;
}

/** A finished step is reported after this delay, because a probe learns the outcome of its packets late. */
const REPORT_DELAY_NS = 3e9;

/** Tracks the state of a run from the engine's messages. It produces no output. */
export class RunTracker {
  readonly #plan: Plan;
  readonly #steps: readonly TrackedStep[];
  readonly #unreported = new Set<TrackedStep>();
  readonly signals: UnusualSignals;
  /** The estimated duration, including the observation at the end. */
  readonly estimatedNs: number;
  phase = 'starting';
  /** The time since the engine started or, once the lab is ready, the time since ready. */
  labMs: number | null = null;
  isReady = false;
  isRecovering = false;
  isHeld = false;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#steps = plan.steps.map(({ id, startNs, endNs }) => {
      return { name: id, maxDurationNs: endNs - startNs, fromNs: null, toNs: null };
    });
    this.signals = new UnusualSignals([
      ...new Set(plan.checks.flatMap(({ expression }) => getSignalPaths(expression))),
    ]);
    const { recovery } = plan;
    const lastNs = Math.max(0, ...plan.steps.map(({ endNs, latest }) => latest?.endNs ?? endNs));
    const watchedNs = recovery.type === 'time' ? recovery.forNs : recovery.holdNs;
    this.estimatedNs = Math.max(lastNs + watchedNs, plan.watchUntilNs ?? 0);
  }

  get steps(): readonly TrackedStep[] {
    return this.#steps;
  }

  get nowNs(): number {
    return (this.labMs ?? 0) * 1e6;
  }

  update(message: EngineMessage): void {
    if (message.type === 'progress') this.phase = message.text;
    if (message.type === 'beat') this.labMs = message.labMs;
    if (message.type === 'lab-open') this.isHeld = true;
    if (message.type === 'lab-closed') this.isHeld = false;
    if (message.type !== 'event') return;
    const { event, shown } = message;
    if (event.type === 'signal') this.signals.recordChange(event, shown);
    else this.#applyEvent(event);
    if (this.isReady) this.labMs = event.t / 1e6;
  }

  /**
   * Returns the finished steps that are due to be reported, each only once. Set `all` when no more events will arrive.
   */
  takeFinishedSteps(all = false): readonly TrackedStep[] {
    if (this.#unreported.size === 0) {
      const runningNs = this.#steps.flatMap(({ fromNs, toNs }) =>
        fromNs !== null && toNs === null ? [fromNs] : [],
      );
      this.signals.discardBefore(Math.min(this.nowNs - REPORT_DELAY_NS, ...runningNs));
    }
    const due = [...this.#unreported].filter(
      ({ toNs, skipped }) =>
        all || skipped !== undefined || (toNs !== null && this.nowNs >= toNs + REPORT_DELAY_NS),
    );
    for (const step of due) this.#unreported.delete(step);
    return due;
  }

  /** Returns the ready or recovery conditions that are not met yet. */
  pendingConditions(): readonly string[] {
    const { ready, recovery } = this.#plan;
    const conditions: readonly PlannedCondition[] = !this.isReady
      ? ready.that
      : this.isRecovering && recovery.type === 'until'
        ? recovery.conditions
        : [];
    return conditions
      .filter(({ expression }) => evaluate(expression, (path) => this.signals.value(path)) !== true)
      .map(({ text }) => text);
  }

  #applyEvent(event: RunEvent): void {
    if (event.type === 'ready') {
      this.isReady = true;
      this.signals.setBaseline();
    }
    if (event.type === 'phase') {
      this.phase = event.phase;
      this.isRecovering = event.phase === 'recovery';
    }
    if (event.type !== 'edge' && event.type !== 'skipped') return;
    const step = this.#steps.find(({ name }) => name === event.step);
    if (step === undefined) return;
    if (event.type === 'skipped') step.skipped = event.reason;
    else if (event.edge === 'start') step.fromNs = event.t;
    else if (event.edge === 'end') step.toNs = event.t;
    else return;
    if (step.toNs !== null || step.skipped !== undefined) this.#unreported.add(step);
  }
}
