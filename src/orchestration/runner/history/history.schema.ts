// The data that a history is read from. These schemas accept the files of every release, and ignore unknown fields,
// because a later version may add fields without changing the format's version.
import { z } from 'zod';
import { claimSchema, measureStatusSchema } from '../../../results/check/result.schema.ts';
import { reportSchema } from '../../../results/report/report.schema.ts';

const report = reportSchema.shape;
const run = report.run.shape;
const measure = report.measures.element.shape;
const texts = z.array(z.string());
const inputs = run.inputs.unwrap().strip();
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
    .omit({ kernel: true, why: true, command: true, lab: true, git: true })
    .extend({ sources: run.sources.unwrap().strip().optional(), inputs: inputs.optional() })
    .strip(),
  verdict: report.verdict.pick({ outcome: true, reason: true, answer: true }).strip(),
  claims: z.array(z.object({ about: z.string(), outcome: claimSchema.shape.outcome })).optional(),
  dose: z.object({ outcome: z.string() }),
  host: z.object({ outcome: z.string() }),
  clean: z.object({ outcome: z.string() }),
  checks: z.array(report.checks.element.pick({ name: true, formerly: true, outcome: true }).strip()),
  measures: z.array(report.measures.element.omit({ n: true, span: true }).strip()),
  definitions: definitions.optional(),
  digest: report.digest,
});

export const notRunSchema = z.object({
  scenario: z.string(),
  file: z.string().exactOptional(),
  variant: texts,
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
  file: z.string().exactOptional(),
  about: z.string(),
  variant: texts,
  clock: run.clock,
  madeOf: z.record(z.string(), z.string()),
  definitions: definitions.exactOptional(),
  inputs: inputs.exactOptional(),
  checks: texts,
  /** The former names of each check, by index. Absent if no check was renamed. */
  formerly: z.array(texts).exactOptional(),
  /** The name, unit, direction and definition of each measure. Older versions wrote only the first two or three. */
  measures: z.array(z.tuple([measure.name, measure.unit, measure.better.nullish(), z.string().nullish()], z.unknown())),
});

const measureDetails = z.object({
  status: measureStatusSchema.exclude(['exact']).exactOptional(),
  answered: z.number().exactOptional(),
  bounds: measure.bounds.unwrap().exactOptional(),
  resolution: z.number().exactOptional(),
});

/** The line of a run in history.ndjson, with the remaining fields of `RunEntry`. */
export const runLineSchema = z.object({
  /** The ID of the shared fields. */
  kind: z.string(),
  stamp: z.string().exactOptional(),
  isKept: z.boolean().exactOptional(),
  isDeleted: z.boolean().exactOptional(),
  run: z.object({
    id: z.string(),
    directory: z.string(),
    isGone: z.boolean().exactOptional(),
    report: z.string().nullable(),
    isReplay: z.boolean().exactOptional(),
    paramsChecksum: z.string().exactOptional(),
    seed: z.number(),
    invokedAt: z.string(),
    batchId: z.string().exactOptional(),
    startedAt: z.string(),
    durationMs: run.durationMs,
    wallMs: run.wallMs,
    outcome: z.enum([...report.verdict.shape.outcome.options, 'unfinished']),
    reason: z.string(),
    answer: z.string().exactOptional(),
    isAsAsked: z.boolean(),
    digest: z.string(),
    plan: z.string().exactOptional(),
    accept: z.string().exactOptional(),
    /** In the order of the shared checks. An unknown outcome counts as inconclusive. */
    outcomes: texts,
    /** In the order of the shared measures. */
    values: z.array(measure.value),
    /** The other fields of the measures, by index. Absent if no measure has any. */
    details: z.array(measureDetails).exactOptional(),
  }),
});
