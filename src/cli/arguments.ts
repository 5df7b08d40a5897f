import type { z } from 'zod';

/** The headings under which the help lists the less common options, in this order. */
export const OPTION_GROUPS = {
  debug: 'Debugging',
  ci: 'CI and history',
  lab: 'How the lab runs',
  queue: 'On the workers of a queue',
  host: 'On a lab host',
} as const;

/** The declaration of an option. Help, completion, validation and the type of the parsed value are derived from it. */
export interface OptionSpec {
  /** A `list` option may be given several times. */
  readonly type: 'string' | 'boolean' | 'list';
  readonly about: string;
  /** Common options have no group. They come first in `--help`, and `-h` shows only them. */
  readonly group?: keyof typeof OPTION_GROUPS;
  /** A one-letter alias: 'o' for `-o`. */
  readonly short?: string;
  /** The placeholder in the help text, such as 'DIR'. */
  readonly value?: string;
  readonly choices?: readonly string[];
  /** Validates and converts each value. */
  readonly schema?: z.ZodType;
  /** For a `string` option. A `boolean` defaults to false, and a `list` to an empty array. */
  readonly default?: unknown;
}

export type OptionSpecs = Readonly<Record<string, OptionSpec>>;

/** The declaration of a positional argument. Only the last argument of a command may be variadic. */
export interface PositionalSpec {
  readonly name: string;
  readonly about: string;
  readonly required: boolean;
  readonly variadic?: boolean;
  readonly choices?: readonly string[];
  readonly default?: string;
  /** Returns the values that shells offer for completion. Unlike `choices`, they do not restrict the argument. */
  readonly suggestions?: () => readonly string[];
}

/** The arguments that a command accepts. */
export interface CommandSyntax<
  P extends readonly PositionalSpec[] = readonly PositionalSpec[],
  O extends OptionSpecs = OptionSpecs,
> {
  readonly positionals: P;
  readonly options: O;
  /** The help placeholder for the arguments after `--`. Set only if the command passes them to another program. */
  readonly rest?: string;
}

type SingleValue<S> = S extends { schema: z.ZodType<infer T> }
  ? T
  : S extends { choices: readonly (infer Choice)[] }
    ? Choice
    : string;

type ArgumentValue<S> = S extends { type: 'boolean' }
  ? boolean
  : S extends { type: 'list' } | { variadic: true }
    ? readonly SingleValue<S>[]
    : S extends { default: unknown } | { required: true }
      ? SingleValue<S>
      : SingleValue<S> | undefined;

/** The types of the parsed option values, derived from the option declarations. */
export type OptionValues<O> = { readonly [Name in keyof O]: ArgumentValue<O[Name]> };

export type PositionalValues<P extends readonly PositionalSpec[]> = {
  readonly [S in P[number] as S['name']]: ArgumentValue<S>;
};

/** Puts options under one heading of the help. */
export function inGroup<const O extends OptionSpecs>(group: keyof typeof OPTION_GROUPS, options: O): O {
  return Object.fromEntries(Object.entries(options).map(([name, spec]) => [name, { ...spec, group }])) as O;
}

/** Formats an option name as users type it: `-d`, `--out`. */
export function formatFlag(name: string): string {
  return name.length === 1 ? `-${name}` : `--${name}`;
}

/** Returns the short and the long flag of an option, in that order: `-o`, `--out`. */
export function listFlagSpellings(name: string, { short }: OptionSpec): readonly string[] {
  return (short === undefined ? [name] : [short, name]).map(formatFlag);
}
