import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { diagnoseStartFailure } from '../../../lab/drivers/diagnose-start-failure.ts';
import { isPoweredOff, type CommandResult, type StartedNode } from '../../../lab/drivers/lab.ts';
import { evaluateCommand } from '../../probe/command/command-result.ts';
import { failedPoll, invalidPoll, silentPoll, type Poll } from './poll.ts';
import type { ResponseReader } from './read-response.ts';
import {
  checkCode,
  isNodeDown,
  NODE_DOWN,
  waitUntilResumed,
  type CodeRules,
  type ValueSource,
} from './source-runtime.ts';

/** `exec` keeps this much of each stream. */
const MAX_OUTPUT_BYTES = 2 ** 20;

/** Runs a command in the node for each poll, and reads its stdout. */
export function openCommandSource(
  node: StartedNode,
  argv: readonly string[],
  rules: CodeRules,
  read: ResponseReader,
): ValueSource {
  /** The result if the poll times out now. */
  let onTimeout: Poll | undefined;
  let lastRun: Promise<unknown> = Promise.resolve();
  return {
    async poll(signal) {
      onTimeout = undefined;
      // Docker may need a long time to end a command. Starting more commands meanwhile would overload it.
      await lastRun;
      if (signal.aborted) return silentPoll('the previous command has not ended');
      // A new process would run even in a paused node, and would report the state from before the pause.
      onTimeout = PAUSED;
      if (!(await waitUntilResumed(node.initPid, signal))) return PAUSED;
      onTimeout = undefined;
      // After a power-on, a node without programs of its own has no init until a command starts it.
      if (node.container === undefined ? isPoweredOff(node) : isNodeDown(node)) return silentPoll(NODE_DOWN);
      const run = runCommand(node, argv, signal, (poll) => (onTimeout = poll)).then(
        (result) => (result === undefined ? TOO_LARGE : evaluateResult(result, rules, read)),
        (error: unknown) => invalidPoll(diagnoseStartFailure(node.initPid, argv[0] ?? '') ?? errorMessage(error)),
      );
      lastRun = run;
      const poll = await run;
      return isNodeDown(node) ? silentPoll(NODE_DOWN) : poll;
    },
    onTimeout: () => onTimeout,
  };
}

const PAUSED = silentPoll('the node is paused');
const OUTPUT_OPEN = failedPoll(
  "the command wrote output, but did not end within 90% of 'poll'; if it starts a background process, add >/dev/null 2>&1 to that process",
);
const TOO_LARGE = invalidPoll(`the command wrote more than ${MAX_OUTPUT_BYTES / 2 ** 20} MiB`);

/** Returns undefined if the output exceeds the limit. The command is then killed, because it may never end. */
async function runCommand(
  node: StartedNode,
  argv: readonly string[],
  signal: AbortSignal,
  setTimeoutResult: (poll: Poll) => void,
): Promise<CommandResult | undefined> {
  const controller = new AbortController();
  signal.addEventListener('abort', () => controller.abort());
  let bytes = 0;
  const onOutput = ({ length }: Buffer): void => {
    bytes += length;
    const isTooLarge = bytes > MAX_OUTPUT_BYTES;
    if (!signal.aborted) setTimeoutResult(isTooLarge ? TOO_LARGE : OUTPUT_OPEN);
    if (isTooLarge) controller.abort();
  };
  const result = await node.exec(argv, { signal: controller.signal, onOutput });
  return bytes > MAX_OUTPUT_BYTES ? undefined : result;
}

function evaluateResult(result: CommandResult, rules: CodeRules, read: ResponseReader): Poll {
  const { code, stdout, stderr } = result;
  if (code === null) return failedPoll(`the command was terminated by ${result.signal ?? 'a signal'}`);
  const failure = evaluateCommand(result, { exit: 0 });
  if (failure?.problem === 'not-started') return invalidPoll(failure.detail ?? 'the command did not start');
  return checkCode({ noun: 'exit code', code, isSuccess: code === 0, output: stderr }, rules) ?? read(stdout);
}
