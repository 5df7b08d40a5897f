import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, onlyReport } from '../../run/chaos-run.ts';

describe('checks of signals that could pass without evidence', () => {
  let run;

  before(async () => {
    run = await chaosRun(fileURLToPath(new URL('can-fail.yml', import.meta.url)), '--kernel', 'embedded');
  });

  it('pass only if their subject existed and was observed', () => {
    const checks = onlyReport(run).checks.filter(({ name }) => name.includes(' - '));
    assert.equal(checks.length, 14, run.output);
    assert.deepEqual(
      checks.filter(({ name, outcome }) => !name.startsWith(outcome)).map(({ name, outcome }) => [name, outcome]),
      [],
      run.output,
    );
  });

  it('say what never existed', () => {
    assert.match(run.output, /r1 never had a BFD session/);
    assert.match(run.output, /no node ever had the address 10\.9\.9\.9/);
    assert.match(run.output, /no program was seen writing to the output of 'cmd'/);
    assert.match(run.output, /'cmd' writes its output to \S*\/run\/server\.log/);
  });
});
