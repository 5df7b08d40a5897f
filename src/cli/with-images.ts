import type { StoreOptions } from '../image/update-store.ts';
import type { Io } from './io.ts';
import { ProcessSignals } from './process-signals.ts';

/** Runs an image store operation and prints its progress. Ctrl-C aborts it without leaving partial results. */
export async function runImageOperation<T>(io: Io, action: (options: StoreOptions) => Promise<T>): Promise<T> {
  using signals = new ProcessSignals();
  return await action({
    environment: io.env,
    signal: signals.signal,
    progress: (line) => io.err(`images: ${line}\n`),
  });
}
