import { removeCgroup } from '../../base/linux/process/cgroups.ts';
import { bootContainer } from './container-boot.ts';
import { completeFrrBoot } from './frr-boot.ts';
import { ParkingNamespace } from './parking-namespace.ts';
import { setVmCarrier } from './qemu-monitor.ts';
import { destroyLab } from './destroy-lab.ts';
import { restoreContainerState, removeContainers, removeDirectories } from './docker.ts';
import { restoreFile, restoreTmpfsSize, runUndoCommand } from './node-actions.ts';
import { restoreInterface, removeQdisc, removeTable, repairNetwork, restoreRoutes, restoreTaps } from './network.ts';
import { startPrograms } from './programs.ts';
import { restoreAddressSpaceLimit, resumeProcesses, detachTracers } from './processes.ts';
import { removeRecords } from './remove-records.ts';
import type { NodeRef, UndoAction, UndoActionOf } from './undo-action.ts';
import type { EngineUndo, UndoNode, UndoContext } from './undo-context.ts';

/**
 * Executes an undo action. Returns a message for the user, or '' if there is nothing to report.
 * @throws if the action fails
 */
export async function executeUndo(action: UndoAction, context: UndoContext): Promise<string> {
  switch (action.do) {
    case 'nothing':
      return '';
    case 'run':
      return withNode(action.node, context, (node) => runUndoCommand(action, node));
    case 'file':
      return restoreNodeFile(action, context);
    case 'size':
      return withNode(action.node, context, (node) => restoreTmpfsSize(action, node, context.engine));
    case 'interface-up':
      return withNode(action.node, context, (node) => restoreInterface(action, node));
    case 'repair-network':
      return withNode(action.node, context, (node) => repairNetwork(action, node));
    case 'restore-routes':
      return withNode(action.node, context, (node) => restoreRoutes(action, node));
    case 'remove-table':
      return withNode(action.node, context, (node) => removeTable(action, node));
    case 'remove-qdisc':
      return withNode(action.node, context, (node) => removeQdisc(action, node));
    case 'restore-taps':
      return withNode(action.node, context, (node) => restoreTaps(action, node));
    case 'go-on':
      return resumeProcesses(action);
    case 'untrace':
      return detachTracers(action);
    case 'address-space':
      return restoreAddressSpaceLimit(action);
    case 'start-programs':
      return withNode(action.node, context, (node) => startPrograms(action, node, context.engine));
    case 'start-service':
      return requireEngine(context, action).startService(action.node, action.service);
    case 'turn-on':
      return action.boot === undefined || context.engine !== null
        ? requireEngine(context, action).turnOn(action.node)
        : bootContainer(action.boot, new ParkingNamespace(action.boot.name, process.pid));
    case 'complete-frr-boot':
      return withNode(action.node, context, (node) => completeFrrBoot(action, node));
    case 'vm-link-up':
      return withNode(action.node, context, async (node) => {
        await setVmCarrier(node, action.tap, true);
        return `${node.name}: the VM's port behind ${action.tap} has carrier`;
      });
    case 'container':
      return restoreContainerState(action);
    case 'remove-containers':
      return removeContainers(action);
    case 'destroy-lab':
      return destroyLab(action, context);
    case 'remove-directories':
      return removeDirectories(action);
    case 'remove-control-group':
      await removeCgroup(action.name);
      return `cgroup ${action.name} removed`;
    case 'remove-records':
      return removeRecords(action, context);
    default:
      return action satisfies never;
  }
}

async function withNode(
  nodeRef: NodeRef,
  context: UndoContext,
  body: (node: UndoNode) => string | Promise<string>,
): Promise<string> {
  const node = await context.node(nodeRef);
  return node.absent === true ? `${nodeRef.name}: ${node.reason}` : body(node);
}

async function restoreNodeFile(action: UndoActionOf<'file'>, context: UndoContext): Promise<string> {
  const node = await context.node(action.node);
  if (node.absent !== true) return restoreFile(action, node, context.engine);
  if (node.files?.locateFile?.(action.path) !== undefined) return restoreFile(action, node.files, context.engine);
  const text = `${action.node.name}: ${node.reason}`;
  if (node.keepsFiles) throw new Error(`${text}, so its file could not be restored`);
  return text;
}

function requireEngine({ engine }: UndoContext, action: UndoAction): EngineUndo {
  if (engine !== null) return engine;
  throw new Error(`${action.do}: only the original engine process could undo this, and it has exited`);
}
