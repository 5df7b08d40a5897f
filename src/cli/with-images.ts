import type { StoreOptions } from '../lab/image/store/update-store.ts';
import type { Io } from './io.ts';
import { ProcessSignals } from './process-signals.ts';
import { createImageInstaller, type ImageInstaller } from '../orchestration/runner/images/install-images.ts';

/** Runs an image store operation and prints its progress. Ctrl-C aborts it without leaving partial results. */
export async function runImageOperation<T>(io: Io, action: (options: StoreOptions) => Promise<T>): Promise<T> {
  using signals = new ProcessSignals();
  return await action({
    environment: io.env,
    signal: signals.signal,
    progress: (line) => io.err(`images: ${line}\n`),
  });
}

/** Creates the installer of a command that starts labs. */
export function createInstaller(io: Io): ImageInstaller {
  return createImageInstaller((action) => runImageOperation(io, action));
}
