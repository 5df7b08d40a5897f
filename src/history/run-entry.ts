import type { RunFile, RunSources } from '../events/run-file.ts';
import type { MeasureStatus } from '../check/result.ts';
import { getRunVariant } from '../report/build-report.ts';
import type { Report, ReportCheck, ReportMeasure } from '../report/report.ts';
import { ranAsConfigured } from '../report/run-table.ts';
import type { BetterDirection } from '../scenario/schema-check.ts';

/** 'unfinished': it was killed, goes on still, or its reports were never written: nobody knows what it would have said */
export type RunOutcome = Report['verdict']['outcome'] | 'unfinished';

/** A run among many: what their pages, comparisons and dashboards are made of. */
export interface RunEntry {
  readonly id: string;
  /** its directory, relative to the one that all runs are in; '' is that itself */
  readonly directory: string;
  /** only its figures are left: it was removed, or a later run is in its directory */
  readonly isGone?: boolean;
  /** the report in it for people: a file name; null: there is none, or none any more */
  readonly report: string | null;
  readonly scenario: string;
  readonly about: string;
  /** The scenario file as it was named. Absent in older history files. */
  readonly file?: string;
  /** Made by `chaos replay` from a stored plan. */
  readonly isReplay?: boolean;
  /** parameters set on the command line, name=value; '--no-faults' of a control run */
  readonly variant: readonly string[];
  readonly seed: number;
  /** ISO 8601; runs of one command have `invokedAt` in common: a night */
  readonly invokedAt: string;
  readonly startedAt: string;
  readonly durationMs: number;
  readonly wallMs: number | null;
  readonly outcome: RunOutcome;
  readonly reason: string;
  readonly answer?: string;
  /** it came to its end, with the faults that were asked for, on a machine that kept up: of others no measure is known */
  readonly isAsAsked: boolean;
  readonly checks: readonly EntryCheck[];
  /** value null: not known in this run, or of a run that is not the one that was asked for */
  readonly measures: readonly EntryMeasure[];
  /** SHA-256 of events.ndjson: with the same seed and `madeOf`, in the warp clock, another one is a fault of chaos; '': not known */
  readonly digest: string;
  readonly clock: Report['run']['clock'];
  /** digest of all that its engine was told, the seed too; absent: not known */
  readonly plan?: string;
  /** what could make its result another: name -> version or digest. What is not known is absent, and never the same */
  readonly madeOf: Readonly<Record<string, string>>;
}

export interface EntryCheck extends Pick<ReportCheck, 'name' | 'outcome'> {
  /** Earlier names of the check. Absent if it was never renamed. */
  readonly formerly?: readonly string[];
}

export interface EntryMeasure extends Pick<ReportMeasure, 'name' | 'unit' | 'value'> {
  /** null: not known */
  readonly better: BetterDirection | null;
  /** the form, the expression and the window; absent in older history files */
  readonly definition?: string;
  /** absent: the value is exact */
  readonly status?: Exclude<MeasureStatus, 'exact'>;
  /** for the latency of a probe: the share of packets or requests that were answered */
  readonly answered?: number;
}

/** A failure counts even if the run ended early. A pass counts only if the run was complete. */
export function isConclusive({ outcome, isAsAsked }: RunEntry): boolean {
  return outcome === 'fail' || (isAsAsked && (outcome === 'pass' || outcome === 'not-clean'));
}

/** @param report of this version, or of an older one */
export function toRunEntry(report: Report, directory: string, page: string | null): RunEntry {
  const { run, verdict } = report;
  const isMeasured = ranAsConfigured(report);
  return {
    ...{ id: run.id, directory, report: page, scenario: run.scenario, about: run.about },
    ...{
      variant: variantWithNoFaults(run),
      seed: run.seed,
      clock: run.clock,
      digest: report.digest,
    },
    ...{ startedAt: run.startedAt, invokedAt: run.invokedAt ?? run.startedAt },
    ...{ durationMs: run.durationMs, wallMs: run.wallMs },
    ...{ outcome: verdict.outcome, reason: verdict.reason },
    ...(verdict.answer !== undefined && { answer: verdict.answer }),
    file: run.file,
    ...(run.why.startsWith('replay of ') && { isReplay: true }),
    isAsAsked: isMeasured,
    checks: report.checks.map(({ name, outcome, formerly }) => ({
      name,
      outcome,
      ...(formerly !== undefined && { formerly }),
    })),
    measures: report.measures.map((measure) => {
      const { name, unit, value, better = null, answered } = measure;
      const status = isMeasured ? (measure.status ?? statusFromNotes(measure)) : 'unknown';
      return {
        ...{ name, unit, value: isMeasured ? value : null, better },
        definition: `${measure.form}: ${measure.text}, ${measure.window}`,
        ...(status !== 'exact' && { status }),
        ...(answered !== undefined && { answered }),
      };
    }),
    ...(run.sources !== undefined && { plan: run.sources.plan }),
    madeOf: collectInputs(run),
  };
}

/** Reports of older versions have no status. They state the same facts in fixed words in the notes. */
function statusFromNotes({ value, notes }: ReportMeasure): MeasureStatus {
  const hasNote = (phrase: string): boolean => notes.some((note) => note.includes(phrase));
  if (value !== null) {
    return hasNote('which is left out') || hasNote('before the end of the window')
      ? 'partial'
      : 'exact';
  }
  if (hasNote(' saw no change in ')) return 'no-change';
  return hasNote(' did not converge ') ? 'not-converged' : 'unknown';
}

function variantWithNoFaults({
  variant,
  noFaults,
}: Pick<Report['run'], 'variant' | 'noFaults'>): readonly string[] {
  return noFaults ? [...variant, '--no-faults'] : variant;
}

interface RunInputSources extends Pick<Report['run'], 'driver' | 'clock'> {
  readonly build: Readonly<Record<string, string>>;
  readonly versions: Readonly<Record<string, string>>;
  readonly sources?: RunSources | Report['run']['sources'];
}

/** Names that people read: they are said where a figure changes. */
function collectInputs({
  build,
  versions,
  driver,
  clock,
  sources,
}: RunInputSources): RunEntry['madeOf'] {
  const { kernel, ...others } = versions;
  const parts = {
    ...{ scenario: sources?.scenario, lab: sources?.lab, 'files of the lab': sources?.files },
    ...{ chaos: build['chaos'], engine: build['engine'], 'kernel build': build['kernel'] },
    ...{ images: build['root'], driver, clock, kernel },
    ...others,
  };
  return Object.fromEntries(
    Object.entries(parts).filter((part): part is [string, string] => (part[1] ?? '') !== ''),
  );
}

/** A run that has no report, or none that can be read. @param reason why nothing is known of it */
export function toUnfinishedEntry(run: RunFile, directory: string, reason: string): RunEntry {
  const { plan } = run;
  return {
    ...{ id: run.id, directory, report: null, scenario: plan.name, about: plan.about },
    variant: variantWithNoFaults({ variant: getRunVariant(run), noFaults: run.noFaults }),
    ...{ file: plan.file, seed: plan.seed, clock: run.clock, digest: '' },
    ...{ startedAt: run.startedAt, invokedAt: run.invokedAt ?? run.startedAt },
    ...{ durationMs: 0, wallMs: null, outcome: 'unfinished', reason, isAsAsked: false },
    ...{ checks: [], measures: [], madeOf: collectInputs(run) },
  };
}
