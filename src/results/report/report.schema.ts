import { z } from 'zod';
import { worstCaseSchema } from '../../experiment/run-file/worst-case.schema.ts';
import {
  claimSchema,
  hostAxisSchema,
  measureStatusSchema,
  randomEffectSchema,
  verificationSchema,
} from '../check/result.schema.ts';
import type { PlannedComparison } from '../../experiment/plan/plan.ts';
import { COMPARE_RELATIONS } from '../../input/scenario/schema/schema-compare.ts';

/** The version of report.json. Increment it for any change that could break a consumer. */
export const REPORT_SCHEMA = 'chaos.report/1';

const unit = z.enum(['ms', 'episodes']);
const budgetPart = z.enum(['longest', 'total', 'episodes', 'within']);
const scalar = z.union([z.number(), z.boolean(), z.string()]).nullable();

const span = z
  .strictObject({ fromMs: z.number(), toMs: z.number() })
  .describe('Lab time in ms since the lab was ready.');

const run = z.strictObject({
  id: z.string(),
  scenario: z.string(),
  about: z.string(),
  file: z.string().describe('The path of the scenario file, as given on the command line.'),
  variant: z.array(z.string()).describe('Parameters set on the command line, as name=value.'),
  seed: z.int(),
  kernel: z.enum(['host', 'embedded']),
  clock: z.enum(['real', 'warp']),
  driver: z.string(),
  why: z.string().describe('Why chaos chose this kernel and clock.'),
  startedAt: z.string().describe('When the run started, in real time (ISO 8601).'),
  invokedAt: z
    .string()
    .optional()
    .describe('When the command that includes this run started, in real time (ISO 8601).'),
  paramsChecksum: z.string().optional().describe('A checksum of the values of all parameters, including defaults.'),
  batchId: z.string().optional().describe('The ID of the CI run that requested this run.'),
  durationMs: z.number().describe('Lab time from ready to the end of the run.'),
  startupMs: z.number().optional().describe('Lab time for which chaos waited. Set only if the lab never became ready.'),
  wallMs: z.number().nullable().describe('Real time that the run took, including setup and cleanup.'),
  endReason: z.string(),
  noFaults: z.boolean(),
  command: z.array(z.string()).describe('The command that reproduces this run.'),
  lab: z.strictObject({
    name: z.string(),
    file: z.string(),
    nodes: z.int(),
    links: z.int(),
  }),
  build: z
    .record(z.string(), z.string())
    .describe(
      'Identifies the build. With the warp clock, the same scenario, seed and build give the same run checksum.',
    ),
  sources: z
    .strictObject({
      scenario: z.string(),
      lab: z.string(),
      files: z.string().optional().describe('Checksum of the files that the lab bind-mounts.'),
      plan: z.string().describe('Checksum of the plan made from the scenario, lab, seed and parameters.'),
    })
    .optional()
    .describe('Checksums of the input files.'),
  inputs: z
    .strictObject({
      files: z.record(z.string(), z.string()).describe('The checksum of each file, by its name.'),
      params: z.record(z.string(), z.string()),
      topology: z.string().describe('Checksum of the nodes and links, with the values of their variables.'),
      withoutSecrets: z.string().optional().describe('Checksum of a lab that has secrets, with those masked.'),
    })
    .optional()
    .describe('The inputs that the gate names if they change.'),
  accept: z.string().optional().describe("The entries of the scenario's `accept` key, separated by semicolons."),
  formerly: z.array(z.string()).optional().describe('Earlier names of the scenario.'),
  versions: z.record(z.string(), z.string()),
  git: z.strictObject({ head: z.string(), dirty: z.boolean() }).nullable(),
});

const hasSlowAnswers = z
  .literal(true)
  .optional()
  .describe('Set if slow answers have widened `bounds` by more than the resolution.');

