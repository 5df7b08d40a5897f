import { relative } from 'node:path';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import type { ReviewSettings } from '../../search/review/review.ts';
import type { ReviewRun, ReviewRunner, ScenarioDraft } from '../../search/review/review-runner.ts';
import type { PerSide, Side } from '../../search/review/sides.ts';
import { buildId } from '../runner/provenance.ts';
import { findEventsFile, readEventsFile } from '../runner/directory/read-log-file.ts';
import { diffLabFiles, readRunInputs, type RunInputs } from '../runner/replay/changed-inputs.ts';
import { InputCache } from '../runner/read/input-cache.ts';
import { planRun } from '../runner/read/planned-runs.ts';
import { findReportPath } from '../runner/directory/run-directory.ts';
import type { RunRequest } from '../runner/run.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { readScenario } from '../../input/scenario/read-scenario.ts';
import { withoutAbsences } from '../../results/check/log/signal-history.ts';
import { createCheckContext } from '../../results/check/evaluate-run.ts';
import { expandSweep } from '../../input/scenario/sweep.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import { formatScenarioYaml } from '../../input/scenario/write-scenario.ts';
import { toScenarioPath } from '../trials/results-directory.ts';
import { TRIAL_PLACE, type FinishedTrial, type TrialBatch } from '../trials/trial-batch.ts';
import type { LabVersion } from './lab-versions.ts';
import type { ReviewTarget } from './prepare-review.ts';

const RUNNING_LAB_PLACE = { ...TRIAL_PLACE, kernel: 'auto', clock: 'auto' } as const;

export interface ReviewRunsOptions {
  readonly batch: TrialBatch;
  /** They identify the review that `resume` may continue. */
  readonly settings?: ReviewSettings;
  readonly versions: PerSide<
    Pick<LabVersion, 'file' | 'images' | 'labKeys'> & Partial<Pick<LabVersion, 'isCommittedFile' | 'running'>>
  >;
  readonly target: ReviewTarget;
}

/** Turns the drafts of a review into scenario files and runs. */
export class ReviewRuns implements ReviewRunner {
  readonly #options: ReviewRunsOptions;
  readonly #caches = { old: new InputCache(), new: new InputCache() };
  /** Identifies the runs before `resume`. They are never reused, so they show the current labs, images and build. */
  readonly #firstRuns: string[] = [];
  readonly #inputs: Partial<Record<Side, RunInputs>> = {};

  constructor(options: ReviewRunsOptions) {
    this.#options = options;
  }

  run<Result>(
    side: Side,
    draft: ScenarioDraft,
    read: (run: ReviewRun) => Result,
    explain?: (error: unknown) => never,
  ): Promise<Result> {
    const { batch, versions } = this.#options;
    return batch.run({
      startsFromBoot: draft.startsFromBoot,
      isUrgent: draft.isUrgent,
      plan: () => this.#plan(side, draft),
      read: (run) => {
        if (batch.journal === undefined) this.#firstRuns.push(`${side} ${run.identify()}`);
        if (versions.old !== undefined) this.#inputs[side] ??= this.#readInputs(side, run);
        return read(this.#readRecords(run));
      },
      explain,
    });
  }

  resume(): Promise<void> {
    const { batch, settings } = this.#options;
    return batch.resume(shortChecksum(JSON.stringify([this.#firstRuns.sort(), settings, buildId()])));
  }

  /** Returns a diff for each lab file and mounted file that differs between the sides. Secrets are masked. */
  listDiffs(): readonly string[] {
    const { old: before, new: after } = this.#inputs;
    return before && after ? diffLabFiles(before, after) : [];
  }

  /** Writes a scenario for users to keep, and returns its file name. */
  readonly save = (name: string, side: Side, draft: ScenarioDraft, about: string): string => {
    this.#options.batch.directory.write(`${name}.yml`, this.#render(side, { ...draft, name, about }));
    return `${name}.yml`;
  };

  async #plan(side: Side, draft: ScenarioDraft): Promise<RunRequest> {
    const { batch, target } = this.#options;
    const scenario = readScenario(this.#render(side, draft), batch.directory.locate(`${draft.name}.yml`));
    const { sharedUntilMs, isPatient, searchesWorstCase } = draft;
    const settings = {
      place: this.#options.versions[side]?.running ? RUNNING_LAB_PLACE : TRIAL_PLACE,
      noFaults: false,
      pauseAt: null,
      ...(searchesWorstCase && { searchesWorstCase }),
    };
    const [cell] = expandSweep(scenario, { variants: draft.variant === undefined ? [] : [draft.variant] });
    const planned = await planRun(scenario, cell!, { ...target, cache: this.#caches[side] }, settings);
    const ready = { ...planned.plan.ready, ...(isPatient && { isPatient }) };
    // A review varies the hash through the seed, because a saved scenario can repeat only that.
    const request = { ...planned, plan: { ...planned.plan, ready, ...(searchesWorstCase && { hashRound: 0 }) } };
    return sharedUntilMs === undefined ? request : { ...request, sharedUntilNs: [sharedUntilMs * NS_PER_MS] };
  }

  #readInputs(side: Side, { directory, files }: FinishedTrial): RunInputs {
    const { file, isCommittedFile } = this.#options.versions[side]!;
    if (isCommittedFile?.(file) !== true) return readRunInputs(directory);
    const committed = files.flatMap(({ name, path }) => (isCommittedFile(path) ? name : []));
    return readRunInputs(directory, committed);
  }

  #readRecords({ report, request, directory, keep }: FinishedTrial): ReviewRun {
    const eventsFile = findEventsFile(directory);
    const events = eventsFile === undefined ? [] : readEventsFile(eventsFile).records;
    return {
      report,
      events,
      signals: createCheckContext({ plan: request.plan, noFaults: false }, withoutAbsences(events)),
      keep: (name) => relative(this.#options.batch.directory.path, findReportPath(keep(name))),
    };
  }

  #render(side: Side, draft: ScenarioDraft): string {
    const {
      name,
      about,
      lab = {},
      variant: _variant,
      startsFromBoot: _startsFromBoot,
      isUrgent: _isUrgent,
      isPatient: _isPatient,
      searchesWorstCase: _searchesWorstCase,
      sharedUntilMs: _sharedUntilMs,
      ...rest
    } = draft;
    const { batch, versions, settings } = this.#options;
    const version = versions[side]!;
    const attach = version.running?.attached?.lab;
    const file = toScenarioPath(batch.directory.path, version.file);
    const images = { ...(isMap(lab['images']) && lab['images']), ...version.images };
    const fullLab = { ...lab, file, ...version.labKeys, ...(Object.keys(images).length > 0 && { images }) };
    const allowed = settings?.scenarios.flatMap(({ allowedFailures = [] }) => allowedFailures) ?? [];
    return formatScenarioYaml({
      name,
      about,
      lab: attach === undefined ? (Object.keys(fullLab).length === 1 ? file : fullLab) : { attach },
      'may-fail': [...new Map(allowed.map((entry) => [JSON.stringify(entry), entry])).values()],
      ...rest,
    });
  }
}
