import { formatProblem, type ChaosError } from './chaos-error.ts';

const MAX_PROBLEMS = 30;

/** A `ChaosError`, or its serialized form. */
type ErrorText = Pick<ChaosError, 'code' | 'message' | 'problems'> & { readonly hint?: string | undefined };

/**
 * Formats an error with its problems and its hint.
 * @param prefix the text before the message
 */
export function formatError({ code, message, hint, problems }: ErrorText, prefix = 'chaos: '): string {
  if (code === 'bug') return `${prefix}internal error: ${message.split('\n')[0] ?? ''}`;
  const omittedCount = problems.length - MAX_PROBLEMS;
  const lines = [
    ...problems.slice(0, MAX_PROBLEMS).map(formatProblem),
    ...(omittedCount > 0 ? [`... and ${omittedCount} more`] : []),
    `${prefix}${message}`,
    ...(hint === undefined ? [] : [`  hint: ${hint}`]),
  ];
  return maskQueuePasswords(lines.join('\n'));
}

/** A queue URL in the wrong place on a command line is quoted as a file name, a host or an unknown argument. */
export function maskQueuePasswords(text: string): string {
  return text.replaceAll(/\b((?:redis|valkey)s?:\/+)(?!\/|:PASSWORD@).*@/giu, '$1***@');
}

/** Returns one line: the first problem of an error, or its message. */
export function summarizeError(error: ErrorText): string {
  return formatError(error, '').split('\n')[0] ?? '';
}
