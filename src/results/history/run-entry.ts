import { omitUndefined } from '../../base/collections/omit-undefined.ts';
import { getReplayName, type RunFile, type RunSources } from '../../experiment/run-file/run-file.ts';
import { isUsable } from '../check/is-usable.ts';
import { getParamsChecksum, getRunVariant } from '../report/build-report.ts';
import type { Report, ReportCheck, ReportDefinition, ReportMeasure } from '../report/report.ts';
import type { BetterDirection } from '../../input/scenario/schema/schema-check.ts';
import type { MeasureDetails, SharedRunFields, StoredRunLine } from './history.schema.ts';
import { RunSecrets } from '../report/secrets/run-secrets.ts';

/** 'unfinished' means that the run was killed, is still in progress, or has no reports. Its result is unknown. */
export type RunOutcome = RunEntry['outcome'];

/** The summary of a run that dashboards, comparisons and metrics are built from. */
export interface RunEntry
  extends
    Omit<StoredRunLine['run'], 'outcomes' | 'values' | 'details'>,
    Omit<SharedRunFields, 'checks' | 'formerly' | 'measures' | 'limits' | 'definitions'> {
  readonly checks: readonly EntryCheck[];
  /** A value is null if it is unknown or the run did not go as configured. */
  readonly measures: readonly EntryMeasure[];
  /** Absent in older history files. */
  readonly definitions?: readonly ReportDefinition[];
}

export type RunEntries = readonly RunEntry[];

export interface EntryCheck extends Pick<ReportCheck, 'name' | 'outcome'> {
  /** Earlier names of the check. Absent if it was never renamed. */
  readonly formerly?: readonly string[];
}

export interface EntryMeasure extends Pick<ReportMeasure, 'name' | 'unit' | 'value' | 'limits'>, MeasureDetails {
  /** The direction of improvement, or null if it is unknown. */
  readonly better: BetterDirection | null;
  /** The form, the expression and the window. Absent in older history files. */
  readonly definition?: string;
}

/** Returns the runs whose results count in comparisons, trends and the gate. */
export function listUsableRuns(runs: RunEntries): RunEntries {
  return runs.filter((run) => isUsable(run, 'comparison'));
}

export function byInvocation(a: RunEntry, b: RunEntry): number {
  return a.invokedAt === b.invokedAt ? 0 : Date.parse(a.invokedAt) - Date.parse(b.invokedAt);
}

export function isControlRun({ variant }: Pick<RunEntry, 'variant'>): boolean {
  return variant.includes('--no-faults');
}

/** Returns the checksums of the lab under test. They are the same on every machine. */
export function listLabChecksums({ inputs, madeOf }: RunEntry): readonly (string | undefined)[] {
  return [inputs?.topology, madeOf['files of the lab'], madeOf['images']];
}

/** Returns true if two warp-clock runs differ only in their seeds, as far as chaos has recorded it. */
export function hasSameInputs(a: RunEntry, b: RunEntry): boolean {
  if (a.clock !== 'warp' || a.madeOf['lab'] === undefined || a.inputs?.topology !== b.inputs?.topology) return false;
  return (
    a.madeOf === b.madeOf ||
    Object.keys({ ...a.madeOf, ...b.madeOf }).every((name) => a.madeOf[name] === b.madeOf[name])
  );
}

/** Returns true if two runs are known to have the same lab, files and images. */
export function hasSameLab(a: RunEntry, b: RunEntry): boolean {
  const getKey = (run: RunEntry): string => [run.madeOf['lab'], ...listLabChecksums(run)].join();
  return a.madeOf['lab'] !== undefined && getKey(a) === getKey(b);
}

/** Returns true if the labs of two runs are known to differ at most in their secrets. */
export function hasSameLabExceptSecrets(a: RunEntry, b: RunEntry): boolean {
  const checksum = a.inputs?.withoutSecrets;
  const isSame = checksum !== undefined && checksum === b.inputs?.withoutSecrets;
  return (isSame && a.madeOf['images'] === b.madeOf['images']) || hasSameLab(a, b);
}

