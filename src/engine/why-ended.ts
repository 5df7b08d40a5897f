import { ChaosError } from '../errors.ts';
import { isResourceExhausted } from '../host/absent.ts';
import { toFileError } from '../host/file-error.ts';
import type { EngineFile } from '../record/engine-file.ts';
import type { RunEndReason } from '../record/events.ts';
import type { LinkNamespaceReport } from '../wire/room.ts';

/** In a lab that runs already somebody else may have changed what faults need: no fault of ours. */
export function toLinkNamespaceError(
  { message, isLimit = false }: Extract<LinkNamespaceReport, { type: 'error' }>,
  { plan }: EngineFile,
): Error {
  if (isLimit) return new ChaosError('lab-failed', message);
  if (plan.topology.attached === undefined) return new Error(`link namespace: ${message}`);
  return new ChaosError('lab-failed', `a node was modified while it had active faults: ${message}`);
}

/** How a run ends that could not go on, and what people are told. */
export function getEndReason(
  error: unknown,
  signal: AbortSignal,
): { reason: RunEndReason; message: string } {
  const original: unknown = signal.aborted ? signal.reason : error;
  // limits of this user, and of the machine
  const shortage = isResourceExhausted(original)
    ? toFileError(original, { operation: 'read' })
    : undefined;
  const cause =
    shortage === undefined
      ? original
      : new ChaosError('lab-failed', shortage.message, { hint: shortage.hint, cause: original });
  if (cause instanceof ChaosError) {
    const hint = cause.hint === undefined ? '' : `\n${cause.hint}`;
    if (cause.code === 'interrupted') return { reason: 'interrupted', message: cause.message };
    if (cause.code === 'lab-failed') return { reason: 'lab-failed', message: cause.message + hint };
  }
  return { reason: 'bug', message: cause instanceof Error ? cause.message : String(cause) };
}
