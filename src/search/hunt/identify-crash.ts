import type { RunEvent } from '../../model/events/events.ts';
import { selectEvents } from '../../model/events/select-events.ts';
import type { ReportCheck } from '../../results/report/report.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import type { CheckFailure, RunSummary } from './run-summary.ts';
import type { Schedule } from './schedule.ts';
import { hashLogLine } from './trace-run.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';

/** Describes the first crash of a run, so that other crashes with the same cause can be recognized. */
export function identifyCrash(
  { violations: [first] }: ReportCheck,
  events: readonly RunEvent[],
  schedule: Schedule,
  stepTimes: RunSummary['steps'],
): Pick<CheckFailure, 'signature' | 'isOutOfResources'> {
  const atMs = first?.fromMs ?? NaN;
  // A report rounds its times to microseconds.
  const exit = selectEvents(events, 'program-exited').find(({ t }) => Math.abs(t / NS_PER_MS - atMs) < 0.001);
  if (exit === undefined) return {};
  const denial = schedule.steps.find(({ fault: { kind, settings } }, index) => {
    const times = stepTimes[index];
    const isActive = times != null && times.atMs <= Math.ceil(atMs) && atMs <= times.atMs + times.forMs;
    // A signal may have selected the node.
    const mayHitNode = typeof settings['node'] !== 'string' || settings['node'] === exit.node;
    return faultKinds[kind]!.traits.impact === 'exhaustion' && isActive && mayHitNode;
  });
  if (denial !== undefined) return { signature: denial.fault.kind, isOutOfResources: true };
  const { program, code, signal, output } = exit;
  return { signature: JSON.stringify([program, code, signal, output?.map((line) => hashLogLine(program, line))]) };
}
