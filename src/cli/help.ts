import { maxOf } from '../base/collections/lists.ts';
import {
  listFlagSpellings,
  OPTION_GROUPS,
  type OptionSpec,
  type OptionSpecs,
  type PositionalSpec,
} from './arguments.ts';
import type { Command, CommandGroup } from './command.ts';
import { commandSections } from './commands.ts';

/** If the left column of a row is wider than this, the right column moves to the next line. */
const MAX_LEFT_COLUMN_WIDTH = 30;

/** `-h` shows what a new user needs, and `--help` shows everything. */
export type HelpFlag = '-h' | '--help';

/** Formats the help of `chaos` from the command table, without loading a command or yargs. */
export function formatMainHelp(flag: HelpFlag): string {
  const sections = flag === '-h' ? commandSections.slice(0, 1) : commandSections;
  const more =
    flag === '-h'
      ? 'chaos COMMAND -h for its options, or chaos --help for all commands'
      : 'chaos COMMAND --help for details';
  const width = maxOf(sections.flatMap(({ commands }) => commands.map(({ name }) => name.length)));
  return [
    'chaos: test how your network behaves when a link is flaky but not down',
    '',
    'Usage: chaos COMMAND [OPTIONS]',
    '',
    ...sections.flatMap(({ title, commands }) => [
      `${title}:`,
      ...formatColumns(commands.map(({ name, about }) => [name.padEnd(width), about])),
      '',
    ]),
    'To get started: chaos init && chaos run two-nodes.yml',
    `Run ${more}.`,
    '',
  ].join('\n');
}

/** Formats the help of a command group, as in `chaos lab --help`. */
export function formatGroupHelp(group: CommandGroup): string {
  return [
    `chaos ${group.name}: ${group.about}`,
    '',
    `Usage: chaos ${group.name} COMMAND [OPTIONS]`,
    '',
    ...formatColumns(group.commands.map(({ name, about }) => [name, about])),
    '',
  ].join('\n');
}

/** Formats the help of one command. `path` is its full name, such as 'lab up'. */
export function formatCommandHelp(path: string, command: Command, flag: HelpFlag): string {
  const lines = [command.about, '', `Usage: ${formatUsage(path, command)}`];
  if (command.positionals.length > 0) {
    lines.push('', 'Arguments:');
    lines.push(...formatColumns(command.positionals.map((p) => [p.name.toUpperCase(), describePositional(p)])));
  }
  const all = listOptions({ ...command.options, help: { type: 'boolean', about: 'show all options and examples' } });
  const options = flag === '-h' ? all.filter(([, spec]) => spec.group === undefined) : all;
  const width = maxOf(options.map(([name, spec]) => optionUsage(name, spec).length));
  for (const [group, title] of [[undefined, 'Options'], ...Object.entries(OPTION_GROUPS)]) {
    const rows = options
      .filter(([, spec]) => spec.group === group)
      .map(([name, spec]) => [optionUsage(name, spec).padEnd(width), describeOption(spec)]);
    if (rows.length > 0) lines.push('', `${title}:`, ...formatColumns(rows));
  }
  const hiddenFlags = all.filter((option) => !options.includes(option)).map(([name]) => `--${name}`);
  const examples = command.examples.filter(([line]) => !line.split(' ').some((word) => hiddenFlags.includes(word)));
  if (examples.length > 0) lines.push('', 'Examples:', ...formatColumns(examples));
  return `${lines.join('\n')}\n`;
}

/** Lists options in the order of the help. `--on` leads its group, because the other options there need it. */
export function listOptions(options: OptionSpecs): [name: string, spec: OptionSpec][] {
  return Object.entries(options).sort(([a], [b]) => Number(b === 'on') - Number(a === 'on'));
}

export function formatUsage(path: string, command: Command): string {
  const rest = command.rest === undefined ? [] : ['--', command.rest];
  return ['chaos', path, '[OPTIONS]', ...command.positionals.map(positionalUsage), ...rest].join(' ');
}

export function optionUsage(name: string, spec: OptionSpec): string {
  const flag = listFlagSpellings(name, spec).join(', ');
  return spec.type === 'boolean' ? flag : `${flag} ${spec.value ?? 'VALUE'}`;
}

/** Splits a description such as 'the seed (default: 1)' into its text and its default. */
export function splitDefault(about: string): { readonly text: string; readonly fallback: string | undefined } {
  const [match = '', fallback] = / \(default:? ([^()]*)\)/u.exec(about) ?? [];
  return { text: about.replace(match, ''), fallback };
}

export function describeOptionDefault(spec: OptionSpec): string | undefined {
  return splitDefault(spec.about).fallback ?? spec.choices?.find((choice) => choice === spec.default);
}

function describeOption(spec: OptionSpec): string {
  const { text } = splitDefault(spec.about);
  const fallback = describeOptionDefault(spec);
  const notes = [
    spec.choices?.join(', '),
    spec.type === 'list' ? 'may be repeated' : undefined,
    fallback === undefined ? undefined : `default: ${fallback}`,
  ].filter((note) => note !== undefined);
  return notes.length === 0 ? text : `${text} (${notes.join('; ')})`;
}

function positionalUsage(spec: PositionalSpec): string {
  const name = spec.name.toUpperCase() + (spec.variadic === true ? '...' : '');
  return spec.required ? name : `[${name}]`;
}

function describePositional(spec: PositionalSpec): string {
  return spec.choices === undefined ? spec.about : `${spec.about}: ${spec.choices.join(', ')}`;
}

function formatColumns(rows: readonly (readonly string[])[]): string[] {
  const width = Math.min(MAX_LEFT_COLUMN_WIDTH, maxOf(rows.map(([left = '']) => left.length)));
  return rows.map(([left = '', right = '']) =>
    left.length > width ? `  ${left}\n  ${' '.repeat(width)}  ${right}` : `  ${left.padEnd(width)}  ${right}`,
  );
}
