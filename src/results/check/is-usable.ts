import type { ClaimResult } from './result.ts';

/**
 * What a caller wants to learn from a run:
 * - failure: that a check failed. This counts even if the run ended early.
 * - pass: that a check passed, or the value of a measure. Other checks and the cleanup do not matter.
 * - repeat: the result that every run of the same plan, seed and build has with the warp clock.
 * - comparison: the result of the whole run, to compare it with other runs. It must be a usable failure or a usable pass.
 */
type RunAndPurpose =
  [claims: readonly ClaimResult[], purpose: ClaimPurpose] | [run: StoredResult, purpose: 'comparison'];

type ClaimPurpose = 'failure' | 'pass' | 'repeat';

/** The history stores no claims. It keeps these two facts, which follow from them. */
interface StoredResult {
  /** It is 'fail' only if the failure is usable. */
  readonly outcome: 'pass' | 'fail' | 'inconclusive' | 'not-clean' | 'unfinished';
  /** Whether the run was usable for the purpose 'pass'. */
  readonly isAsAsked: boolean;
}

const OBJECTS: Readonly<Record<ClaimPurpose, (claim: ClaimResult) => boolean>> = {
  failure: ({ outcome }) => outcome === 'invalid',
  pass: ({ about, outcome }) => about !== 'check' && about !== 'cleanup' && outcome !== 'pass',
  repeat: ({ about, outcome, cause }) =>
    about === 'end'
      ? outcome !== 'pass' && cause !== 'never-ready'
      : (about === 'host' || about === 'log') && outcome === 'invalid',
};

/** The only rule for whether a run counts. */
export function isUsable(...[run, purpose]: RunAndPurpose): boolean {
  if (purpose !== 'comparison') return !run.some(OBJECTS[purpose]);
  if (run.outcome === 'fail') return true;
  const haveChecksPassed = run.outcome === 'pass' || run.outcome === 'not-clean';
  return run.isAsAsked && haveChecksPassed;
}

/** Returns the reason why a run does not count, or undefined if it does. */
export function explainUnusable(claims: readonly ClaimResult[], purpose: ClaimPurpose): string | undefined {
  const objections = claims.filter(OBJECTS[purpose]);
  const main = objections.find(({ isDecisive }) => isDecisive === true) ?? objections[0];
  return main && (main.reason ?? main.definition);
}
