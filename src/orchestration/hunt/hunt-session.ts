import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { formatCount, toSentence } from '../../base/text/format.ts';
import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { OutOfTime } from '../../search/hunt/findings/experiments.ts';
import type { Finding } from '../../search/hunt/findings/finding.ts';
import { Hunt } from '../../search/hunt/hunt.ts';
import { buildHuntReport, formatSteps, listReportedFindings } from '../../search/hunt/report/build-hunt-report.ts';
import { renderHuntJunit } from '../../search/hunt/report/hunt-junit.ts';
import { HUNT_PAGE_FILE, type HuntReport } from '../../search/hunt/report/hunt-report.ts';
import type { RunSummary } from '../../search/hunt/run-summary.ts';
import { withoutStepSuffix, type Schedule } from '../../search/hunt/schedule.ts';
import { hasPowerFailures } from '../../search/hunt/search/catalog.ts';
import { readStaticPageAssets } from '../runner/evaluate-run-directory.ts';
import { findReportPath } from '../runner/directory/run-directory.ts';
import { NS_PER_MS, NS_PER_S } from '../../input/scenario/units.ts';
import type { ResultsDirectory } from '../trials/results-directory.ts';
import { TrialAbort } from '../trials/trial-batch.ts';
import { FindingFiles, getFindingId, UNFINISHED_NOTE } from './finding-files.ts';
import { listOtherSeeds } from './hunt-journal.ts';
import type { HuntRuns, RunOptions } from './hunt-runs.ts';
import type { PreparedHunt } from './prepare-hunt.ts';
import { readForcedStops, readLogMessages } from './run-records.ts';
import { renderHtml } from '../../results/report/document/html.ts';
import { describeHunt } from '../../search/hunt/report/hunt-document.ts';

/** The options of `chaos hunt` that a session uses. */
interface SessionSettings {
  readonly file: string;
  readonly control: string | undefined;
  readonly seed: number;
  readonly search: HuntReport['search'];
  /** The time limit, in nanoseconds. */
  readonly for: number | undefined;
  /** The maximum number of schedules. */
  readonly runs: number | undefined;
  readonly 'max-findings': number | undefined;
  readonly 'other-seeds': number;
  readonly 'allow-inconclusive': boolean;
  readonly junit: string | undefined;
}

export interface SessionInputs {
  readonly settings: SessionSettings;
  readonly prepared: PreparedHunt;
  readonly directory: ResultsDirectory;
  readonly runs: HuntRuns;
  /** Prints a line of progress. */
  readonly print: (line: string) => void;
  /** Returns a command that repeats this many schedules of the hunt. */
  readonly formatCommand: (scheduleCount: number) => readonly string[];
}

export interface HuntProgress extends Pick<Hunt, 'coverage' | 'triage'> {
  readonly searchMs: number;
  /** Infinity if there is no time limit. */
  readonly limitMs: number;
  readonly maxSchedules: number | undefined;
  readonly runCount: number;
}

const DEFAULT_HUNT_NS = 600 * NS_PER_S;
/** The limit for a scenario's name. */
const MAX_NAME_CHARS = 100;
/** The runs that are active at the time limit get this long to end. */
const GRACE_MS = 10_000;
/** The runs without faults count up to this share of the time limit. They may have to wait for images to be built. */
const MAX_BASELINE_SHARE = 0.25;
/** A stopped run is listed if it has taken this long, or half of the time limit. */
const SLOW_RUN_MS = 300_000;
const DEADLINE_POLL_MS = 500;

/** Connects a hunt to the clock, its runs and its files. */
export class HuntSession {
  readonly #inputs: SessionInputs;
  readonly #hunt: Hunt;
  readonly #findingFiles: FindingFiles;
  readonly #startedAt = new Date();
  readonly #limitMs: number;
  readonly #deadline = new AbortController();
  readonly #slowSchedules: Schedule[] = [];
  /** Set after the runs without faults. */
  #searchStartMs: number | undefined;

