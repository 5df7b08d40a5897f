import { joinFirst, sumBy } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import { formatCount } from '../../../base/text/format.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { formatConditionState } from '../../../results/check/explain/format-condition-state.ts';
import { listFailures, toStepFaults } from '../lab/failures.ts';
import { formatCondition } from '../lab/indicators.ts';
import type { ReviewReport } from '../report/review-report.ts';
import type { ReviewRun, ReviewRunner, ScenarioDraft, YamlSection } from '../review-runner.ts';
import type { Review, ReviewSetup } from '../review.ts';
import { STEADY_MS } from '../sampling/lab-experiment.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import { FAILURE_STEP } from '../sampling/worst-moment.ts';
import type { Side } from '../sides.ts';
import {
  MAX_RECOVERY_MS,
  READY_MS,
  SURVEY_MS,
  toFailureDraft,
  toSteadyDraft,
  toSurveyDraft,
} from './real-time-drafts.ts';

/** Unless `--recovery` is given, a lab that has been healthy for this long has recovered. */
const MAX_HEALTHY_MS = 30_000;
/** Probes need this time to learn the fate of their last packets. */
const RESULT_DELAY_MS = 4000;
/** The time that a run needs to attach, to watch the lab before its failure, and to compare the nodes afterwards. */
const RUN_OVERHEAD_MS = READY_MS + 12_000;
const MAX_NAMED_CONDITIONS = 3;

export interface RealTimeOptions {
  readonly losesUnsaved: boolean;
  readonly print: (line: string) => void;
  /** Creates the error that ends the audit. */
  readonly createAbort: (message: string) => Error;
}

/** Makes the runs of an audit in a lab that is already running: one after another, and only while the lab recovers. */
export class RealTimeRunner implements ReviewRunner {
  readonly #runner: ReviewRunner;
  readonly #getReview: () => Review;
  readonly #options: RealTimeOptions;
  readonly #queue = new SerialQueue();
  /** By the scenario of the run. */
  readonly #results = new Map<string, Promise<unknown>>();
  #hasAnnounced = false;
  #abort: Error | undefined;

  constructor(runner: ReviewRunner, getReview: () => Review, options: RealTimeOptions) {
    this.#runner = runner;
    this.#getReview = getReview;
    this.#options = options;
  }

