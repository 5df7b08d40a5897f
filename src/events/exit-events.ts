import type { ExitStatus } from '../errors/exit-status.ts';

/**
 * How a program runs in its node.
 * - service: the node's `cmd`, a daemon of its image, or the first process of its container
 * - background: started with `&`, or a daemon that detached itself
 * - child: started and supervised by another program
 */
export type ProgramRole = 'service' | 'background' | 'child';

/** A program ended abnormally, and neither a fault nor a timeout had killed it. */
export interface ProgramExited {
  readonly type: 'program-exited';
  readonly node: string;
  /** The service name, or else the process name. */
  readonly program: string;
  readonly role: ProgramRole;
  /** Both `code` and `signal` are null if the kernel does not report the exit status. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The last lines of output, or null if chaos cannot read them. */
  readonly output: readonly string[] | null;
  /** Set if the program is the command of an application container, and its restart policy will start it again. */
  readonly willRestart?: true;
  /** Set if an application container exited with 0, and chaos cannot tell whether it is a job or a worker. */
  readonly mayBeJob?: true;
  /** Set with `mayBeJob` if other containers depend on it. Its exit then also counts before the timeline. */
  readonly isNeeded?: true;
}

/** Returns a message such as 'a: cmd exited with code 3. Last output: fatal'. */
export function formatProgramExit({ node, program, role, code, signal, output }: ProgramExited): string {
  const kind = { service: '', background: 'background program ', child: 'child process ' }[role];
  return `${node}: ${kind}${program} ${formatStatus({ code, signal })}${formatOutput(output)}`;
}

function formatStatus({ code, signal }: ExitStatus): string {
  if (signal !== null) return `was terminated by ${signal}`;
  return code === null ? 'exited with an unknown status' : `exited with code ${code}`;
}

function formatOutput(output: ProgramExited['output']): string {
  if (output === null) return ' (its output was not captured)';
  return output.length === 0 ? ' without any output' : `. Last output: ${output.join(' | ')}`;
}
