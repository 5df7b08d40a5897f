import { unique } from '../collections/lists.ts';
import { errorMessage } from '../errors/chaos-error.ts';
import { findLogWarnings, type WarningPatterns } from '../service/log-warnings.ts';
import { diagnoseStartFailure } from './diagnose-start-failure.ts';
import { EXEC_TIMEOUT_MIN, execLogPath, logOutput, type ExecNode } from './exec-lines.ts';
import { findHiddenErrors } from './command-failures.ts';
import type { CommandResult, LabContext } from './lab.ts';
import { shellWarningPatterns } from './node-command.ts';

const MAX_QUOTED_LINES = 4;

/**
 * Runs a node's provisioning commands in order. A failure makes the run inconclusive, because the node lacks a part of
 * its configuration.
 * @param patterns the messages with which the node's daemons reject a line
 */
export async function provisionNode(node: ExecNode, context: LabContext, patterns?: WarningPatterns): Promise<void> {
  const { provisioning = [], versionAdvice } = node.topology;
  for (const argv of provisioning) {
    let problem: string | undefined;
    try {
      const result = await node.exec(argv, {
        timeoutMs: EXEC_TIMEOUT_MIN * 60_000,
        getBackgroundLog: () => execLogPath(context.runDirectory, node.name),
      });
      logOutput(node, result, context);
      problem = describeFailure(result, patterns);
    } catch (error) {
      problem = diagnoseStartFailure(node.initPid, argv[0] ?? '') ?? errorMessage(error);
    }
    // A power-off during the boot kills the command, which is not a failure of the lab.
    if (node.power?.isOn === false) return;
    if (problem === undefined) continue;
    const message = `${argv.join(' ')}: ${problem}${versionAdvice === undefined ? '' : ` (${versionAdvice})`}`;
    context.onEvent({ type: 'notice', node: node.name, key: 'configuration', message, otherLab: true });
  }
}

/** A script may continue after a rejected line or a missing program, so the exit code alone does not prove success. */
function describeFailure(result: CommandResult, patterns?: WarningPatterns): string | undefined {
  const { code, signal, stdout, stderr } = result;
  // With `set -x`, the shell prints each command after a plus sign.
  const lines = unique(`${stdout}\n${stderr}`.split('\n').filter((line) => line.trim() !== ''));
  const output = lines.filter((line) => !line.startsWith('+')).join('\n');
  const rejected = [patterns, shellWarningPatterns]
    .flatMap((each) => findLogWarnings(output, each, true))
    .filter(({ makesRunInconclusive }) => makesRunInconclusive)
    .map(({ message }) => message);
  if (rejected.length > 0) return rejected.join('; ');
  if (code === 0) return findHiddenErrors(result).join('; ') || undefined;
  return [signal ?? `exit code ${String(code)}`, ...lines.slice(-MAX_QUOTED_LINES)].join('; ');
}
