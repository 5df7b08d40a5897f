import { z } from 'zod';
import { MEASURE_STATUSES } from '../check/result.ts';
import {
  REPORT_SCHEMA,
  type Report,
  type ReportCheck,
  type ReportConvergence,
  type ReportDose,
  type ReportFault,
  type ReportLedger,
  type ReportMeasure,
  type ReportRun,
  type ReportSignal,
  type ReportSpan,
} from './report.ts';

const unit = z.enum(['ms', 'episodes']);
const part = z.enum(['longest', 'total', 'episodes', 'within']);
const plain = z.union([z.number(), z.boolean(), z.string()]).nullable();

const span: z.ZodType<ReportSpan> = z
  .strictObject({ fromMs: z.number(), toMs: z.number() })
  .describe('ms of lab time since ready');

const run: z.ZodType<ReportRun> = z.strictObject({
  id: z.string(),
  scenario: z.string(),
  about: z.string(),
  file: z.string().describe('the scenario file, as it was named'),
  variant: z.array(z.string()).describe('parameters set on the command line, name=value'),
  seed: z.int(),
  kernel: z.enum(['host', 'embedded']),
  clock: z.enum(['real', 'warp']),
  driver: z.string(),
  why: z.string().describe('why this kernel and clock'),
  startedAt: z.string().describe('ISO 8601, wall clock'),
  invokedAt: z
    .string()
    .optional()
    .describe('when the command began that this run is one of, likewise'),
  durationMs: z.number().describe('lab clock, from ready to the end'),
  wallMs: z.number().nullable().describe('wall clock, of the whole command'),
  endReason: z.string(),
  noFaults: z.boolean(),
  command: z.array(z.string()).describe('runs it again'),
  lab: z.strictObject({
    name: z.string(),
    file: z.string(),
    nodes: z.int(),
    links: z.int(),
  }),
  build: z.record(z.string(), z.string()).describe('same scenario, seed and build: same digest'),
  sources: z
    .strictObject({
      scenario: z.string(),
      lab: z.string(),
      files: z.string().optional().describe('those that the lab binds'),
      plan: z.string().describe('what both come to, with this seed and these parameters'),
    })
    .optional()
    .describe('digests of what people wrote for it'),
  versions: z.record(z.string(), z.string()),
  git: z.strictObject({ head: z.string(), dirty: z.boolean() }).nullable(),
});

const check: z.ZodType<ReportCheck> = z.strictObject({
  name: z.string(),
  formerly: z.array(z.string()).optional().describe('earlier names of the check'),
  form: z.enum(['always', 'never', 'back', 'eventually', 'that', 'settled']),
  outcome: z.enum(['pass', 'fail', 'inconclusive', 'known']),
  expected: z.string(),
  observed: z.string(),
  margin: z
    .strictObject({ of: part, unit, value: z.number().describe('negative is beyond the limit') })
    .nullable(),
  notes: z.array(z.string()),
  known: z.string().nullable(),
  window: span.nullable(),
  violations: z.array(span),
  unknownMs: z.number(),
  budget: z.array(
    z.strictObject({
      of: part,
      unit,
      observed: z.number().nullable().describe('null: it never came to be'),
      allowed: z.number(),
      resolution: z.number().describe('how exactly `observed` is known'),
    }),
  ),
  signals: z.array(z.string()).describe('the signals that it reads'),
  excerpt: z
    .array(z.string())
    .describe('of the first check that failed: what happened around its first violation'),
  chain: z
    .strictObject({
      events: z.array(
        z.strictObject({
          atMs: z.number(),
          type: z.enum(['step', 'seen', 'check']),
          by: z.string().optional().describe('the observer or probe that saw it'),
          text: z.string(),
        }),
      ),
      omitted: z.number().describe('events of that time for which there was no room'),
    })
    .optional()
    .describe('of a check that failed: what happened before and during a violation'),
});

