import assert from 'node:assert/strict';
import type { Plan, PlannedStep } from '../../../../src/experiment/plan/plan.ts';
import { getFaultEnvironment } from '../../../../src/experiment/engine/fault-environment.ts';

const nodeTarget = (...nodes: readonly string[]) => ({ directions: [], endpoints: [], nodes });
const fault = (kind: string, params: unknown, ...nodes: readonly string[]) => ({
  kind,
  params,
  target: nodeTarget(...nodes),
});

function createEnvironment(): ReturnType<typeof getFaultEnvironment> {
  const roles = { possible: nodeTarget('r3') };
  const steps = [
    { faults: [{ ...fault('clock-skew', { service: 'bgpd', ahead: 1 }), roles }] },
  ] as unknown as readonly PlannedStep[];
  return getFaultEnvironment(steps as unknown as Plan['steps']);
}

describe('getFaultEnvironment', () => {
  it('sets the clock-skew environment in every node that a live target may select', () => {
    const { extraEnvironment } = createEnvironment();
    assert.notDeepEqual(extraEnvironment('r3', 'bgpd'), {});
    assert.deepEqual([extraEnvironment('r3', 'zebra'), extraEnvironment('r1', 'bgpd')], [{}, {}]);
  });
});
