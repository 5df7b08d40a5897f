import { getOrCreate } from '../../../base/collections/maps.ts';
import type { Ext4Volume } from '../../../base/linux/block/ext4-volume.ts';
import type { NodeDisk, StartedNode } from '../../../lab/drivers/lab.ts';
import { processesInNetns, processesInNode, sendSignal } from '../../../base/linux/process/processes.ts';
import { formatSize } from '../../../input/scenario/units.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import type { NodeStopParams } from './node-stop.ts';
import { formatCount } from '../../../base/text/format.ts';

/** Powers off each target node, and powers it on again when the fault ends. */
export const injectNodeStop: InjectNodeFault = (context) => {
  const { unsynced } = context.fault.params as NodeStopParams;
  return unsynced === 'lose' ? injectPowerFailure(context) : injectInEachNode(powerOff)(context);
};

/** @param before is awaited after the undo action is journaled, and before the node is powered off */
async function powerOff(
  node: StartedNode,
  context: NodeFaultContext,
  before?: () => Promise<unknown>,
): Promise<string> {
  const { name, power, netnsFd } = node;
  if (power === null) throw new Error(`${name}: this driver cannot power off nodes`);
  const processCountBefore = processesInNetns(netnsFd).length;
  await context.undo.step({
    about: `${name}: power on`,
    apply: () => (before === undefined ? power.turnOff() : before().then(() => power.turnOff())),
    undo: { do: 'turn-on', node: name, ...(power.boot && { boot: power.boot }) },
  });
  const processesBefore = formatCount(processCountBefore, 'process', 'processes');
  return `${name}: ${processesBefore} before the power-off, ${processesInNetns(node.netnsFd).length} after`;
}

/** All nodes lose power together. Otherwise a node could still sync its data after it has seen another node fail. */
async function injectPowerFailure(context: NodeFaultContext): Promise<string> {
  const nodes = (context.fault.target.nodes ?? []).map((name) => context.lab.node(name));
  const alreadyOff = nodes.find(({ power }) => power?.isOn === false);
  if (alreadyOff !== undefined) throw new Error(`${alreadyOff.name} is already powered off`);
  let losses: Promise<readonly string[]> | undefined;
  const { allNodes = nodes.map(({ name }) => name) } = context;
  const cutPowerOnce = (): Promise<readonly string[]> =>
    (losses ??= Promise.resolve().then(() => cutPower(nodes, allNodes)));
  const messages = await Promise.all(nodes.map((node) => powerOff(node, context, cutPowerOnce)));
  const diskMessages = await cutPowerOnce();
  return messages.flatMap((message, index) => [message, diskMessages[index]]).join('; ');
}

/**
 * Shuts down the disks of the nodes, and describes each node's loss. The processes are stopped first, so that they see
 * no I/O error. They are killed only afterwards, because ext4 starts to write some files when they are closed.
 */
function cutPower(nodes: readonly StartedNode[], allNodes: readonly string[]): readonly string[] {
  const targets = nodes.map(({ name, disks = [] }) => ({
    name,
    disks: disks.filter((disk) => losesPower(disk, name, allNodes)),
  }));
  for (const target of nodes.flatMap((node) => processesInNode(node))) sendSignal(target, 'SIGSTOP');
  const lostBytes = new Map<Ext4Volume, number>();
  return targets.map(({ name, disks }) => {
    if (disks.length === 0) throw new Error(`${name} has no disk`);
    const losses = disks.map(({ path, volume }) => {
      if (volume === undefined) throw new Error(`${name}: ${path} is not on a block device`);
      return `${formatSize(getOrCreate(lostBytes, volume, () => volume.shutDown()))} in ${path}`;
    });
    return `${name}: page cache dropped, unsynced data lost: at least ${losses.join(', ')}`;
  });
}

/**
 * Returns false for a volume that keeps its power, because a container outside the fault still uses it.
 * @throws if such a volume may have unsynced data, which would survive
 */
function losesPower({ path, storage }: NodeDisk, node: string, targets: readonly string[]): boolean {
  const other = [...(storage?.users ?? [])].find((user) => !targets.includes(user));
  if (other === undefined) return true;
  if (storage?.hasChanged !== true) return false;
  throw new Error(
    `${node}: ${path} cannot lose its unsynced data, because ${other} also mounts it and keeps running. Add ${other} to the step, or use 'unsynced: keep'`,
  );
}
