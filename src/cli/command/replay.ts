import { realpathSync } from 'node:fs';
import { z } from 'zod';
import { ChaosError } from '../../errors.ts';
import { exists } from '../../host/absent.ts';
import type { RunFile } from '../../record/run-file.ts';
import type { Progress } from '../../runner/caller.ts';
import { replayDifferences } from '../../runner/compare-logs.ts';
import { readReplay } from '../../runner/read/replay.ts';
import { thisMachine } from '../../runner/run.ts';
import { defineCommand, type Command } from '../command.ts';
import { EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { callerOf, ProcessSignals } from '../process-signals.ts';
import { indexAt } from '../run/index-of-all.ts';
import { startProgress } from '../run/progress.ts';

interface Args {
  readonly run: string;
  readonly out?: string | undefined;
  readonly quiet: boolean;
  readonly verbose: boolean;
}

const schema: z.ZodType<Args> = z.object({
  run: z.string(),
  out: z.string().optional(),
  quiet: z.boolean().default(false),
  verbose: z.boolean().default(false),
});

export const command: Command = defineCommand({
  name: 'replay',
  about: 'run a run directory again, and say whether it gives the same bytes',
  positionals: [{ name: 'run', about: 'a run directory', required: true, file: true }],
  options: {
    out: { type: 'string', value: 'DIR', about: 'where the new run goes (default: reports/)' },
    quiet: { type: 'boolean', about: 'no progress' },
    verbose: { type: 'boolean', about: 'the plan and changes of signals as well' },
  },
  examples: [
    ['chaos replay reports/20261121-120000-flaky-wan-1', 'exit 0: same bytes; 1: what differs'],
  ],
  schema,
  onLabHost: 'runs',
  async run({ run: directory, out, quiet, verbose }: Args, io: Io, host) {
    const asked = readReplay(directory);
    checkOut(directory, out);
    using signals = new ProcessSignals();
    const follow = (prepared: RunFile): Promise<Progress> =>
      startProgress(prepared, io, { quiet, verbose });
    const again = await (host ?? thisMachine).run(asked, callerOf(io, signals), out, follow);
    indexAt({ out, isLoop: false }, [], io);
    if (signals.exitCode !== undefined) return signals.exitCode;
    const differences = await replayDifferences(directory, again.directory);
    for (const line of differences) io.out(`${line}\n`);
    if (differences.length > 0) return EXIT.fail;
    io.out(`same bytes: ${directory} and ${again.directory}\n`);
    return EXIT.pass;
  },
});

/** The new run would empty the directory of the old one, and then be compared with itself. */
function checkOut(run: string, out: string | undefined): void {
  if (out === undefined || !exists(out) || realpathSync(out) !== realpathSync(run)) return;
  throw new ChaosError('usage', `--out: ${out} is the run that is to be repeated`, {
    hint: 'name another directory',
  });
}
