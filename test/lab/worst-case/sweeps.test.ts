import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';
import { CASES, SWEEPS_FILE, writeScenario } from './cases.ts';

describe('the search for the worst moment, compared with a stored sweep', () => {
  const { path } = useTempDirectory();
  const sweeps = JSON.parse(readFileSync(SWEEPS_FILE, 'utf8'));

  for (const each of CASES) {
    it(`finds the longest outage of ${each.name}`, async () => {
      assert.ok(sweeps[each.name].length >= 100);
      const run = await chaosRun(writeScenario(path(), each), '--worst-case', '--seed', '1');
      const report = onlyReport(run);
      const [foundMs, sweptMs] = [1000 * getMeasure(report, 'outage'), Math.max(...sweeps[each.name])];
      const advice = 'If the simulation has changed, sweep again with npm run bench -- worst-case';
      assert.ok(sweptMs <= 1.01 * foundMs + each.intervalMs, `the sweep found ${sweptMs} ms. ${advice}\n${run.output}`);
      assert.match(run.output, /^Worst case$/mu);
      // Only a timer without traffic needs a bisection.
      if (each.name !== 'silent-timer') assert.ok(report.worstCase.runCount < 10, run.output);
    });
  }
});
