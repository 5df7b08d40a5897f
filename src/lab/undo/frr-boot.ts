import { setTimeout as sleep } from 'node:timers/promises';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { processesSharingNetns } from '../../base/linux/process/processes.ts';
import type { UndoActionOf } from './undo-action.ts';
import type { UndoNode } from './undo-context.ts';

/**
 * watchfrr starts FRR's daemons with a script, which loads frr.conf last. It kills that script after 20 s, so a router
 * that boots on a busy machine can stay without its configuration (watchfrr/watchfrr.c, tools/frrcommon.sh.in).
 */

const START_SCRIPT = 'watchfrr.sh';
const START_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 500;
const VTYSH_TIMEOUT_MS = 30_000;

type FrrNode = Pick<UndoNode, 'initPid' | 'exec'>;

/** Returns undefined unless watchfrr runs FRR in the node. The configuration itself can contain passwords. */
export async function readFrrChecksum(node: FrrNode): Promise<string | undefined> {
  if (!listPrograms(node).includes('watchfrr')) return undefined;
  const { code, stdout } = await node.exec(['vtysh', '-c', 'show running-config'], { timeoutMs: VTYSH_TIMEOUT_MS });
  return code === 0 ? shortChecksum(stdout) : undefined;
}

/** Waits for FRR in a node that has booted again, and loads its saved configuration if the running one has changed. */
export async function completeFrrBoot(action: UndoActionOf<'complete-frr-boot'>, node: UndoNode): Promise<string> {
  if (node.initPid === action.node.init?.pid) return '';
  const hasStarted = (programs: readonly string[]): boolean =>
    programs.includes('zebra') && !programs.includes(START_SCRIPT);
  const deadlineMs = performance.now() + START_TIMEOUT_MS;
  while (!hasStarted(listPrograms(node)) && performance.now() < deadlineMs) await sleep(POLL_INTERVAL_MS);
  if ([undefined, action.checksum].includes(await readFrrChecksum(node))) return '';
  // vtysh also fails for a line that every boot of the node rejects.
  await node.exec(['vtysh', '--boot'], { timeoutMs: VTYSH_TIMEOUT_MS });
  return `${node.name}: loaded FRR's saved configuration again`;
}

function listPrograms({ initPid }: FrrNode): readonly string[] {
  const processes = initPid === null ? [] : processesSharingNetns(initPid);
  return processes.filter(({ state }) => state !== 'Z').map(({ command }) => command);
}
