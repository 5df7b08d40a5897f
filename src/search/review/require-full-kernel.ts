import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { FailureSelection } from './lab/failures.ts';
import type { ReviewRunner } from './review-runner.ts';
import type { UserScenario } from './sampling/user-scenario.ts';
import { listSides, type PerSide } from './sides.ts';

/**
 * Starts the lab once in the full kernel if later runs need it, so that a review does not stop midway. Only a run shows
 * whether a lab host or a queue worker has that kernel.
 * @throws ChaosError 'cannot-run-here'
 */
export async function requireFullKernel(
  runner: ReviewRunner,
  topologies: PerSide<Topology>,
  { kinds, scenarios }: FailureSelection & { readonly scenarios: readonly UserScenario[] },
): Promise<void> {
  const hasDisks = listSides(topologies).some(([, { nodes }]) => nodes.some(({ disks }) => disks !== undefined));
  const hasPowerFailures = hasDisks && kinds.includes('node-stop');
  const scenario = scenarios.find(({ needsFullKernel }) => needsFullKernel === true);
  if (!hasPowerFailures && scenario === undefined) return;
  const explain = (error: unknown): never => {
    if (!(error instanceof ChaosError) || error.code !== 'cannot-run-here') throw error;
    const [subject, alternative] =
      scenario === undefined
        ? ['power failures', 'to review without node-stop, select the other kinds with --kind']
        : [`the scenario ${scenario.label}`, 'review without that scenario'];
    throw new ChaosError(error.code, `cannot start a review with ${subject}: ${error.message}`, {
      hint: error.hint === undefined ? alternative : `${error.hint}\n  or: ${alternative}`,
      cause: error,
    });
  };
  const draft = { name: 'kernel-check', needs: { kernel: 'full' }, recovery: '1s', sweep: { seeds: 1 } };
  await runner.run('new', draft, () => undefined, explain);
}
