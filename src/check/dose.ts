import type { PlannedStep } from '../plan/plan.ts';
import { faultKinds } from '../fault/registry.ts';
import type { Topology } from '../lab/topology.ts';
import type { FaultDose, NodeFaultActed, RunEvent } from '../record/events.ts';
import type { RunFile } from '../record/run-file.ts';
import type { DoseAxis, FaultResult } from './result.ts';
import { blindEnds } from './blind-ends.ts';
import type { CheckContext } from './check-context.ts';
import { doseText, wayText } from './dose-text.ts';
import { wrongLengths } from './edge-times.ts';
import { interferences } from './interference.ts';
import { unrecordedOf } from './unrecorded.ts';
import { livesOn } from './not-back.ts';
import { doseResult, isRead } from './one-dose.ts';
import type { RunTimes } from './run-times.ts';
import { totalNs } from './truth.ts';

/** Did every fault do what was asked of it? What was not injected, or missed its dose, spoils what follows from it. */
export function judgeDose(
  run: RunFile,
  events: readonly RunEvent[],
  context: CheckContext,
): DoseAxis {
  const { times } = context;
  const doses = events.filter((event) => event.type === 'dose');
  const acts = events.filter((event) => event.type === 'node-fault');
  const faults = run.plan.steps.flatMap((step) =>
    step.faults.map((fault, index) => {
      const own = doses.filter((dose) => dose.step === step.id && dose.fault === index);
      const acted = acts.filter((act) => act.step === step.id && act.fault === index);
      return faultResult({ step, fault, index, doses: own, acted, run, times });
    }),
  );
  if (run.noFaults) return { outcome: 'not-asked', problems: [], idle: [], faults };
  const own = faults.flatMap((fault) => problemsOf(fault, times));
  const lengths = times.ready ? wrongLengths(events) : [];
  const problems = [...interferences(run, events), ...lengths, ...own, ...notUndone(run, events)];
  const idle = faults.filter(metNothing).map(({ step }) => step);
  const inVain = times.hasEnd ? untested(faults) : [];
  if (problems.length > 0) {
    return { outcome: 'not-delivered', problems: [...problems, ...inVain], idle, faults };
  }
  const open = times.hasEnd
    ? [...unrecordedOf(run, events, times), ...blindEnds(run, context), ...inVain]
    : [];
  if (open.length > 0) return { outcome: 'unknown', problems: open, idle, faults };
  if (faults.length === 0) return { outcome: 'not-asked', problems, idle, faults };
  const counted = faults.some((fault) => fault.doses.some((dose) => dose.judged === 'as-asked'));
  const asked = faults.filter((fault) => fault.window !== null || !times.skipped.has(fault.step));
  const applied = asked.every((fault) => fault.window !== null);
  return { outcome: counted || applied ? 'delivered' : 'unknown', problems, idle, faults };
}

/** It may have been in force until the end. In a lab that lives on it is left behind as well (host.ts). */
function notUndone(run: RunFile, events: readonly RunEvent[]): readonly string[] {
  if (livesOn(run)) return [];
  const what = events.flatMap((event) => (event.type === 'not-undone' ? event.what : []));
  return what.map((text) => `could not be undone: ${text}`);
}

/** Counted on every way that it was on, and no frame came by. */
function metNothing({ doses }: FaultResult): boolean {
  return doses.length > 0 && doses.every(({ judged }) => judged === 'nothing-met-it');
}

/** Of a fault that comes and goes each time has to have been in vain. */
function unheededOf(acted: readonly NodeFaultActed[]): readonly string[] {
  const [first, ...others] = acted.filter(({ edge }) => edge === 'off');
  return (first?.unheeded ?? []).filter((reason) =>
    others.every(({ unheeded = [] }) => unheeded.includes(reason)),
  );
}

type PlannedFault = PlannedStep['faults'][number];

interface FaultFacts {
  readonly step: PlannedStep;
  readonly fault: PlannedFault;
  readonly index: number;
  readonly doses: readonly FaultDose[];
  readonly acted: readonly NodeFaultActed[];
  readonly run: RunFile;
  readonly times: RunTimes;
}

