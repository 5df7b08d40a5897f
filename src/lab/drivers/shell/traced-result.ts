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
  readonly untraced?: UntracedCode | undefined;
  /** Describes a command that may have failed without a trace. */
  readonly unverified?: string | undefined;
}

/** The reason why no wrapper can record a command. unverified-commands.ts describes each one. */
export type Obstacle = 'program-path' | 'search-path' | 'looked-up' | 'lost-exit' | 'unknown-script';

/** A command whose exit code no shell reports. */
export interface UntracedCommand {
  readonly text: string;
  /** Empty for a block, a function or a built-in command, of which only the redirections matter. */
  readonly words: readonly string[];
  readonly files: readonly RedirectedFile[];
  /** The script file, if there is one. */
  readonly path: string | undefined;
  readonly obstacle: Obstacle | undefined;
  /** Whether the command is the last one of a background job. It may be a daemon. */
  readonly endsJob: boolean;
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
  /** The commands that may fail, and whose errors are discarded. */
  readonly silenced: readonly UntracedCommand[];
  readonly hasMissingScript: boolean;
  readonly extendsPath: boolean;
}
