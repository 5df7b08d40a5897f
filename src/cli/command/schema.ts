import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';

export const command = defineCommand({
  about: 'print a JSON Schema (draft 2020-12)',
  positionals: [
    {
      name: 'of',
      about: 'the file type (default: scenario)',
      default: 'scenario',
      required: false,
      choices: ['scenario', 'report'],
    },
  ],
  options: {},
  examples: [['chaos schema > chaos.schema.json', 'enable YAML completion and validation in your editor']],
  async run({ of: fileType }, io) {
    const schema =
      fileType === 'scenario'
        ? (await import('../../experiment/plan/scenario-json-schema.ts')).scenarioJsonSchema()
        : (await import('../../results/report/report.schema.ts')).reportJsonSchema();
    io.out(toSafeJson(schema));
    return 0;
  },
});
