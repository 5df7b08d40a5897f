import { ChaosError, jsonText } from '../../errors.ts';
import { defineCommand } from '../command.ts';
import type { Io } from '../io.ts';
import type { Listed } from '../list/listed.ts';
import { table } from '../table.ts';

const LISTS = [
  ...(['faults', 'observers', 'probes', 'services', 'drivers', 'profiles'] as const),
  ...(['scenarios', 'signals'] as const),
] as const;
type ListName = (typeof LISTS)[number];

export const command = defineCommand({
  name: 'list',
  about: 'list the available faults, observers, probes and other building blocks',
  positionals: [
    { name: 'what', about: 'the category', required: true, choices: LISTS },
    { name: 'file', about: 'the scenario (only for signals)', required: false, file: true },
  ],
  options: { json: { type: 'boolean', about: 'print a JSON array of {name, description, ...}' } },
  examples: [
    ['chaos list faults', 'list all fault types with examples'],
    ['chaos list signals flaky-wan.yml', 'list the signals that checks and measures can use'],
  ],
  async run({ what, file, json }, io) {
    if (file !== undefined && what !== 'signals') {
      throw new ChaosError('usage', `unexpected argument: ${file}`);
    }
    const items = await listItems(what, file, io);
    if (json) io.out(jsonText(items));
    else sayItems(what, items, io);
    return 0;
  },
});

async function listItems(what: ListName, file: string | undefined, io: Io): Promise<Listed[]> {
  const kinds = await import('../list/kinds.ts');
  switch (what) {
    case 'faults':
      return kinds.listFaults();
    case 'observers':
      return kinds.listObservers();
    case 'probes':
      return kinds.listProbes();
    case 'services':
      return kinds.listServices();
    case 'drivers':
      return kinds.listDrivers();
    case 'profiles':
      return kinds.listProfiles();
    case 'scenarios':
      return (await import('../../runner/read/named-scenarios.ts'))
        .listScenarios(io.cwd)
        .map((scenario) => ({ ...scenario }));
    case 'signals':
      if (file === undefined) {
        throw new ChaosError(
          'usage',
          'missing argument FILE: the scenario whose signals you want to list',
        );
      }
      return (await import('../list/signals.ts')).listSignalsOf(file, io);
    default:
      return what satisfies never;
  }
}

function sayItems(what: ListName, items: readonly Listed[], io: Io): void {
  if (items.length === 0) io.err(`there are no ${what}\n`);
  const rows = items.map((item) => {
    const unit =
      typeof item['unit'] === 'string' ? [item['type'], item['unit'], item['resolution']] : [];
    return [item.name, ...unit.map(String), item.description];
  });
  const header =
    what === 'signals' && rows.length > 0
      ? [['signal', 'type', 'unit', 'resolution', 'meaning']]
      : [];
  for (const line of table([...header, ...rows])) io.out(`${line}\n`);
  const examples = items.filter((item) => typeof item['example'] === 'string');
  if (examples.length > 0) io.out('\nexamples\n');
  for (const item of examples) io.out(`  ${String(item['example']).replaceAll('\n', '\n  ')}\n`);
}
