// Generates the command reference from the definitions that also give `--help`.
import { OPTION_GROUPS } from '../../src/cli/arguments.ts';
import { commandSections } from '../../src/cli/commands.ts';
import { describeOptionDefault, formatUsage, listOptions, optionUsage, splitDefault } from '../../src/cli/help.ts';
import { code, createRowFilter, markUp, table, toCapitalizedSentence } from './markdown.mjs';

const toAnchor = (path) => `chaos-${path.replaceAll(' ', '-')}`;

/** The usage line and the top of the page already explain arguments with these descriptions. */
const OBVIOUS_ARGUMENTS = new Set(['a scenario', 'a run directory', 'a node of the lab']);

const listLeaves = (entries) =>
  entries.flatMap((entry) =>
    'commands' in entry
      ? entry.commands.map((leaf) => ({ path: `${entry.name} ${leaf.name}`, leaf }))
      : [{ path: entry.name, leaf: entry }],
  );

export async function renderCommands() {
  const lines = table(
    ['task', 'commands'],
    commandSections.map(({ title, commands }) => [
      title,
      listLeaves(commands)
        .map(({ path }) => `[${code(path)}](#${toAnchor(path)})`)
        .join(', '),
    ]),
  );
  const filterRows = createRowFilter();
  for (const { title, commands } of commandSections) {
    lines.push(`## ${title}`, '');
    for (const { path, leaf } of listLeaves(commands))
      lines.push(...renderCommand(path, await leaf.load(), filterRows));
  }
  return lines;
}

function formatRow(name, spec, fallback, isRepeatable) {
  const choices = spec.choices === undefined ? '' : `: ${spec.choices.map(code).join(', ')}`;
  const about = markUp(splitDefault(spec.about).text) + choices + (isRepeatable ? ' (may be repeated)' : '');
  return [code(name), markUp(fallback ?? ''), about];
}

function renderCommand(path, command, filterRows) {
  const positionals = command.positionals
    .filter((spec) => !OBVIOUS_ARGUMENTS.has(spec.about))
    .map((spec) =>
      formatRow(spec.name.toUpperCase(), spec, spec.required ? 'required' : splitDefault(spec.about).fallback),
    );
  const groups = [undefined, ...Object.keys(OPTION_GROUPS)];
  const options = listOptions(command.options)
    .sort(([, a], [, b]) => groups.indexOf(a.group) - groups.indexOf(b.group))
    .map(([name, spec]) => [
      ...formatRow(optionUsage(name, spec), spec, describeOptionDefault(spec), spec.type === 'list'),
      spec.group,
    ]);
  const { fresh, repeated } = filterRows(toAnchor(path), options, (row) => row.slice(0, 3).join());
  const sharedNames = repeated.replaceAll(/ [A-Z][^`]*`/g, '`');
  const head = ['argument', 'default', 'description'];
  const rowsOf = (group) => fresh.filter((row) => row[3] === group).map((row) => row.slice(0, 3));
  // Only a long list of options needs its groups.
  const tables =
    fresh.length > 25
      ? groups.flatMap((group) =>
          group === undefined
            ? table(head, [...positionals, ...rowsOf(group)])
            : [`#### ${OPTION_GROUPS[group]}`, '', ...table(head, rowsOf(group))],
        )
      : table(head, [...positionals, ...groups.flatMap(rowsOf)]);
  return [
    `### ${code(`chaos ${path}`)}`,
    '',
    markUp(toCapitalizedSentence(command.about)),
    '',
    '```sh',
    formatUsage(path, command),
    ...command.examples.slice(0, 1).map(([example]) => example),
    '```',
    '',
    ...tables,
    ...(repeated === '' ? [] : [`Shared options: ${sharedNames}.`, '']),
  ];
}
