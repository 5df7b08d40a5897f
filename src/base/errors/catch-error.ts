import { errorCode } from './chaos-error.ts';

/** An error class, or one or more codes such as 'ENOENT'. */
type ExpectedError = (new (...args: never[]) => Error) | string | readonly string[];

/** Returns the result of the synchronous `body`, or undefined if it throws the expected error. Other errors are thrown. */
export function catchError<T>(expected: ExpectedError, body: () => T): T | undefined {
  try {
    return body();
  } catch (error) {
    if (typeof expected === 'function' ? error instanceof expected : [expected].flat().includes(errorCode(error) ?? ''))
      return undefined;
    throw error;
  }
}

/** Returns false if the synchronous `body` throws the expected error. Other errors are thrown. */
export function succeeds(expected: ExpectedError, body: () => unknown): boolean {
  return catchError(expected, () => ({ result: body() })) !== undefined;
}

/** Returns the result of the synchronous `body`, or undefined if it throws any error. */
export function attempt<T>(body: () => T): T | undefined {
  try {
    return body();
  } catch {
    return undefined;
  }
}
