import { cutAtWord } from '../../../base/text/cut-at-word.ts';
import type { RecordedCalls } from './call-recorder.ts';
import { needsExitCode, runsSetupProgram } from './expected-failures.ts';
import type { Obstacle, UntracedCommand } from './traced-result.ts';

const ADD_CHECK = 'add || exit 1 to the command, or || true if it may fail';
const REASONS: Readonly<Record<Obstacle, string>> = {
  'program-path': 'it names its program with a path or a variable, and nothing checks its exit code',
  'search-path': 'it runs with another PATH, and nothing checks its exit code',
  'looked-up': 'the script looks up its program with which or command -v, and nothing checks its exit code',
  'lost-exit': "the script's caller ignores the exit code",
  'unknown-script': 'it cannot read the scripts that this command runs',
};
const ADVICE: Readonly<Partial<Record<Obstacle, string>>> = {
  'lost-exit': 'add || exit 1 to the call, or || true if it may fail',
  'unknown-script': 'run them with sh -e or bash -e',
};

/** Returns a message if an unchecked command may have failed without a trace. */
export function explainIfUnverified(command: UntracedCommand, calls: RecordedCalls): string | undefined {
  const { isMuted, isRedirectionMuted, isRetried, endsJob, obstacle, files } = command;
  if (isRedirectionMuted) return explainMutedCommand(command);
  if (!needsExitCode(command)) {
    // The kernel can reject a value after the file was opened.
    const mayFail = runsSetupProgram(command) || files.some(({ word }) => /^"?\/(?:proc|sys)\//u.test(word));
    return isMuted && mayFail ? explainMutedCommand(command) : undefined;
  }
  if (calls.isMissing(command)) {
    return isMuted ? explain(command, 'its program is missing', 'install it, or remove the command') : undefined;
  }
  if (endsJob) {
    const advice = 'remove the & if the program detaches itself, or write || true & if it may end';
    return calls.hasJobEnded(command) ? explain(command, 'this background job is not running', advice) : undefined;
  }
  if (calls.covers(command)) return undefined;
  const advice = isRetried ? 'move the loop to the outermost script, or add || true after its done' : ADD_CHECK;
  if (obstacle === undefined) return explain(command, 'nothing checks its exit code', advice);
  return explain(command, REASONS[obstacle], ADVICE[obstacle] ?? advice);
}

export function explainMutedCommand(command: UntracedCommand): string {
  return explain(command, 'its errors and its exit code are discarded', ADD_CHECK);
}

function explain({ text, path, obstacle }: UntracedCommand, reason: string, advice: string): string {
  const command = `${cutAtWord(text, 200)}${path === undefined ? '' : ` (in ${path})`}`;
  return `chaos cannot tell whether ${command} ${obstacle === 'lost-exit' ? 'ran' : 'worked'}, because ${reason}; ${advice}`;
}
