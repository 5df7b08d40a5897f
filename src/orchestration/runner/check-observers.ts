import { ChaosError } from '../../base/errors/chaos-error.ts';
import { allKinds } from '../../experiment/plan/kinds.ts';
import type { Plan } from '../../experiment/plan/plan.ts';

/**
 * Checks that all observers work with the lab driver.
 * @throws ChaosError 'cannot-run-here' with all reasons
 */
export function checkObserverDriver({ observers, topology }: Plan, driver: string): void {
  const reasons = observers.flatMap(({ id, kind, params }) => {
    const reason = allKinds.observers[kind]?.checkDriver?.(params, topology, driver);
    return reason === undefined ? [] : `observer '${id}': ${reason}`;
  });
  if (reasons.length > 0) throw new ChaosError('cannot-run-here', reasons.join('; '));
}
