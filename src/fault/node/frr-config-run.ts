import type { StartedNode } from '../../lab/lab.ts';
import { markOf } from '../../undo/mark.ts';
import { COMMAND_WITHIN_MS, mustRun } from '../../undo/in-node.ts';
import type { NodeFaultContext } from '../inject.ts';

/** A line of FRR's configuration with the blocks that it stands in: ['router bgp 1', 'address-family ipv4 unicast']. */
export interface ConfigLine {
  readonly blocks: readonly string[];
  readonly text: string;
}

/** `show running-config`, line by line. */
export async function readRunningConfig(node: StartedNode): Promise<readonly ConfigLine[]> {
  return parseConfig(await showConfig(node));
}

/** It would write down in root's home what it was told. */
export const VTYSH: readonly string[] = ['env', 'VTYSH_HISTFILE=/dev/null', 'vtysh'];

const SHOW_CONFIG = [...VTYSH, '-c', 'show running-config'];

async function showConfig(node: StartedNode): Promise<string> {
  return (await mustRun(node, SHOW_CONFIG)).stdout;
}

/** Blocks are indented by one space a level, and end with exit lines or the next line further out. */
export function parseConfig(text: string): readonly ConfigLine[] {
  const lines: ConfigLine[] = [];
  const open: string[] = [];
  for (const raw of text.split('\n')) {
    const line = raw.trim();
    if (line === '' || /^(!|exit|end$|Building|Current)/u.test(line)) continue;
    open.length = Math.min(open.length, raw.length - raw.trimStart().length);
    lines.push({ blocks: [...open], text: line });
    open.push(line);
  }
  return lines;
}

/** The words that give a line to vtysh, from the top. */
export function commandsFor({ blocks, text }: ConfigLine): readonly string[] {
  return [...blocks, text, ...blocks.map(() => 'exit')];
}

/** What takes a line out again. */
export function without({ blocks, text }: ConfigLine): ConfigLine {
  return { blocks, text: text.startsWith('no ') ? text.slice(3) : `no ${text}` };
}

/**
 * Give lines to a node's daemons as one step, and others to undo it. That it is undone is seen from the running
 * configuration, which must then say what it said before. Gives what the change made of it.
 * With `only`, just the lines that contain one of these words are compared.
 */
export async function changeConfig(
  node: StartedNode,
  { undo }: NodeFaultContext,
  lines: readonly string[],
  undoLines: readonly string[],
  only?: readonly string[],
): Promise<string> {
  const said = await showConfig(node);
  const before = parseConfig(said);
  let after = before;
  await undo.step({
    about: `${node.name}: vtysh: ${undoLines.join(' / ')}`,
    act: async () => {
      await give(node, lines);
      after = await readRunningConfig(node);
    },
    undo: {
      do: 'run',
      node: markOf(node),
      argv: commandsOf(undoLines),
      // vtysh stops at a line that takes back what was never given
      otherwise: commandsOf(undoLines, '--noerror'),
      rc: 0,
      shown: `${node.name}: the configuration is restored`,
      look: {
        argv: SHOW_CONFIG,
        said,
        of: 'the FRR configuration',
        ...(only !== undefined && { only }),
      },
    },
  });
  const change = difference(before, after);
  if (change === '')
    throw new Error(`${node.name}: ${lines.join(' / ')} does not change the configuration`);
  return `${node.name}: ${change}`;
}

/** What vtysh would take from a file, without giving it to a daemon. */
const CHECK = `printf '%s\\n' "$@" | ${VTYSH.join(' ')} --dryrun --inputfile /proc/self/fd/0`;

/** Lines that vtysh takes, and not from a file. */
const NOT_IN_FILES = /^\s*(do|conf\w*)\s/u;

/** @throws when FRR does not know one of the lines */
export async function checkLines(node: StartedNode, given: readonly string[]): Promise<void> {
  const lines = given.flatMap((each) => each.split('\n'));
  if (lines.some((line) => NOT_IN_FILES.test(line))) return;
  const argv = ['sh', '-c', CHECK, 'sh', ...lines];
  const { stdout, stderr } = await node.exec(argv, { timeoutMs: COMMAND_WITHIN_MS });
  // 'line 3: % Unknown command[17]: ip ospf kost 5'; lines of its own configuration are counted as well
  for (const [, n, why = '', text] of `${stdout}\n${stderr}`.matchAll(
    /^line (\d+): (% [^:[]*)[^:]*: (.*)$/gmu,
  )) {
    if (text?.trim() !== lines[Number(n) - 1]?.trim()) continue;
    throw new Error(refusal(node, text ?? '', why));
  }
}

/**
 * Daemons may refuse what vtysh knows; it stops there, and goes on after a warning.
 * @throws with the first line that was not taken
 */
async function give(node: StartedNode, lines: readonly string[]): Promise<void> {
  const argv = commandsOf(lines, '--echo');
  const result = await node.exec(argv, { timeoutMs: COMMAND_WITHIN_MS });
  let told = '';
  for (const line of result.stdout.split('\n')) {
    // 'r1(config-if)# ip ospf cost 5'
    const echo = /^\S+# (.*)$/u.exec(line)?.[1];
    if (echo !== undefined) told = echo;
    else if (line.startsWith('% ')) throw new Error(refusal(node, told, line));
  }
  if (result.code === 0) return;
  const why = result.stderr.trim().split('\n').at(-1) ?? '';
  throw new Error(refusal(node, told, why === '' ? (result.signal ?? 'no reason given') : why));
}

function refusal(node: StartedNode, line: string, why: string): string {
  return `${node.name}: vtysh rejected '${line}': ${why.replace(/^% /u, '').trim()}`;
}

function commandsOf(lines: readonly string[], ...options: readonly string[]): readonly string[] {
  const commands = ['configure terminal', ...lines].flatMap((line) => ['-c', line]);
  return [...VTYSH, ...options, ...commands];
}

/** '+ router bgp 1 > network 10.9.0.0/24' */
function difference(before: readonly ConfigLine[], after: readonly ConfigLine[]): string {
  const name = ({ blocks, text }: ConfigLine): string => [...blocks, text].join(' > ');
  const [old, now] = [before.map(name), after.map(name)];
  return [
    ...now.filter((line) => !old.includes(line)).map((line) => `+ ${line}`),
    ...old.filter((line) => !now.includes(line)).map((line) => `- ${line}`),
  ].join(', ');
}
