import type { StoreOptions } from '../image/update-store.ts';
import type { Io } from './io.ts';
import { ProcessSignals } from './process-signals.ts';

/** Does something with images, and says how far it is. With Ctrl-C nothing half done stays. */
export async function withImages<T>(
  io: Io,
  action: (options: StoreOptions) => Promise<T>,
): Promise<T> {
  using signals = new ProcessSignals();
  return await action({
    ...{ environment: io.env, signal: signals.signal },
    progress: (line) => io.err(`images: ${line}\n`),
  });
}
