import { withoutRepeatedProgram } from '../../../results/check/explain/format-fault-failure.ts';
import { formatAssertion, formatProgramExit } from '../../../model/events/format-events.ts';
import { isLogOnlyEvent } from '../../../model/events/log-only-event.ts';
import type { NodeInitExit } from '../../../model/events/lab-events.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { formatLabTimestamp, formatElapsedMs } from '../../format-time.ts';
import type { SignalEvent } from './unusual-signals.ts';
import { formatUnmetConditions } from '../../../results/check/explain/format-condition-state.ts';

/** Describes an event in one line, without its time. Returns undefined for events that are not shown. */
export function describeEvent(event: RunEvent, formattedValue?: string): string | undefined {
  if (isLogOnlyEvent(event)) return undefined;
  switch (event.type) {
    case 'phase':
      return event.phase === 'ready' || event.phase === 'settled' ? undefined : event.phase;
    case 'signal': {
      const value = event.value === null ? 'unknown' : (formattedValue ?? String(event.value));
      return `${event.signal} = ${value}${formatSince(event)}`;
    }
    case 'ready':
      return 'ready';
    case 'never-ready':
      return `never ready: ${formatUnmetConditions(event.conditions)}`;
    case 'edge':
    case 'triggered':
    case 'target':
    case 'skipped':
    case 'node-fault':
    case 'guard':
    case 'act':
      return describeStep(event);
    case 'gap':
      return `lost ${event.lost} records from ${event.source}`;
    case 'storm-aborted':
      return `${event.step}: storm stopped, each frame crossed ${event.segment.link} ${event.amplification.toFixed(1)} times (limit ${event.most})`;
    case 'recovered':
      return `recovered at ${(event.since / 1e9).toFixed(1)} s`;
    case 'not-recovered':
      return `not recovered: ${formatUnmetConditions(event.conditions)}`;
    case 'settled':
      return event.holds ? 'settled' : `not settled: ${formatUnmetConditions(event.conditions)}`;
    case 'service-exited': {
      const status = event.signal ?? `code ${event.code?.toString() ?? '?'}`;
      return `${event.node}: ${event.service} exited (${status})`;
    }
    case 'service-restarted':
      return `${event.node}: ${event.service} restarted by its policy (restart ${event.count})`;
    case 'program-exited':
      return formatProgramExit(event);
    case 'assertion':
      return formatAssertion(event);
    case 'assertion-output':
      return event.problem === undefined ? undefined : `${event.node}: ${event.problem}`;
    case 'node-down':
      return `${event.node}: ${event.end === undefined ? 'stopped' : `died (${formatNodeExit(event.end)})`}`;
    case 'not-back':
      return event.what.join('; ');
    case 'not-undone':
      return `could not be undone: ${event.what.join('; ')}`;
    case 'store-problem':
      return event.message;
    case 'store-content':
      return event.records === null
        ? `${event.ledger}: ${event.member} could not be read (${event.problem ?? 'no answer'})`
        : undefined;
    case 'notice':
      return `${event.node === undefined ? '' : `${event.node}: `}${event.message}`;
    case 'run-ended':
      return event.reason === 'completed' ? 'completed' : `ended: ${event.message ?? event.reason}`;
    default:
      return event satisfies never;
  }
}

/**
 * Describes a period in which the engine did not run. Returns undefined for less than a second. If such a short stall
 * matters, the run's result mentions it.
 */
export function describeStall(ms: number): string | undefined {
  return ms < 1000 ? undefined : `the engine stalled for ${formatElapsedMs(ms)}`;
}

/**
 * Formats the time at which a signal really changed, if the change was detected later. For example, a packet counts as
 * lost only after its timeout.
 */
function formatSince({ t, since = t }: SignalEvent): string {
  const changeTime = formatLabTimestamp(since / 1e6);
  return changeTime === formatLabTimestamp(t / 1e6) ? '' : ` (since ${changeTime})`;
}

function formatNodeExit({ code, signal, outOfMemory }: NodeInitExit): string {
  const status = signal ?? `exit code ${code?.toString() ?? '?'}`;
  return outOfMemory ? `${status}, out of memory` : status;
}

type StepEvent = Extract<
  RunEvent,
  { type: 'edge' | 'triggered' | 'target' | 'skipped' | 'node-fault' | 'guard' | 'act' }
>;

function describeStep(event: StepEvent): string | undefined {
  switch (event.type) {
    case 'edge':
      return describeStepBoundary(event);
    case 'triggered': {
      const since = `${(event.since / 1e9).toFixed(3)} s`;
      return `${event.text}, since ${since}: ${event.step} ${event.edge === 'start' ? 'starts' : 'ends'}`;
    }
    case 'guard':
      return `guard ${event.guard} triggered: ${event.text}${event.then === 'stop' ? '; stopping the timeline' : ''}`;
    case 'act': {
      const status = event.problem ?? `exit code ${String(event.rc)}`;
      const expectation = event.rc === null || event.rc === event.expected ? '' : ` (expected ${event.expected})`;
      return `  ${event.argv.join(' ')} (as ${event.node}): ${withoutRepeatedProgram(status)}${expectation}`;
    }
    case 'target':
      return `step ${event.step} selected ${event.names.join(', ')} (${event.by})`;
    case 'skipped': {
      const unmetConditions = event.conditions === undefined ? '' : `: ${formatUnmetConditions(event.conditions)}`;
      return `step ${event.step} was skipped: ${event.reason}${unmetConditions}`;
    }
    case 'node-fault':
      if (event.problems.length > 0) return `  ${event.step} ${event.edge}: ${event.problems.join('; ')}`;
      return event.readBack === '' ? undefined : `    ${event.readBack}`;
    default:
      return event satisfies never;
  }
}

function describeStepBoundary({ step, edge, row }: Extract<StepEvent, { type: 'edge' }>): string {
  switch (edge) {
    case 'start':
      return `step ${step} starts`;
    case 'on':
      return `  ${step} on`;
    case 'off':
      return `  ${step} off`;
    case 'end':
      return `step ${step} ends`;
    case 'row':
      return `  ${step} row ${String(row)}`;
    default:
      return edge satisfies never;
  }
}
