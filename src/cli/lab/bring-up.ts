import { prepareLab } from '../../runner/held-lab/prepare-lab.ts';
import type { AskedRun } from '../../runner/run.ts';
import type { Io } from '../io.ts';
import { withCaller } from '../process-signals.ts';
import { holdInForeground } from './hold-in-foreground.ts';
import { startInBackground } from './start-in-background.ts';

export interface LabToBringUp {
  readonly asked: AskedRun;
  readonly isBackground: boolean;
  /** what commands for it end with: ' --on lab' */
  readonly on: string;
}

/** `chaos lab up` on the machine that the lab is to run on. Gives the exit code. */
export async function bringUp({ asked, isBackground, on }: LabToBringUp, io: Io): Promise<number> {
  const prepared = await withCaller(io, (caller) => prepareLab(asked, caller));
  if (isBackground) return startInBackground(prepared, io, on);
  return holdInForeground(prepared.directory, io, () => {
    io.err(
      `ready. Press Ctrl-C to stop the lab. To enter a node from another terminal: chaos lab shell NODE${on}\n`,
    );
  });
}
