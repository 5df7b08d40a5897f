import { ChaosError } from '../errors/chaos-error.ts';
import { isResourceExhausted } from '../linux/fs/read-or-default.ts';
import { toFileError } from '../linux/fs/file-error.ts';
import type { EngineFile } from '../events/engine-file.ts';
import type { RunEndReason } from '../events/events.ts';
import type { LinkNamespaceReport } from '../wire/link-namespace.ts';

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
