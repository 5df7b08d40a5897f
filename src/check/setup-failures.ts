import type { RunEvent } from '../events/events.ts';

/** Takes away what is not there: then all is as it was to be. */
const REMOVAL_COMMAND = /\b(del|delete|flush|rm|remove|down|stop|kill|pkill|killall)\b/;
/** It is there, and stays. */
const REMOVAL_DENIED = /not permitted|denied|busy|read-only/i;
/** What ip(8) says of an address that an interface has already. */
const ADDRESS_EXISTS = /File exists|already assigned/;

/** `sysctl`: one that the lab file asks for, and the kernel refused; `sysctls` are those of images */
const LAB_FILE_KEYS: readonly string[] = ['exec', 'sysctl'];

/**
 * `exec` lines and sysctls of the lab file that failed while it was raised, and parts of configurations that daemons go
 * without: what they were to make is not there, so that the run is one of another lab.
 */
export function findSetupFailures(events: readonly RunEvent[]): readonly string[] {
  return events.flatMap((event) => {
    // a node that chaos could not restore for a later boot counts as well
    if (event.type !== 'notice' || (event.t > 0 && event.key !== 'boot')) return [];
    const { node, key = '', message, otherLab } = event;
    if (otherLab === true) {
      return [`${node === undefined ? '' : `${node}: `}${message.trim().split('\n').join('; ')}`];
    }
    if (!LAB_FILE_KEYS.includes(key)) return [];
    return parseFailures(message.trim())
      .filter((failure) => !isHarmless(failure))
      .map(({ text }) => `${node === undefined ? '' : `${node}: `}${text.split('\n').join('; ')}`);
  });
}

interface CommandFailure {
  readonly text: string;
  readonly command: string;
  /** by the command, of why it failed */
  readonly output: string;
}

/**
 * A command with what it said ('ip link add x: exit code 2: ...'), or several of ip(8) that shared a process: each after what
 * went wrong with it.
 */
function parseFailures(message: string): readonly CommandFailure[] {
  const [, command, output = ''] =
    /^(.*?): (?:exit code \d+|SIG[A-Z]+)(?:: (.*))?$/s.exec(message) ?? [];
  if (command !== undefined) return [{ text: message, command, output }];
  const failures: CommandFailure[] = [];
  let errorLines: string[] = [];
  for (const line of message.split('\n')) {
    if (line.startsWith('ip ')) {
      failures.push({
        text: [...errorLines, line].join('\n'),
        command: line,
        output: errorLines.join('\n'),
      });
      errorLines = [];
    } else errorLines.push(line);
  }
  const rest = errorLines.join('\n');
  return rest === '' ? failures : [...failures, { text: rest, command: rest, output: '' }];
}

function isHarmless({ command, output }: CommandFailure): boolean {
  if (ADDRESS_EXISTS.test(output) && /\b(a|addr|address)\b/.test(command)) return true;
  if (REMOVAL_DENIED.test(output)) return false;
  // of a shell's line what comes after the one that failed may not have been done
  const parts = command.split(/[;&|\n]+/).filter((part) => part.trim() !== '');
  return parts.every((part) => REMOVAL_COMMAND.test(part));
}
