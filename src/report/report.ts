import type { MeasureStatus } from '../check/result.ts';
import type { Direction } from '../desired-state/desired-effect.ts';

/** The name of this version of report.json; a change that a reader could trip over makes it /2. */
export const REPORT_SCHEMA = 'chaos.report/1';

/** The content of report.json, of which every other format is a rendering. Times of the lab in ms since ready. */
export interface Report {
  schema: typeof REPORT_SCHEMA;
  run: ReportRun;
  verdict: {
    outcome: 'pass' | 'fail' | 'inconclusive' | 'not-clean';
    /** one sentence: the answer, if there is one, and the judgement */
    reason: string;
    /** what the scenario's question comes to, with its figures; absent where it says none, or nothing is known */
    answer?: string | undefined;
    /** what was made of the checks */
    judgement: string;
    /** more of it, line by line: the end of a daemon's log, a hint */
    details: string[];
    /** what the checks alone say */
    checks: 'pass' | 'fail' | 'inconclusive';
  };
  dose: { outcome: 'delivered' | 'not-delivered' | 'not-asked' | 'unknown'; problems: string[] };
  host: {
    outcome: 'valid' | 'spoiled' | 'unknown';
    problems: string[];
    stalledMs: number;
    lateMaxMs: number;
    lateCount: number;
  };
  clean: { outcome: 'clean' | 'not-clean' | 'unknown'; left: string[] };
  checks: ReportCheck[];
  measures: ReportMeasure[];
  faults: ReportFault[];
  signals: ReportSignal[];
  /** of the probes of this kind; absent where there are none */
  ledgers?: ReportLedger[] | undefined;
  /** absent where neither routes nor the way of a flow were watched */
  convergence?: ReportConvergence | undefined;
  /** what a reader of any figure must know */
  notes: string[];
  /** SHA-256 of events.ndjson */
  digest: string;
}

export interface ReportSpan {
  fromMs: number;
  toMs: number;
}

export interface ReportRun {
  id: string;
  scenario: string;
  about: string;
  /** the scenario file, as it was named */
  file: string;
  /** parameters set on the command line, name=value */
  variant: string[];
  seed: number;
  kernel: 'host' | 'embedded';
  clock: 'real' | 'warp';
  driver: string;
  /** why this kernel and clock */
  why: string;
  /** ISO 8601, wall clock */
  startedAt: string;
  /** when the command began that this run is one of, likewise; absent in reports of older versions */
  invokedAt?: string | undefined;
  /** lab clock, from ready to the end */
  durationMs: number;
  /** wall clock, of the whole command */
  wallMs: number | null;
  endReason: string;
  noFaults: boolean;
  /** runs it again */
  command: string[];
  lab: { name: string; file: string; nodes: number; links: number };
  /** same scenario, seed and build: same digest (in the warp clock) */
  build: Record<string, string>;
  /** digests of what people wrote for it; absent in reports of older versions */
  sources?: { scenario: string; lab: string; files?: string | undefined; plan: string } | undefined;
  versions: Record<string, string>;
  git: { head: string; dirty: boolean } | null;
}

export type BudgetPart = 'longest' | 'total' | 'episodes' | 'within';

export interface ReportBudgetUse {
  of: BudgetPart;
  unit: 'ms' | 'episodes';
  /** null: it never came to be */
  observed: number | null;
  allowed: number;
  /** how exactly `observed` is known, in `unit` */
  resolution: number;
}

export interface ReportCheck {
  name: string;
  /** Earlier names of the check. Absent if it was never renamed. */
  formerly?: string[] | undefined;
  form: 'always' | 'never' | 'back' | 'eventually' | 'that' | 'settled';
  outcome: 'pass' | 'fail' | 'inconclusive' | 'known';
  expected: string;
  observed: string;
  /** the narrowest distance to a limit; negative is beyond it */
  margin: { of: BudgetPart; unit: 'ms' | 'episodes'; value: number } | null;
  notes: string[];
  known: string | null;
  window: ReportSpan | null;
  violations: ReportSpan[];
  unknownMs: number;
  budget: ReportBudgetUse[];
  /** the signals that it reads */
  signals: string[];
  /** of the first check that failed: signals, edges and frames around its first violation */
  excerpt: string[];
  /** of a check that failed, known or not; absent in reports of older versions */
  chain?: ReportChain | undefined;
}

/** What happened before and during a violation, in order of time. */
export interface ReportChain {
  events: ReportChainEvent[];
  /** events of that time for which there was no room */
  omitted: number;
}

