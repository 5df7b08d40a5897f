import { runLabUntilStopped } from '../../orchestration/runner/held-lab/hold-lab.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';

/** Keeps a lab running until a signal or `chaos lab down` stops it. */
export async function runLabInForeground(directory: string, io: Io, onReady: () => void): Promise<number> {
  using signals = new ProcessSignals();
  await runLabUntilStopped(directory, createCaller(io, signals), onReady);
  return EXIT.pass;
}
