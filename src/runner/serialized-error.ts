import { z } from 'zod';
import { ChaosError, errorMessage, type ErrorCode } from '../errors/chaos-error.ts';
import { toFileError } from '../linux/fs/file-error.ts';

/** An error in a form that can be sent to another process. */
export type SerializedError = Pick<ChaosError, 'code' | 'message' | 'hint' | 'problems'> & {
  readonly stack: string | undefined;
};

const ERROR_CODES = [
  'usage',
  'invalid',
  'not-found',
  'not-yet',
  'cannot-run-here',
  'lab-failed',
  'stalled',
  'interrupted',
  'bug',
] as const satisfies readonly ErrorCode[];

/** Validates an error from a queue or a file. */
export const serializedErrorSchema = z.object({
  code: z.enum(ERROR_CODES),
  message: z.string(),
  hint: z.string().optional(),
  problems: z.array(
    z.object({
      position: z.object({ file: z.string(), line: z.number(), column: z.number() }),
      message: z.string(),
      expected: z.string().optional(),
      near: z.string().optional(),
      hint: z.string().optional(),
    }),
  ),
  stack: z.string().optional(),
});

export function serializeError(error: unknown): SerializedError {
  const chaosError = error instanceof ChaosError ? error : toFileError(error, { operation: 'write' });
  const { code, message, hint, problems } = chaosError ?? new ChaosError('bug', errorMessage(error));
  return { code, message, hint, problems, stack: error instanceof Error ? error.stack : undefined };
}

export function deserializeError({ code, message, hint, problems, stack }: SerializedError): ChaosError {
  return new ChaosError(code, message, { hint, problems, cause: stack });
}
