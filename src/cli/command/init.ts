import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../errors/chaos-error.ts';
import { readOrDefault } from '../../linux/fs/read-or-default.ts';
import { formatShellCommand } from '../../report/format-values.ts';
import { listBundledScenarios, hasYamlExtension, parseScenarioName } from '../../runner/read/named-scenarios.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../exit-code.ts';
import { loadBundledTemplate } from '../init/bundled-template.ts';
import { STARTER_TEMPLATE } from '../init/starter.ts';
import { writeTemplate } from '../init/template.ts';

export const command = defineCommand({
  name: 'init',
  about: 'write a starter scenario, or copy a bundled scenario with its lab',
  positionals: [
    {
      name: 'name',
      about: 'a bundled scenario (default: a two-node, ten-second scenario)',
      required: false,
      suggestions: () => [...listBundledScenarios().keys()],
    },
    {
      name: 'directory',
      about: 'the target directory (default: the current directory)',
      required: false,
      file: true,
    },
  ],
  options: {},
  examples: [
    ['chaos init && chaos run two-nodes.yml', 'write the starter scenario and run it'],
    ['chaos init scenarios', 'write it to the directory scenarios'],
    ['chaos init flaky-wan', 'copy a bundled scenario (see chaos list scenarios)'],
    ['chaos init flaky-wan wan-tests', 'copy it into the directory wan-tests'],
  ],
  async run(args, io) {
    const { bundledScenarioFile, directory, note } = parseInitRequest(args.name, args.directory);
    const template =
      bundledScenarioFile === undefined ? STARTER_TEMPLATE : await loadBundledTemplate(bundledScenarioFile);
    const { writtenPaths, outdatedSchema } = writeTemplate(template, directory);
    for (const path of writtenPaths) io.out(`wrote ${path}\n`);
    if (outdatedSchema !== undefined) {
      const update = `chaos schema > ${formatShellCommand([outdatedSchema])}`;
      io.err(`note: kept ${outdatedSchema}, which differs from this version's schema. To update it: ${update}\n`);
    }
    if (note !== undefined) io.err(`note: ${note}\n`);
    io.err(`next: ${formatShellCommand(['chaos', 'run', join(directory, template.scenario.path)])}\n`);
    return EXIT.pass;
  },
});

interface InitRequest {
  /** The path of the bundled scenario to copy. Undefined for the starter scenario. */
  readonly bundledScenarioFile?: string;
  readonly directory: string;
  readonly note?: string;
}

/**
 * Interprets the arguments of `chaos init`. A single argument is the target directory for the starter scenario, unless
 * it is the name of a bundled scenario.
 */
function parseInitRequest(argument: string | undefined, directory: string | undefined): InitRequest {
  if (argument === undefined) return { directory: '.' };
  const scenarios = listBundledScenarios();
  const name = parseScenarioName(argument) ?? '';
  const bundled = scenarios.get(name);
  const suggestion = suggestName(name, scenarios.keys());
  const isDirectory = readOrDefault(false, () => statSync(argument).isDirectory());
  // `chaos init two-nodes` creates a directory, although the starter scenario has the same name.
  const meansDirectory = isDirectory || `${argument}.yml` === STARTER_TEMPLATE.scenario.path;
  if (bundled !== undefined && (directory !== undefined || !meansDirectory)) {
    return { bundledScenarioFile: bundled, directory: directory ?? '.' };
  }
  if (directory !== undefined || (hasYamlExtension(argument) && suggestion !== undefined && !isDirectory)) {
    throw new ChaosError('not-found', `there is no bundled scenario ${argument}`, {
      hint: suggestion === undefined ? 'run: chaos list scenarios' : `did you mean ${suggestion}?`,
    });
  }
  if (suggestion === undefined && isDirectory) return { directory: argument };
  const note =
    suggestion === undefined
      ? `${argument} is not a bundled scenario, so it was used as a directory name. To see the bundled ones: chaos list scenarios`
      : `${argument} was used as a directory name. Did you mean the bundled scenario ${suggestion}? To copy it: chaos init ${suggestion} .`;
  return { directory: argument, note };
}
