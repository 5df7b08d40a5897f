import { isRouter } from '../../plugins/observe/clients/router-nodes.ts';
import type { Plan } from './plan.ts';

/** Returns whether the lab has a routing daemon that an observer could read. */
export function hasRouters({ topology }: Pick<Plan, 'topology'>): boolean {
  return topology.nodes.some(isRouter);
}