const check = z.strictObject({
  name: z.string(),
  formerly: z.array(z.string()).optional().describe('Earlier names of the check.'),
  form: z.enum(['always', 'never', 'back', 'eventually', 'that', 'settled']),
  outcome: z.enum(['pass', 'fail', 'inconclusive', 'known']),
  expected: z.string(),
  observed: z.string(),
  observedBrief: z.string().optional().describe('For `no crashes`: `observed` without the output of the programs.'),
  margin: z
    .strictObject({
      of: budgetPart,
      unit,
      value: z.number().describe('Distance to the limit. Negative if the limit was exceeded.'),
    })
    .nullable(),
  notes: z.array(z.string()),
  known: z.string().nullable().describe('Why the check is expected to fail. null if it is expected to pass.'),
  window: span.nullable(),
  periods: z
    .array(span)
    .optional()
    .describe('For `while no fault is active`: the parts of `window` that were evaluated.'),
  violations: z.array(span),
  unknownMs: z.number(),
  budget: z.array(
    z.strictObject({
      of: budgetPart,
      unit,
      observed: z.number().nullable().describe('null if the expected state was not reached.'),
      allowed: z.number(),
      resolution: z.number().describe('The measurement resolution of `observed`.'),
      bounds: z
        .tuple([z.number(), z.number().nullable()])
        .optional()
        .describe('The lowest and highest possible value. null is an open end.'),
      hasSlowAnswers,
    }),
  ),
  signals: z.array(z.string()).describe('The signals that the check reads.'),
  excerpt: z
    .array(z.string())
    .describe('The events around the start of `chain.violation`. Empty except for the first failed check.'),
  excerptMarks: z
    .strictObject({ violation: z.int(), lost: z.array(z.int()) })
    .optional()
    .describe('The indexes in `excerpt` of the start of the violation and of the lost packets.'),
  chain: z
    .strictObject({
      violation: span
        .optional()
        .describe(
          'The violation that broke the limit, or the period of the damage for a total such as lost writes. Absent in older reports.',
        ),
      events: z.array(
        z.strictObject({
          atMs: z.number(),
          earliestMs: z.number().optional().describe('Set if the event happened at some time between this and `atMs`.'),
          type: z.enum(['step', 'seen', 'check']),
          by: z.string().optional().describe('The observer or probe that reported the event.'),
          text: z.string(),
        }),
      ),
      omitted: z.number().describe('The number of further events in this period that are not listed.'),
    })
    .optional()
    .describe('The chain of events before and during a violation. Only for failed checks.'),
});

const definition = z.strictObject({
  of: z.enum(['check', 'measure']),
  name: z.string(),
  text: z
    .string()
    .describe('The condition and the window of a check, and the definitions of the signals that it reads.'),
  settings: z
    .record(z.string(), z.string())
    .optional()
    .describe('A checksum for each part of the scenario that affects the signals, such as an observer.'),
  meaning: z
    .record(z.string(), z.string())
    .optional()
    .describe('The same without the settings that only decide how often and how long the lab is observed.'),
  coverage: z
    .record(z.string(), z.record(z.string(), z.number()))
    .optional()
    .describe('For the entries of `settings`: sampling rates per second, and durations in ms. Higher observes more.'),
  timeouts: z.record(z.string(), z.number()).optional().describe('The timeout of each probe that it reads, in ms.'),
  threshold: z
    .strictObject({ of: z.string(), slack: z.number() })
    .optional()
    .describe(
      'For a comparison with a number: a checksum of the rest, and the number with the sign that makes higher looser.',
    ),
  isKnown: z.literal(true).optional().describe('Set if the check is an expected failure.'),
  limits: z
    .partialRecord(z.enum([...budgetPart.options, 'hold']), z.number())
    .optional()
    .describe(
      'In ms or episodes. `hold` is a minimum, and the others are maximums. An absent limit allows everything.',
    ),
});

const reached = z.strictObject({
  name: z.string(),
  condition: z.string(),
  outcome: z
    .enum(['reached', 'not-reached', 'unknown'])
    .describe('`unknown` means that the state was not seen, but the run cannot rule it out.'),
  atMs: z.number().nullable().describe('When the condition was first true. null unless it was reached.'),
});

const comparison: z.ZodType<PlannedComparison> = z.strictObject({
  parameter: z.string().describe('The parameter whose values are compared. It is `variant` for variants.'),
  baseline: z.string(),
  measures: z.array(z.string()).nullable().describe('null means all numeric measures.'),
  expect: z.array(
    z.strictObject({
      measure: z.string(),
      of: z.string(),
      is: z.enum(COMPARE_RELATIONS),
      tolerance: z
        .strictObject({
          dimension: z.enum(['duration', 'ratio', 'bit-rate', 'rate', 'size', 'count']),
          value: z.number().describe('In ns, as a ratio from 0 to 1, or in bit/s, 1/s or bytes.'),
          text: z.string(),
        })
        .nullable(),
    }),
  ),
});

const measure = z.strictObject({
  name: z.string(),
  form: z.string(),
  text: z.string(),
  value: scalar.describe('null if there is no value. `notes` gives the reason.'),
  unit: z.string(),
  status: measureStatusSchema
    .optional()
    .describe(
      'Whether the value is exact, or why there is none. `partial` means that part of the window was not observed, so a time or count is a lower bound.',
    ),
  answered: z
    .number()
    .optional()
    .describe('For probe latencies: the fraction of packets or requests that were answered.'),
  better: z
    .enum(['lower', 'higher', 'neither'])
    .optional()
    .describe('Which direction is an improvement. Absent if neither the scenario nor the signals declare it.'),
  bounds: z
    .tuple([z.number().nullable(), z.number().nullable()])
    .readonly()
    .optional()
    .describe('The lowest and highest number that fit the samples, in `unit`. null is an open end.'),
  hasSlowAnswers,
  resolution: z
    .number()
    .nullable()
    .describe('The measurement resolution, in `unit`. null if the signal declares none.'),
  limits: z
    .array(z.strictObject({ check: z.string(), value: z.number() }))
    .readonly()
    .optional()
    .describe('The limits that checks put on this value, in `unit`. Absent if there are none.'),
  n: z.int(),
  window: z.string(),
  span: span.nullable(),
  notes: z.array(z.string()),
});

