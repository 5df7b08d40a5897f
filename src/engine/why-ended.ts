import { ChaosError } from '../errors.ts';
import { isShortage } from '../host/absent.ts';
import { fileError } from '../host/file-error.ts';
import type { EngineFile } from '../record/engine-file.ts';
import type { RunEndReason } from '../record/events.ts';
import type { RoomReport } from '../wire/room.ts';

/** In a lab that runs already somebody else may have changed what faults need: no fault of ours. */
export function roomFailure(
  { message, isLimit = false }: Extract<RoomReport, { type: 'error' }>,
  { plan }: EngineFile,
): Error {
  if (isLimit) return new ChaosError('lab-failed', message);
  if (plan.topology.attached === undefined) return new Error(`link namespace: ${message}`);
  return new ChaosError('lab-failed', `a node was modified while it had active faults: ${message}`);
}

/** How a run ends that could not go on, and what people are told. */
export function whyEnded(
  error: unknown,
  signal: AbortSignal,
): { reason: RunEndReason; message: string } {
  const first: unknown = signal.aborted ? signal.reason : error;
  // limits of this user, and of the machine
  const shortage = isShortage(first) ? fileError(first, { does: 'read' }) : undefined;
  const cause =
    shortage === undefined
      ? first
      : new ChaosError('lab-failed', shortage.message, { hint: shortage.hint, cause: first });
  if (cause instanceof ChaosError) {
    const hint = cause.hint === undefined ? '' : `\n${cause.hint}`;
    if (cause.code === 'interrupted') return { reason: 'interrupted', message: cause.message };
    if (cause.code === 'lab-failed') return { reason: 'lab-failed', message: cause.message + hint };
  }
  return { reason: 'bug', message: cause instanceof Error ? cause.message : String(cause) };
}
