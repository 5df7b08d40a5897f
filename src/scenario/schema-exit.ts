import { z } from 'zod';
import { oneOrMore, windowField } from './schema-fields.ts';

/** An entry of `may-exit`: a program whose abnormal exit does not fail the run. */
export interface MayExitData {
  readonly node: readonly string[];
  readonly program: string;
  readonly code?: number | undefined;
  readonly signal?: string | undefined;
  readonly during?: string | undefined;
}

const SIGNALS = [
  ...['HUP', 'INT', 'QUIT', 'ILL', 'TRAP', 'ABRT', 'BUS', 'FPE', 'KILL', 'USR1', 'SEGV', 'USR2'],
  ...['PIPE', 'ALRM', 'TERM', 'XCPU', 'XFSZ', 'SYS'],
] as const;

export const mayExitSchema: z.ZodType<readonly MayExitData[]> = z
  .array(
    z.strictObject({
      node: oneOrMore(z.string()).describe('nodes, groups or selectors'),
      program: z.string().min(1).describe('a service name such as cmd or bgpd, or a process name'),
      code: z.int().min(1).max(255).optional().describe('allow only this exit code'),
      signal: z.enum(SIGNALS).optional().describe('allow only this signal'),
      during: windowField.optional().describe('allow the exit only in this window'),
    }),
  )
  .describe('programs that may crash or exit with an error without failing the run');
