import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { anyName, number, text, texts } from './event-fields.ts';
import { anyAssertionEventSchema } from './assertion-events.ts';

/** How the init process of a node exited. */
const nodeInitExitSchema = z.object({
  /** The exit code, or null if a signal killed the process. */
  code: number.nullable(),
  signal: text.nullable(),
  /** The kernel's OOM killer has killed processes of the node. */
  outOfMemory: z.boolean(),
});
export type NodeInitExit = Stored<typeof nodeInitExitSchema>;

/**
 * How a program runs in its node.
 * - service: the node's `cmd`, a daemon of its image, or the first process of its container
 * - background: started with `&`, or a daemon that detached itself
 * - child: started and supervised by another program
 */
const programRoleSchema = z.enum(['service', 'background', 'child']);
export type ProgramRole = Stored<typeof programRoleSchema>;

/** A program ended abnormally, and neither a fault nor a timeout had killed it. */
const programExitedSchema = z.object({
  type: z.literal('program-exited'),
  node: text,
  /** The service name, or else the process name. */
  program: text,
  role: programRoleSchema,
  /** Both `code` and `signal` are null if the kernel does not report the exit status. */
  code: number.nullable(),
  signal: text.nullable(),
  /** The last lines of output, or null if chaos cannot read them. */
  output: texts.nullable(),
  /** Set if a restart policy will start the program again. */
  willRestart: z.literal(true).exactOptional(),
  /** Set if an application container exited with 0, and chaos cannot tell whether it is a job or a worker. */
  mayBeJob: z.literal(true).exactOptional(),
  /** Set with `mayBeJob` if other containers depend on it. Its exit then also counts before the timeline. */
  isNeeded: z.literal(true).exactOptional(),
});
export type ProgramExited = Stored<typeof programExitedSchema>;

/** A lifecycle event that the lab's driver reports. It is stored in events.ndjson. */
export const labEventSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('node-up'), node: text, level: anyName<NodeLevel>() }),
  /** `end` is set if the init process exited or was killed from outside. It is absent if chaos powered off the node. */
  z.object({ type: z.literal('node-down'), node: text, end: nodeInitExitSchema.exactOptional() }),
  z.object({
    type: z.literal('service-started'),
    node: text,
    service: text,
    /** Set if the command only keeps a containerlab node alive, such as `sleep infinity`. */
    isIdle: z.literal(true).exactOptional(),
  }),
  z.object({
    type: z.literal('service-exited'),
    node: text,
    service: text,
    code: number.nullable(),
    signal: text.nullable(),
    /** Set if the node's restart policy will start the service again. */
    willRestart: z.literal(true).exactOptional(),
    /** Set for an application container: chaos stopped it, it is a job that has succeeded, or it ended unexpectedly. */
    outcome: z.enum(['stopped', 'completed', 'crashed']).exactOptional(),
    /** Set for an application container that others may need to keep running. */
    isNeeded: z.literal(true).exactOptional(),
  }),
  /** The node's restart policy starts a service again. `count` starts at 1 in each boot, and `delayMs` is the back-off. */
  z.object({ type: z.literal('service-restarted'), node: text, service: text, count: number, delayMs: number }),
  /** At the end of a run: a program that a node's `exec` lines or `cmd` have started, and that has run most of the time. */
  z.object({
    type: z.literal('program-running'),
    node: text,
    program: text,
    /** Set if `kill` could not start it again, for example because it has overwritten its command line. */
    cannotRestart: z.literal(true).exactOptional(),
  }),
  programExitedSchema,
  anyAssertionEventSchema,
  /** A setting of the lab that was not applied as configured. */
  z.object({
    type: z.literal('notice'),
    node: text.exactOptional(),
    key: text.exactOptional(),
    /** Set if an observer explains why some of its signals are unknown. */
    unknown: z.object({ source: text, reason: text }).exactOptional(),
    message: text,
    /**
     * True if part of the lab does not work in this environment, although it may work elsewhere. The run then tests a
     * different lab than the one intended.
     */
    otherLab: z.literal(true).exactOptional(),
    /** True if a daemon has skipped a line of its configuration, as it would in any environment. */
    isRejected: z.literal(true).exactOptional(),
    /** For a command that configures a node: whether its failure is only a note. */
    harmless: z.boolean().exactOptional(),
    /** For a failed `exec` line: its position among the node's lines. */
    execLine: z.number().exactOptional(),
    /** The text of that line. */
    command: text.exactOptional(),
    /** True if a source of signals delivered unusable data. The run can then fail, but it cannot pass. */
    inconclusive: z.literal(true).exactOptional(),
  }),
]);
export type LabEvent = Stored<typeof labEventSchema>;

/**
 * The isolation level of a node. 'net' is only a network namespace, 'files' adds private directories, and 'pid' adds a
 * PID namespace with an init process.
 */
export type NodeLevel = 'net' | 'files' | 'pid';
