import { toSafeJson } from '../../errors/chaos-error.ts';
import { defineCommand } from '../command.ts';

const SCHEMAS = ['scenario', 'report'] as const;
export const command = defineCommand({
  name: 'schema',
  about: 'print a JSON Schema (draft 2020-12)',
  positionals: [
    {
      name: 'of',
      about: 'the file type (default: scenario)',
      default: 'scenario',
      required: false,
      choices: SCHEMAS,
    },
  ],
  options: {},
  examples: [['chaos schema > chaos.schema.json', 'enable YAML completion and validation in your editor']],
  async run({ of }, io) {
    io.out(toSafeJson(await loadJsonSchema(of)));
    return 0;
  },
});

async function loadJsonSchema(name: (typeof SCHEMAS)[number]): Promise<unknown> {
  switch (name) {
    case 'scenario':
      return (await import('../../plan/scenario-json-schema.ts')).scenarioJsonSchema();
    case 'report':
      return (await import('../../report/report.schema.ts')).reportJsonSchema();
    default:
      return name satisfies never;
  }
}
