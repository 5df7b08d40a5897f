import assert from 'node:assert/strict';
import { countRun } from '../../slow-host.ts';

/** Returns whether a slow host was the only reason for an inconclusive run. */
function wasHostSlow({ verdict, host }): boolean {
  return host.problems.length === 1 && /^the host was too slow: (.* late\b|the engine stalled)/u.test(verdict.reason);
}

/**
 * Asserts that a run passed: all checks passed, all faults had their effect (`dose` in the report), and the
 * cleanup succeeded.
 * In real time, an inconclusive result is also accepted if its only cause is a slow host. The embedded kernel can freeze
 * for a second while it waits for the host's disk. The suite fails if most such runs are inconclusive (test/slow-host.ts).
 */
export function assertRunPassed(report, { code, output }): void {
  const { verdict, dose, clean } = report;
  const isRealTime = report.run.clock === 'real';
  const wasLate = isRealTime && wasHostSlow(report);
  // A late start or end makes a step shorter or longer.
  const problems = dose.problems.filter((text) => !(wasLate && text.includes(' was active for ')));
  assert.deepEqual([verdict.checks, problems, clean.outcome], ['pass', [], 'clean'], output);
  assert.notEqual(dose.outcome, 'unknown', output);
  assert.deepEqual([verdict.outcome, code], wasLate ? ['inconclusive', 2] : ['pass', 0], output);
  if (wasLate) console.error(verdict.reason);
  if (isRealTime) countRun(wasLate ? 'slow' : 'pass');
}