const fault = z.strictObject({
  id: z.string().describe('The step id, followed by #n if the step has several faults.'),
  step: z.string(),
  kind: z.string(),
  target: z.string(),
  startMs: z.number().nullable().describe('null if the fault was never injected.'),
  endMs: z.number().nullable(),
  asked: z.string(),
  measured: z.string(),
  doses: z.array(verificationSchema),
});

const signal = z.strictObject({
  name: z.string(),
  about: z.string(),
  type: z.string(),
  unit: z.string(),
  resolutionMs: z.number(),
  summary: z.strictObject({
    text: z.string(),
    changes: z.int(),
    last: scalar,
    min: z.number().nullable(),
    max: z.number().nullable(),
    unknownMs: z.number(),
  }),
});

const recordCount = z.int().min(0);

const msSinceEvent = z.number().nullable().describe('Time since the event, in ms.');
const wideRange = z
  .tuple([z.number(), z.number()])
  .describe('The lowest and highest possible time, if the resolution does not explain them.');
const phases = z.array(
  z.strictObject({
    stage: z.enum(['detected', 'flooded', 'computed', 'in-zebra', 'in-fib']),
    node: z.string(),
    what: z.string(),
    afterMs: z.number().describe('Time since the event, in ms.'),
  }),
);
const convergenceFields = {
  name: z.string(),
  outcome: z.enum(['converged', 'restored', 'unaffected', 'no-reroute', 'too-early', 'unsettled', 'unknown']),
  firstMs: msSinceEvent,
  fullMs: msSinceEvent,
  resolutionMs: z.number(),
};
const flow = z.strictObject({
  ...convergenceFields,
  fullRangeMs: wideRange.optional(),
  loss: z
    .strictObject({
      count: z.int(),
      totalMs: z.number(),
      rangeMs: wideRange.optional(),
      longestMs: z.number(),
    })
    .nullable()
    .describe('The loss of connectivity. null if it is unknown.'),
  ways: z
    .strictObject({ before: z.string(), after: z.string() })
    .nullable()
    .describe('The path before and after the event.'),
  phases,
});
const forwardingTables = z.strictObject({
  ...convergenceFields,
  unreachableMs: z.number().nullable(),
  loopsMs: z.number().nullable(),
  missingMs: z
    .number()
    .optional()
    .describe('The further time in which some prefixes had no route, up to or since another event.'),
  nodes: z.array(
    z.strictObject({
      node: z.string(),
      changes: z.int(),
      firstMs: msSinceEvent,
      lastMs: z.number(),
      phases,
    }),
  ),
});
const cause = z.strictObject({ step: z.string(), kind: z.enum(['failing', 'healing', 'action']) });

const convergence = z.strictObject({
  events: z.array(
    z.strictObject({
      causes: z.array(cause),
      span: span.describe('The period until the next event.'),
      isLast: z.boolean().optional().describe('True if the span ends with the run.'),
      flows: z.array(flow),
      tables: z.array(forwardingTables),
    }),
  ),
  leftOut: z.int().describe('The number of omitted events.'),
  timers: z.array(
    z.strictObject({
      protocol: z.string(),
      name: z.string(),
      valueMs: z.number(),
      nodes: z.array(z.string()),
    }),
  ),
});

const ledger = z.strictObject({
  name: z.string(),
  sentences: z.array(z.string()).describe('A readable summary of data loss, outages and stale reads.'),
  clients: z.array(
    z.strictObject({
      name: z.string(),
      acked: recordCount.describe('Writes that the store acknowledged, after the lab was ready.'),
      failed: recordCount.describe(
        'Writes that the store rejected and certainly did not apply, after the lab was ready.',
      ),
      unknown: recordCount.describe('Writes with no answer or an ambiguous answer, after the lab was ready.'),
      lost: recordCount.describe(
        'Acknowledged writes that are missing on a member at the end, including those from before the lab was ready.',
      ),
      outage: z
        .strictObject({
          fromMs: z.number(),
          toMs: z.number(),
          open: z.boolean(),
          rangeMs: wideRange.optional(),
        })
        .describe(
          'The longest write outage, or an empty span. `open` is true if it lasted until the end of the run. `rangeMs` is the range of its length.',
        ),
    }),
  ),
  members: z.array(
    z.strictObject({
      name: z.string(),
      missing: recordCount
        .nullable()
        .describe('Acknowledged records that this member lacks. null if the member could not be read.'),
      problem: z.string(),
    }),
  ),
  records: z
    .strictObject({
      acked: recordCount,
      failed: recordCount,
      unknown: recordCount,
      lost: recordCount,
      recovered: recordCount,
      duplicated: recordCount,
      reordered: recordCount,
    })
    .describe('The number of records in each final state.'),
  lost: span.nullable().describe('The period from the first to the last lost acknowledged record.'),
  registers: z
    .strictObject({
      reads: recordCount,
      stale: recordCount.describe('Reads that returned an overwritten value.'),
      linearizable: z.enum(['yes', 'no', 'not-decided']),
      proof: z.array(z.string()).describe('If `linearizable` is `no`: a minimal set of operations that proves it.'),
    })
    .nullable(),
});

