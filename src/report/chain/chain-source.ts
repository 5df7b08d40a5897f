import type { CheckContext } from '../../check/check-context.ts';
import type { RunResult } from '../../check/result.ts';
import type { RunEvent } from '../../events/events.ts';
import type { RunFile } from '../../events/run-file.ts';
import type { FrameTransit } from '../frame-transits.ts';

/** The data from which chains of events are built. */
export interface ChainSource {
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
  readonly result: RunResult;
  readonly context: CheckContext;
  readonly frames: readonly FrameTransit[];
}