export function toRunEntry(report: Report, directory: string, reportFileName: string | null): RunEntry {
  const { run, verdict } = report;
  const isMeasured = isUsable(report.claims, 'pass');
  return {
    ...toCommonFields(run, directory),
    report: reportFileName,
    ...omitUndefined({
      paramsChecksum: run.paramsChecksum,
      inputs: run.inputs,
      accept: run.accept,
      formerly: run.formerly,
    }),
    ...(run.git && { git: run.git }),
    digest: report.digest,
    durationMs: run.durationMs,
    wallMs: run.wallMs,
    outcome: verdict.outcome,
    reason: verdict.reason,
    ...(verdict.answer !== undefined && { answer: verdict.answer }),
    ...(run.id.slice('YYYYMMDD-hhmmss-'.length) === getReplayName(run.scenario, run.seed) && { isReplay: true }),
    isAsAsked: isMeasured,
    checks: report.checks.map(({ name, outcome, formerly }) => ({ name, outcome, ...omitUndefined({ formerly }) })),
    measures: report.measures.map((measure) => {
      const { name, unit, value, better = null, answered, bounds, hasSlowAnswers, resolution, limits } = measure;
      const status = isMeasured ? measure.status : 'unknown';
      return {
        name,
        unit,
        value: isMeasured ? value : null,
        better,
        definition: `${measure.form}: ${measure.text}, ${measure.window}`,
        ...(status !== 'exact' && { status }),
        ...omitUndefined({ answered, bounds, hasSlowAnswers, limits }),
        ...(resolution !== null && resolution > 0 && { resolution }),
      };
    }),
    ...omitUndefined({ definitions: report.definitions, plan: run.sources?.plan }),
  };
}

type CommonField =
  'id' | 'scenario' | 'about' | 'file' | 'variant' | 'seed' | 'clock' | 'startedAt' | 'invokedAt' | 'batchId';

/** Returns the fields that are known before a run has a result. */
function toCommonFields(
  run: RunInputSources & Pick<Report['run'], Exclude<CommonField, 'variant'> | 'noFaults'> & Pick<RunEntry, 'variant'>,
  directory: string,
): Pick<RunEntry, CommonField | 'directory' | 'madeOf'> {
  const { id, scenario, about, file, seed, clock, startedAt, invokedAt = startedAt, batchId } = run;
  const variant = run.noFaults ? [...run.variant, '--no-faults'] : run.variant;
  const fields = { id, directory, scenario, about, file, variant, seed, clock, startedAt, invokedAt };
  return { ...fields, ...(batchId !== undefined && { batchId }), madeOf: collectInputs(run) };
}

interface RunInputSources extends Pick<Report['run'], 'driver' | 'clock'> {
  readonly build: Readonly<Record<string, string>>;
  readonly versions: Readonly<Record<string, string>>;
  readonly sources?: RunSources | Report['run']['sources'];
}

/** Collects the inputs under readable names, which are displayed when a measure changes. */
function collectInputs({ build, versions, driver, clock, sources }: RunInputSources): RunEntry['madeOf'] {
  const { kernel, ...others } = versions;
  const inputs = {
    scenario: sources?.scenario,
    lab: sources?.lab,
    'files of the lab': sources?.files,
    chaos: build['chaos'],
    engine: build['engine'],
    'kernel build': build['kernel'],
    images: build['root'],
    driver,
    clock,
    kernel,
    ...others,
  };
  return Object.fromEntries(Object.entries(inputs).filter((part): part is [string, string] => (part[1] ?? '') !== ''));
}

/**
 * Creates an entry for a run that has no readable report.
 * @param reason explains why the result is unknown
 */
export function toUnfinishedEntry(stored: RunFile, directory: string, reason: string): RunEntry {
  const secrets = new RunSecrets(stored);
  const run = { ...secrets.toPublicRun(stored), id: secrets.mask(stored.id) };
  const { name: scenario, file, seed } = run.plan;
  const about = secrets.mask(run.plan.about);
  return {
    ...toCommonFields({ ...run, scenario, about, file, seed, variant: getRunVariant(run) }, directory),
    report: null,
    ...(run.git && { git: run.git }),
    paramsChecksum: getParamsChecksum(run),
    digest: '',
    durationMs: 0,
    wallMs: null,
    outcome: 'unfinished',
    reason,
    isAsAsked: false,
    checks: [],
    measures: [],
  };
}
