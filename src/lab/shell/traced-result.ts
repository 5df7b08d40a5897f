import type { CommandResult } from '../lab.ts';
import type { WatchedCommand } from './instrument-script.ts';
import type { RedirectedFile } from './script-parts.ts';

export interface InnerFailure extends CommandResult, Omit<WatchedCommand, 'text'> {
  /** The file of a redirection that failed. The command has not run. */
  readonly unopenedFile?: string | undefined;
  /** The file of a nested script. */
  readonly path?: string | undefined;
}

export interface TracedResult extends CommandResult {
  /** The commands that failed inside the shell. Absent if the command was not traced. */
  readonly innerFailures?: readonly InnerFailure[];
  readonly untraced?: UntracedCode;
  /** A command that may have failed without a trace. */
  readonly unverified?: UntracedCommand | undefined;
}

/** A command whose exit code no shell reports. */
export interface UntracedCommand {
  readonly text: string;
  /** Empty for a block, a function or a built-in command, of which only the redirections matter. */
  readonly words: readonly string[];
  readonly files: readonly RedirectedFile[];
  /** The script file, if there is one. */
  readonly path: string | undefined;
  /** Whether the shell looks for the program in the PATH that chaos has set. */
  readonly usesPath: boolean;
  readonly isHandled: boolean;
  readonly isRetried: boolean;
  /** Whether a failure skips other commands. */
  readonly isChained: boolean;
  /** Whether the script uses the command's output as a value. */
  readonly isSubstituted: boolean;
  /** Whether chaos cannot read the command's errors. */
  readonly isMuted: boolean;
  /** Whether chaos cannot read the error of a failed redirection. */
  readonly isRedirectionMuted: boolean;
}

export interface UntracedCode {
  readonly commands: readonly UntracedCommand[];
  /** The content of the files to which these commands write their errors. */
  readonly logs: string;
  readonly hasMissingScript: boolean;
}
