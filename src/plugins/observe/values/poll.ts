import type { SignalValue } from '../../../model/signal/expression.ts';

/** Why a value, or all values of a node, are unknown. */
export interface ValueProblem {
  readonly reason: string;
  /** Set if the data does not fit the scenario's declaration, or exceeds a limit. The run is then inconclusive. */
  readonly isInvalid?: true;
}

/** The result of reading one signal. */
export type Reading =
  | {
      readonly value: NonNullable<SignalValue>;
      /** Set if the value comes from the signal's `missing` key. It says what the response lacks. */
      readonly missingReason?: string;
    }
  | ValueProblem;

/** The result of one poll of one node. */
export interface Poll {
  /** Null if the poll failed in a way that does not show whether the service is running. */
  readonly responds: boolean | null;
  /** By signal name. */
  readonly readings?: ReadonlyMap<string, Reading>;
  /** Applies to every signal without a reading. */
  readonly problem?: ValueProblem;
}

const MAX_QUOTED_CHARACTERS = 80;

export function silentPoll(reason: string): Poll {
  return { responds: false, problem: { reason } };
}

export function failedPoll(reason: string): Poll {
  return { responds: null, problem: { reason } };
}

export function invalidPoll(reason: string): Poll {
  return { responds: null, problem: invalid(reason) };
}

export function invalid(reason: string): ValueProblem {
  return { reason, isInvalid: true };
}

/** Quotes the start of a text from a node, on one line and without control characters. */
export function quote(text: string): string {
  const start = text.length > MAX_QUOTED_CHARACTERS ? `${text.slice(0, MAX_QUOTED_CHARACTERS)}...` : text;
  return JSON.stringify(start).replaceAll(/[\p{Cc}\p{Cf}]/gu, '?');
}
