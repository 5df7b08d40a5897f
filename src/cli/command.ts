import type { LabHost } from '../remote/client/lab-host.ts';
import type {
  CommandSyntax,
  OptionSpecs,
  OptionValues,
  PositionalSpec,
  PositionalValues,
} from './arguments.ts';
import type { Io } from './io.ts';
import { labHostOptionSpecs, type LabHostSupport } from './lab-host-options.ts';

/** A command of `chaos`, one file each, loaded only when it is called. */
export interface Command<A = unknown> extends CommandSyntax, LabHostSupport {
  readonly name: string;
  readonly about: string;
  readonly examples: readonly (readonly [command: string, what: string])[];
  /** What comes before a connection, which may ask for a password or fail: checks of arguments, removal of old results. */
  prepare?(args: A, io: Io): void | Promise<void>;
  /** Its lab host cannot be reached: what is to be done before it says so. */
  onUnreachable?(args: A): void;
  run(args: A, io: Io, host?: LabHost): Promise<number>;
}

/** Infers the type of the arguments from their declarations. The result hides that type, so that all commands fit one table. */
export function defineCommand<
  const P extends readonly PositionalSpec[],
  const O extends OptionSpecs,
>(
  command: CommandSyntax<P, O> &
    Omit<
      Command<PositionalValues<P> & OptionValues<O> & { readonly rest: readonly string[] }>,
      keyof CommandSyntax
    >,
): Command {
  return { ...command, options: { ...command.options, ...labHostOptionSpecs(command) } };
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
