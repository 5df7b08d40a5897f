import assert from 'node:assert/strict';

/**
 * A run in the embedded kernel and in real time did all that is up to chaos and the lab: every check held, every fault was
 * delivered, nothing is left. That kernel stands still as a whole while it waits for the host's disk, a second at times; then
 * the right verdict is that the host spoiled the run, and to ask for a pass would assert wall time.
 */
export function assertHeld({ verdict, dose, host, clean }, { code, output }): void {
  const wasLate =
    host.problems.length === 1 &&
    /^the host spoiled it: (.* late\b|the engine stood still)/u.test(verdict.reason);
  // an edge that is late makes its step shorter or longer
  const problems = dose.problems.filter(
    (text) => !(wasLate && text.includes(' was in force for ')),
  );
  assert.deepEqual([verdict.checks, problems, clean.outcome], ['pass', [], 'clean'], output);
  assert.notEqual(dose.outcome, 'unknown', output);
  assert.deepEqual([verdict.outcome, code], wasLate ? ['inconclusive', 2] : ['pass', 0], output);
  if (wasLate) console.error(verdict.reason);
}
