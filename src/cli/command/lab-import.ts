import { existsSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { readDocument } from '../../input/clab/read-topology.ts';
import { serializeLabDocument } from '../../input/clab/write-document.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';
import { isComposeFile } from '../../input/scenario/other-tool-file.ts';
import { defineCommand } from '../command.ts';
import { getLabVariables, readLab, readUserFile } from '../../orchestration/runner/read/read-lab.ts';
import { readTemplateVariables } from '../../orchestration/runner/read/template-variables.ts';

export const command = defineCommand({
  about: 'convert a containerlab template to a plain lab file, and list unsupported keys',
  positionals: [{ name: 'file', about: 'a containerlab topology file', required: true }],
  options: {
    to: {
      type: 'string',
      value: 'FILE',
      about: 'the file to write, in the directory of the original (default: standard output)',
    },
  },
  examples: [['chaos lab import clos.clab.gotmpl --to clos.clab.yml', 'expand a template']],
  run({ file, to }, io) {
    // Relative paths in the lab file must stay valid, so the output must be in the same directory.
    if (to !== undefined && resolve(dirname(to)) !== resolve(dirname(file))) {
      throw new ChaosError('usage', `--to must name a file in ${resolve(dirname(file))}`, {
        hint: "the lab's bind paths are relative to that directory",
      });
    }
    if (to !== undefined && existsSync(to)) {
      throw new ChaosError('usage', `${to} already exists, and import does not overwrite files`);
    }
    const source = readUserFile(file, 'the lab file');
    if (isComposeFile(source, file)) {
      throw new ChaosError('usage', `${file} is a Docker Compose file, which chaos runs without an import`, {
        hint: `run: ${formatShellCommand(['chaos', 'init', file])}`,
      });
    }
    // Read the lab as the containerlab driver would, because that driver also accepts images that are not installed.
    const { topology } = readLab(file, {}, 'containerlab');
    const unsupported = topology.notHonoured.filter(({ key }) => key !== 'image');
    const options = { environment: getLabVariables({}), variables: readTemplateVariables(file) };
    const text = serializeLabDocument(readDocument(source, file, options));
    for (const { node, key, message, position } of unsupported) {
      const location = node === undefined ? key : `${node}: ${key}`;
      io.err(`${position.file}:${position.line}:${position.column}: ${location}: ${message}\n`);
    }
    if (to === undefined) io.out(text);
    else writeFileSync(to, text, { flag: 'wx' });
    return 0;
  },
});
