import type { UndoAction } from './undo-action.ts';

/** A slower undo step is abandoned, so that the remaining steps can run. */
export const UNDO_STEP_TIMEOUT_MS = 20_000;
/** The `exec` lines of a node often wait for its daemons. */
const CONTAINER_BOOT_TIMEOUT_MS = 180_000;

export function getUndoTimeoutMs(action: UndoAction): number {
  const isBoot = action.do === 'complete-frr-boot' || (action.do === 'turn-on' && action.boot !== undefined);
  return isBoot ? CONTAINER_BOOT_TIMEOUT_MS : UNDO_STEP_TIMEOUT_MS;
}

/** An undo step timed out. If it finishes later, its result is ignored. */
export class UndoTimeoutError extends Error {
  override readonly name = 'UndoTimeoutError';
}

/**
 * Runs `body` with a timeout.
 * @throws UndoTimeoutError if `body` does not finish in time
 */
export async function withUndoTimeout<T>(body: () => Promise<T>, timeoutMs: number = UNDO_STEP_TIMEOUT_MS): Promise<T> {
  const timeout = Promise.withResolvers<never>();
  const message = `the undo timed out after ${timeoutMs / 1000} s`;
  using _timer = setTimeout(() => timeout.reject(new UndoTimeoutError(message)), timeoutMs);
  return await Promise.race([body(), timeout.promise]);
}
