/**
 * Reads the commands and the table definitions of a page in docs/case-studies. A comment above each table defines its cells:
 *
 *     <!-- table
 *     rows: lost | outage-a
 *     columns: #1 | #2 layout=one-file
 *     -->
 *
 * A cell combines the words of its row and its column:
 *
 * - `#2` selects the runs of the page's second command. The default is the first command.
 * - `layout=one-file` selects one value of a swept parameter, and `layout=any` pools its values.
 * - `mean` gives the mean and its confidence interval, instead of the median and the range.
 * - Any other word names the measure. If the row and the column both have one, `*` in one stands for the other.
 *
 * The defined columns are the last ones of the table. The header and the other columns are labels, which stay unchanged.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';
import { readScenario } from '../../../src/input/scenario/read-scenario.ts';
import { expandSweep, type SweepCell } from '../../../src/input/scenario/sweep.ts';

export const PAGE_DIRECTORY = join(packageRoot, 'docs', 'case-studies');

export interface Command {
  /** The arguments after `chaos run`. The first is the scenario file. */
  readonly args: readonly string[];
  /** True if the command's comment says that it fails. */
  readonly isFailing: boolean;
  readonly runs: readonly SweepCell[];
}

export interface Cell {
  readonly command: Command;
  readonly runs: readonly SweepCell[];
  readonly measure: string;
  readonly isMean: boolean;
}

const TABLE = /^(?:(<!-- table\nrows:([^>]*?)\ncolumns:([^>]*?)\n-->\n\n))?((?:\|.*\n)+)/gmu;

export function listPages(): readonly string[] {
  return readdirSync(PAGE_DIRECTORY)
    .filter((file) => file.endsWith('.md') && file !== 'README.md')
    .map((file) => file.slice(0, -'.md'.length));
}

export function readPage(name: string): string {
  return readFileSync(join(PAGE_DIRECTORY, `${name}.md`), 'utf8');
}

export function listCommands(page: string): readonly Command[] {
  const lines = [...page.matchAll(/^```sh\n(.*?)\n```/gmsu)].flatMap(([, block = '']) => block.split('\n'));
  return lines.map((line) => {
    const [, words, comment = ''] = /^chaos run ([^#]+?)(?: +# (.*))?$/u.exec(line) ?? [];
    assert(words !== undefined, `'${line}' is not a chaos run command`);
    const args = words.split(' ');
    const { values } = parseArgs({
      args: args.slice(1),
      options: {
        seeds: { type: 'string' },
        set: { type: 'string', multiple: true },
        'no-faults': { type: 'boolean' },
        'worst-case': { type: 'boolean' },
      },
    });
    const scenario = readScenario(readFileSync(join(packageRoot, args[0]!), 'utf8'), args[0]!);
    const set = Object.fromEntries((values.set ?? []).map((assignment) => assignment.split('=')));
    return { args, isFailing: comment.startsWith('fails'), runs: expandSweep(scenario, { seeds: values.seeds, set }) };
  });
}

/** Returns the page with new values in all tables. Throws if a table has no definition. */
export function fillTables(page: string, commands: readonly Command[], getText: (cell: Cell) => string): string {
  return page.replaceAll(
    TABLE,
    (_, comment: string | undefined, rowText: string, columnText: string, table: string) => {
      const [header, rule, ...body] = table.trimEnd().split('\n');
      assert(comment !== undefined, `this table has no definition: ${header}`);
      const [rows, columns] = [rowText.split('|'), columnText.split('|')];
      assert(body.length === rows.length, `this table has ${body.length} rows instead of ${rows.length}: ${header}`);
      const labelCount = header!.split('|').length - 2 - columns.length;
      assert(labelCount > 0, `this table needs a label column and ${columns.length} more: ${header}`);
      const lines = body.map((line, i) => {
        const labels = line.split('|').slice(1, 1 + labelCount);
        const values = columns.map((column) => getText(parseCell(`${rows[i]} ${column}`, commands)));
        return `|${labels.join('|')}| ${values.join(' | ')} |`;
      });
      return `${comment}${[header, rule, ...lines].join('\n')}\n`;
    },
  );
}

function parseCell(text: string, commands: readonly Command[]): Cell {
  const words = text.trim().split(/\s+/u);
  const cell = `the cell '${words.join(' ')}'`;
  const numbers = words.filter((word) => word.startsWith('#'));
  const command = commands[Number(numbers[0]?.slice(1) ?? 1) - 1];
  assert(command !== undefined && numbers.length <= 1, `${cell} must select one command of the page`);

  const filters = words.filter((word) => word.includes('=')).map((word) => word.split('=') as [string, string]);
  const runs = command.runs.filter(({ params }) =>
    filters.every(([name, value]) => value === 'any' || params[name] === value),
  );
  assert(runs.length > 0, `${cell} selects no run`);
  for (const [name, value] of Object.entries(runs[0]!.params)) {
    const isSettled = filters.some(([other]) => other === name) || runs.every(({ params }) => params[name] === value);
    assert(isSettled, `${cell} mixes several values of ${name}; select one, or add ${name}=any`);
  }

  const names = words.filter((word) => !/^#|=|^mean$/u.test(word));
  const pattern = names.find((name) => name.includes('*')) ?? '*';
  const [name, ...extraNames] = names.filter((word) => word !== pattern);
  assert(name !== undefined && extraNames.length === 0, `${cell} must name one measure`);
  return { command, runs, measure: pattern.replace('*', name), isMean: words.includes('mean') };
}
