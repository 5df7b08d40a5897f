import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { listDirectory } from '../../base/linux/fs/list-directory.ts';
import { exists, readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import {
  listBundledScenarios,
  hasYamlExtension,
  parseScenarioName,
} from '../../orchestration/runner/read/named-scenarios.ts';
import { readUserFile } from '../../orchestration/runner/read/read-lab.ts';
import { isComposeFile } from '../../input/scenario/other-tool-file.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { defineCommand } from '../command.ts';
import { imageOption, labFileOptions } from '../common-arguments.ts';
import { parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { loadBundledTemplate } from '../../orchestration/init/bundled-template.ts';
import { listBundledComposeFiles, loadComposeTemplate } from '../../orchestration/init/compose-template.ts';
import { deriveNetworkTemplate } from '../init/network-template.ts';
import { readLabWithFixes } from '../../orchestration/init/readable-lab.ts';
import { STARTER_TEMPLATE } from '../../orchestration/init/starter.ts';
import { writeTemplate, type InitTemplate } from '../../orchestration/init/template.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

export const command = defineCommand({
  about: 'write a first scenario for your lab, or copy a bundled example',
  positionals: [
    {
      name: 'name',
      about:
        'a containerlab or Compose file, a netlab directory or a bundled example (default: a two-node, ten-second scenario)',
      required: false,
      suggestions: () => [...listBundledScenarios().keys(), ...listBundledComposeFiles().keys()],
    },
    {
      name: 'directory',
      about: 'the target directory (default: the current directory)',
      required: false,
    },
  ],
  options: { image: imageOption, ...labFileOptions },
  examples: [
    ['chaos init && chaos run two-nodes.yml', 'write the starter scenario and run it'],
    ['chaos init scenarios', 'write it to the directory scenarios'],
    ['chaos init site.clab.yml', 'start a containerlab topology, and write a scenario that cuts one of its links'],
    ['chaos init compose.yaml', 'write a scenario for the services of a Compose file'],
    ['chaos init flaky-wan', 'copy a bundled scenario (see chaos list scenarios)'],
    ['chaos init flaky-wan wan-tests', 'copy it into the directory wan-tests'],
  ],
  async run(args, io) {
    const request = parseInitRequest(args.name, args.directory);
    const { directory, note, networkLab } = request;
    const keys = { images: parseAssignments(args.image, '--image'), setup: args.setup, without: args.without };
    const option = (['image', 'setup', 'without'] as const).find((name) => args[name].length > 0);
    if (option !== undefined && networkLab === undefined) {
      throw new ChaosError('usage', `--${option} needs a containerlab file or a netlab directory`);
    }
    const template = await (networkLab === undefined
      ? loadTemplate(request)
      : deriveNetworkTemplate(readLabWithFixes(networkLab, keys, io.env), directory, io));
    if (typeof template === 'number') return template;
    const { writtenPaths, outdatedSchema } = writeTemplate(template, directory);
    for (const path of writtenPaths) io.out(`wrote ${path}\n`);
    if (outdatedSchema !== undefined) {
      const update = `chaos schema > ${formatShellCommand([outdatedSchema])}`;
      io.err(`note: kept ${outdatedSchema}, which differs from this version's schema. To update it: ${update}\n`);
    }
    for (const text of template.notes ?? (note === undefined ? [] : [note])) io.err(`note: ${text}\n`);
    const scenario = formatShellCommand([join(directory, template.scenario.path)]);
    io.err(`next: ${template.repair ?? `chaos run ${scenario}`}\n`);
    if (request.compose !== undefined) io.err(`then: chaos hunt ${scenario}\n`);
    else if (template.repair === undefined) io.err(`then: chaos run ${scenario} --worst-case\n`);
    return EXIT.pass;
  },
});

interface InitRequest {
  /** The path of the bundled scenario to copy. Undefined for the starter scenario. */
  readonly bundledScenarioFile?: string;
  readonly compose?: { readonly file: string; readonly isBundled: boolean };
  /** A containerlab file, which netlab may have created. */
  readonly networkLab?: string;
  readonly directory: string;
  readonly note?: string;
}

async function loadTemplate({ bundledScenarioFile, compose, directory }: InitRequest): Promise<InitTemplate> {
  if (compose !== undefined) return loadComposeTemplate(compose.file, directory, compose.isBundled);
  return bundledScenarioFile === undefined ? STARTER_TEMPLATE : await loadBundledTemplate(bundledScenarioFile);
}

/**
 * Interprets the arguments of `chaos init`. A single argument is the target directory for the starter scenario, unless
 * it is a file, a netlab directory or the name of a bundled example.
 */
function parseInitRequest(argument: string | undefined, directory: string | undefined): InitRequest {
  if (argument === undefined) return { directory: '.' };
  const scenarios = listBundledScenarios();
  const composeFiles = listBundledComposeFiles();
  const name = parseScenarioName(argument) ?? '';
  const bundled = scenarios.get(name);
  const suggestion = suggestName(name, [...scenarios.keys(), ...composeFiles.keys()]);
  const stats = readOrDefault(undefined, () => statSync(argument));
  const isDirectory = stats?.isDirectory() === true;
  // `chaos init two-nodes` creates a directory, although the starter scenario has the same name.
  const meansDirectory = isDirectory || `${argument}.yml` === STARTER_TEMPLATE.scenario.path;
  if (bundled !== undefined && (directory !== undefined || !meansDirectory)) {
    return { bundledScenarioFile: bundled, directory: directory ?? '.' };
  }
  const example = composeFiles.get(argument);
  if (example !== undefined && (directory !== undefined || !isDirectory)) {
    return { compose: { file: example, isBundled: true }, directory: directory ?? '.' };
  }
  const netlabFile = join(argument, 'clab.yml');
  if (isDirectory && exists(netlabFile)) return { networkLab: netlabFile, directory: directory ?? '.' };
  // A missing lab file is an error. Its name must not become a directory.
  if (!isDirectory && (stats?.isFile() === true || (hasYamlExtension(argument) && suggestion === undefined))) {
    const isCompose = isComposeFile(readUserFile(argument, 'the lab file'), argument);
    const lab = isCompose ? { compose: { file: argument, isBundled: false } } : { networkLab: argument };
    return { ...lab, directory: directory ?? '.' };
  }
  if (directory !== undefined || (hasYamlExtension(argument) && suggestion !== undefined && !isDirectory)) {
    throw new ChaosError('not-found', `there is no bundled scenario ${argument}`, {
      hint: suggestion === undefined ? 'run: chaos list scenarios' : `did you mean ${suggestion}?`,
    });
  }
  const ownLab = listDirectory(argument).find((file) => /(?<!^two-nodes)\.clab\.ya?ml$/u.test(file));
  if (ownLab !== undefined) {
    const command = formatShellCommand(['chaos', 'init', join(argument, ownLab)]);
    return { directory: argument, note: `this is the starter scenario. To write one for your lab, run: ${command}` };
  }
  // Only a bare name can be a misspelled scenario. `scenarios` is the usual name of the directory.
  const isPath = argument.includes('/') || argument === 'scenarios';
  if (isPath || (suggestion === undefined && isDirectory)) return { directory: argument };
  const note =
    suggestion === undefined
      ? `${argument} is not a bundled scenario, so it was used as a directory name. To see the bundled ones: chaos list scenarios`
      : `${argument} was used as a directory name. Did you mean the bundled scenario ${suggestion}? To copy it: chaos init ${suggestion} .`;
  return { directory: argument, note };
}
