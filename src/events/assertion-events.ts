/** The assertion functions of the Antithesis SDKs. */
export const ASSERTION_KINDS = ['always', 'always-or-unreachable', 'sometimes', 'reachable', 'unreachable'] as const;
export type AssertionKind = (typeof ASSERTION_KINDS)[number];

/** A program declared or evaluated an assertion. Only the first event with each `state` is logged for a node. */
export interface AssertionEvent {
  readonly type: 'assertion';
  readonly node: string;
  readonly kind: AssertionKind;
  /** Identifies the assertion, together with `kind`. */
  readonly message: string;
  /**
   * - declared: the program contains the assertion.
   * - satisfied: the condition was true, or a `reachable` was reached.
   * - unsatisfied: the condition of a `sometimes` was false.
   * - violated: the condition of an `always` was false, or an `unreachable` was reached.
   */
  readonly state: 'declared' | 'satisfied' | 'unsatisfied' | 'violated';
  /** For example 'bank.py:12 in withdraw', or '' if the program did not name it. */
  readonly location: string;
  /** The start of the program's details, as JSON. */
  readonly details?: string;
}

/** The state of a node's assertion output. */
export interface AssertionOutputEvent {
  readonly type: 'assertion-output';
  readonly node: string;
  /**
   * - started: the node wrote its first valid line.
   * - setup-complete: a program reported that its setup is complete.
   * - incomplete: an assertion may be missing, for the reason in `problem`.
   * - closed: chaos has read all output.
   */
  readonly status: 'started' | 'setup-complete' | 'incomplete' | 'closed';
  readonly problem?: string;
  /** The start of the line that caused the problem. */
  readonly line?: string;
}

export type AnyAssertionEvent = AssertionEvent | AssertionOutputEvent;

/** Returns a message such as 'a: always "balance is positive" was false (bank.py:12 in withdraw)'. */
export function formatAssertion({ node, kind, message, state, location }: AssertionEvent): string {
  const isReachability = kind === 'reachable' || kind === 'unreachable';
  const result = state === 'declared' ? state : isReachability ? 'reached' : String(state === 'satisfied');
  return `${node}: ${kind} "${message}" was ${result}${location === '' ? '' : ` (${location})`}`;
}
