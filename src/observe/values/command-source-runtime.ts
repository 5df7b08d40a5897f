import { errorMessage } from '../../errors/chaos-error.ts';
import { diagnoseStartFailure } from '../../lab/diagnose-start-failure.ts';
import { isPoweredOff, type CommandResult, type StartedNode } from '../../lab/lab.ts';
import { collectCommandResult } from '../../linux/process/spawn.ts';
import { evaluateCommand } from '../../probe/command/command-result.ts';
import { failedPoll, invalidPoll, silentPoll, type Poll } from './poll.ts';
import type { ResponseReader } from './read-response.ts';
import { checkCode, waitUntilResumed, type CodeRules, type ValueSource } from './source-runtime.ts';

/** `collectCommandResult` keeps this much of each stream. */
const MAX_OUTPUT_BYTES = 2 ** 20;

/** Runs a command in the node for each poll, and reads its stdout. */
export function openCommandSource(
  node: StartedNode,
  argv: readonly string[],
  rules: CodeRules,
  read: ResponseReader,
): ValueSource {
  let isWaiting = false;
  return {
    async poll(signal) {
      // A new process would run even in a paused node, and would report the state from before the pause.
      isWaiting = true;
      if (!(await waitUntilResumed(node.initPid, signal))) return PAUSED;
      isWaiting = false;
      const poll = await runCommand(node, argv, signal).then(
        (result) => (result === undefined ? TOO_LARGE : evaluateResult(result, rules, read)),
        (error: unknown) => invalidPoll(diagnoseStartFailure(node.initPid, argv[0] ?? '') ?? errorMessage(error)),
      );
      return isPoweredOff(node) ? silentPoll('the node is stopped') : poll;
    },
    onTimeout: () => (isWaiting ? PAUSED : undefined),
  };
}

const PAUSED = silentPoll('the node is paused');
const TOO_LARGE = invalidPoll(`the command wrote more than ${MAX_OUTPUT_BYTES / 2 ** 20} MiB`);

/** Returns undefined if the output exceeds the limit. The command is then killed, because it may never end. */
async function runCommand(
  node: StartedNode,
  argv: readonly string[],
  signal: AbortSignal,
): Promise<CommandResult | undefined> {
  const child = node.spawn(argv, { newSession: true });
  const controller = new AbortController();
  signal.addEventListener('abort', () => controller.abort());
  const result = collectCommandResult(child, argv, { signal: controller.signal });
  let bytes = 0;
  const countBytes = ({ length }: Buffer): void => {
    bytes += length;
    if (bytes > MAX_OUTPUT_BYTES) controller.abort();
  };
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', countBytes);
  const finished = await result;
  return bytes > MAX_OUTPUT_BYTES ? undefined : finished;
}

function evaluateResult(result: CommandResult, rules: CodeRules, read: ResponseReader): Poll {
  const { code, stdout, stderr } = result;
  if (code === null) return failedPoll(`the command was terminated by ${result.signal ?? 'a signal'}`);
  const failure = evaluateCommand(result, { exit: 0 });
  if (failure?.problem === 'not-started') return invalidPoll(failure.detail ?? 'the command did not start');
  return checkCode({ noun: 'exit code', code, isSuccess: code === 0, output: stderr }, rules) ?? read(stdout);
}
