/** An undo step that takes longer is given up, so that the ones before it have their turn. */
export const UNDO_STEP_TIMEOUT_MS = 20_000;

/** It may end later, which then means nothing. */
export class UndoTimeoutError extends Error {
  override readonly name = 'UndoTimeoutError';
}

/** @throws NotInTime when it has not ended within the time */
export async function withUndoTimeout<T>(
  body: () => Promise<T>,
  timeoutMs: number = UNDO_STEP_TIMEOUT_MS,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new UndoTimeoutError(`the undo timed out after ${String(timeoutMs / 1000)} s`));
    }, timeoutMs);
  });
  try {
    return await Promise.race([body(), timeout]);
  } finally {
    clearTimeout(timer);
  }
}
