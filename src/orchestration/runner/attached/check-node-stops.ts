import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { ChaosError, errorMessage, type Problem } from '../../../base/errors/chaos-error.ts';
import type { Plan, PlannedStep } from '../../../experiment/plan/plan.ts';
import { listStoppedNodes } from '../../../experiment/plan/steps/fault-scope.ts';
import { createMasker } from '../../../experiment/secrets/masker.ts';
import {
  findUnsavedConfiguration,
  type UnsavedConfiguration,
} from '../../../lab/drivers/attached/unsaved-configuration.ts';
import { createDockerClient } from '../../../lab/undo/docker.ts';
import type { AttachedLab, Topology } from '../../../model/topology/topology.ts';
import type { NodeStopParams } from '../../../plugins/fault/node-stop/node-stop.ts';
import { formatCount } from '../../../base/text/format.ts';

const MAX_SHOWN_ITEMS = 5;

interface Loss {
  readonly loss: string;
  readonly hint: string;
}

/**
 * Reads the Linux nodes that a run would stop, and warns about the configuration that they will lose.
 * @throws ChaosError 'invalid' if a step does not allow that loss
 */
export async function checkNodeStops(
  { steps, topology, file }: Plan,
  attached: AttachedLab,
  warn: (line: string) => void,
): Promise<void> {
  const problems: Problem[] = [];
  for (const name of unique(listStoppedNodes(steps))) {
    const found = await findLoss(name, topology, attached);
    if (found === undefined) continue;
    const { loss, hint } = found;
    const refusing = steps.filter((step) => listStoppedNodes([withoutAllowedLosses(step)]).includes(name));
    if (refusing.length === 0) warn(`warning: ${loss}`);
    for (const { id, position } of refusing) problems.push({ position, message: `step '${id}': ${loss}`, hint });
  }
  if (problems.length > 0)
    throw new ChaosError('invalid', `${formatCount(problems.length, 'problem')} in ${file}`, { problems });
}

/** Returns undefined if a stop would lose nothing, and for a vendor node, whose configuration chaos cannot read. */
export async function findLoss(name: string, topology: Topology, attached: AttachedLab): Promise<Loss | undefined> {
  const node = topology.nodes.find((each) => each.name === name);
  const container = attached.nodes.find((each) => each.name === name)?.container;
  if (node === undefined || node.vendor !== undefined || container === undefined) return undefined;
  const docker = await createDockerClient(`unix://${attached.socket}`);
  const unsaved = await findUnsavedConfiguration(docker.getContainer(container), node, topology).catch(
    (error: unknown) => ({ frrLines: [], others: [`whatever chaos could not read (${errorMessage(error)})`] }),
  );
  return unsaved.frrLines.length + unsaved.others.length === 0 ? undefined : describeLoss(name, unsaved);
}

export function describeLoss(node: string, { frrLines, others }: UnsavedConfiguration): Loss {
  const mask = createMasker([]);
  const items = unique([...frrLines.map((line) => `FRR's '${mask(line, 'quote')}'`), ...others]);
  const remedies = [
    ...(frrLines.length > 0 ? ["save FRR's configuration with vtysh -c 'write memory'"] : []),
    ...(others.length > 0 ? ["put the missing commands in the node's startup files"] : []),
  ];
  return {
    loss: `stopping '${node}' loses what its startup files and exec lines do not name: ${joinFirst(items, MAX_SHOWN_ITEMS)}`,
    hint: `${remedies.join(' and ')}, or add 'unsaved: lose' to node-stop`,
  };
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
