import { maxOf } from '../../../base/collections/lists.ts';
import { getMoveDowntimeNs, getMovePorts } from '../../../plugins/fault/move/move.ts';
import { createLanLookup } from '../../../model/topology/topology.ts';
import { findSender } from '../../../model/desired-state/node-move.ts';
import { formatDuration } from '../../../input/scenario/units.ts';
import type { PlanContext, SignalPlanContext } from '../plan-context.ts';
import type { PlannedObserver, PlannedStep } from '../plan.ts';
import { listPossibleFaults } from '../target/resolve-roles.ts';
import { findConcurrentSets, iterateActiveSteps } from './concurrent-steps.ts';
import { getActivePeriodHint, getOverlapHint, getStepName } from './step-hints.ts';
import { routingProtocols } from '../../../model/events/routing-protocols.ts';

/** The observers that take the LAN of each interface from the lab file. */
const LAN_OBSERVERS: readonly string[] = ['address', 'vrrp', ...routingProtocols.map(({ observer }) => observer.kind)];

/** Rejects a `move` that never completes, or that would invalidate what chaos derives from the lab's topology. */
export function validateMoves(
  context: SignalPlanContext,
  steps: readonly PlannedStep[],
  observers: readonly PlannedObserver[],
): void {
  if (!steps.some((step) => hasFault(step, 'move'))) return;
  const problems = [
    ...findDowntimeProblems(context, steps),
    ...findPartitionProblems(context, steps),
    ...steps.flatMap((step) => findLanProblems(context, step, observers)),
  ];
  // Repetitions of a step have the same problems.
  const distinct = new Map(problems.map((problem) => [problem.message, problem]));
  for (const { step, message, hint } of distinct.values()) context.problems.addAt(step.position, message, { hint });
}

interface MoveProblem {
  readonly step: PlannedStep;
  readonly message: string;
  readonly hint?: string | undefined;
}

/** This also applies to a kept move, because the node must arrive before the step ends. */
function findDowntimeProblems(context: PlanContext, steps: readonly PlannedStep[]): readonly MoveProblem[] {
  return steps.flatMap((step) => {
    if (!hasFault(step, 'move')) return [];
    const downtimeNs = maxOf(step.faults.map(getMoveDowntimeNs));
    const activeNs = maxOf(step.active.map(({ fromNs, toNs }) => toNs - fromNs));
    if (downtimeNs < activeNs) return [];
    const message = `the move of step '${getStepName(step.id)}' would end before the node reaches the new switch, because the downtime is ${formatDuration(downtimeNs)}`;
    const length = `the move lasts at most ${formatDuration(activeNs)}`;
    const hint =
      getActivePeriodHint(context, [step.id], length) ??
      `${length}; shorten 'downtime', or make the step longer (with 'flap', its 'on' period)`;
    return [{ step, message, hint }];
  });
}

function findPartitionProblems(context: PlanContext, steps: readonly PlannedStep[]): readonly MoveProblem[] {
  const items = steps.filter((step) => hasFault(step, 'move') || hasFault(step, 'partition')).map((step) => ({ step }));
  return [...iterateActiveSteps(items)].flatMap(findConcurrentSets).flatMap((concurrent) => {
    const [moving, splitting] = ['move', 'partition'].map((kind) =>
      concurrent.find(({ step }) => hasFault(step, kind)),
    );
    if (moving === undefined || splitting === undefined) return [];
    const message = `the partition of step '${getStepName(splitting.step.id)}' cannot be active during the move of step '${getStepName(moving.step.id)}', because the node may change sides; use black-hole on the links between the sides`;
    return [{ step: splitting.step, message, hint: getOverlapHint(context, [moving.step, splitting.step]) }];
  });
}

function findLanProblems(
  context: SignalPlanContext,
  step: PlannedStep,
  observers: readonly PlannedObserver[],
): readonly MoveProblem[] {
  const { topology, signals, kinds } = context;
  const faults = step.faults.flatMap((fault) => listPossibleFaults(fault, kinds.faults[fault.kind], context));
  return faults.flatMap((fault) => {
    const ports = getMovePorts(fault);
    if (ports === undefined) return [];
    const [node, port] = [ports.node, ports.newPort].map((direction) => findSender(topology.links, direction));
    const getLan = createLanLookup(topology);
    if (node === undefined || port === undefined || getLan(node) === getLan(port)) return [];
    const nodeSignals = [...signals.values()].filter(
      ({ path, states = [] }) =>
        states.includes(node.node) ||
        path
          .split(/[.[\]",]/u)
          .slice(1)
          .includes(node.node),
    );
    return observers
      .filter(
        ({ id, kind }) => LAN_OBSERVERS.includes(kind) && nodeSignals.some(({ path }) => path.startsWith(`${id}.`)),
      )
      .map(({ id, kind }) => ({
        step,
        message: `step '${getStepName(step.id)}' moves ${node.node} to another LAN, where the ${kind} observer '${id}' cannot follow it; leave ${node.node} out of the observer's nodes`,
      }));
  });
}

function hasFault({ faults }: PlannedStep, kind: string): boolean {
  return faults.some((fault) => fault.kind === kind);
}
