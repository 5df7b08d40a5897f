import assert from 'node:assert/strict';
import { countRun } from '../../slow-host.ts';

/** Whether the only thing that made a run inconclusive was a slow host. */
function wasHostSlow({ verdict, host }): boolean {
  return (
    host.problems.length === 1 &&
    /^the host was too slow: (.* late\b|the engine stalled)/u.test(verdict.reason)
  );
}

/**
 * Asserts that a real-time run did everything that depends on chaos and the lab: every check held, every fault was delivered,
 * and nothing is left. The embedded kernel stops as a whole while it waits for the host's disk, sometimes for a second. The
 * right verdict is then "inconclusive". The suite fails if every such run ends that way (test/slow-host.ts).
 */
export function assertRunPassed(report, { code, output }): void {
  const { verdict, dose, clean } = report;
  const wasLate = wasHostSlow(report);
  // A late edge makes its step shorter or longer.
  const problems = dose.problems.filter((text) => !(wasLate && text.includes(' was active for ')));
  assert.deepEqual([verdict.checks, problems, clean.outcome], ['pass', [], 'clean'], output);
  assert.notEqual(dose.outcome, 'unknown', output);
  assert.deepEqual([verdict.outcome, code], wasLate ? ['inconclusive', 2] : ['pass', 0], output);
  if (wasLate) console.error(verdict.reason);
  countRun(wasLate ? 'slow' : 'pass');
}
