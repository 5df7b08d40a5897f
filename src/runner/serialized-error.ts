import { ChaosError, errorMessage } from '../errors/chaos-error.ts';
import { toFileError } from '../linux/fs/file-error.ts';

/** An error in a form that can be sent to another process. */
export type SerializedError = Pick<ChaosError, 'code' | 'message' | 'hint' | 'problems'> & {
  readonly stack: string | undefined;
};

export function serializeError(error: unknown): SerializedError {
  const chaosError = error instanceof ChaosError ? error : toFileError(error, { operation: 'write' });
  const { code, message, hint, problems } = chaosError ?? new ChaosError('bug', errorMessage(error));
  return { code, message, hint, problems, stack: error instanceof Error ? error.stack : undefined };
}

export function deserializeError({ code, message, hint, problems, stack }: SerializedError): ChaosError {
  return new ChaosError(code, message, { hint, problems, cause: stack });
}