  /** No run starts from a checkpoint, so a request to repeat one from boot gets the result that it already has. */
  run<Result>(side: Side, draft: ScenarioDraft, read: (run: ReviewRun) => Result): Promise<Result> {
    const key = JSON.stringify([draft.name, draft['timeline'], draft['sweep']]);
    if (draft.startsFromBoot !== true) this.#results.delete(key);
    return getOrCreate(this.#results, key, () =>
      this.#queue.run(() =>
        this.#runNow(side, draft, read).catch((error: unknown) => {
          if (error instanceof Error) this.#abort ??= error;
          throw error;
        }),
      ),
    ) as Promise<Result>;
  }

  /** @throws if the lab did not recover from the last failure, or if a run was interrupted or could not start */
  throwIfAborted(): void {
    if (this.#abort !== undefined) throw this.#abort;
  }

  async #runNow<Result>(side: Side, draft: ScenarioDraft, read: (run: ReviewRun) => Result): Promise<Result> {
    this.throwIfAborted();
    const { setup, topologies, followed, cases } = this.#getReview();
    if (setup === undefined) {
      this.#options.print(`watching the lab for ${SURVEY_MS / 1000} s, to learn its addresses and timers`);
      return await this.#runner.run(side, toSurveyDraft(draft, topologies.new!), read);
    }
    if (!this.#hasAnnounced) this.#announce(setup);
    const [{ id: _id, at: _at, for: length, ...faults } = {}] = draft['timeline'] as readonly YamlSection[];
    const scheduled = cases.find(
      ({ failure }) =>
        failure && JSON.stringify(toStepFaults(failure, side, topologies.new!)) === JSON.stringify(faults),
    );
    if (scheduled === undefined) return await this.#runner.run(side, toSteadyDraft(draft), read);
    this.#options.print(`trying ${scheduled.reviewCase.id} for ${String(length)}`);
    const settings = {
      survey: setup.surveys.new!,
      conditions: followed.filter(({ backgroundRatio }) => backgroundRatio === undefined).map(formatCondition),
      healthyMs: this.#getHealthyMs(setup),
      losesUnsaved: this.#options.losesUnsaved,
    };
    return await this.#runner.run(side, toFailureDraft(draft, settings), (run) =>
      this.#readFailure(run, scheduled, setup, read),
    );
  }

  #getHealthyMs({ timing }: ReviewSetup): number {
    return (this.#getReview().settings.recoveryMs ?? Math.min(timing.recoveryMs, MAX_HEALTHY_MS)) + RESULT_DELAY_MS;
  }

  #announce(setup: ReviewSetup): void {
    this.#hasAnnounced = true;
    const { settings, cases } = this.#getReview();
    const { length } = listFailures([...setup.match.links, ...setup.match.nodes], settings);
    const failureMs = RUN_OVERHEAD_MS + setup.timing.holdMs + this.#getHealthyMs(setup);
    const steadyMs = sumBy(cases, ({ plannedRounds }) => plannedRounds * (RUN_OVERHEAD_MS + STEADY_MS));
    const minutes = Math.ceil((steadyMs + length * settings.moments * failureMs) / 60_000);
    this.#options.print(
      `expected duration: about ${formatCount(minutes, 'minute')} for ${formatCount(length, 'failure')}, and more if the lab recovers slowly or a failure must be repeated`,
    );
  }

  /** The recovery of a run lasts as long as the lab needs, so its outages are read up to the end of the run. */
  #readFailure<Result>(
    run: ReviewRun,
    scheduled: ScheduledCase,
    setup: ReviewSetup,
    read: (run: ReviewRun) => Result,
  ): Result {
    const { report, events, signals } = run;
    const { id } = scheduled.reviewCase;
    const conditions = events.find((event) => event.type === 'not-recovered')?.conditions;
    if (report.run.endReason !== 'completed' || conditions !== undefined) {
      const problem = conditions
        ? `did not recover from ${id} within ${MAX_RECOVERY_MS / 60_000} minutes`
        : `failed before or during ${id}`;
      const unmet = (conditions ?? []).filter(({ value }) => value !== true).map(formatConditionState);
      const details = unmet.length === 0 ? '' : `${joinFirst(unmet, MAX_NAMED_CONDITIONS, '; ')}; `;
      this.#abort = this.#options.createAbort(
        `the lab ${problem}, so no further failure was tried (${details}see ${run.keep('last-run')})`,
      );
    }
    const { timing: original } = scheduled;
    const timing = original ?? setup.timing;
    const { start, end } = signals.times.steps.get(FAILURE_STEP)?.scheduled ?? {};
    if (start === undefined || end === undefined) return read(run);
    // A flap can end in a pause.
    const repairMs = Math.max(end / NS_PER_MS, start / NS_PER_MS + timing.holdMs);
    scheduled.timing = { ...timing, recoveryMs: signals.times.endNs / NS_PER_MS - RESULT_DELAY_MS - repairMs };
    try {
      return read(run);
    } finally {
      if (original === undefined) delete scheduled.timing;
      else scheduled.timing = original;
    }
  }
}

/** Call it before building the report. The findings of real runs need no confirmation, also after an early end. */
export function confirmFindings({ cases }: Review): void {
  for (const each of cases) each.bootCheck ??= { change: 'worse', disagreement: undefined };
}

export function withSampleNotice(report: ReviewReport): ReviewReport {
  if (report.failures.length === 0) return report;
  const notice = 'The lab ran in real time, so each outage is a sample. Another moment can give a longer one.';
  return { ...report, headline: `${report.headline} ${notice}` };
}
