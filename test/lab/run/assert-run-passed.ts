import assert from 'node:assert/strict';
import { countRun } from '../../slow-host.ts';

/** Returns whether a slow host was the only reason for an inconclusive run. */
function wasHostSlow({ verdict, host }): boolean {
  return (
    host.problems.length === 1 &&
    /^the host was too slow: (.* late\b|the engine stalled)/u.test(verdict.reason)
  );
}

/**
 * Asserts everything about a real-time run that depends on chaos and the lab: all checks passed, all faults had their
 * effect, and the cleanup succeeded. The whole embedded kernel stops while it waits for the host's disk, sometimes for
 * a second, and the correct result is then "inconclusive". The suite fails if every such run ends that way
 * (test/slow-host.ts).
 */
export function assertRunPassed(report, { code, output }): void {
  const { verdict, dose, clean } = report;
  const wasLate = wasHostSlow(report);
  // A late start or end makes a step shorter or longer.
  const problems = dose.problems.filter((text) => !(wasLate && text.includes(' was active for ')));
  assert.deepEqual([verdict.checks, problems, clean.outcome], ['pass', [], 'clean'], output);
  assert.notEqual(dose.outcome, 'unknown', output);
  assert.deepEqual([verdict.outcome, code], wasLate ? ['inconclusive', 2] : ['pass', 0], output);
  if (wasLate) console.error(verdict.reason);
  countRun(wasLate ? 'slow' : 'pass');
}