function faultResult({ step, fault, index, doses, acted, run, times }: FaultFacts): FaultResult {
  const played = run.noFaults ? undefined : times.steps.get(step.id);
  const { topology } = run.plan;
  const activeNs = totalNs(played?.active ?? []);
  return {
    step: step.id,
    index,
    kind: fault.kind,
    describe: step.describeEach?.[index] ?? step.describe,
    target: targetText(fault, topology),
    window:
      played === undefined ? null : { fromNs: played.startNs, toNs: played.endNs ?? times.endNs },
    doses: doses.map((dose) => doseResult(dose, activeNs, doses, run)),
    acted: acted.map(({ readBack }) => readBack).filter((text) => text !== ''),
    failures: acted.flatMap(({ problems }) => problems),
    unheeded: unheededOf(acted),
    needsFrames:
      faultKinds[fault.kind]?.ofClass?.(fault.params) === true &&
      doses.every(({ near = 0 }) => near === 0),
  };
}

function problemsOf(fault: FaultResult, times: RunTimes): readonly string[] {
  if (!times.ready) return [];
  if (fault.window === null) {
    // a run that ended early says so itself; what was not triggered was not asked for
    if (times.skipped.has(fault.step)) return [];
    return times.reason === 'completed' ? [`step '${fault.step}' was not injected`] : [];
  }
  const kind = faultKinds[fault.kind];
  const heeded = kind?.acts === 'wire' ? kind.heeded : undefined;
  const failed = fault.failures.map((failure) => `${fault.step}: ${failure}`);
  const off = fault.doses
    .filter((dose) => dose.judged === 'off')
    .map((dose) => {
      const why = dose.seen === 0 ? heeded?.unheard : heeded?.ignored;
      if (dose.quantity === 'heeded' && why !== undefined) {
        return `${fault.step}: ${why} (on ${dose.way})`;
      }
      const asked = doseText(dose.quantity, dose.asked);
      const measured = doseText(dose.quantity, dose.measured);
      const n = `n = ${String(dose.interval !== null && isRead(dose.quantity) ? dose.hit : dose.seen)}`;
      return `${fault.step}: measured ${dose.quantity} ${measured}, configured ${asked} (${n}) on ${dose.way}`;
    });
  return [...failed, ...off];
}

/** Steps whose faults had no effect, in none of their repetitions: what held, held without them. */
function untested(faults: readonly FaultResult[]): readonly string[] {
  const byStep = new Map<string, FaultResult[]>();
  for (const fault of faults.filter(({ window }) => window !== null)) {
    const key = `${fault.step.replace(/\[\d+\]$/, '')} ${String(fault.index)}`;
    byStep.set(key, [...(byStep.get(key) ?? []), fault]);
  }
  return [...byStep.values()].flatMap((repeated) => {
    const [first] = repeated;
    if (first === undefined) return [];
    const { step, describe } = first;
    const inVain = first.unheeded.filter((reason) =>
      repeated.every(({ unheeded }) => unheeded.includes(reason)),
    );
    return [
      // frames of its class never came
      ...(repeated.every((fault) => fault.needsFrames && metNothing(fault))
        ? [`no packet matched the filter of step '${step}': ${describe}`]
        : []),
      ...inVain.map((reason) => `step '${step}' had no effect: ${reason}`),
    ];
  });
}

function targetText({ target }: PlannedFault, topology: Topology): string {
  if (target.nodes !== undefined) return target.nodes.join(', ');
  const ways = new Map<string, Set<string>>();
  for (const { link, direction } of target.directions) {
    ways.set(link, (ways.get(link) ?? new Set()).add(direction));
  }
  const links = [...ways].map(([link, directions]) => {
    const [only] = directions;
    if (directions.size !== 1 || only === undefined) return link;
    return `${link} (${wayText(link, only === 'a>b' ? 'a>b' : 'b>a', topology)})`;
  });
  return [...links, ...target.endpoints].join(', ');
}
