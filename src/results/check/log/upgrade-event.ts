import type { RunEvent } from '../../../model/events/events.ts';
import { isHarmlessFailure, splitLoggedCommand, type FailedCommand } from '../../../model/topology/harmless-failure.ts';

/** Older logs have this notice for a command without a known exit code. It shows no failure. */
const UNVERIFIED_COMMAND = /(?:^|may have failed: )chaos cannot tell whether /u;

/** Returns the events that chaos now logs in place of an event of any release. */
export function upgradeEvent(event: RunEvent): readonly RunEvent[] {
  if (event.type !== 'notice') return [event];
  const { otherLab, ...notice } = event;
  if (UNVERIFIED_COMMAND.test(event.message)) return [{ ...notice, harmless: true }];
  if (event.key !== 'exec' || event.harmless !== undefined || otherLab) return [event];
  return parseFailures(event.message.trim()).map((failure) => ({
    ...event,
    message: failure.text,
    harmless: isHarmlessFailure(failure),
  }));
}

interface LoggedFailure extends FailedCommand {
  readonly text: string;
}

/**
 * Parses a notice without the field `harmless`. It has either one command with its output ('ip link add x: exit code 2:
 * ...'), or a batch of ip(8) commands in which each command follows its error lines.
 */
function parseFailures(message: string): readonly LoggedFailure[] {
  const [, command, code, output = ''] = /^(.*?): (?:exit code (\d+)|SIG[A-Z]+)(?:: (.*))?$/s.exec(message) ?? [];
  if (command !== undefined) {
    return [
      { text: message, argv: splitLoggedCommand(command), code: code === undefined ? null : Number(code), output },
    ];
  }
  return message.split(/(?<=^ip .*)\n/mu).map((text) => {
    const [, errors = '', line = ''] = /^(.*)\n(ip [^\n]*)$/su.exec(text) ?? [];
    return { text, argv: splitLoggedCommand(line), code: 1, output: errors };
  });
}
