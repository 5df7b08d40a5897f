import type {
  PlannedCheck,
  PlannedMeasure,
  PlannedWindow,
  WindowBoundary,
} from '../../../../src/experiment/plan/plan.ts';
import type { RunEvent, RunEndReason, SignalType } from '../../../../src/model/events/events.ts';
import type { RunFile } from '../../../../src/experiment/run-file/run-file.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import type { SignalValue } from '../../../../src/model/signal/expression.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import type { HostEvent } from '../../../../src/model/events/host-events.ts';

/** One second in nanoseconds. */
export const S = 1e9;
export const position = { file: 'x.yml', line: 1, column: 1 };

export interface RunSpec {
  /** The [second, value] pairs of each signal. Signals are declared with `resolutionMs`. */
  readonly signals?: Readonly<Record<string, readonly (readonly [number, SignalValue])[]>>;
  readonly types?: Readonly<Record<string, SignalType>>;
  readonly resolutionMs?: number;
  /** The [start, end] of each step in seconds. A null end means that the run ended first. */
  readonly steps?: Readonly<Record<string, readonly [number, number | null]>>;
  readonly endS?: number;
  readonly reason?: RunEndReason | 'truncated';
  readonly ready?: boolean;
  readonly checks?: readonly PlannedCheck[];
  readonly measures?: readonly PlannedMeasure[];
  readonly clock?: 'real' | 'warp';
  /** Events to add to the log. */
  readonly more?: readonly RunEvent[];
  readonly plan?: Partial<RunFile['plan']>;
}

const template = flakyWanRun(1).run;

/** Creates a run with only these signals and steps. The lab is ready at t = 0. */
export function makeRun(spec: RunSpec): { readonly run: RunFile; readonly events: RunEvent[] } {
  const { signals = {}, types = {}, steps = {}, endS = 100, reason = 'completed' } = spec;
  const events: RunEvent[] = [{ t: -S, type: 'run-started', scenario: 'x', seed: 1 }];
  for (const [signal, values] of Object.entries(signals)) {
    const valueType = types[signal] ?? 'count';
    const resolutionNs = (spec.resolutionMs ?? 0) * 1e6;
    events.push({ t: -S, type: 'signal-declared', signal, about: '', valueType, unit: '', resolutionNs });
    for (const [atS, value] of values) events.push({ t: atS * S, type: 'signal', signal, value });
  }
  if (spec.ready !== false) events.push({ t: 0, type: 'ready' });
  for (const [step, [start, end]] of Object.entries(steps)) {
    const addBoundary = (atS: number, name: 'start' | 'on' | 'off' | 'end'): void => {
      const t = Math.round(atS * S);
      events.push({ t, type: 'edge', step, edge: name, scheduled: t, from: t, to: t });
    };
    addBoundary(start, 'start');
    addBoundary(start, 'on');
    if (end === null) continue;
    addBoundary(end, 'off');
    addBoundary(end, 'end');
  }
  const lastEnd = Math.max(0, ...Object.values(steps).map(([start, end]) => end ?? start));
  if (reason === 'completed' && spec.ready !== false) {
    events.push({ t: Math.round(lastEnd * S), type: 'phase', phase: 'recovery' });
    events.push({ t: endS * S, type: 'phase', phase: 'settled' });
  }
  if (reason === 'truncated') events.push({ t: endS * S, type: 'phase', phase: 'timeline' });
  else events.push({ t: endS * S, type: 'run-ended', reason });
  events.push(...(spec.more ?? []));
  events.sort((a, b) => a.t - b.t);
  const plan = {
    ...template.plan,
    steps: [],
    settled: [],
    checks: spec.checks ?? [],
    measures: spec.measures ?? [],
    ...spec.plan,
  };
  return { run: { ...template, plan, clock: spec.clock ?? 'real' }, events };
}

/** Returns a window boundary: the start or end of the step `of`, plus an offset. */
export function edge(of: string, side: 'start' | 'end', offsetS = 0): WindowBoundary {
  return { of, edge: side, offsetNs: offsetS * S };
}

/** Returns the window from the start to the end of the step `of`. `offsetS` extends its end. */
export function during(of: string, offsetS = 0): PlannedWindow {
  return { text: of, from: edge(of, 'start'), to: edge(of, 'end', offsetS) };
}

/** Returns the fields that all checks share. Every check is named "it". `known` marks an expected failure. */
const baseCheck = (text: string, known: string | null = null) => ({
  name: 'it',
  text,
  expression: parseExpression(text),
  known,
  position,
});

/** Returns a check that the condition is true throughout the window. The budget's times are in seconds. */
export function always(
  text: string,
  budget: { longest?: number; total?: number; episodes?: number } = {},
  window: PlannedWindow = during('run'),
  known: string | null = null,
): PlannedCheck {
  return {
    ...baseCheck(text, known),
    form: 'always',
    during: window,
    budget: {
      ...(budget.longest !== undefined && { longestNs: budget.longest * S }),
      ...(budget.total !== undefined && { totalNs: budget.total * S }),
      ...(budget.episodes !== undefined && { episodes: budget.episodes }),
    },
  };
}

/** Returns a check that the condition is false throughout the window. */
export function never(text: string, window: PlannedWindow = during('run')): PlannedCheck {
  return { ...baseCheck(text), form: 'never', during: window };
}

/** Returns a check that the condition becomes true at most `withinS` after the boundary, and stays true for `holdS`. */
export function eventually(text: string, of: WindowBoundary, withinS: number, holdS = 0): PlannedCheck {
  return { ...baseCheck(text), form: 'eventually', of, withinNs: withinS * S, holdNs: holdS * S };
}

/** Returns a recovery check: the condition must be true again at most `withinS` after the boundary. */
export function back(text: string, of: WindowBoundary, withinS: number, holdS = 1): PlannedCheck {
  return { ...baseCheck(text), form: 'back', of, withinNs: withinS * S, holdNs: holdS * S };
}

/** Returns a check that the condition is true at one point in time. */
export function that(text: string, at: WindowBoundary): PlannedCheck {
  return { ...baseCheck(text), form: 'that', at };
}

export function makeMeasure(
  form: PlannedMeasure['form'],
  text: string,
  window: PlannedWindow = during('run'),
): PlannedMeasure {
  return { name: 'm', form, text, expression: parseExpression(text), window, position };
}

/** The host.ndjson of a machine that was fast enough and was cleaned up. */
export const healthyHostEvents: readonly HostEvent[] = [
  { wall: 1000, type: 'started', argv: [], pid: 1 },
  { wall: 1001, type: 'fingerprint', when: 'before', digest: 'a' },
  { wall: 2000, type: 'fingerprint', when: 'after', digest: 'a' },
  { wall: 2000, type: 'ended', wallMs: 1000 },
];

/** Returns a check on measures, which its condition names by their keys. */
export function onMeasures(text: string, measures: Readonly<Record<string, PlannedMeasure>>): PlannedCheck {
  return { ...baseCheck(text), form: 'that', measures };
}

/** Returns the window of a measure with `of`. */
export function after(from: WindowBoundary): PlannedWindow {
  return { text: from.of, from, to: edge('run', 'end'), endsAtNextFault: true };
}
