import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodePath } from '../../host/node-path.ts';
import { processesIn, readProcess } from '../../host/processes.ts';
import { watchReads } from '../../host/read-watch.ts';
import { decodeLink, dumpLinks } from '../../host/rtnetlink-link.ts';
import { isOff, type StartedNode } from '../../lab/lab.ts';
import { markOf, processMark } from '../../undo/mark.ts';
import { digestText, readIfThere } from '../../undo/in-node.ts';
import { withSocket } from '../../undo/network.ts';
import type { UndoActOf } from '../../undo/undo-act.ts';
import type { ConfigParams } from './config.ts';
import { changeConfig, checkLines } from '../node/frr-config-run.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import { serviceOf } from '../node/process-run.ts';

export const injectConfig: InjectNodeFault = inEachNode(async (node, context) => {
  const { vtysh, undo = [] } = context.fault.params as ConfigParams;
  if (vtysh === undefined) return pushFile(node, context);
  // all of them, or none where FRR does not know one, or could not take them back
  for (const lines of [vtysh, undo]) await checkLines(node, lines);
  if (vtysh.some((line) => SAVES_CONFIG.test(line))) await keepSavedConfig(node, context);
  const change = await changeConfig(node, context, vtysh, undo);
  checkInterfaces(node, vtysh, context);
  return change;
});

/** `interface NAME`, also abbreviated. */
const INTERFACE_LINE = /^\s*int(?:e|er|erf|erfa|erfac|erface)?[ \t]+(\S+)/gmu;

/** FRR accepts lines for a missing interface. They have an effect only if the interface appears during the fault. */
function checkInterfaces(
  node: StartedNode,
  lines: readonly string[],
  { heeded }: NodeFaultContext,
): void {
  const exists = (name: string): boolean =>
    !isOff(node) &&
    withSocket(node, (socket) => socket.dump(dumpLinks(), decodeLink)).some(
      (link) => link.name === name,
    );
  const names = [...lines.join('\n').matchAll(INTERFACE_LINE)].map(([, name = '']) => name);
  for (const name of new Set(names)) {
    if (exists(name)) continue;
    heeded(() => (exists(name) ? undefined : `${node.name} has no interface ${name}`));
  }
}

/** `write memory` and `copy running-config startup-config`, also abbreviated. */
const SAVES_CONFIG = /^\s*(?:do\s+)?(?:wr\w*|copy?)(?:\s|$)/mu;
const FRR_DIRECTORY = '/etc/frr';

/** Lines that save the configuration would outlive the fault: a daemon that restarts later would load them. */
async function keepSavedConfig(node: StartedNode, { undo }: NodeFaultContext): Promise<void> {
  // FRR writes frr.conf or one file for each daemon, and keeps the previous version of each as .sav
  const names = readdirSync(nodePath(node, FRR_DIRECTORY)).filter(
    (name) => name.endsWith('.conf') && name !== 'vtysh.conf',
  );
  for (const name of new Set(['frr.conf', ...names])) {
    for (const path of [`${FRR_DIRECTORY}/${name}`, `${FRR_DIRECTORY}/${name}.sav`]) {
      const base64 = readIfThere(nodePath(node, path))?.toString('base64') ?? null;
      await undo.step({
        about: `${node.name}: restore ${path}`,
        act: () => undefined,
        undo: { do: 'file', node: markOf(node), path, base64, made: [] },
      });
    }
  }
}

async function pushFile(node: StartedNode, context: NodeFaultContext): Promise<string> {
  const { file = '', text = '', reload } = context.fault.params as ConfigParams;
  const path = nodePath(node, file);
  const before = readIfThere(path);
  let wasRead: (() => boolean) | undefined;
  let now = '';
  await context.undo.step({
    about: `${node.name}: ${before === null ? 'remove' : 'restore'} ${file}`,
    act: () => {
      mkdirSync(dirname(path), { recursive: true });
      // what exists keeps its owner and its mode
      writeFileSync(path, text);
      now = digestText(readIfThere(path));
      wasRead = watchReads(path);
      const pid = reload === undefined ? null : serviceOf(node, reload).pid;
      if (pid !== null) process.kill(pid, 'SIGHUP');
    },
    undo: {
      do: 'file',
      node: markOf(node),
      path: file,
      base64: before === null ? null : before.toString('base64'),
      made: missingDirectories(node, file),
      ...(reload !== undefined && { reload: readerOf(node, reload) }),
    },
  });
  if (reload !== undefined || runsAnything(node)) {
    context.heeded(() => {
      if (wasRead?.() !== false) return undefined;
      const how =
        reload === undefined
          ? "set 'reload' to the daemon that should read it"
          : `${reload} does not reread it on SIGHUP`;
      return `no process in ${node.name} read ${file} during the fault (${how})`;
    });
  }
  return `${node.name}: ${file} ${now}, was ${digestText(before)}`;
}

/** Beside its init, which reads nothing: in a node without, a file is for whoever looks. */
function runsAnything({ netnsFd, initPid, container }: StartedNode): boolean {
  return container !== undefined || processesIn(netnsFd).some(({ pid }) => pid !== initPid);
}

/** Those that a file needs and that are not there, the innermost first. */
function missingDirectories(node: StartedNode, file: string): readonly string[] {
  const missing: string[] = [];
  for (let at = dirname(file); !existsSync(nodePath(node, at)); at = dirname(at)) missing.push(at);
  return missing;
}

function readerOf(node: StartedNode, service: string): NonNullable<UndoActOf<'file'>['reload']> {
  const { pid } = serviceOf(node, service);
  const seen = pid === null ? undefined : readProcess(pid);
  return { service, process: seen === undefined ? null : processMark(seen) };
}