  constructor(inputs: SessionInputs) {
    const { settings, prepared, runs, print } = inputs;
    const { control } = prepared;
    this.#inputs = inputs;
    this.#findingFiles = new FindingFiles(inputs.directory);
    // Each active run listens.
    setMaxListeners(0, this.#deadline.signal);
    this.#limitMs = (settings.for ?? (settings.runs === undefined ? DEFAULT_HUNT_NS : Infinity)) / NS_PER_MS;
    this.#hunt = new Hunt({
      ...prepared,
      seed: settings.seed,
      mode: settings.search,
      maxSchedules: settings.runs ?? Infinity,
      maxFindings: settings['max-findings'] ?? Infinity,
      allowsInconclusive: settings['allow-inconclusive'],
      otherSeedCount: settings['other-seeds'],
      isTimeUp: () => this.#searchMs >= this.#limitMs,
      deadline: this.#deadline.signal,
      history: runs.getHistory(settings.seed, control),
      runner: {
        run: (schedule, signal, sharesStart) => this.#runSchedule(schedule, { signal, sharesStart }),
        runControl:
          control &&
          (async (schedule, signal) => control.planSchedule(schedule) && runs.run(control, schedule, { signal })),
        isValid: prepared.isValid,
        countSlots: runs.countSlots,
      },
      onShrinking: ({ scheduleNumber, check, originalStepCount }) => {
        const steps = formatCount(originalStepCount, 'step');
        if (scheduleNumber > 0) print(`schedule ${scheduleNumber} fails "${check}"; shrinking its ${steps}`);
      },
      onKnownCause: (scheduleNumber, finding) => {
        const name = `  schedule ${scheduleNumber}`;
        if (finding === undefined) print(`${name} has an accepted cause`);
        else if (finding.status === 'also-in-control') print(`${name} fails in the control too, with another seed`);
        else print(`${name} has the cause of ${getFindingId(finding.number!)}`);
      },
      onExcludedSuspect: (number) =>
        print(`schedule ${number} of an earlier hunt did not pass, but the 'hunt' block now excludes it`),
      onFinding: (finding) => this.#saveFinding(finding),
    });
  }

  get #searchMs(): number {
    return this.#searchStartMs === undefined ? 0 : performance.now() - this.#searchStartMs;
  }

  /** Remembers a run that has used up the hunt's time without a result. */
  async #runSchedule(schedule: Schedule, options: RunOptions): Promise<RunSummary> {
    const { runs, prepared } = this.#inputs;
    const isEarly = this.#searchMs < this.#limitMs - Math.min(this.#limitMs / 2, SLOW_RUN_MS);
    return runs.run(prepared.subject, schedule, options).catch((error: unknown) => {
      if (error instanceof OutOfTime && isEarly) this.#slowSchedules.push(schedule);
      throw error;
    });
  }

  /** @throws TrialAbort, or the error of a run */
  async run(): Promise<void> {
    const { settings, prepared, runs, directory, print } = this.#inputs;
    const startMs = performance.now();
    if (hasPowerFailures(prepared.catalog)) await runs.requirePowerFailures();
    const baseline = await runs.runBaseline(prepared.subject, 'baseline');
    if (!baseline.isComplete) {
      const report = findReportPath(directory.locate('baseline'));
      throw new TrialAbort('unusable-lab', `the lab does not work without faults: ${baseline.reason} (see ${report})`);
    }
    const control = prepared.control && (await runs.runBaseline(prepared.control, 'control-baseline'));
    // A control that always fails would hide every finding.
    if (control !== undefined && (!control.isComplete || control.failures.length > 0)) {
      const report = findReportPath(directory.locate('control-baseline'));
      throw new TrialAbort(
        'unusable-lab',
        `the control does not pass without faults: ${control.reason} (see ${report})`,
      );
    }
    await runs.openJournal();
    for (const seed of listOtherSeeds(runs.batch, settings.seed))
      print(`an earlier hunt with --seed ${seed} had runs that did not pass; repeat it here to get its results again`);
    this.#searchStartMs = Math.max(startMs, performance.now() - MAX_BASELINE_SHARE * this.#limitMs);
    // A single timer cannot wait for more than 24 days.
    const timer = setInterval(() => {
      if (this.#searchMs >= this.#limitMs + GRACE_MS) this.#deadline.abort(new OutOfTime());
    }, DEADLINE_POLL_MS);
    await this.#hunt.run(baseline).finally(() => clearInterval(timer));
  }

  /** Returns undefined during the runs without faults. */
  getProgress(): HuntProgress | undefined {
    if (this.#searchStartMs === undefined) return undefined;
    const { coverage, triage } = this.#hunt;
    const { settings, runs } = this.#inputs;
    return {
      coverage,
      triage,
      searchMs: this.#searchMs,
      limitMs: this.#limitMs,
      maxSchedules: settings.runs,
      runCount: runs.batch.finishedCount,
    };
  }

  /**
   * Writes the files of the hunt, also if it has ended early.
   * @param problem the reason for an early end
   */
  writeReports(problem: string | undefined): HuntReport {
    const { settings, prepared, directory, runs, formatCommand } = this.#inputs;
    const { coverage, triage, unexaminedFailureCount, lastScheduleNumber } = this.#hunt;
    for (const finding of listReportedFindings(triage)) if (finding.saved === undefined) this.#writeFinding(finding);
    const unusedRuns = runs.describeUnusedRuns();
    const omissions = [
      ...(unexaminedFailureCount > 0
        ? [`${formatCount(unexaminedFailureCount, 'failed schedule')} could not be examined to the end`]
        : []),
      ...(unusedRuns === undefined ? [] : [`the report leaves out ${unusedRuns} of an earlier hunt`]),
    ];
    const { secrets } = prepared.subject;
    const unmasked = buildHuntReport({
      ...prepared,
      header: {
        scenario: prepared.subject.plan.name,
        file: settings.file,
        controlFile: settings.control ?? null,
        seed: settings.seed,
        search: settings.search,
        command: [
          ...secrets.maskCommand(formatCommand(lastScheduleNumber)),
          ...(triage.findings.some(({ isEarlier }) => isEarlier) ? ['--out', directory.path] : []),
        ],
        startedAt: this.#startedAt.toISOString(),
        wallMs: Date.now() - this.#startedAt.getTime(),
        unusedChecks: prepared.subject.template.unusedChecks,
        acceptKeys: prepared.subject.template.listAcceptKeys(),
        earlierFiles: this.#findingFiles.listEarlier(),
      },
      coverage,
      triage,
      slowSchedules: this.#slowSchedules,
      problems: problem === undefined ? [] : [problem, ...omissions],
      saveExample: (id, schedule, about) => {
        directory.write(`${id}.yml`, this.#renderScenario(id, schedule, about));
        return `${id}.yml`;
      },
    });
    // The command is masked already, and must keep a setting that the generated runs take for a secret.
    const report = { ...runs.batch.maskData(secrets.maskData(unmasked)), command: unmasked.command };
    const junit = renderHuntJunit(report, directory.locate);
    directory.write('hunt.json', toSafeJson(report));
    directory.write(HUNT_PAGE_FILE, renderHtml(describeHunt(report), readStaticPageAssets()));
    directory.write('junit.xml', junit);
    if (settings.junit !== undefined) writeFileSync(settings.junit, junit);
    return report;
  }

  /** Runs the saved file itself from boot. This proves that it fails without the hunt and without checkpoints. */
  async #saveFinding(finding: Finding): Promise<void> {
    const { prepared, runs, directory, print } = this.#inputs;
    const { schedule } = finding.trial;
    const { name, text } = this.#writeFinding(finding);
    const file = directory.locate(name);
    const runDirectory = file.replace(/\.yml$/u, '');
    const { report } = await runs.runSaved(
      await prepared.subject.createRequest(schedule, { file, text }),
      runDirectory,
    );
    const failed = report.checks.find(
      (each) => each.outcome === 'fail' && withoutStepSuffix(each.name) === finding.check,
    );
    finding.saved = {
      scenarioFile: name,
      reportFile: relative(directory.path, findReportPath(runDirectory)),
      chain: failed?.chain,
      ...(failed !== undefined && { logMessages: readLogMessages(runDirectory) }),
      hasFailed: failed !== undefined && report.verdict.outcome === 'fail',
      forcedStops: readForcedStops(runDirectory),
    };
    print(`saved ${file}`);
    for (const step of prepared.subject.secrets.maskData(formatSteps(schedule))) print(`  - ${step}`);
  }

  #writeFinding(finding: Finding): { readonly name: string; readonly text: string } {
    const note = finding.status === 'shrinking' ? `. ${UNFINISHED_NOTE}` : '';
    const about = `"${finding.check}" fails with this timeline${note}`;
    const file = this.#findingFiles.save((id) => this.#renderScenario(id, finding.trial.schedule, about));
    finding.number = file.number;
    finding.saved = { scenarioFile: file.name };
    return file;
  }

  #renderScenario(id: string, schedule: Schedule, about: string): string {
    const { template, plan } = this.#inputs.prepared.subject;
    return template.renderSaved(schedule, {
      name: `${plan.name.slice(0, MAX_NAME_CHARS - id.length - 1)}-${id}`,
      about: `Found by chaos hunt in ${plan.name}. ${toSentence(about)}`,
    });
  }
}
