import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { findMostDelayedBoundary, type ScheduleDelay } from '../log/step-timing.ts';
import { labOutlivesRun } from './restart-failures.ts';
import type { Cause, CheckResult, CleanupAxis, HostAxis } from '../result.ts';
import { formatOutOfMemory } from './unlogged-end.ts';
import { formatCount, formatNs, formatList } from '../../../base/text/format.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { HostEvent } from '../../../model/events/host-events.ts';

/**
 * How long after its end a storm can still be blamed for a delay. The same applies to a flood of control frames that
 * was too dense to log.
 */
const STORM_LOOKBACK_NS = 2e9;

/** Describes the storm in the lab that kept the machine busy at a given time. Returns undefined if none is known. */
function findLabStorm(run: RunFile, events: readonly RunEvent[], atNs: number): string | undefined {
  const stormSteps = new Set(
    run.plan.steps
      .filter(({ faults }) => faults.some(({ kind }) => faultKinds[kind]?.canCauseStorm === true))
      .map(({ id }) => id),
  );
  const activeSteps = new Set<string>();
  let floodedLink: string | undefined;
  for (const event of events) {
    if (event.t > atNs) break;
    if (event.type === 'edge' && stormSteps.has(event.step)) {
      if (event.edge === 'on') activeSteps.add(event.step);
      // The storm's frames stay in the queues for a while after it ends.
      if (event.edge === 'end' && event.t < atNs - STORM_LOOKBACK_NS) activeSteps.delete(event.step);
    }
    if (event.type === 'frames-left-out' && event.t >= atNs - STORM_LOOKBACK_NS) floodedLink = event.link;
  }
  const [step] = activeSteps;
  if (step !== undefined) return `the storm from step '${step}'`;
  return floodedLink === undefined ? undefined : `a storm of control packets on ${floodedLink}`;
}

/**
 * In real time, a longer delay in chaos itself can cause outages and missed protocol advertisements, so it always
 * invalidates the run.
 */
const MAX_HARMLESS_DELAY_MS = 1000;

interface HostEvaluationInput {
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
  readonly host: readonly HostEvent[];
  readonly checks: readonly CheckResult[];
  /** Whether the logs lack the data to tell if the host was fast enough. */
  readonly isUnknown: boolean;
}

/**
 * Evaluates whether the host was fast enough. A delay matters if it could have changed a check's outcome, or caused an
 * outage by itself. The outcome 'spoiled' means that the run is invalid.
 */
export function evaluateHost(
  input: HostEvaluationInput,
): HostAxis & { readonly cause: Cause | undefined; readonly onlyEndedRun: boolean } {
  const { run, events, host: hostEvents, checks, isUnknown } = input;
  const causes: Cause[] = [];
  const delays: ScheduleDelay[] = [];
  let [stalledMs, lateMaxMs, lateCount] = [0, 0, 0];
  let isCausedByLab = false;
  for (const event of hostEvents) {
    if (event.type === 'stall') {
      stalledMs += event.wallMs;
      isCausedByLab = true;
      const advice = (event.busiest ?? []).length > 0 ? 'Lower the rate of these links' : 'Try --clock real';
      causes.push({ type: 'stalled', text: formatStall(run, event), advice });
    } else if (event.type === 'stood-still') {
      stalledMs += event.ms;
      delays.push(describeEngineStall(event, input));
    } else if (event.type === 'late') {
      lateCount += event.count;
      lateMaxMs = Math.max(lateMaxMs, event.maxMs);
    } else if (event.type === 'clock-set' && run.kernel === 'host') {
      const jump = formatNs(Math.abs(event.byMs) * 1e6);
      const text = `the system clock jumped by ${jump}, so packet timestamps are wrong`;
      delays.push({ ms: Math.abs(event.byMs), text, isClockJump: true });
    } else if (event.type === 'out-of-memory') {
      isCausedByLab = event.guestMemoryMb !== null;
      const advice = event.isMemoryFileSystemFull === true ? 'Free space there, or lower --jobs' : 'Lower --jobs';
      causes.push({
        type: 'out-of-memory',
        text: formatOutOfMemory(event),
        advice: isCausedByLab ? undefined : advice,
      });
    } else if (event.type === 'killed') {
      causes.push({ type: 'killed', text: `the run was killed: ${event.reason}` });
    }
  }
  if (run.clock === 'real') {
    const lateSendsText = `${formatCount(lateCount, 'packet was', 'packets were')} sent late, by up to ${formatNs(lateMaxMs * 1e6)}`;
    delays.push({ ms: lateMaxMs, text: lateSendsText });
    const boundaryDelay = findMostDelayedBoundary(run, events);
    if (boundaryDelay !== undefined) delays.push(boundaryDelay);
    const problem = findLatenessProblem(delays, checks);
    if (problem !== undefined) {
      causes.push({ type: problem.isClockJump === true ? 'clock-set' : 'slow-host', text: problem.text });
      isCausedByLab ||= problem.isCausedByLab === true;
    }
  }
  const [first] = causes;
  const slowness = isCausedByLab ? 'the lab overloaded the host' : 'the host was too slow';
  const advice = isCausedByLab
    ? 'Lower the rate of the storm or of the links'
    : 'Lower --jobs, or add --retry-stalled 1';
  const cause = first?.type === 'slow-host' ? { ...first, text: `${slowness}: ${first.text}`, advice } : first;
  const problems = causes.map(({ text }) => text);
  const outcome = problems.length > 0 ? 'spoiled' : isUnknown ? 'unknown' : 'valid';
  const onlyEndedRun = causes.every(({ type }) => type === 'stalled' || type === 'killed');
  return { outcome, problems, stalledMs, lateMaxMs, lateCount, cause, onlyEndedRun };
}

