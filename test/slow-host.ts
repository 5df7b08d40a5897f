/**
 * Some real-time tests accept "inconclusive" when the host was too slow, because requiring a pass would make them
 * depend on the speed of the machine. A bug that made every run late would then go unnoticed, so these runs are
 * counted: at least half of them must pass.
 */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The environment variable that passes the path of the tally file to mocha's worker processes. */
const TALLY_FILE_VARIABLE = 'CHAOS_TESTS_TALLY';

type TallyOutcome = 'pass' | 'slow';

interface TallyResult {
  readonly summary?: string;
  /** Set when the suite must fail. */
  readonly problem?: string;
}

/** Starts counting for this process and the processes that it starts. */
export function openTally(): { close(): TallyResult } {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-tally-'));
  const file = join(directory, 'outcomes');
  writeFileSync(file, '');
  process.env[TALLY_FILE_VARIABLE] = file;
  return {
    close() {
      const outcomes = readFileSync(file, 'utf8').split('\n').slice(0, -1);
      rmSync(directory, { recursive: true });
      if (outcomes.length === 0) return {};
      const passed = outcomes.filter((outcome) => outcome === 'pass').length;
      const summary = `Real-time runs that tolerate a slow host: ${passed} passed, ${outcomes.length - passed} inconclusive.`;
      if (2 * passed >= outcomes.length) return { summary };
      const problem =
        'Failed: most real-time runs were inconclusive. Either this machine is overloaded, or chaos has become too slow.';
      return { summary, problem };
    },
  };
}

/** Counts a run whose test accepts both outcomes. */
export function countRun(outcome: TallyOutcome): void {
  const file = process.env[TALLY_FILE_VARIABLE];
  if (file === undefined) throw new Error('No tally is open. Run this test with mocha or an npm script.');
  appendFileSync(file, `${outcome}\n`);
}

let mochaTally: ReturnType<typeof openTally> | undefined;

/** Plain `mocha` loads these two fixtures through .mocharc.cjs. scripts/test.mjs opens a separate tally. */
export function mochaGlobalSetup(): void {
  mochaTally = openTally();
}

export function mochaGlobalTeardown(): void {
  const { summary, problem } = mochaTally?.close() ?? {};
  if (summary !== undefined) console.error(summary);
  if (problem !== undefined) throw new Error(problem);
}
