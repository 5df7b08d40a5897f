import { defineCommand } from '../command.ts';
import { labFileArgument, variantOption } from '../common-arguments.ts';
import { GRAPH_FORMATS, formatGraph } from '../lab/format-graph.ts';
import { readLabOrScenario } from '../lab/lab-or-scenario.ts';

export const command = defineCommand({
  about: "print the topology of a lab file, or of a scenario's lab",
  positionals: [labFileArgument],
  options: {
    variant: variantOption,
    format: {
      type: 'string',
      value: 'FORMAT',
      about: 'the output format',
      default: 'text',
      choices: GRAPH_FORMATS,
    },
  },
  examples: [['chaos lab graph LAB.clab.yml --format dot | dot -Tsvg', 'draw the topology with Graphviz']],
  async run({ file, variant, format }, io) {
    const { topology } = await readLabOrScenario(file, io, { variant });
    io.out(formatGraph(topology, format));
    return 0;
  },
});
