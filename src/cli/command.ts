import type { LabHost } from '../orchestration/remote/client/lab-host.ts';
import type { CommandSyntax, OptionSpecs, OptionValues, PositionalSpec, PositionalValues } from './arguments.ts';
import type { Io } from './io.ts';
import { labHostOptionSpecs, type LabHostSupport } from './lab-host-options.ts';
import type { LabHosts } from '../orchestration/remote/client/lab-hosts.ts';

/** A `chaos` command. Each command has its own file, which is loaded only when the command is called. */
export interface Command<A = unknown> extends CommandSyntax, LabHostSupport {
  readonly about: string;
  readonly examples: readonly (readonly [command: string, description: string])[];
  /** Called before the arguments are parsed, so also if they are invalid. */
  onInvoke?(argv: readonly string[], io: Io): void;
  /** Called if an error ends the command, before the error is printed. The arguments may be invalid. */
  onError?(error: unknown, argv: readonly string[], io: Io): void;
  /**
   * Validates arguments and removes old results. It runs before the SSH connection, which may prompt for a password or
   * fail.
   */
  prepare?(args: A, io: Io): void | Promise<void>;
  /** Called if the lab host is unreachable, before the error is reported. */
  onUnreachable?(args: A): void;
  /**
   * Returns the exit code.
   * @param host the first of the lab hosts
   */
  run(args: A, io: Io, host?: LabHost, hosts?: LabHosts): number | Promise<number>;
}

/**
 * Defines a command, and infers the type of its parsed arguments from their declarations. The return type omits the
 * argument type, so that all commands fit into one table.
 */
export function defineCommand<const P extends readonly PositionalSpec[], const O extends OptionSpecs>(
  command: CommandSyntax<P, O> &
    Omit<Command<PositionalValues<P> & OptionValues<O> & { readonly rest: readonly string[] }>, keyof CommandSyntax>,
): Command {
  return { ...command, options: { ...command.options, ...labHostOptionSpecs(command) } };
}

/** An entry in the command table. It has enough information to print the help without loading the command. */
export type CommandEntry = CommandLeaf | CommandGroup;

/** A command without subcommands. Its module is loaded on demand. */
export interface CommandLeaf {
  readonly name: string;
  readonly about: string;
  load(): Promise<Command>;
}

/** A command that only groups subcommands, such as `chaos lab`. */
export interface CommandGroup {
  readonly name: string;
  readonly about: string;
  readonly commands: readonly CommandLeaf[];
}

/** The commands for one task, under one heading of the help text. */
export interface CommandSection {
  readonly title: string;
  readonly commands: readonly CommandEntry[];
}
