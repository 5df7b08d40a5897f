import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { text } from './event-fields.ts';

/** The assertion functions of the Antithesis SDKs. */
const assertionKindSchema = z.enum(['always', 'always-or-unreachable', 'sometimes', 'reachable', 'unreachable']);
export type AssertionKind = Stored<typeof assertionKindSchema>;

/** A program declared or evaluated an assertion. Only the first event with each `state` is logged for a node. */
const assertionEventSchema = z.object({
  type: z.literal('assertion'),
  node: text,
  kind: assertionKindSchema,
  /** Identifies the assertion, together with `kind`. */
  message: text,
  /**
   * - declared: the program contains the assertion.
   * - satisfied: the condition was true, or a `reachable` was reached.
   * - unsatisfied: the condition of a `sometimes` was false.
   * - violated: the condition of an `always` was false, or an `unreachable` was reached.
   */
  state: z.enum(['declared', 'satisfied', 'unsatisfied', 'violated']),
  /** For example 'bank.py:12 in withdraw', or '' if the program did not name it. */
  location: text,
  /** The start of the program's details, as JSON. */
  details: text.exactOptional(),
});
export type AssertionEvent = Stored<typeof assertionEventSchema>;

/** The state of a node's assertion output. */
const assertionOutputEventSchema = z.object({
  type: z.literal('assertion-output'),
  node: text,
  /**
   * - started: the node wrote its first valid line.
   * - setup-complete: a program reported that its setup is complete.
   * - incomplete: an assertion may be missing, for the reason in `problem`.
   * - closed: chaos has read all output.
   */
  status: z.enum(['started', 'setup-complete', 'incomplete', 'closed']),
  problem: text.exactOptional(),
  /** The start of the line that caused the problem. */
  line: text.exactOptional(),
});
export type AssertionOutputEvent = Stored<typeof assertionOutputEventSchema>;

export const anyAssertionEventSchema = z.discriminatedUnion('type', [assertionEventSchema, assertionOutputEventSchema]);
export type AnyAssertionEvent = Stored<typeof anyAssertionEventSchema>;
