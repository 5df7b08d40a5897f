import type { RunEvent } from '../../events/events.ts';

/** A command that removes something may fail harmlessly, because its target does not exist. */
const REMOVAL_COMMAND = /\b(del|delete|flush|rm|remove|down|stop|kill|pkill|killall)\b/;
/** An error that means that the target exists and was not removed. */
const REMOVAL_DENIED_ERROR = /not permitted|denied|busy|read-only/i;
/** The error of ip(8) for an address that the interface already has. */
const ADDRESS_EXISTS_ERROR = /File exists|already assigned/;

/**
 * The keys of the notices that report a failed setting of the lab file. 'sysctl' is a sysctl that the kernel rejected.
 * Notices about an image's sysctls have the key 'sysctls', and are not included.
 */
const LAB_FILE_NOTICE_KEYS: readonly string[] = ['exec', 'sysctl'];

/**
 * Reports the `exec` lines and sysctls of the lab file that failed in any boot of a node, and the configuration lines
 * that daemons ignored. After such a failure, the lab that ran differs from the lab that was described.
 */
export function findSetupFailures(events: readonly RunEvent[]): readonly string[] {
  // Nodes also boot during the cleanup, when nothing is observed any more.
  const endNs = events.find(({ type }) => type === 'settled')?.t ?? Infinity;
  return events.flatMap((event) => {
    if (event.type !== 'notice' || event.t > endNs) return [];
    const { t, node, key = '', message, otherLab } = event;
    const prefix = node === undefined ? '' : `${node}${t > 0 && key !== '' ? ' (after a restart)' : ''}: `;
    const toLine = (text: string): string => `${prefix}${text.replaceAll('\n', '; ')}`;
    if (otherLab === true) return [toLine(message.trim())];
    if (!LAB_FILE_NOTICE_KEYS.includes(key)) return [];
    return parseFailures(message.trim())
      .filter((failure) => !isHarmless(failure))
      .map(({ text }) => toLine(text));
  });
}

interface CommandFailure {
  readonly text: string;
  readonly command: string;
  /** The command's error output. */
  readonly output: string;
}

/**
 * Parses either one command with its output ('ip link add x: exit code 2: ...'), or a batch of ip(8) commands in which
 * each command follows its error lines.
 */
function parseFailures(message: string): readonly CommandFailure[] {
  const [, command, output = ''] = /^(.*?): (?:exit code \d+|SIG[A-Z]+)(?:: (.*))?$/s.exec(message) ?? [];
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
  // The commands after `&&` may not have run.
  if (command.includes('&&')) return false;
  if (ADDRESS_EXISTS_ERROR.test(output) && /\b(a|addr|address)\b/.test(command)) return true;
  if (REMOVAL_DENIED_ERROR.test(output)) return false;
  // In a shell line, the commands after the failed one may not have run, so all of them must be removals.
  const parts = command.split(/[;&|\n]+/).filter((part) => part.trim() !== '');
  return parts.every((part) => REMOVAL_COMMAND.test(part));
}