const measure: z.ZodType<ReportMeasure> = z.strictObject({
  name: z.string(),
  form: z.string(),
  text: z.string(),
  value: plain.describe('null: not known, and the notes say why'),
  unit: z.string(),
  status: z
    .enum(MEASURE_STATUSES)
    .optional()
    .describe('partial: part of the window was not observed, so a time or count is a lower bound'),
  answered: z
    .number()
    .optional()
    .describe('for the latency of a probe: the share of packets or requests that were answered'),
  better: z
    .enum(['lower', 'higher', 'neither'])
    .optional()
    .describe('absent: neither the scenario nor the signals declare it'),
  resolution: z.number().nullable().describe('in `unit`; null where the signal does not say'),
  n: z.int(),
  window: z.string(),
  span: span.nullable(),
  notes: z.array(z.string()),
});

const dose: z.ZodType<ReportDose> = z.strictObject({
  link: z.string(),
  direction: z.enum(['a>b', 'b>a']),
  way: z.string(),
  quantity: z.string(),
  asked: z.number().nullable().describe('ratio 0..1, ns, or bit/s'),
  measured: z.number().nullable().describe('ratio 0..1, ns, or bit/s'),
  interval: z
    .tuple([z.number(), z.number()])
    .nullable()
    .describe('where the true value lies, 99.9 % sure; null: nothing says so'),
  seen: z.int().describe('packets that met the fault'),
  hit: z.int().describe('packets that it hit'),
  judged: z.enum(['as-asked', 'off', 'nothing-met-it', 'not-counted', 'not-reached']),
});

const fault: z.ZodType<ReportFault> = z.strictObject({
  id: z.string().describe('the step; with #n where a step has several faults'),
  step: z.string(),
  kind: z.string(),
  target: z.string(),
  startMs: z.number().nullable().describe('null: never injected'),
  endMs: z.number().nullable(),
  asked: z.string(),
  measured: z.string(),
  doses: z.array(dose),
});

const signal: z.ZodType<ReportSignal> = z.strictObject({
  name: z.string(),
  about: z.string(),
  type: z.string(),
  unit: z.string(),
  resolutionMs: z.number(),
  summary: z.strictObject({
    text: z.string(),
    changes: z.int(),
    last: plain,
    min: z.number().nullable(),
    max: z.number().nullable(),
    unknownMs: z.number(),
  }),
});

const records = z.int().min(0);

const sinceEvent = z.number().nullable().describe('since the event');
const phases = z.array(
  z.strictObject({
    stage: z.enum(['detected', 'flooded', 'computed', 'in-zebra', 'in-fib']),
    node: z.string(),
    what: z.string(),
    afterMs: z.number().describe('since the event'),
  }),
);
const converging = {
  name: z.string(),
  outcome: z.enum([
    'converged',
    'restored',
    'unaffected',
    'no-reroute',
    'too-early',
    'unsettled',
    'unknown',
  ]),
  firstMs: sinceEvent,
  fullMs: sinceEvent,
  resolutionMs: z.number(),
};
const flow = z.strictObject({
  ...converging,
  loss: z.strictObject({ count: z.int(), totalMs: z.number(), longestMs: z.number() }).nullable(),
  ways: z.strictObject({ before: z.string(), after: z.string() }).nullable(),
  phases,
});
const tables = z.strictObject({
  ...converging,
  unreachableMs: z.number().nullable(),
  loopsMs: z.number().nullable(),
  nodes: z.array(
    z.strictObject({
      node: z.string(),
      changes: z.int(),
      firstMs: sinceEvent,
      lastMs: z.number(),
      phases,
    }),
  ),
});
const cause = z.strictObject({ step: z.string(), kind: z.enum(['failing', 'healing', 'action']) });

