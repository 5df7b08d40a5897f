import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { alignColumns } from '../../results/report/columns.ts';
import { defineCommand } from '../command.ts';
import { variantOption } from '../common-arguments.ts';
import type { Io } from '../io.ts';
import type { ListItem } from '../list/kinds.ts';

const CATEGORIES = ['faults', 'observers', 'probes', 'images', 'drivers', 'profiles', 'scenarios', 'signals'] as const;
type ListCategory = (typeof CATEGORIES)[number];

export const command = defineCommand({
  about: 'list the available faults, observers, probes and other building blocks',
  positionals: [
    { name: 'what', about: 'the category', required: true, choices: CATEGORIES },
    { name: 'file', about: 'the scenario (only for signals)', required: false },
  ],
  options: {
    variant: variantOption,
    json: { type: 'boolean', about: 'print a JSON array of {name, description, ...}' },
  },
  examples: [
    ['chaos list faults', 'list all fault types with examples'],
    ['chaos list images', 'list the built-in node images'],
    ['chaos list signals flaky-wan.yml', 'list the signals that checks and measures can use'],
  ],
  async run({ what: category, file, variant, json }, io) {
    if (variant !== undefined && category !== 'signals') {
      throw new ChaosError('usage', '--variant works only with chaos list signals');
    }
    if (file !== undefined && category !== 'signals') {
      throw new ChaosError('usage', `unexpected argument: ${file}`);
    }
    const items = await listItems(category, file, variant, io);
    if (json) io.out(toSafeJson(items));
    else printItems(category, items, io);
    return 0;
  },
});

async function listItems(
  category: ListCategory,
  file: string | undefined,
  variant: string | undefined,
  io: Io,
): Promise<ListItem[]> {
  if (category === 'scenarios') {
    const { listScenarios } = await import('../../orchestration/runner/read/named-scenarios.ts');
    return listScenarios(io.cwd).map((scenario) => ({ ...scenario }));
  }
  if (category !== 'signals') return (await import('../list/kinds.ts')).BUILT_IN_LISTS[category]();
  if (file === undefined) {
    throw new ChaosError('usage', 'missing argument FILE: the scenario whose signals you want to list');
  }
  return (await import('../list/signals.ts')).listScenarioSignals(file, variant, io);
}

function printItems(category: ListCategory, items: readonly ListItem[], io: Io): void {
  if (items.length === 0) io.err(`there are no ${category}\n`);
  const rows = items.map((item) => {
    const signalColumns = typeof item['unit'] === 'string' ? [item['type'], item['unit'], item['resolution']] : [];
    return [item.name, ...signalColumns.map(String), item.description];
  });
  const header = category === 'signals' && rows.length > 0 ? [['signal', 'type', 'unit', 'resolution', 'meaning']] : [];
  for (const line of alignColumns([...header, ...rows])) io.out(`${line}\n`);
  const examples = items.filter((item) => typeof item['example'] === 'string');
  if (examples.length > 0) io.out('\nexamples\n');
  for (const item of examples) io.out(`  ${String(item['example']).replaceAll('\n', '\n  ')}\n`);
}
