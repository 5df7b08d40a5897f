import type { SignalValue } from '../scenario/expression/ast.ts';

/** One fact of the chain of events under a failed check. It says what happened, and never what caused it. */
export interface ChainEvent {
  readonly atNs: number;
  /** of what went on for a while */
  readonly untilNs?: number;
  /** 'fw-b took the virtual address' */
  readonly text: string;
}

/** When the things happened that a signal reports only at the end of the run, such as a stale read. */
export interface SignalOrigin {
  readonly fromNs: number;
  readonly toNs: number;
  /** Later events cannot have contributed. Infinity: any event up to the end of the run may have. */
  readonly causesUntilNs: number;
  /** A few events that the chain always shows. */
  readonly events: readonly ChainEvent[];
}

/** A signal went from one known value to another. */
export interface SignalChange {
  /** the keys of the instance; '' where it has fewer: of `tree.state["sw3","eth3"]` 'sw3' and 'eth3' */
  readonly keys: readonly [string, string];
  readonly from: NonNullable<SignalValue>;
  readonly to: NonNullable<SignalValue>;
}

/** The log around a violation, as the rule of one observer or probe sees it. It finds the facts; the rule words them. */
export interface ChainLog {
  /**
   * Changes of `<id>.<name>` and of all its instances.
   * @param say undefined: not worth a line
   */
  changes(
    name: string,
    describe: (change: SignalChange) => string | undefined,
  ): readonly ChainEvent[];
  /**
   * Control frames that entered a wire one after the other, and did not leave it.
   * @param name a plural for the frames that count as one series, from the summary of one; undefined: not this observer's
   */
  losses(protocol: string, name: (summary: string) => string | undefined): readonly ChainEvent[];
}
