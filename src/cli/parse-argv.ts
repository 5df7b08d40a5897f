import { Parser } from 'yargs/helpers';
import { splitRest, checkOptionWords } from './option-words.ts';
import { ChaosError } from '../base/errors/chaos-error.ts';
import { didYouMean } from '../base/text/suggest-name.ts';
import { formatFlag, type CommandSyntax, type OptionSpec, type OptionSpecs, type OptionValues } from './arguments.ts';
import { USER_ERROR_MESSAGES } from '../input/scenario/schema/issue-messages.ts';

/** Parses and validates the arguments of a command. yargs alone would accept `--seed` without a value, or twice. */
export function parseArgv(command: CommandSyntax, argv: readonly string[]): Record<string, unknown> {
  const { ownArgs, rest } = splitRest(command, argv);
  const options = readOptions(command, ownArgs);
  return {
    ...readPositionals(command, options._.map(String)),
    ...readOptionValues(command.options, options),
    ...(command.rest !== undefined && { rest }),
  };
}

/** Validates the given options, and fills in the defaults of the others. */
export function readOptionValues<O extends OptionSpecs>(
  specs: O,
  options: Readonly<Record<string, unknown>>,
): OptionValues<O> {
  const values: Record<string, unknown> = {};
  for (const [name, spec] of Object.entries(specs)) {
    const defaultValue = { boolean: false, list: [], string: spec.default }[spec.type];
    const value = options[name] === undefined ? defaultValue : parseOptionValue(name, spec, options[name]);
    if (value !== undefined) values[name] = value;
  }
  return values as OptionValues<O>;
}

type YargsResult = { readonly _: readonly (string | number)[] } & Readonly<Record<string, unknown>>;

function readOptions(command: CommandSyntax, argv: readonly string[]): YargsResult {
  const names = Object.keys(command.options);
  const optionsOfType = (type: OptionSpec['type']): string[] =>
    names.filter((name) => command.options[name]?.type === type);
  const shortAliases = new Map(
    Object.entries(command.options).flatMap(([name, { short }]) =>
      short === undefined ? [] : [[name, short] as const],
    ),
  );
  // A list option takes one value per flag, so that `--set a=1 file.yml` does not consume the file.
  const { argv: options, error } = Parser.detailed(checkOptionWords(command, argv), {
    configuration: {
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'dot-notation': false,
      'camel-case-expansion': false,
      'boolean-negation': false,
      'greedy-arrays': false,
      'strip-aliased': true,
    },
    alias: Object.fromEntries(shortAliases),
    string: [...optionsOfType('string'), ...optionsOfType('list')],
    boolean: optionsOfType('boolean'),
    array: optionsOfType('list'),
  });
  if (error !== null) throw new ChaosError('usage', error.message);
  return options;
}

function parseOptionValue(name: string, spec: OptionSpec, value: unknown): unknown {
  const flag = formatFlag(name);
  if (spec.type !== 'list' && Array.isArray(value)) {
    throw new ChaosError('usage', `${flag} is given more than once`);
  }
  if (spec.type === 'boolean') return value;
  const values = [value].flat();
  if (values.length === 0) throw new ChaosError('usage', `${flag} needs a value`);
  const parsed = values.map((text) => {
    if (typeof text !== 'string' || text === '') throw new ChaosError('usage', `${flag} needs a value`);
    checkChoice(flag, text, spec.choices);
    if (spec.schema === undefined) return text;
    const result = spec.schema.safeParse(text, USER_ERROR_MESSAGES);
    if (result.success) return result.data;
    throw new ChaosError('usage', `${flag}: ${result.error.issues[0]?.message ?? 'invalid value'}`);
  });
  return spec.type === 'list' ? parsed : parsed[0];
}

function readPositionals(command: CommandSyntax, words: readonly string[]): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  let index = 0;
  for (const spec of command.positionals) {
    const consumed = spec.variadic === true ? words.slice(index) : words.slice(index, index + 1);
    index += consumed.length;
    if (consumed.includes('')) throw new ChaosError('usage', `the argument ${spec.name.toUpperCase()} is empty`);
    if (consumed.length === 0 && spec.required) {
      const expected = spec.choices === undefined ? spec.about : `one of ${spec.choices.join(', ')}`;
      throw new ChaosError('usage', `missing argument ${spec.name.toUpperCase()}: ${expected}`);
    }
    for (const word of consumed) checkChoice('invalid argument', word, spec.choices);
    if (spec.variadic === true) values[spec.name] = consumed;
    else if (consumed.length > 0) values[spec.name] = consumed[0];
    else if (spec.default !== undefined) values[spec.name] = spec.default;
  }
  if (index < words.length) throw new ChaosError('usage', `unexpected argument: ${words[index] ?? ''}`);
  return values;
}

function checkChoice(subject: string, value: string, choices: readonly string[] | undefined): void {
  if (choices === undefined || choices.includes(value)) return;
  throw new ChaosError('usage', `${subject}: ${JSON.stringify(value)} is not one of ${choices.join(', ')}`, {
    hint: didYouMean(value, choices),
  });
}
