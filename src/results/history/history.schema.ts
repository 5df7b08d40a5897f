// The data that a history is read from. These schemas accept the files of every release, and ignore unknown fields,
// because a later version may add fields without changing the format's version.
import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { claimSchema, measureStatusSchema } from '../check/result.schema.ts';
import { reportSchema } from '../report/report.schema.ts';

const report = reportSchema.shape;
const run = report.run.shape;
const measure = report.measures.element.shape;
const texts = z.array(z.string());
const inputs = run.inputs.unwrap().strip();
const git = run.git.unwrap().strip();
const limits = z.array(measure.limits.unwrap().unwrap().element.strip());
const definition = report.definitions.unwrap().element;
const definitions = z.array(
  z.object({
    ...definition.shape,
    threshold: definition.shape.threshold.unwrap().strip().optional(),
    limits: z.record(z.string(), z.number()).optional(),
  }),
);

/** The parts of report.json that a history entry is made from. The large parts, such as the signals, are skipped. */
export const entrySourceSchema = z.object({
  run: report.run
    .omit({ kernel: true, why: true, command: true, lab: true })
    .extend({ sources: run.sources.unwrap().strip().optional(), inputs: inputs.optional(), git: git.nullish() })
    .strip(),
  verdict: report.verdict.pick({ outcome: true, reason: true, answer: true }).strip(),
  claims: z.array(z.object({ about: z.string(), outcome: claimSchema.shape.outcome })).optional(),
  dose: z.object({ outcome: z.string() }),
  host: z.object({ outcome: z.string() }),
  clean: z.object({ outcome: z.string() }),
  checks: z.array(report.checks.element.pick({ name: true, formerly: true, outcome: true }).strip()),
  measures: z.array(
    report.measures.element.omit({ n: true, span: true }).extend({ limits: limits.optional() }).strip(),
  ),
  definitions: definitions.optional(),
  digest: report.digest,
});

export const notRunSchema = z.object({
  /** The scenario name, or the file name if the file could not be read. */
  scenario: z.string(),
  /** The scenario file. Absent in records of older versions. */
  file: z.string().exactOptional(),
  variant: texts,
  /** The seed, or null if none could be read from the file. */
  seed: z.number().nullable(),
  invokedAt: z.string(),
  reason: z.string(),
});

/**
 * The fields of `RunEntry` that many runs share, called a `kind` in history.ndjson. Storing them once makes the file
 * five times smaller.
 */
export const sharedRunFieldsSchema = z.object({
  scenario: z.string(),
  /** The scenario file, as given on the command line. Absent in older history files. */
  file: z.string().exactOptional(),
  about: z.string(),
  /** The parameters set on the command line as name=value, and '--no-faults' for a control run. */
  variant: texts,
  clock: run.clock,
  /**
   * The input versions: the version or checksum of each input that could affect the result. An unknown input is absent
   * and never counts as equal.
   */
  madeOf: z.record(z.string(), z.string()),
  definitions: definitions.exactOptional(),
  /** The inputs in detail. Absent in older history files. */
  inputs: inputs.exactOptional(),
  checks: texts,
  /** The former names of each check, by index. Absent if no check was renamed. */
  formerly: z.array(texts).exactOptional(),
  /** The name, unit, direction and definition of each measure. Older versions wrote only the first two or three. */
  measures: z.array(z.tuple([measure.name, measure.unit, measure.better.nullish(), z.string().nullish()], z.unknown())),
  /** The limits that checks put on each measure, by index. Absent if no measure has one. */
  limits: z.array(limits).exactOptional(),
});
export type SharedRunFields = Stored<typeof sharedRunFieldsSchema>;

const measureDetails = z.object({
  /** Absent if the value is exact. */
  status: measureStatusSchema.exclude(['exact']).exactOptional(),
  /** For the latency of a probe, the fraction of packets or requests that were answered. */
  answered: z.number().exactOptional(),
  /** The possible values and the typical error. Absent for an exact value, and in older history files. */
  bounds: measure.bounds.unwrap().exactOptional(),
  resolution: z.number().exactOptional(),
  hasSlowAnswers: measure.hasSlowAnswers.unwrap().exactOptional(),
});
export type MeasureDetails = Stored<typeof measureDetails>;

/** The line of a run in history.ndjson, with the remaining fields of `RunEntry`. */
export const runLineSchema = z.object({
  /** The ID of the shared fields. */
  kind: z.string(),
  stamp: z.string().exactOptional(),
  isKept: z.boolean().exactOptional(),
  isDeleted: z.boolean().exactOptional(),
  run: z.object({
    id: z.string(),
    /** The run directory, relative to the directory of all runs. An empty string is that directory itself. */
    directory: z.string(),
    /** True if the run's files no longer exist, because the directory was removed or now holds a later run. */
    isGone: z.boolean().exactOptional(),
    /** The file name of the human-readable report, or null if there is none. */
    report: z.string().nullable(),
    /** True if `chaos replay` created the run from a stored plan. */
    isReplay: z.boolean().exactOptional(),
    /** Equal for runs with the same values of all parameters. Absent in older history files. */
    paramsChecksum: z.string().exactOptional(),
    seed: z.number(),
    /** The start time of the command, in ISO 8601. All runs of one command share it. */
    invokedAt: z.string(),
    /** The ID of the CI run that requested the run, if there was one. */
    batchId: z.string().exactOptional(),
    startedAt: z.string(),
    durationMs: run.durationMs,
    wallMs: run.wallMs,
    outcome: z.enum([...report.verdict.shape.outcome.options, 'unfinished']),
    reason: z.string(),
    answer: z.string().exactOptional(),
    /**
     * True if the run went as configured: it completed, its faults had the configured effect, and the host was fast
     * enough. Otherwise its measures are unknown.
     */
    isAsAsked: z.boolean(),
    /**
     * The run checksum: the SHA-256 of events.ndjson, or '' if unknown. With the warp clock, the same seed and inputs
     * must give the same checksum.
     */
    digest: z.string(),
    /** The checksum of the run's plan, which is made from the scenario, lab, seed and parameters. Absent if unknown. */
    plan: z.string().exactOptional(),
    /** The commit of the command's working directory. Absent without Git, and in older history files. */
    git: git.exactOptional(),
    /** The scenario's `accept` line. See accept-line.ts. */
    accept: z.string().exactOptional(),
    /** The earlier names of the scenario. */
    formerly: texts.exactOptional(),
    /** In the order of the shared checks. An unknown outcome counts as inconclusive. */
    outcomes: texts,
    /** In the order of the shared measures. */
    values: z.array(measure.value),
    /** The other fields of the measures, by index. Absent if no measure has any. */
    details: z.array(measureDetails).exactOptional(),
  }),
});
export type StoredRunLine = Stored<typeof runLineSchema>;