/**
 * Describes a stall of lab time. It happens when a process in the lab never sleeps or frames loop forever, so the host
 * is not the cause.
 */
function formatStall(
  { plan }: RunFile,
  { wallMs, culprit, busiest = [] }: Extract<HostEvent, { type: 'stall' }>,
): string {
  const links = busiest.flatMap((linkNumber) => plan.topology.links[linkNumber - 1]?.id ?? []);
  const frames = links.length === 0 ? '' : `frames were looping on ${formatList(links)}; `;
  // The kernel waits in this function while a process runs its own code.
  const busy = culprit.includes('wait_stub_done')
    ? 'a program computes without system calls, which stops the warp clock; '
    : '';
  return `lab time stalled for ${formatNs(wallMs * 1e6)}: ${frames}${busy}${culprit}`;
}

function describeEngineStall(
  { t, ms }: Extract<HostEvent, { type: 'stood-still' }>,
  { run, events }: HostEvaluationInput,
): ScheduleDelay {
  const storm = findLabStorm(run, events, t);
  const reason = storm === undefined ? 'it was suspended or got no CPU time' : `overloaded by ${storm}`;
  const text = `the engine stalled for ${formatNs(ms * 1e6)}, until ${formatNs(t)} (${reason})`;
  return { ms, text, isCausedByLab: storm !== undefined };
}

function findLatenessProblem(
  delays: readonly ScheduleDelay[],
  checks: readonly CheckResult[],
): ScheduleDelay | undefined {
  // Report the earliest listed delay that is at least half as long as the worst one, because it is the likely cause.
  const [worst] = delays.toSorted((a, b) => b.ms - a.ms);
  if (worst === undefined) return undefined;
  const cause = delays.find(({ ms }) => ms >= worst.ms / 2) ?? worst;
  if (worst.ms > MAX_HARMLESS_DELAY_MS) return cause;
  const affectedCheck = checks.find(
    (check) => check.outcome !== 'inconclusive' && distanceFromLimitNs(check) < worst.ms * 1e6,
  );
  if (affectedCheck === undefined) return undefined;
  return { ...worst, text: `${worst.text}, which exceeds the margin of "${affectedCheck.name}"` };
}

/**
 * Returns how much time would have to change to flip a check's outcome. For a check that allows no violation, this is
 * the total length of its violations.
 */
function distanceFromLimitNs({ margin, budget: [usage], violations }: CheckResult): number {
  if (margin !== null) return margin.unit === 'ns' ? Math.abs(margin.value) : Infinity;
  const hasViolations = violations.length > 0 && usage?.unit === 'ns' && usage.allowed === 0;
  return hasViolations ? (usage.observed ?? Infinity) : Infinity;
}

/**
 * Evaluates whether the machine was restored to its earlier state. If chaos attached to an existing lab, its nodes
 * count as part of the machine. A lab that chaos started is removed after the run, so `evaluateRestarts` and
 * `verifyFaults` report problems in its nodes instead.
 */
export function evaluateCleanup(
  run: RunFile,
  hostEvents: readonly HostEvent[],
  events: readonly RunEvent[],
  isUnknown: boolean,
): CleanupAxis {
  const leftovers = [
    ...(labOutlivesRun(run) ? selectEvents(events, 'not-undone', 'not-back').flatMap(({ what }) => what) : []),
    ...hostEvents.flatMap((event) => (event.type === 'left-behind' ? event.what : [])),
    ...(hostEvents.findLast((event) => event.type === 'undone')?.failures ?? []),
  ];
  if (leftovers.length > 0) return { outcome: 'not-clean', left: leftovers };
  const digests = { before: '', after: '' };
  for (const event of hostEvents) {
    if (event.type === 'fingerprint') digests[event.when] = event.digest;
  }
  if (isUnknown || digests.before === '' || digests.after === '') {
    return { outcome: 'unknown', left: [] };
  }
  if (digests.before === digests.after) return { outcome: 'clean', left: [] };
  return {
    outcome: 'not-clean',
    left: ['a change to the host (its fingerprint differs from before the run)'],
  };
}
