import { basename, resolve } from 'node:path';
import { exportRun } from '../../orchestration/archive/export-run.ts';
import { formatArchiveSize } from '../../orchestration/archive/format.ts';
import { defineCommand } from '../command.ts';
import { runArgument } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

export const command = defineCommand({
  about: 'write a run and its kernel, engine and images to one archive, to replay it anywhere',
  positionals: [runArgument],
  options: {
    out: {
      type: 'string',
      value: 'FILE',
      about: 'the archive to write (default: RUN.chaos.tar.gz in the current directory)',
    },
  },
  examples: [
    [
      'chaos export reports/20261121-120000-flaky-wan-1 --out bug.tar.gz',
      'to replay it on any machine: chaos replay bug.tar.gz --trust',
    ],
  ],
  async run({ run, out }, io) {
    const file = out ?? `${basename(resolve(run))}.chaos.tar.gz`;
    using signals = new ProcessSignals();
    try {
      const { digest, bytes, sha256 } = await exportRun(run, file, createCaller(io, signals));
      const lines = [
        `archive   ${file} (${formatArchiveSize(bytes)})`,
        `sha256    ${sha256}`,
        `checksum  ${digest}`,
        `replay    ${formatShellCommand(['chaos', 'replay', file, '--trust'])}`,
        '',
        "The archive contains the run's secrets: node environments, bound files and logs. Only you can read it (mode 0600).",
      ];
      io.out(`${lines.join('\n')}\n`);
      return EXIT.pass;
    } catch (error) {
      if (signals.exitCode === undefined) throw error;
      io.err('Interrupted. No archive was written.\n');
      return signals.exitCode;
    }
  },
});
