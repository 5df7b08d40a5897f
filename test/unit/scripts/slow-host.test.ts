import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { selectTests } from '../../../scripts/test-suites.mjs';
import { assertRunPassed } from '../../lab/run/assert-run-passed.ts';
import { useTempDirectory } from '../../scratch.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Returns the arguments of `assertRunPassed` for a run whose claims have these problems. */
function makeResult(causes, clock = 'real') {
  const isPass = causes.length === 0;
  const report = {
    run: { clock },
    verdict: { outcome: isPass ? 'pass' : 'inconclusive', reason: '' },
    claims: ['shown', ...causes].map((cause) => ({ cause })),
    host: { problems: causes.filter((cause) => cause === 'slow-host') },
    dose: { problems: causes.filter((cause) => cause.startsWith('wrong-')) },
  };
  return [report, { code: isPass ? 0 : 2, output: '' }];
}

/** Returns a test file that passes one report to `assertRunPassed`. */
function testFile(kind) {
  const [outcome, clock] = kind.split(' ');
  const result = makeResult(outcome === 'slow' ? ['slow-host', 'wrong-duration'] : [], clock);
  return `import { assertRunPassed } from './run/assert-run-passed.ts';
    it('passes', () => assertRunPassed(...${JSON.stringify(result)}));`;
}

describe('tests that tolerate a slow host @slow', () => {
  const project = useTempDirectory();

  /** Runs one test file per outcome, in a copy of the test scripts. */
  function run(program, ...outcomes) {
    const projectPath = (path) => join(project.path(), path);
    for (const { file } of selectTests('lab')) {
      mkdirSync(dirname(projectPath(file)), { recursive: true });
      writeFileSync(projectPath(file), '');
    }
    const copied = ['package.json', '.mocharc.cjs', 'test/slow-host.ts', 'test/lab/run/assert-run-passed.ts'];
    for (const path of [...copied, 'test/lab/run/warm-chaos.ts', 'test/cli/chaos.ts', 'scripts']) {
      cpSync(join(root, path), projectPath(path), { recursive: true });
    }
    for (const path of ['node_modules', 'src', 'dist']) symlinkSync(join(root, path), projectPath(path));
    const files = outcomes.map((outcome, index) => {
      writeFileSync(projectPath(`test/lab/${index}.test.ts`), testFile(outcome));
      return `test/lab/${index}.test.ts`;
    });
    const { status, stdout, stderr } = spawnSync(process.execPath, [...program, ...files], {
      cwd: project.path(),
      env: { PATH: process.env['PATH'] },
      encoding: 'utf8',
    });
    return { status, output: stdout + stderr };
  }

  const runner = ['scripts/test.mjs', 'all'];

  it('fail the suite when most real-time runs are inconclusive, however many runs pass with the warp clock', () => {
    const { status, output } = run(runner, 'slow', 'slow', 'pass', 'pass warp');
    assert.match(output, /4 passing[^]*1 passed, 2 inconclusive[^]*most real-time runs were inconclusive/u);
    assert.equal(status, 1);
  });

  it('pass the suite when half of the runs pass', () => {
    const { status, output } = run(runner, 'slow', 'pass');
    assert.match(output, /1 passed, 1 inconclusive/u);
    // The first file of a worker always takes some CPU time.
    assert.match(output, /^Running 2 test files\.\n\[1\/2\] +(?!0\.0 )[\d.]+ s CPU /u);
    assert.equal(status, 0, output);
  });

  it('accept no other cause of an inconclusive run', () => {
    const hidesWrongEffect = makeResult(['slow-host', 'wrong-duration']);
    hidesWrongEffect[0].dose.problems.push('the loss was 0 %');
    const others = ['samples', 'violated', 'wrong-effect', 'no-effect', 'no-evidence', 'left-behind'];
    for (const result of [
      hidesWrongEffect,
      makeResult(['slow-host'], 'warp'),
      makeResult(['wrong-duration']),
      makeResult(['out-of-memory']),
      ...others.map((cause) => makeResult(['slow-host', cause])),
    ]) {
      assert.throws(() => assertRunPassed(...result), assert.AssertionError, JSON.stringify(result));
    }
  });

  it('fail plain mocha too', () => {
    const { status, output } = run(['node_modules/mocha/bin/mocha.js'], 'slow');
    assert.match(output, /1 passing[^]*most real-time runs were inconclusive/u);
    assert.equal(status, 1);
  });
});
