import type { ClaimResult } from './result.ts';

/**
 * What a caller wants to learn from a run:
 * - failure: that a check failed. This counts even if the run ended early.
 * - pass: that a check passed, or the value of a measure. Other checks and the cleanup do not matter.
 * - repeat: the result that every run of the same plan, seed and build has with the warp clock.
 */
export type Purpose = 'failure' | 'pass' | 'repeat';

const OBJECTS: Readonly<Record<Purpose, (claim: ClaimResult) => boolean>> = {
  failure: ({ outcome }) => outcome === 'invalid',
  pass: ({ about, outcome }) => about !== 'check' && about !== 'cleanup' && outcome !== 'pass',
  repeat: ({ about, outcome, cause }) =>
    about === 'end'
      ? outcome !== 'pass' && cause !== 'never-ready'
      : (about === 'host' || about === 'log') && outcome === 'invalid',
};

/** The only rule for whether a run counts. */
export function isUsable(claims: readonly ClaimResult[], purpose: Purpose): boolean {
  return !claims.some(OBJECTS[purpose]);
}

/** Returns the reason why a run does not count, or undefined if it does. */
export function explainUnusable(claims: readonly ClaimResult[], purpose: Purpose): string | undefined {
  const objections = claims.filter(OBJECTS[purpose]);
  const main = objections.find(({ isDecisive }) => isDecisive === true) ?? objections[0];
  return main && (main.reason ?? main.definition);
}
