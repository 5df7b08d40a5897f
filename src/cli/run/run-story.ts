import type { Plan, PlannedCondition } from '../../plan/plan.ts';
import type { EngineMessage } from '../../record/engine-message.ts';
import type { RunEvent } from '../../record/events.ts';
import { evaluate, signalsOf } from '../../scenario/expression/evaluate.ts';
import { UnusualSignals } from './unusual-signals.ts';

/** What happens between two moments of a run: before ready, in a step, after the last one. Times in ns since ready. */
export interface Chapter {
  readonly name: string;
  /** how long it lasts at most, as far as that is planned */
  readonly mostNs: number;
  fromNs: number | null;
  toNs: number | null;
  /** why it never was */
  skipped?: string;
}

/** Of a probe it is known later what became of what it sent. */
const NEWS_NS = 3e9;

/** A run as it goes on, as far as its engine has told. Knows no terminal. */
export class RunStory {
  readonly #plan: Plan;
  readonly #steps: readonly Chapter[];
  readonly #untold = new Set<Chapter>();
  readonly signals: UnusualSignals;
  /** how long it is about, with what is watched at the end */
  readonly aboutNs: number;
  phase = 'starting';
  /** before ready since the engine began, then since ready */
  labMs: number | null = null;
  isReady = false;
  isRecovering = false;
  isHeld = false;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#steps = plan.steps.map(({ id, startNs, endNs }) => {
      return { name: id, mostNs: endNs - startNs, fromNs: null, toNs: null };
    });
    this.signals = new UnusualSignals([
      ...new Set(plan.checks.flatMap(({ expression }) => signalsOf(expression))),
    ]);
    const { recovery } = plan;
    const lastNs = Math.max(0, ...plan.steps.map(({ endNs, latest }) => latest?.endNs ?? endNs));
    const watchedNs = recovery.type === 'time' ? recovery.forNs : recovery.holdNs;
    this.aboutNs = Math.max(lastNs + watchedNs, plan.watchUntilNs ?? 0);
  }

  get steps(): readonly Chapter[] {
    return this.#steps;
  }

  get nowNs(): number {
    return (this.labMs ?? 0) * 1e6;
  }

  follow(message: EngineMessage): void {
    if (message.type === 'progress') this.phase = message.text;
    if (message.type === 'beat') this.labMs = message.labMs;
    if (message.type === 'lab-open') this.isHeld = true;
    if (message.type === 'lab-closed') this.isHeld = false;
    if (message.type !== 'event') return;
    const { event, shown } = message;
    if (event.type === 'signal') this.signals.change(event, shown);
    else this.#turn(event);
    if (this.isReady) this.labMs = event.t / 1e6;
  }

  /** What a person should hear of as soon as it is over. `all`: nothing more will be known. */
  told(all = false): readonly Chapter[] {
    if (this.#untold.size === 0) {
      const runningNs = this.#steps.flatMap(({ fromNs, toNs }) =>
        fromNs !== null && toNs === null ? [fromNs] : [],
      );
      this.signals.forget(Math.min(this.nowNs - NEWS_NS, ...runningNs));
    }
    const ripe = [...this.#untold].filter(
      ({ toNs, skipped }) =>
        all || skipped !== undefined || (toNs !== null && this.nowNs >= toNs + NEWS_NS),
    );
    for (const chapter of ripe) this.#untold.delete(chapter);
    return ripe;
  }

  /** The conditions that do not hold yet, of ready or of recovery. */
  awaited(): readonly string[] {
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

  #turn(event: RunEvent): void {
    if (event.type === 'ready') {
      this.isReady = true;
      this.signals.ready();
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
    if (step.toNs !== null || step.skipped !== undefined) this.#untold.add(step);
  }
}
