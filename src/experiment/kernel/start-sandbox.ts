import { startEmbeddedSandbox } from './embedded.ts';
import { startHostSandbox } from './host-sandbox.ts';
import type { StartSandbox } from './sandbox.ts';

/** Starts the engine on the selected kernel. The engine dies with this process, however that exits. */
export const startSandbox: StartSandbox = (options) =>
  options.kernel === 'embedded' ? startEmbeddedSandbox(options) : startHostSandbox(options);
