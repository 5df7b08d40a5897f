import { ChaosError, messageOf } from '../errors.ts';
import { fileError } from '../host/file-error.ts';

/** An error on its way to another process. */
export type SentError = Pick<ChaosError, 'code' | 'message' | 'hint' | 'problems'> & {
  readonly stack: string | undefined;
};

export function sentError(error: unknown): SentError {
  const known = error instanceof ChaosError ? error : fileError(error, { does: 'write' });
  const { code, message, hint, problems } = known ?? new ChaosError('bug', messageOf(error));
  return { code, message, hint, problems, stack: error instanceof Error ? error.stack : undefined };
}

export function receivedError({ code, message, hint, problems, stack }: SentError): ChaosError {
  return new ChaosError(code, message, { hint, problems, cause: stack });
}
