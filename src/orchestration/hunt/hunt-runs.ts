import { statSync } from 'node:fs';
import type { FinishedResult } from '../batch/events.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { formatCount } from '../../base/text/format.ts';
import { NO_FAULTS, type HuntHistory } from '../../search/hunt/hunt.ts';
import { runSummarySchema, type RunSummary } from '../../search/hunt/run-summary.ts';
import type { Schedule } from '../../search/hunt/schedule.ts';
import { summarizeRun } from '../../search/hunt/summarize-run.ts';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { estimateDemand, type RunDemand } from '../runner/machine-capacity.ts';
import type { RunRequest } from '../runner/run.ts';
import { listDiskPaths } from '../../model/service/disks.ts';
import type { FinishedTrial, TrialBatch } from '../trials/trial-batch.ts';
import { trackSuspects } from './hunt-journal.ts';
import type { HuntSubject } from './hunt-subject.ts';
import { readRunRecords } from './run-records.ts';

/** The shrinker often asks for a schedule that it has just tried. */
const MAX_RECENT_RUNS = 500;

export interface RunOptions {
  readonly signal: AbortSignal | undefined;
  /** Set if later runs will have the same seed. */
  readonly sharesStart?: boolean | undefined;
}

/** Makes the runs of a hunt, reduces each to its summary, and reuses the runs of an earlier hunt. */
export class HuntRuns {
  readonly batch: TrialBatch;
  readonly #subject: HuntSubject;
  readonly #demand: RunDemand;
  readonly #recent = new Map<string, Promise<RunSummary>>();
  readonly #setups: string[] = [];
  /** The runs of the journal that this hunt has not asked for. */
  #unusedKeys = new Set<string>();
  #powerFailureKernel = '';

  constructor(batch: TrialBatch, subject: HuntSubject) {
    this.batch = batch;
    this.#subject = subject;
    this.#demand = estimateDemand(subject.plan);
  }

  readonly countSlots = (): number => this.batch.countSlots(this.#demand);

  /**
   * Runs a lab without faults. This run is never reused, because it shows whether the lab and the build are still those
   * of the journal.
   * @param name the directory that keeps the run, unless it passes
   */
  runBaseline(subject: HuntSubject, name: string): Promise<RunSummary> {
    return this.batch.run({
      // The first schedules have the same seed, so they continue from the start-up of this run.
      plan: () => createSharedRequest(subject, NO_FAULTS),
      read: (run) => {
        const summary = summarize(run, subject, NO_FAULTS);
        this.#setups.push(run.identify());
        if (summary.outcome !== 'pass') run.keep(name);
        return summary;
      },
    });
  }

  /**
   * Starts the lab once with the disks and the kernel of a power failure. Only a run shows whether a lab host or a
   * queue worker has that kernel. Leaving power failures out instead would make the schedules depend on the machine.
   * @throws ChaosError 'cannot-run-here'
   */
  async requirePowerFailures(): Promise<void> {
    const { plan, ...request } = await this.#subject.createRequest(NO_FAULTS);
    const blockDiskNodes = plan.topology.nodes.flatMap((node) => (listDiskPaths(node).length > 0 ? node.name : []));
    this.#powerFailureKernel = await this.batch.run({
      plan: () => ({ ...request, plan: { ...plan, needs: { ...plan.needs, blockDiskNodes } } }),
      read: ({ report }) => report.run.build['kernel'] ?? '',
      explain: explainPowerFailures,
    });
  }

  /** Call this after the baseline runs. */
  async openJournal(): Promise<void> {
    await this.batch.resume(this.#setups[0] ?? '', runSummarySchema);
    this.#unusedKeys = new Set(this.batch.journal?.results.keys());
  }

  /** Names the runs of an earlier hunt in this directory that this one has not used, if there are any. */
  describeUnusedRuns(): string | undefined {
    const { journal, directory } = this.batch;
    const count = this.#unusedKeys.size;
    if (journal !== undefined) return count > 0 ? formatCount(count, 'saved run') : undefined;
    const { size = 0 } = statSync(directory.locate(directory.layout.journal!), { throwIfNoEntry: false }) ?? {};
    return size > 0 ? 'the saved runs' : undefined;
  }

  run(subject: HuntSubject, schedule: Schedule, { signal, sharesStart }: RunOptions): Promise<RunSummary> {
    const key = this.#getKey(subject, schedule);
    this.#unusedKeys.delete(key);
    const [oldest] = this.#recent.keys();
    if (oldest !== undefined && this.#recent.size > MAX_RECENT_RUNS) this.#recent.delete(oldest);
    return this.#recent.getOrInsertComputed(key, () =>
      this.batch
        .run({
          key,
          signal,
          plan: () => (sharesStart === true ? createSharedRequest(subject, schedule) : subject.createRequest(schedule)),
          read: (run) => summarize(run, subject, schedule),
        })
        .catch((error: unknown) => {
          // A run that was stopped may be needed again.
          this.#recent.delete(key);
          throw error;
        }),
    );
  }

  /** Returns the journal's record of earlier hunts with this seed. Call `openJournal` before using it. */
  getHistory(seed: number, control: HuntSubject | undefined): HuntHistory {
    const isKnown = (subject: HuntSubject, schedule: Schedule): boolean =>
      this.batch.journal?.results.has(this.#getKey(subject, schedule)) === true;
    return {
      hasResult: (schedule, place) =>
        place === 'control' && control !== undefined
          ? isKnown(control, schedule) || control.planSchedule(schedule) === undefined
          : isKnown(this.#subject, schedule),
      ...trackSuspects(this.batch, seed),
    };
  }

  /** Runs a saved scenario from boot, and keeps its directory with all reports. */
  runSaved(request: RunRequest, directory: string): Promise<FinishedResult> {
    return this.batch.run({ directory, startsFromBoot: true, plan: () => request, read: (run) => run });
  }

  #getKey(subject: HuntSubject, schedule: Schedule): string {
    const controlSetup = subject === this.#subject ? '' : (this.#setups[1] ?? '');
    const losesPower = schedule.steps.some(({ fault }) => fault.settings['unsynced'] === 'lose');
    const kernel = losesPower ? this.#powerFailureKernel : '';
    return shortChecksum(`${controlSetup}${kernel}${schedule.seed}${subject.template.render(schedule)}`);
  }
}

/** Returns a request whose run saves a checkpoint at t = 0. */
async function createSharedRequest(subject: HuntSubject, schedule: Schedule): Promise<RunRequest> {
  return { ...(await subject.createRequest(schedule)), sharedUntilNs: [0] };
}

function summarize({ report, directory }: FinishedTrial, subject: HuntSubject, schedule: Schedule): RunSummary {
  return summarizeRun(readRunRecords(report, directory), schedule, subject.plan);
}

function explainPowerFailures(error: unknown): never {
  if (!(error instanceof ChaosError) || error.code !== 'cannot-run-here') throw error;
  const alternative = "to hunt without node-stop, add it to 'except-kinds' in the 'hunt' block";
  throw new ChaosError(error.code, `cannot start a hunt with power failures: ${error.message}`, {
    hint: error.hint === undefined ? alternative : `${error.hint}\n  or: ${alternative}`,
    cause: error,
  });
}
