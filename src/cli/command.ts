import type { z } from 'zod';
import type { LabHost } from '../remote/home/lab-host.ts';
import type { Io } from './io.ts';

/** An option of a command. A `list` may be given several times. */
export interface OptionSpec {
  readonly type: 'string' | 'boolean' | 'list';
  readonly about: string;
  /** A one-letter alias: 'o' for `-o`. */
  readonly short?: string;
  /** how its value is called in the help text: 'DIR' */
  readonly value?: string;
  readonly choices?: readonly string[];
}

/** A positional argument, in the order in which they are given. Only the last one may be `many`. */
export interface PositionalSpec {
  readonly name: string;
  readonly about: string;
  readonly required: boolean;
  readonly many?: boolean;
  readonly choices?: readonly string[];
  /** Values that shells offer for completion. Unlike `choices`, they do not restrict the argument. */
  readonly suggestions?: () => readonly string[];
  /** completed as a file name by shells */
  readonly file?: boolean;
}

/** A command of `chaos`, one file each, loaded only when it is called. */
export interface Command<A = unknown> {
  readonly name: string;
  readonly about: string;
  readonly positionals: readonly PositionalSpec[];
  readonly options: Readonly<Record<string, OptionSpec>>;
  readonly examples: readonly (readonly [command: string, what: string])[];
  /** everything after `--` (lab exec) */
  readonly rest?: string;
  /** argv again, typed: yargs lets `--seed` without a value and a doubled `--seed` through */
  readonly schema: z.ZodType<A>;
  /**
   * It takes `--on`. 'whole': all of it happens on the lab host. 'parts': it runs here, and is given the lab host. 'runs': the
   * same, and it makes runs there.
   */
  readonly onLabHost?: 'whole' | 'parts' | 'runs';
  /** What comes before a connection, which may ask for a password or fail: checks of arguments, removal of old results. */
  prepare?(args: A, io: Io): void | Promise<void>;
  /** Its lab host cannot be reached: what is to be done before it says so. */
  onUnreachable?(args: A): void;
  run(args: A, io: Io, host?: LabHost): Promise<number>;
}

/** An option name as users type it: `-d`, `--out`. */
export function flagOf(name: string): string {
  return name.length === 1 ? `-${name}` : `--${name}`;
}

/** All spellings of an option, the short one first. */
export function flagsOf(name: string, { short }: OptionSpec): readonly string[] {
  return (short === undefined ? [name] : [short, name]).map(flagOf);
}

/** Keeps a command's argument type to itself, so that all commands fit one table. */
export function defineCommand<A>(command: Command<A>): Command {
  return { ...command, options: { ...command.options, ...labHostOptions(command.onLabHost) } };
}

/** An entry of the command table: what help needs without loading the command. */
export type CommandEntry = CommandLeaf | CommandGroup;

export interface CommandLeaf {
  readonly name: string;
  readonly about: string;
  load(): Promise<Command>;
}

export interface CommandGroup {
  readonly name: string;
  readonly about: string;
  readonly commands: readonly CommandLeaf[];
}

function labHostOptions(use: Command['onLabHost']): Command['options'] {
  if (use === undefined) return {};
  return {
    on: {
      type: 'string',
      value: 'HOST',
      about: 'use a lab host over SSH: [USER@]HOST[:PORT], or an SSH alias',
    },
    install: {
      type: 'boolean',
      about: 'with --on: install this chaos version, its kernel and images if they are missing',
    },
    'ssh-config': {
      type: 'string',
      value: 'FILE',
      about: 'with --on: read this file instead of ~/.ssh/config',
    },
    heartbeat: {
      type: 'string',
      value: 'DURATION',
      about: 'with --on: treat the connection as lost after this much silence (default: 30s)',
    },
    ...(use === 'runs' && {
      'remote-reports': {
        type: 'string',
        value: 'DIR',
        about: 'with --on: directory for runs on the lab host, or "none" (default: ~/reports)',
      },
    }),
  };
}
