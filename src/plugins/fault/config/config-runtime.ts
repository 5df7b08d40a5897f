import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { resolveNodePath } from '../../../base/linux/fs/node-path.ts';
import { processesInNetns, readProcess } from '../../../base/linux/process/processes.ts';
import { watchOpens, watchReads } from '../../../base/linux/fs/watch-reads.ts';
import { isPoweredOff, type StartedNode } from '../../../lab/drivers/lab.ts';
import { toNodeRef, toProcessRef } from '../../../lab/undo/refs.ts';
import { formatFileChecksum, readFileOrNull } from '../../../lab/undo/node-actions.ts';
import type { UndoActionOf } from '../../../lab/undo/undo-action.ts';
import type { ConfigParams } from './config.ts';
import { changeFrrConfig, validateFrrCommands } from '../node/frr-config-runtime.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { findInterface } from '../node/find-interface-runtime.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { getNodeService } from '../node/process-runtime.ts';

/** Changes a node's configuration, either by running FRR commands or by replacing a file. */
export const injectConfig: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { vtysh, undo = [] } = context.fault.params as ConfigParams;
  if (vtysh === undefined) return replaceFile(node, context);
  // Apply nothing if FRR does not recognize one of the commands or undo commands.
  for (const lines of [vtysh, undo]) await validateFrrCommands(node, lines);
  if (vtysh.some((line) => SAVE_CONFIG_COMMAND.test(line))) await backUpSavedConfig(node, context);
  const change = await changeFrrConfig(node, context, vtysh, undo);
  verifyInterfacesExist(node, vtysh, context);
  return change;
});

/** Matches `interface NAME` and its abbreviations. */
const INTERFACE_LINE = /^\s*int(?:e|er|erf|erfa|erfac|erface)?[ \t]+(\S+)/gmu;

/**
 * Reports the fault as having no effect if a configured interface is missing at both its start and its end. FRR accepts
 * commands for a missing interface without an error.
 */
function verifyInterfacesExist(node: StartedNode, lines: readonly string[], { verifyEffect }: NodeFaultContext): void {
  const exists = (name: string): boolean => !isPoweredOff(node) && findInterface(node, name) !== undefined;
  const names = [...lines.join('\n').matchAll(INTERFACE_LINE)].map(([, name = '']) => name);
  for (const name of new Set(names)) {
    if (exists(name)) continue;
    verifyEffect(() => (exists(name) ? undefined : `${node.name} has no interface ${name}`));
  }
}

/** Matches `write memory`, `copy running-config startup-config` and their abbreviations. */
const SAVE_CONFIG_COMMAND = /^\s*(?:do\s+)?(?:wr\w*|copy?)(?:\s|$)/mu;
const FRR_DIRECTORY = '/etc/frr';

/**
 * Backs up FRR's configuration files in the undo journal. Otherwise a change saved with `write memory` would outlive
 * the fault and be loaded when a daemon restarts.
 */
async function backUpSavedConfig(node: StartedNode, { undo }: NodeFaultContext): Promise<void> {
  // FRR writes frr.conf or one file per daemon, and keeps the previous version of each as .sav.
  const names = resolveNodePath(node, FRR_DIRECTORY)
    .use((directory) => readdirSync(directory))
    .filter((name) => name.endsWith('.conf') && name !== 'vtysh.conf');
  for (const name of new Set(['frr.conf', ...names])) {
    for (const path of [`${FRR_DIRECTORY}/${name}`, `${FRR_DIRECTORY}/${name}.sav`]) {
      const base64 = readFileOrNull(resolveNodePath(node, path))?.toString('base64') ?? null;
      await undo.step({
        about: `${node.name}: restore ${path}`,
        apply: () => undefined,
        undo: { do: 'file', node: toNodeRef(node), path, base64, made: [] },
      });
    }
  }
}

async function replaceFile(node: StartedNode, context: NodeFaultContext): Promise<string> {
  const { file = '', text = '', reload } = context.fault.params as ConfigParams;
  const path = resolveNodePath(node, file);
  const originalContent = readFileOrNull(path);
  let wasRead: (() => boolean) | undefined;
  let opens: ReturnType<typeof watchOpens> | undefined;
  let newChecksum = '';
  await context.undo.step({
    about: `${node.name}: ${originalContent === null ? 'remove' : 'restore'} ${file}`,
    apply: () => {
      path.parent.makeDirectory();
      path.write(text);
      newChecksum = formatFileChecksum(readFileOrNull(path));
      if (node.topology.mounts !== undefined || node.locateFile?.(file) !== undefined) opens = watchOpens(path);
      wasRead = opens?.wasOpened ?? watchReads(path);
      const pid = reload === undefined ? null : getNodeService(node, reload).pid;
      if (pid !== null) process.kill(pid, 'SIGHUP');
    },
    release: () => opens?.close(),
    undo: {
      do: 'file',
      node: toNodeRef(node),
      path: file,
      base64: originalContent?.toString('base64') ?? null,
      made: findMissingDirectories(node, file),
      ...(reload !== undefined && { reload: getReloadTarget(node, reload) }),
    },
  });
  if (originalContent?.equals(Buffer.from(text)) === true) {
    context.verifyEffect(() => ({ idle: `${file} on ${node.name} already had this text` }));
  } else if (reload !== undefined || hasProcesses(node)) {
    const { initPid } = node;
    context.verifyEffect(() => {
      // Only an application container keeps all its files when it stops.
      if (node.topology.mounts === undefined && (isPoweredOff(node) || node.initPid !== initPid)) {
        return { idle: `${node.name} was powered off during the fault, which can discard the new ${file}` };
      }
      if (wasRead?.() !== false) return undefined;
      const hint =
        reload === undefined
          ? "set 'reload' to the daemon that should read it"
          : `${reload} does not reread it on SIGHUP`;
      return { idle: `no process in ${node.name} read ${file} during the fault (${hint})` };
    });
  }
  return `${node.name}: ${file} ${newChecksum}, was ${formatFileChecksum(originalContent)}`;
}

/** Returns whether the node runs any process besides init. If it does not, no process is expected to read the file. */
function hasProcesses({ netnsFd, initPid, container }: StartedNode): boolean {
  return container !== undefined || processesInNetns(netnsFd).some(({ pid }) => pid !== initPid);
}

/** Returns the parent directories of a file that do not exist, innermost first. */
function findMissingDirectories(node: StartedNode, file: string): readonly string[] {
  const missing: string[] = [];
  for (let directory = dirname(file); !resolveNodePath(node, directory).exists(); directory = dirname(directory))
    missing.push(directory);
  return missing;
}

function getReloadTarget(node: StartedNode, service: string): NonNullable<UndoActionOf<'file'>['reload']> {
  const { pid } = getNodeService(node, service);
  const daemon = pid === null ? undefined : readProcess(pid);
  return { service, process: daemon === undefined ? null : toProcessRef(daemon) };
}
