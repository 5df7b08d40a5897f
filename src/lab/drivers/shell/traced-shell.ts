import { setTimeout as sleep } from 'node:timers/promises';
import { CallRecorder } from './call-recorder.ts';
import { listRecorded, listUnchecked } from './expected-failures.ts';
import { instrumentShell, JOB_START_MS, parseReports } from './instrument-shell.ts';
import type { CommandResult, NodeExecOptions, StartedNode } from '../lab.ts';
import { existsInNode, type ShellNode } from './script-files.ts';
import type { TracedResult, UntracedCode } from './traced-result.ts';
import { readUntracedCode } from './untraced-commands.ts';
import { explainIfUnverified } from './unverified-commands.ts';

/** A command that configures a node. */
export interface TracedCommand {
  readonly argv: readonly string[];
  readonly options: NodeExecOptions;
  /** Call it when the command has exited. It gives a background job of a nested script the time to fail. */
  readonly waitForJobs: () => Promise<void>;
  /** Moves the shell's reports from stderr to `innerFailures`. */
  readonly takeReports: (result: Omit<CommandResult, 'argv'>) => TracedResult;
}

interface TraceSettings {
  /** The command's working directory, if it is not that of the node. */
  readonly directory?: string | undefined;
  /** Sends the errors of a traced script to stdout, so that stderr has only the reports. */
  readonly isSetupScript?: boolean;
}

/** Runs a command that configures a node. */
export async function execTraced(
  node: ShellNode & Pick<StartedNode, 'exec'>,
  argv: readonly string[],
  options: NodeExecOptions,
): Promise<TracedResult> {
  const traced = traceCommand(node, argv, options);
  return traced.takeReports(await node.exec(traced.argv, traced.options).finally(traced.waitForJobs));
}

/**
 * A shell returns only the exit code of its last command. This gets the other exit codes too: the outermost script reports
 * them, and wrappers record those of nested code.
 */
export function traceCommand(
  node: ShellNode,
  argv: readonly string[],
  options: NodeExecOptions,
  { directory = node.workingDirectory ?? '/', isSetupScript = false }: TraceSettings = {},
): TracedCommand {
  const shell = instrumentShell(node, argv, options, { directory, isSetupScript });
  const call = { argv, input: options.input?.toString(), directory, isTraced: shell !== undefined };
  // The commands that a setup script runs in nodes are checked by themselves.
  const known = isSetupScript ? undefined : readUntracedCode(node, call);
  const recorded = listRecorded({ argv, untraced: known });
  const recorder = new CallRecorder(node, recorded, shell !== undefined && known?.hasMissingScript === true);
  const waitForJobs = async (): Promise<void> => {
    if (recorded.some(({ endsJob }) => endsJob)) await sleep(JOB_START_MS);
  };
  const takeReports: TracedCommand['takeReports'] = (result) => {
    const reports = shell && parseReports(result.stderr, shell.commands);
    // The command may have written scripts and logs.
    const untraced = withRemovedScripts(node, readUntracedCode(node, call), known);
    const calls = recorder.read({ ...untraced, commands: listRecorded({ argv, untraced }) });
    return {
      ...result,
      ...reports,
      ...(calls.failures.length > 0 && { innerFailures: [...calls.failures, ...(reports?.innerFailures ?? [])] }),
      argv,
      untraced,
      unverified: listUnchecked({ argv, untraced })
        .map((command) => explainIfUnverified(command, calls))
        .find(Boolean),
    };
  };
  return { argv: recorder.wrap(shell?.argv ?? argv), options: shell?.options ?? options, waitForJobs, takeReports };
}

function withRemovedScripts(node: ShellNode, after: UntracedCode, before: UntracedCode | undefined): UntracedCode {
  const removed = before?.commands.filter(({ path }) => path !== undefined && !existsInNode(node, path)) ?? [];
  return { ...after, commands: [...after.commands, ...removed] };
}