export interface ReportChainEvent {
  atMs: number;
  /** what the timeline did, what was seen in the lab, what the check made of it */
  type: 'step' | 'seen' | 'check';
  /** the observer or probe that saw it */
  by?: string | undefined;
  text: string;
}

export interface ReportMeasure {
  name: string;
  form: string;
  text: string;
  /** null: not known, and the notes say why */
  value: number | boolean | string | null;
  unit: string;
  /** whether the value is exact, and why there is none; absent in reports of older versions */
  status?: MeasureStatus | undefined;
  /** for the latency of a probe: the share of packets or requests that were answered */
  answered?: number | undefined;
  /** which way it gets better; absent: neither the scenario nor the signals declare it */
  better?: 'lower' | 'higher' | 'neither' | undefined;
  /** in `unit`; null where the signal does not say */
  resolution: number | null;
  n: number;
  window: string;
  span: ReportSpan | null;
  notes: string[];
}

export interface ReportFault {
  /** the step; with #n where a step has several faults */
  id: string;
  step: string;
  kind: string;
  target: string;
  /** null: never injected */
  startMs: number | null;
  endMs: number | null;
  asked: string;
  measured: string;
  doses: ReportDose[];
}

export interface ReportDose {
  link: string;
  direction: Direction;
  way: string;
  quantity: string;
  /** ratio 0..1, ns, or bit/s */
  asked: number | null;
  measured: number | null;
  /** where the true value lies, 99.9 % sure */
  interval: readonly [low: number, high: number] | null;
  /** packets that met the fault, and packets that it hit */
  seen: number;
  hit: number;
  judged: 'as-asked' | 'off' | 'nothing-met-it' | 'not-counted' | 'not-reached';
}

/** What clients of a store were told, and what it held in the end. */
export interface ReportLedger {
  name: string;
  /** what was lost, for people */
  sentences: string[];
  clients: ReportLedgerClient[];
  members: {
    name: string;
    /** acknowledged records that it lacks; null: it was not read */ missing: number | null;
    problem: string;
  }[];
  records: Record<
    'acked' | 'failed' | 'unknown' | 'lost' | 'recovered' | 'duplicated' | 'reordered',
    number
  >;
  /** from the first acknowledged record that was lost to the last one */
  lost: ReportSpan | null;
  registers: {
    reads: number;
    stale: number;
    linearizable: 'yes' | 'no' | 'not-decided';
    proof: string[];
  } | null;
}

export interface ReportLedgerClient {
  name: string;
  acked: number;
  failed: number;
  unknown: number;
  lost: number;
  /** the longest time without an acknowledged write; open: it had not ended */
  outage: ReportSpan & { open: boolean };
}

/** Times of flows and tables are since their event. */
export interface ReportConvergence {
  events: ReportConvergenceEvent[];
  /** events that are not among them */
  leftOut: number;
  timers: { protocol: string; name: string; valueMs: number; nodes: string[] }[];
}

export interface ReportConvergenceEvent {
  causes: { step: string; kind: 'failing' | 'healing' | 'action' }[];
  /** until the next one */
  span: ReportSpan;
  /** Its span ends with the run. Absent in older reports. */
  isLast?: boolean | undefined;
  flows: ReportFlow[];
  tables: ReportTables[];
}

interface ConvergenceFields {
  /** of the probe or the observer */
  name: string;
  outcome:
    'converged' | 'restored' | 'unaffected' | 'no-reroute' | 'too-early' | 'unsettled' | 'unknown';
  firstMs: number | null;
  fullMs: number | null;
  resolutionMs: number;
}

export interface ReportFlow extends ConvergenceFields {
  /** null: not known */
  loss: { count: number; totalMs: number; longestMs: number } | null;
  ways: { before: string; after: string } | null;
  phases: ReportPhase[];
}

export interface ReportTables extends ConvergenceFields {
  unreachableMs: number | null;
  loopsMs: number | null;
  /** the slowest first */
  nodes: {
    node: string;
    changes: number;
    firstMs: number | null;
    lastMs: number;
    phases: ReportPhase[];
  }[];
}

export interface ReportPhase {
  stage: 'detected' | 'flooded' | 'computed' | 'in-zebra' | 'in-fib';
  node: string;
  what: string;
  afterMs: number;
}

export interface ReportSignal {
  name: string;
  about: string;
  type: string;
  unit: string;
  resolutionMs: number;
  summary: {
    text: string;
    changes: number;
    last: number | boolean | string | null;
    min: number | null;
    max: number | null;
    unknownMs: number;
  };
}
