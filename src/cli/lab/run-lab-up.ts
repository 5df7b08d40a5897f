import { prepareLab } from '../../orchestration/runner/held-lab/prepare-lab.ts';
import type { RunRequest } from '../../orchestration/runner/run.ts';
import type { Io } from '../io.ts';
import { withCaller } from '../process-signals.ts';
import { runLabInForeground } from './hold-in-foreground.ts';
import { startInBackground } from './start-in-background.ts';

export interface LabUpRequest {
  readonly request: RunRequest;
  readonly isBackground: boolean;
  /** The suffix for suggested commands, such as ' --on lab'. */
  readonly commandSuffix: string;
}

/** Runs `chaos lab up` on the machine that will run the lab. Returns the exit code. */
export async function runLabUp({ request, isBackground, commandSuffix }: LabUpRequest, io: Io): Promise<number> {
  const preparedLab = await withCaller(io, (caller) => prepareLab(request, caller));
  if (isBackground) return startInBackground(preparedLab, io, commandSuffix);
  return runLabInForeground(preparedLab.directory, io, () => {
    io.err(
      `ready. Press Ctrl-C to stop the lab. To enter a node from another terminal: chaos lab shell NODE${commandSuffix}\n`,
    );
  });
}
