import { holdLab } from '../../runner/held-lab/hold-lab.ts';
import { EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';

/** Until a signal, or `chaos lab down`, ends the lab. */
export async function holdInForeground(
  directory: string,
  io: Io,
  onReady: () => void,
): Promise<number> {
  using signals = new ProcessSignals();
  await holdLab(directory, createCaller(io, signals), onReady);
  return EXIT.pass;
}
