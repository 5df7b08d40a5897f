import { closeSync, openSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { markKilled } from '../host/kill-tree.ts';
import {
  argvOf,
  descendants,
  isAlive,
  listProcesses,
  processesIn,
  sendSignal,
  type ProcessSeen,
} from '../host/processes.ts';
import { mustRun } from './in-node.ts';
import { processName } from './processes.ts';
import type { SavedProgram } from './saved-program.ts';
import type { ProgramMark, UndoActOf } from './undo-act.ts';
import type { EngineUndo, UndoNode } from './undo-place.ts';

/** TASK_COMM_LEN without its NUL, proc(5) */
const COMM_CHARS = 15;
const STARTS_WITHIN_MS = 5000;
const WRAPPER_EXITS_WITHIN_MS = 200;
const LOOK_EVERY_MS = 20;
const LOOKS_AT_WORK = 50;

/**
 * Starts a program in the background, in a session of its own. The arguments are its directory, the paths for stdout and stderr
 * ('' keeps the stream), and its command.
 */
const START = `cd "$1" || exit
[ ! -w "$2" ] || exec >>"$2"
[ ! -w "$3" ] || exec 2>>"$3"
shift 3
setsid "$@" </dev/null &`;

/** Runs a command as the user in $1, $2 and $3. A container may run all commands as that user already. */
const AS_USER = `uid=$1 gid=$2 groups=$3; shift 3
[ "$uid" = 0 ] || [ "$(id -u)" != "$uid" ] || exec "$@"
exec setpriv --reuid "$uid" --regid "$gid" "$groups" -- "$@"`;

/** @throws when one of them does not run afterwards */
export async function startPrograms(
  { programs }: UndoActOf<'start-programs'>,
  node: UndoNode,
  engine: EngineUndo | null = null,
): Promise<string> {
  const shown = new Set<string>();
  const running: number[] = [];
  const restarted = new Set<string>();
  for (const program of programs as readonly SavedProgram[]) {
    const { service } = program;
    if (service !== undefined && engine !== null) {
      if (restarted.has(service)) continue;
      if (await hasExited(engine, node, service)) {
        restarted.add(service);
        await killSiblings(program);
        const text = await engine.startService(node.name, service);
        shown.add(text.replace(`${node.name}: `, ''));
        continue;
      }
    }
    const found = await runAgain(program, node, engine, running);
    running.push(found.pid);
    shown.add(`${processName(found)} is running again`);
  }
  return `${node.name}: ${[...shown].join(', ')}`;
}

/** The service starts its other programs again too, so their old processes would be duplicates. */
async function killSiblings({ siblings = [] }: SavedProgram): Promise<void> {
  const all = listProcesses();
  const left = siblings.filter(isAlive).flatMap(({ pid }) => descendants(pid, all));
  markKilled(left, 'SIGKILL');
  for (const sibling of left) sendSignal(sibling, 'SIGKILL');
  const until = performance.now() + STARTS_WITHIN_MS;
  while (left.some(isAlive) && performance.now() < until) await wait(LOOK_EVERY_MS);
}

/** A wrapper script exits shortly after its program has been killed, which may be after the end of a short fault. */
async function hasExited(engine: EngineUndo, node: UndoNode, service: string): Promise<boolean> {
  for (
    let waitedMs = 0;
    engine.servicePid(node.name, service) !== null;
    waitedMs += LOOK_EVERY_MS
  ) {
    if (waitedMs >= WRAPPER_EXITS_WITHIN_MS) return false;
    await wait(LOOK_EVERY_MS);
  }
  return true;
}

/**
 * The command that starts a saved program in the background.
 * @param otherOutput the path for streams that cannot be opened again; '' keeps the streams of the command
 */
export function startCommand(program: SavedProgram, otherOutput = '/dev/null'): readonly string[] {
  const { env, directory, user, output = [] } = program;
  const paths = [output[0] ?? otherOutput, output[1] ?? otherOutput];
  const argv = ['env', '-i', ...env, ...callOf(program)];
  const script = program.ignoresHangup === true ? `trap '' HUP\n${START}` : START;
  if (user === undefined) return ['sh', '-c', script, 'sh', directory, ...paths, ...argv];
  const groups = user.groups.length === 0 ? '--clear-groups' : `--groups=${user.groups.join(',')}`;
  const asUser = ['sh', '-c', AS_USER, 'sh', String(user.uid), String(user.gid), groups];
  return ['sh', '-c', script, 'sh', directory, ...paths, ...asUser, ...argv];
}

/** The message for a program that cannot be started as it was originally. */
export function cannotRestartText({ command, unknown = '' }: SavedProgram): string {
  return `cannot restart ${command}: ${unknown}. Run it as the node's cmd, or set restart: false.`;
}

async function start(
  program: SavedProgram,
  node: UndoNode,
  engine: EngineUndo | null,
): Promise<void> {
  if (engine?.runWithLog(node.name, startCommand(program, '')) === true) return;
  await mustRun(node, startCommand(program));
}

/**
 * execve(2) puts the interpreter of a script before it, which would have its own name if it were called so: a script is
 * called by its path.
 */
function callOf({ command, argv }: ProgramMark): readonly string[] {
  const isNamed = (word: string): boolean => basename(word).slice(0, COMM_CHARS) === command;
  // there is one word between them at most
  const at = argv.slice(0, 3).findIndex(isNamed);
  return at > 0 ? argv.slice(at) : argv;
}

/**
 * Started once, when it is not there: one that still is may have been killed a moment ago. One that ends at once (its port is
 * taken, its files are gone) has not started. On a busy machine that takes a while: it has started when it waits for
 * something, or has been at work for long.
 */
async function runAgain(
  program: SavedProgram,
  node: UndoNode,
  engine: EngineUndo | null,
  taken: readonly number[],
): Promise<ProcessSeen> {
  const until = performance.now() + STARTS_WITHIN_MS;
  let last: ProcessSeen | undefined;
  let looks = 0;
  let isStarted = false;
  while (performance.now() < until) {
    const found = runningAs(program, node, taken);
    // If chaos cannot start it, its supervisor still may.
    if (found === undefined && !isStarted && program.unknown === undefined) {
      isStarted = true;
      await start(program, node, engine);
    }
    looks = found !== undefined && found.pid === last?.pid ? looks + 1 : 0;
    last = found;
    if (found !== undefined && looks > 0 && (found.state === 'S' || looks > LOOKS_AT_WORK)) {
      return found;
    }
    await wait(LOOK_EVERY_MS);
  }
  if (program.unknown !== undefined) throw new Error(`${node.name}: ${cannotRestartText(program)}`);
  throw new Error(`${node.name}: ${program.argv.join(' ')} failed to restart`);
}

export function isProgramRunning(program: ProgramMark, node: UndoNode): boolean {
  return runningAs(program, node) !== undefined;
}

/** Is there any process of that name (comm, proc(5))? */
export function runsByName(name: string, node: UndoNode): boolean {
  return processesOf(node).some(({ command, state }) => command === name && state !== 'Z');
}

/** @param taken pids that already stand for another program with the same command line */
function runningAs(
  program: ProgramMark,
  node: UndoNode,
  taken: readonly number[] = [],
): ProcessSeen | undefined {
  return copiesOf(program, node).find(({ pid }) => !taken.includes(pid));
}

/** The running processes with the name and arguments of a program. */
export function copiesOf({ command, argv }: ProgramMark, node: UndoNode): readonly ProcessSeen[] {
  const called = argv.join('\0');
  return processesOf(node).filter(
    (one) => one.command === command && one.state !== 'Z' && argvOf(one.pid).join('\0') === called,
  );
}

function processesOf(node: UndoNode): readonly ProcessSeen[] {
  return node.inNet(() => {
    const netns = openSync('/proc/thread-self/ns/net', 'r');
    try {
      return processesIn(netns);
    } finally {
      closeSync(netns);
    }
  });
}
