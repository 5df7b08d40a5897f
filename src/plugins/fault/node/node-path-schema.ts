import { z } from 'zod';

/** An absolute path in a node. It rejects `.` and `..`, which would give one file several names. */
export const nodePathSchema: z.ZodType<string> = z
  .string()
  .regex(
    /^(?!.*\/\.{1,2}(?:\/|$))\/./,
    "expected an absolute path in the node such as /run (not / itself, and without '.' or '..')",
  );
