import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { readHistory } from '../../../src/orchestration/runner/history/read-history.ts';
import { runInProcess } from '../../cli/chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { SEED } from './chaos-run.ts';

const scenario = fileURLToPath(new URL('scenarios/why.yml', import.meta.url));

function firstCheck(directory) {
  return JSON.parse(readFileSync(join(directory, 'report.json'), 'utf8')).checks[0];
}

describe('two masters after a command, a delay and a black hole', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();

  it('are explained by a chain of events, and chaos why identifies the black hole as the cause', async () => {
    const run = join(path(), 'run');
    const result = await runInProcess(['run', scenario, '--seed', SEED, '--out', run], path());
    assert.equal(result.code, 1, result.stderr);
    assert.match(
      result.stdout,
      /VRRP advertisements from 10\.0\.0\.1 .* lost on to-r1 .*\n.*r2 became master.*\n.*violation begins/,
    );

    const { code, stdout, stderr } = await runInProcess(['why', run, 'one master', '--json'], path());
    assert.equal(code, 0, stdout + stderr);
    const { answer, causes, repeat, trials } = JSON.parse(stdout);
    assert.deepEqual([answer, causes, repeat.sameBytes], ['needed', ['trouble#1'], true]);

    // Trials keep the original window. With its trigger, the step would last a minute if no second master appears.
    const { window } = firstCheck(run);
    for (const { directory } of trials.flatMap(({ samples }) => samples)) {
      for (const [boundary, ms] of Object.entries(firstCheck(directory).window)) {
        assert.ok(Math.abs(ms - window[boundary]) < 50, `${directory}: ${boundary} ${ms}`);
      }
    }
    assert.equal(readHistory(path()).length, 1);
    assert.deepEqual(globSync('**/junit.xml', { cwd: path(), dot: true }), ['run/junit.xml']);
  });
});
