import { mergeTargets, type FaultTarget, type PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import type { LiveSelector } from '../../../plugins/fault/target-selector.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import type { Plan } from '../plan.ts';
import { findTargetName } from './parse-selectors.ts';

/** Older versions planned a target that one signal names, such as `end: {now: gw.master}`, as `live`. */
interface OlderFault extends PlannedFault {
  readonly live?: {
    readonly key: string;
    /** The name of the signal, or the text of a `which` call. */
    readonly signal: string;
    /** Set for a `which` call or a derived signal. */
    readonly expression?: Expression;
    /** The target for each value of the signal. */
    readonly choices: Readonly<Record<string, FaultTarget>>;
  };
}

/** Converts the `live` targets of a stored plan to `roles`. The plan has not been validated, and may be damaged. */
export function convertOlderTargets(plan: Plan): Plan {
  if (!getList(plan, 'steps').some(hasLiveTarget)) return plan;
  const steps = plan.steps.map((step) =>
    hasLiveTarget(step) ? { ...step, faults: step.faults.map((fault) => convertFault(fault, plan.topology)) } : step,
  );
  return { ...plan, steps };
}

function hasLiveTarget(step: unknown): boolean {
  return getList(step, 'faults').some((fault) => isMap(fault) && 'live' in fault);
}

function getList(parent: unknown, key: string): readonly unknown[] {
  const value = isMap(parent) ? parent[key] : undefined;
  return Array.isArray(value) ? value : [];
}

function convertFault({ live, ...fault }: OlderFault, topology: Topology): PlannedFault {
  if (live === undefined) return fault;
  const { key, signal, choices } = live;
  const expression = live.expression ?? { type: 'signal', path: signal, offset: 0, length: signal.length };
  const toName = (value: string): string => findTargetName(signal, value, topology) ?? value;
  const values = Object.keys(choices);
  const selector: LiveSelector = { type: 'signal', text: signal, names: values.map(toName), expression, values };
  return {
    ...fault,
    roles: {
      keys: [{ key, shape: 'name', lists: [[selector]] }],
      written: {},
      chosen: {},
      possible: mergeTargets(Object.values(choices)),
      targetsByName: Object.fromEntries(Object.entries(choices).map(([value, target]) => [toName(value), target])),
    },
  };
}