const convergence: z.ZodType<ReportConvergence> = z.strictObject({
  events: z.array(
    z.strictObject({
      causes: z.array(cause),
      span,
      isLast: z.boolean().optional(),
      flows: z.array(flow),
      tables: z.array(tables),
    }),
  ),
  leftOut: z.int(),
  timers: z.array(
    z.strictObject({
      protocol: z.string(),
      name: z.string(),
      valueMs: z.number(),
      nodes: z.array(z.string()),
    }),
  ),
});

const ledger: z.ZodType<ReportLedger> = z.strictObject({
  name: z.string(),
  sentences: z.array(z.string()).describe('what was lost, for people'),
  clients: z.array(
    z.strictObject({
      name: z.string(),
      acked: records.describe('records that it was told are kept'),
      failed: records.describe('refused: surely not applied'),
      unknown: records.describe('without an answer, or with one that leaves it open'),
      lost: records.describe('acknowledged, and missing on a member in the end'),
      outage: z
        .strictObject({ fromMs: z.number(), toMs: z.number(), open: z.boolean() })
        .describe('the longest time without an acknowledged write; open: it had not ended'),
    }),
  ),
  members: z.array(
    z.strictObject({
      name: z.string(),
      missing: records.nullable().describe('acknowledged records that it lacks; null: not read'),
      problem: z.string(),
    }),
  ),
  records: z
    .strictObject({
      acked: records,
      failed: records,
      unknown: records,
      lost: records,
      recovered: records,
      duplicated: records,
      reordered: records,
    })
    .describe('what became of them in the end'),
  lost: span.nullable().describe('from the first acknowledged record that was lost to the last'),
  registers: z
    .strictObject({
      reads: records,
      stale: records.describe('reads of a value that had been overwritten'),
      linearizable: z.enum(['yes', 'no', 'not-decided']),
      proof: z.array(z.string()).describe("of 'no': the fewest operations that show it"),
    })
    .nullable(),
});

/** report.json: what a run shows, for programs. Every figure says its unit, resolution and n. */
export const reportSchema: z.ZodType<Report> = z
  .strictObject({
    schema: z.literal(REPORT_SCHEMA),
    run,
    verdict: z.strictObject({
      outcome: z.enum(['pass', 'fail', 'inconclusive', 'not-clean']),
      reason: z.string().describe('the answer, if there is one, and the judgement'),
      answer: z
        .string()
        .optional()
        .describe("what the scenario's question comes to, with its figures"),
      judgement: z.string().describe('what was made of the checks'),
      details: z.array(z.string()).describe('more of it, line by line'),
      checks: z.enum(['pass', 'fail', 'inconclusive']).describe('what the checks alone say'),
    }),
    dose: z.strictObject({
      outcome: z.enum(['delivered', 'not-delivered', 'not-asked', 'unknown']),
      problems: z.array(z.string()),
    }),
    host: z.strictObject({
      outcome: z.enum(['valid', 'spoiled', 'unknown']),
      problems: z.array(z.string()),
      stalledMs: z.number(),
      lateMaxMs: z.number(),
      lateCount: z.int(),
    }),
    clean: z.strictObject({
      outcome: z.enum(['clean', 'not-clean', 'unknown']),
      left: z.array(z.string()),
    }),
    checks: z.array(check),
    measures: z.array(measure),
    faults: z.array(fault),
    signals: z.array(signal),
    convergence: convergence.optional().describe('where routes or the way of a flow were watched'),
    ledgers: z.array(ledger).optional().describe('of the probes of this kind, if there are any'),
    notes: z.array(z.string()).describe('what a reader of any figure must know'),
    digest: z.string().describe('SHA-256 of events.ndjson'),
  })
  .meta({ title: 'report.json of chaos', description: `version ${REPORT_SCHEMA}` });

/** The JSON Schema (draft 2020-12) that `chaos schema report` prints. */
export function reportJsonSchema(): Record<string, unknown> {
  return z.toJSONSchema(reportSchema, { io: 'output' });
}
