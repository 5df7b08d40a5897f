import { once } from 'node:events';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { appendTo } from '../../collections/maps.ts';
import { errorMessage } from '../../errors/chaos-error.ts';
import { vtyshWarningPatterns } from '../../service/frr-start.ts';
import { findLogWarnings, type WarningPatterns } from '../../service/log-warnings.ts';
import { getMissingProgramAdvice } from '../../service/missing-program.ts';
import { formatCommandFailure } from '../exec-lines.ts';
import { findHiddenErrors } from '../hidden-errors.ts';
import type { CommandResult, LabContext, StartedNode } from '../lab.ts';
import { isQuery } from './is-query.ts';

/** Something that a setup script does in a node. */
export interface NodeCommand {
  readonly node: StartedNode;
  readonly argv: readonly string[];
  /** Rejects if the command cannot be started. */
  run(): Promise<CommandResult>;
}

interface RecordedCommand extends NodeCommand {
  readonly startMs: number;
  isRunning: boolean;
  /** Whether the script went on to the node's next command before this one had ended. */
  isInBackground: boolean;
  /** Undefined if the command has not failed. */
  failure?: string | undefined;
}

/** The exit codes of a shell for a program that is not executable or missing. */
const NOT_STARTED_CODES = [126, 127];

/** vtysh ignores errors in its input. */
const VTYSH_ERRORS: WarningPatterns = {
  stamp: /^(?!\+)/u,
  messages: [[/^\w+d is not running$/u, 'other-lab'], ...vtyshWarningPatterns.messages],
};

/**
 * Runs the commands of setup scripts in the nodes, and reports those that fail, like failed `exec` lines. A node loses
 * its configuration with its power, so the commands are repeated after each boot.
 */
export class NodeCommands {
  readonly #context: Pick<LabContext, 'onEvent' | 'signal'>;
  readonly #commandsByNode = new Map<string, RecordedCommand[]>();
  /** Aborted when the node loses power or the lab stops. */
  readonly #boots = new Map<string, AbortController>();
  #hasScriptEnded = false;
  #isStopped = false;

  constructor(context: Pick<LabContext, 'onEvent' | 'signal'>) {
    this.#context = context;
  }

  /** Whether a command may have changed a node. */
  get hasConfigured(): boolean {
    return this.#commandsByNode.size > 0;
  }

  async run(command: NodeCommand): Promise<CommandResult> {
    if (isQuery(command.argv)) return runCommand(command);
    const { name } = command.node;
    const previous = this.#commandsByNode.get(name)?.at(-1);
    if (previous?.isRunning === true) previous.isInBackground = true;
    const recorded: RecordedCommand = {
      ...command,
      startMs: performance.now(),
      isRunning: true,
      isInBackground: false,
    };
    appendTo(this.#commandsByNode, name, recorded);
    const result = await runCommand(command);
    recorded.isRunning = false;
    // A fault may end a program that the script has left running, so the exit code then shows nothing.
    recorded.failure = this.#hasScriptEnded ? describePrintedErrors(result) : describeFailure(result);
    if (this.#hasScriptEnded && !this.#isStopped && recorded.failure !== undefined) {
      this.#context.onEvent({ type: 'notice', key: 'setup', message: `${name}: ${recorded.failure}`, otherLab: true });
    }
    return result;
  }

  /** Call it when the scripts have ended. A failure does not count if the script repeated the command until it worked. */
  reportFailures(): void {
    this.#hasScriptEnded = true;
    for (const [node, commands] of this.#commandsByNode) {
      for (const command of commands) command.isInBackground ||= command.isRunning;
      const lastAttempts = new Map(commands.map(({ argv, failure }) => [JSON.stringify(argv), failure]));
      for (const failure of lastAttempts.values()) this.#report(node, failure);
    }
  }

  /** Repeats a node's commands with the pauses that the script made, because it may have waited for a daemon. */
  async repeat(node: string): Promise<void> {
    const commands = this.#commandsByNode.get(node) ?? [];
    const boot = new AbortController();
    this.#boots.set(node, boot);
    const offsetMs = performance.now() - (commands[0]?.startMs ?? 0);
    const signal = AbortSignal.any([boot.signal, this.#context.signal]);
    const isCanceled = (): boolean => signal.aborted;
    const canceled = once(signal, 'abort').then(() => undefined);
    for (const command of commands) {
      const delayMs = command.startMs + offsetMs - performance.now();
      if (delayMs >= 1) await sleep(delayMs, undefined, { signal }).catch(() => undefined);
      if (isCanceled()) return;
      const result = runCommand(command);
      if (command.isInBackground) continue;
      const ended = await Promise.race([result, canceled]);
      if (ended !== undefined && !isCanceled() && command.failure === undefined)
        this.#report(node, describeFailure(ended));
    }
  }

  /** Stops repeating the commands of a node, or of all nodes. */
  cancel(node?: string): void {
    this.#isStopped ||= node === undefined;
    for (const [name, boot] of this.#boots) if (node === undefined || name === node) boot.abort();
  }

  #report(node: string, message: string | undefined): void {
    if (message !== undefined) this.#context.onEvent({ type: 'notice', node, key: 'exec', message });
  }
}

async function runCommand(command: NodeCommand): Promise<CommandResult> {
  const { argv } = command;
  try {
    return { ...(await command.run()), argv };
  } catch (error) {
    const reason = errorMessage(error).replace(`${argv.join(' ')}: `, '');
    return { argv, code: 127, signal: null, stdout: '', stderr: `${reason}\n` };
  }
}

function describeFailure(result: CommandResult): string | undefined {
  const { argv, code } = result;
  if (code === 0) return describePrintedErrors(result);
  const isMissing = NOT_STARTED_CODES.includes(code ?? 0);
  const advice = isMissing ? getMissingProgramAdvice(basename(argv[0] ?? '')) : undefined;
  return `${formatCommandFailure(result)}${advice === undefined ? '' : `; ${advice}`}`;
}

function describePrintedErrors(result: CommandResult): string | undefined {
  const rejected = findLogWarnings(`${result.stdout}\n${result.stderr}`, VTYSH_ERRORS, true);
  const errors = [
    ...findHiddenErrors(result),
    ...rejected.flatMap((each) => (each.makesRunInconclusive ? each.message : [])),
  ];
  return errors.length === 0 ? undefined : formatCommandFailure({ ...result, stderr: errors.join('; ') });
}
