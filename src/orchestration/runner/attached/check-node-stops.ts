import { joinFirst } from '../../../base/collections/lists.ts';
import { ChaosError, errorMessage, type Problem } from '../../../base/errors/chaos-error.ts';
import { formatCount } from '../../../base/text/format-count.ts';
import type { Plan, PlannedStep } from '../../../experiment/plan/plan.ts';
import { listStoppedNodes } from '../../../experiment/plan/steps/fault-scope.ts';
import { findUnsavedConfiguration } from '../../../lab/drivers/attached/unsaved-configuration.ts';
import { createDockerClient } from '../../../lab/undo/docker.ts';
import type { AttachedLab } from '../../../model/topology/topology.ts';
import type { NodeStopParams } from '../../../plugins/fault/node-stop/node-stop.ts';

const MAX_SHOWN_ITEMS = 5;

/**
 * Reads the Linux nodes that a run would stop, and warns about the configuration that they will lose.
 * @throws ChaosError 'invalid' if a step does not allow that loss
 */
export async function checkNodeStops(
  { steps, topology, file }: Plan,
  attached: AttachedLab,
  warn: (line: string) => void,
): Promise<void> {
  const docker = await createDockerClient(`unix://${attached.socket}`);
  const problems: Problem[] = [];
  for (const { name, container } of attached.nodes.filter((each) => listStoppedNodes(steps).includes(each.name))) {
    const node = topology.nodes.find((each) => each.name === name);
    if (node === undefined || node.vendor !== undefined) continue;
    const unsaved = await findUnsavedConfiguration(docker.getContainer(container), node, topology).catch(
      (error: unknown) => [`whatever chaos could not read (${errorMessage(error)})`],
    );
    if (unsaved.length === 0) continue;
    const loss = `stopping '${name}' loses what its startup files and exec lines do not name: ${joinFirst(unsaved, MAX_SHOWN_ITEMS)}`;
    const refusing = steps.filter((step) => listStoppedNodes([withoutAllowedLosses(step)]).includes(name));
    if (refusing.length === 0) warn(`warning: ${loss}`);
    for (const { id, position } of refusing) {
      const hint =
        "save the configuration, for example with vtysh -c 'write memory', or add 'unsaved: lose' to node-stop";
      problems.push({ position, message: `step '${id}': ${loss}`, hint });
    }
  }
  if (problems.length > 0)
    throw new ChaosError('invalid', `${formatCount(problems.length, 'problem')} in ${file}`, { problems });
}

/** Returns the nodes whose configuration a run may lose. */
export function listNodesWithAllowedLoss(steps: readonly PlannedStep[]): readonly string[] {
  return listStoppedNodes(steps.map(({ faults }) => ({ faults: faults.filter(allowsLoss) })));
}

function withoutAllowedLosses({ faults }: PlannedStep): Pick<PlannedStep, 'faults'> {
  return { faults: faults.filter((fault) => !allowsLoss(fault)) };
}

function allowsLoss({ kind, params }: PlannedStep['faults'][number]): boolean {
  return kind === 'node-stop' && (params as NodeStopParams).unsaved === 'lose';
}
