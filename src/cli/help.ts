import { maxOf } from '../collections/lists.ts';
import { listFlagSpellings, type OptionSpec, type PositionalSpec } from './arguments.ts';
import type { Command, CommandGroup } from './command.ts';
import { commands } from './commands.ts';

/** If the left column of a row is wider than this, the right column moves to the next line. */
const MAX_LEFT_COLUMN_WIDTH = 30;

/** Formats `chaos --help` from the command table, without loading a command or yargs. */
export function formatMainHelp(): string {
  return [
    'chaos: test how your network behaves when a link is flaky but not down',
    '',
    'Usage: chaos COMMAND [OPTIONS]',
    '',
    ...formatColumns(commands.map(({ name, about }) => [name, about])),
    '',
    'Run chaos COMMAND --help for details. To get started: chaos init && chaos run two-nodes.yml',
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
export function formatCommandHelp(path: string, command: Command): string {
  const options = Object.entries(command.options).map(([name, spec]) => [
    optionUsage(name, spec),
    describeOption(spec),
  ]);
  options.push(['--help', 'show this help']);
  const rest = command.rest === undefined ? '' : ` -- ${command.rest}`;
  const usage = ['chaos', path, '[OPTIONS]', ...command.positionals.map(positionalUsage)].join(' ');
  const lines = [command.about, '', `Usage: ${usage}${rest}`];
  if (command.positionals.length > 0) {
    lines.push('', 'Arguments:');
    lines.push(...formatColumns(command.positionals.map((p) => [p.name.toUpperCase(), describePositional(p)])));
  }
  lines.push('', 'Options:', ...formatColumns(options));
  if (command.examples.length > 0) {
    lines.push('', 'Examples:', ...formatColumns(command.examples));
  }
  return `${lines.join('\n')}\n`;
}

function optionUsage(name: string, spec: OptionSpec): string {
  const flag = listFlagSpellings(name, spec).join(', ');
  return spec.type === 'boolean' ? flag : `${flag} ${spec.value ?? 'VALUE'}`;
}

function describeOption(spec: OptionSpec): string {
  const choices = spec.choices === undefined ? '' : ` (${spec.choices.join(', ')})`;
  return spec.about + choices + (spec.type === 'list' ? ' (may be repeated)' : '');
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