/**
 * The schema of report.json, the machine-readable report. It must accept the reports of every release, so a new field
 * is optional.
 */
export const reportSchema = z
  .strictObject({
    schema: z.literal(REPORT_SCHEMA),
    run,
    verdict: z.strictObject({
      outcome: z.enum(['pass', 'fail', 'inconclusive', 'not-clean']),
      reason: z.string().describe('The result as text: `answer`, if there is one, followed by `judgement`.'),
      answer: z.string().optional().describe("The scenario's `answer` text, with the measured values filled in."),
      judgement: z.string().describe('Why the run has this outcome.'),
      passNotes: z
        .array(z.string())
        .optional()
        .describe('For a pass: the notes at the end of `judgement` that say what the run has not tested.'),
      details: z.array(z.string()).describe('Further details, such as the end of a daemon log, one line per item.'),
      checks: z
        .enum(['pass', 'fail', 'inconclusive'])
        .describe('The result of the checks alone, without fault verification, host and cleanup.'),
    }),
    claims: z.array(claimSchema).optional().describe('What the run had to show to pass. Absent in older reports.'),
    dose: z.strictObject({
      outcome: z
        .enum(['delivered', 'not-delivered', 'not-asked', 'unknown'])
        .describe('The result of fault verification.'),
      problems: z.array(z.string()),
    }),
    host: hostAxisSchema,
    clean: z.strictObject({
      outcome: z.enum(['clean', 'not-clean', 'unknown']),
      left: z.array(z.string()),
    }),
    checks: z.array(check),
    reached: z
      .array(reached)
      .optional()
      .describe("The scenario's `reached` entries, if it has any. They do not affect `verdict`."),
    randomEffects: z
      .array(randomEffectSchema)
      .optional()
      .describe('The random effects of the faults, if the run is one of several seeds. They do not affect `verdict`.'),
    compare: comparison
      .optional()
      .describe("The scenario's `compare` section, if it has one. It does not affect `verdict`."),
    worstCase: worstCaseSchema
      .optional()
      .describe('With `--worst-case`: the search that chose the times of the steps. Its times are in ns.'),
    measures: z.array(measure),
    definitions: z.array(definition).optional().describe('The gate compares these to detect a weakened check.'),
    descriptions: z
      .array(z.strictObject({ of: z.enum(['parameter', 'step', 'measure']), name: z.string(), text: z.string() }))
      .optional()
      .describe("The `about` texts of the scenario's parameters, steps and measures, if it has any."),
    faults: z.array(fault),
    fixedStarts: z
      .array(z.strictObject({ step: z.string(), line: z.int(), suggestion: z.string() }))
      .optional()
      .describe('Only in reports of version 0.5 and earlier: suggestions for a random start of the fault steps.'),
    signals: z.array(signal),
    convergence: convergence
      .optional()
      .describe('Convergence times. Present if the run observed routes or the path of a flow.'),
    ledgers: z.array(ledger).optional().describe('The results of the ledger probes, if there are any.'),
    notReady: z
      .strictObject({
        nodes: z.array(z.string()).describe('The nodes that the unmet `ready` conditions point at.'),
        logLines: z
          .array(z.strictObject({ atMs: z.number(), text: z.string() }))
          .describe('The daemon log lines that most likely give the cause.'),
      })
      .optional()
      .describe('Present if the run ended before the lab was ready.'),
    notes: z.array(z.string()).describe('Caveats that apply to the whole run.'),
    digest: z.string().describe('The run checksum: the SHA-256 of events.ndjson.'),
  })
  .meta({ title: 'chaos report.json', description: `Schema version ${REPORT_SCHEMA}` });

/** Returns the JSON Schema (draft 2020-12) that `chaos schema report` prints. */
export function reportJsonSchema(): Record<string, unknown> {
  return z.toJSONSchema(reportSchema, { io: 'output' });
}
