import { ChaosError, replaceControlCharacters } from '../errors/chaos-error.ts';
import { wrapLines } from './wrap-lines.ts';

/** The streams and the surroundings of a command. Only main.ts takes them from the process. */
export interface Io {
  /** what the user asked for; ends up in pipes */
  readonly out: (text: string) => void;
  /** what is said about it: progress, warnings, errors */
  readonly err: (text: string) => void;
  /** the same for a text that has colours of ours, and was cleaned before; default: `out` */
  readonly raw?: (text: string) => void;
  readonly outIsTty: boolean;
  readonly errIsTty: boolean;
  /** what `err` is shown on, for what is drawn there and drawn again; default: the standard error of this process */
  readonly terminal?: NodeJS.WriteStream;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
}

/** The Io of this process. */
export function createProcessIo(): Io {
  return {
    out: (text) =>
      void process.stdout.write(formatForStream(replaceControlCharacters(text), process.stdout)),
    err: (text) =>
      void process.stderr.write(formatForStream(replaceControlCharacters(text), process.stderr)),
    raw: (text) => void process.stdout.write(formatForStream(text, process.stdout)),
    outIsTty: process.stdout.isTTY,
    errIsTty: process.stderr.isTTY,
    env: process.env,
    get cwd() {
      return workingDirectory();
    },
  };
}

/** @throws ChaosError 'cannot-run-here' where it has been removed: no path can be looked for from there */
function workingDirectory(): string {
  try {
    return process.cwd();
  } catch (error) {
    throw new ChaosError('cannot-run-here', 'the working directory no longer exists', {
      hint: 'change to an existing directory',
      cause: error,
    });
  }
}

/** Files and pipes get every line as long as it is. */
function formatForStream(text: string, { isTTY, columns }: NodeJS.WriteStream): string {
  const lines = isTTY && columns > 0 ? wrapLines(text, columns) : text;
  return process.env['GITHUB_ACTIONS'] === 'true' ? escapeWorkflowCommands(lines) : lines;
}

/** GitHub's runner obeys `::name::` at the start of a line and `##[name]` anywhere. In JSON the escapes are the same text. */
function escapeWorkflowCommands(text: string): string {
  return text
    .replaceAll(/^([^\S\n]*)::(?=[a-z].*::)/gimu, '$1\\u003a:')
    .replaceAll('##[', '##\\u005b');
}
