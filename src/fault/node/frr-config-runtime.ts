import type { StartedNode } from '../../lab/lab.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { NODE_COMMAND_TIMEOUT_MS, execOrThrow } from '../../undo/node-actions.ts';
import type { NodeFaultContext } from '../inject.ts';

/** A line of FRR's configuration with the blocks that it stands in: ['router bgp 1', 'address-family ipv4 unicast']. */
export interface FrrConfigLine {
  readonly blocks: readonly string[];
  readonly text: string;
}

/** `show running-config`, line by line. */
export async function readRunningConfig(node: StartedNode): Promise<readonly FrrConfigLine[]> {
  return parseFrrConfig(await showConfig(node));
}

/** It would write down in root's home what it was told. */
export const VTYSH: readonly string[] = ['env', 'VTYSH_HISTFILE=/dev/null', 'vtysh'];

const SHOW_CONFIG = [...VTYSH, '-c', 'show running-config'];

async function showConfig(node: StartedNode): Promise<string> {
  return (await execOrThrow(node, SHOW_CONFIG)).stdout;
}

/** Blocks are indented by one space a level, and end with exit lines or the next line further out. */
export function parseFrrConfig(text: string): readonly FrrConfigLine[] {
  const lines: FrrConfigLine[] = [];
  const openBlocks: string[] = [];
  for (const raw of text.split('\n')) {
    const line = raw.trim();
    if (line === '' || /^(!|exit|end$|Building|Current)/u.test(line)) continue;
    openBlocks.length = Math.min(openBlocks.length, raw.length - raw.trimStart().length);
    lines.push({ blocks: [...openBlocks], text: line });
    openBlocks.push(line);
  }
  return lines;
}

/** The words that give a line to vtysh, from the top. */
export function toVtyshCommands({ blocks, text }: FrrConfigLine): readonly string[] {
  return [...blocks, text, ...blocks.map(() => 'exit')];
}

/** What takes a line out again. */
export function negateConfigLine({ blocks, text }: FrrConfigLine): FrrConfigLine {
  return { blocks, text: text.startsWith('no ') ? text.slice(3) : `no ${text}` };
}

/**
 * Give lines to a node's daemons as one step, and others to undo it. That it is undone is seen from the running
 * configuration, which must then say what it said before. Gives what the change made of it.
 * With `only`, just the lines that contain one of these words are compared.
 */
export async function changeFrrConfig(
  node: StartedNode,
  { undo }: NodeFaultContext,
  lines: readonly string[],
  undoLines: readonly string[],
  only?: readonly string[],
): Promise<string> {
  const originalText = await showConfig(node);
  const before = parseFrrConfig(originalText);
  let after = before;
  await undo.step({
    about: `${node.name}: vtysh: ${undoLines.join(' / ')}`,
    apply: async () => {
      await applyCommands(node, lines);
      after = await readRunningConfig(node);
    },
    undo: {
      do: 'run',
      node: toNodeRef(node),
      argv: buildVtyshArgv(undoLines),
      // vtysh stops at a line that takes back what was never given
      otherwise: buildVtyshArgv(undoLines, '--noerror'),
      rc: 0,
      shown: `${node.name}: the configuration is restored`,
      look: {
        argv: SHOW_CONFIG,
        said: originalText,
        of: 'the FRR configuration',
        ...(only !== undefined && { only }),
      },
    },
  });
  const change = diffConfig(before, after);
  if (change === '')
    throw new Error(`${node.name}: ${lines.join(' / ')} does not change the configuration`);
  return `${node.name}: ${change}`;
}

/** What vtysh would take from a file, without giving it to a daemon. */
const DRY_RUN_SCRIPT = `printf '%s\\n' "$@" | ${VTYSH.join(' ')} --dryrun --inputfile /proc/self/fd/0`;

/** Lines that vtysh takes, and not from a file. */
const INTERACTIVE_ONLY = /^\s*(do|conf\w*)\s/u;

/** @throws when FRR does not know one of the lines */
export async function validateFrrCommands(
  node: StartedNode,
  commands: readonly string[],
): Promise<void> {
  const lines = commands.flatMap((each) => each.split('\n'));
  if (lines.some((line) => INTERACTIVE_ONLY.test(line))) return;
  const argv = ['sh', '-c', DRY_RUN_SCRIPT, 'sh', ...lines];
  const { stdout, stderr } = await node.exec(argv, { timeoutMs: NODE_COMMAND_TIMEOUT_MS });
  // 'line 3: % Unknown command[17]: ip ospf kost 5'; lines of its own configuration are counted as well
  for (const [, lineNumber, reason = '', text] of `${stdout}\n${stderr}`.matchAll(
    /^line (\d+): (% [^:[]*)[^:]*: (.*)$/gmu,
  )) {
    if (text?.trim() !== lines[Number(lineNumber) - 1]?.trim()) continue;
    throw new Error(formatRejection(node, text ?? '', reason));
  }
}

/**
 * Daemons may refuse what vtysh knows; it stops there, and goes on after a warning.
 * @throws with the first line that was not taken
 */
async function applyCommands(node: StartedNode, lines: readonly string[]): Promise<void> {
  const argv = buildVtyshArgv(lines, '--echo');
  const result = await node.exec(argv, { timeoutMs: NODE_COMMAND_TIMEOUT_MS });
  let lastCommand = '';
  for (const line of result.stdout.split('\n')) {
    // 'r1(config-if)# ip ospf cost 5'
    const echo = /^\S+# (.*)$/u.exec(line)?.[1];
    if (echo !== undefined) lastCommand = echo;
    else if (line.startsWith('% ')) throw new Error(formatRejection(node, lastCommand, line));
  }
  if (result.code === 0) return;
  const reason = result.stderr.trim().split('\n').at(-1) ?? '';
  throw new Error(
    formatRejection(
      node,
      lastCommand,
      reason === '' ? (result.signal ?? 'no reason given') : reason,
    ),
  );
}

function formatRejection(node: StartedNode, line: string, reason: string): string {
  return `${node.name}: vtysh rejected '${line}': ${reason.replace(/^% /u, '').trim()}`;
}

function buildVtyshArgv(
  lines: readonly string[],
  ...options: readonly string[]
): readonly string[] {
  const commands = ['configure terminal', ...lines].flatMap((line) => ['-c', line]);
  return [...VTYSH, ...options, ...commands];
}

/** '+ router bgp 1 > network 10.9.0.0/24' */
function diffConfig(before: readonly FrrConfigLine[], after: readonly FrrConfigLine[]): string {
  const formatLine = ({ blocks, text }: FrrConfigLine): string => [...blocks, text].join(' > ');
  const [oldLines, newLines] = [before.map(formatLine), after.map(formatLine)];
  return [
    ...newLines.filter((line) => !oldLines.includes(line)).map((line) => `+ ${line}`),
    ...oldLines.filter((line) => !newLines.includes(line)).map((line) => `- ${line}`),
  ].join(', ');
}
