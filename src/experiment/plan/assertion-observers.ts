import { assertions, type AssertionsParams } from '../../plugins/observe/assertions/assertions.ts';
import type { Plan } from './plan.ts';

export interface AssertionObserver extends AssertionsParams {
  readonly id: string;
}

export function listAssertionObservers({ observers }: Pick<Plan, 'observers'>): readonly AssertionObserver[] {
  return observers.flatMap(({ id, kind, params }) =>
    kind === assertions.name ? { id, ...(params as AssertionsParams) } : [],
  );
}
