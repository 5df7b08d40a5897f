import { z } from 'zod';

const momentSchema = z.strictObject({
  atMs: z.number(),
  /** The nodes at which it happened, as far as they are known. */
  nodes: z.array(z.string()),
  /** Hashes of the new signal values and log messages. */
  events: z.array(z.number()),
  /** A hash of the values of all signals. Absent if no signal has changed. */
  state: z.number().optional(),
});

export type Moment = z.output<typeof momentSchema>;

/** The facts about one run that a hunt needs. The run's directory is removed once they are known. */
export const runSummarySchema = z.object({
  outcome: z.enum(['pass', 'fail', 'inconclusive']),
  reason: z.string(),
  /** A tag that runs with a similar reason share. Absent for a pass, and in older journals. */
  cause: z.string().optional(),
  /** False if the lab never became ready, or the run ended early. */
  isComplete: z.boolean(),
  labMs: z.number(),
  /** The failed checks. In an inconclusive run, the failures are unconfirmed. */
  failures: z.array(
    z.strictObject({
      check: z.string(),
      sentence: z.string(),
      atMs: z.number().nullable(),
      /** The time after which no event could have made the check pass. Absent if the end of the run matters. */
      decidedAtMs: z.number().optional(),
      /** Equal for crashes that look the same. */
      signature: z.string().optional(),
      /** Set for a crash while a fault denied the program memory or disk space. */
      isOutOfResources: z.literal(true).optional(),
    }),
  ),
  passedChecks: z.array(z.string()),
  /** The actual times of each step, or null if it was not injected, for example because its trigger never fired. */
  steps: z.array(z.strictObject({ atMs: z.number(), forMs: z.number() }).nullable()),
  /** The indexes of the steps that did not work as planned, for example because they had no effect. */
  blamedSteps: z.array(z.int()),
  /** The first time at which a `ready` condition was false, if there was one. */
  unhealthyAtMs: z.number().optional(),
  /** The `reached` checks and the assertions that must be reached, with whether this run did. */
  goals: z.array(z.strictObject({ name: z.string(), type: z.enum(['reached', 'assertion']), isMet: z.boolean() })),
  /** The values that each discrete signal had, starting with the value at t = 0. */
  values: z.array(z.tuple([z.string(), z.array(z.string())])),
  /** Hashes of the signal values and of the pairs of values that occurred together. */
  combinations: z.array(z.number()),
  /** Hashes of the daemons' log messages, without their variable parts. */
  logMessages: z.array(z.number()),
  /** The services that chaos started, such as `r1/zebra`. Empty for a schedule with steps. */
  services: z.array(z.string()).default([]),
  /** The other programs that ran, in the same form. A program can have the name of a service that did not start. */
  programs: z.array(z.string()).default([]),
  /** The times after t = 0 at which something happened for the first time in this run, in order. */
  moments: z.array(momentSchema).default([]),
});

export type RunSummary = Readonly<z.output<typeof runSummarySchema>>;

export type CheckFailure = RunSummary['failures'][number];

export function findFailure({ failures }: RunSummary, check: string): CheckFailure | undefined {
  return failures.find((failure) => failure.check === check);
}

/** Returns whether the run shows, beyond doubt, that the check fails. */
export function showsFailure({ outcome, failures }: RunSummary, check: string): boolean {
  return outcome === 'fail' && failures.some((failure) => failure.check === check);
}

/**
 * Returns whether the run is inconclusive although all its faults worked. This can hide a failure, such as a daemon
 * that hangs so that its signals stay unknown.
 */
export function isUndecided({ outcome, failures, steps, blamedSteps, isComplete }: RunSummary): boolean {
  const hasAllSteps = !isComplete || !steps.includes(null);
  return outcome === 'inconclusive' && failures.length === 0 && blamedSteps.length === 0 && hasAllSteps;
}
