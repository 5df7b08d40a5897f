import type { ValuesParams } from '../observe/values/values-schema.ts';
import { values } from '../observe/values/values.ts';
import type { Plan } from './plan.ts';

/** Returns the nodes in which an observer reads the output of a program. */
export function listNodesWithObservedOutput({ observers }: Pick<Plan, 'observers'>): readonly string[] {
  return observers.flatMap(({ kind, params }) => {
    if (kind !== values.name) return [];
    const { nodes, log } = params as ValuesParams;
    return log !== undefined && log.file === undefined ? nodes : [];
  });
}
