import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';

/** Runs a review into `out`, and returns its result. */
export function runReview(directory: string, args: string, expectedCode: number) {
  const { code, stdout, stderr } = warmChaos(`review ${args} --out out`.split(' '), directory, {
    timeoutMs: 1_500_000,
  });
  assert.equal(code, expectedCode, stdout + stderr);
  return JSON.parse(readFileSync(join(directory, 'out/chaos-review.json'), 'utf8'));
}

/** Returns the cases that differ, by their change. */
export function listCases({ differences }, change: string): string[] {
  return differences
    .filter((each) => each.change === change)
    .map((each) => each.case)
    .sort();
}

export function assertScenariosDiffer(directory: string, { scenarioFiles, change }): void {
  const codes = ['old', 'new'].map(
    (side) => warmChaos(['run', `out/${scenarioFiles[side]}`, '--quiet'], directory).code,
  );
  assert.deepEqual(codes, change === 'better' ? [1, 0] : [0, 1], scenarioFiles.new);
}
