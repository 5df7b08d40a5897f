import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import yaml from 'js-yaml';
import { globSync } from 'tinyglobby';
import { selectTests, getSuite } from '../../../scripts/test-suites.mjs';
import { timeoutFor } from '../../../scripts/test-timeouts.cjs';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const read = (path) => readFileSync(join(root, path), 'utf8');
const everyTest = globSync('test/**/*.test.*', { cwd: root }).sort();
const { scripts } = JSON.parse(read('package.json'));

/** Returns the test files that a shell line runs through an npm script. */
function testsRunBy(line) {
  const [, script, rest = ''] =
    /\bnpm (?:run )?(?:--silent )?(test[:\w]*)(?: --silent)?(?: -- (.*))?$/u.exec(line) ?? [];
  if (script === undefined) return [];
  const [, scope] = /scripts\/test\.mjs (\S+)$/u.exec(scripts[script]) ?? [];
  const words = rest.split(' ').filter((word) => word !== '');
  const names = words.filter((word) => word !== '--except');
  if (words[0] === '--except') return selectTests([scope], names);
  return selectTests(words.length > 0 ? words : [scope]);
}

describe('test suites', () => {
  it('put a lab test that is not declared into the warp suite, unless its folder is listed', () => {
    assert.equal(getSuite('test/lab/fault/new.test.ts'), 'warp');
    assert.equal(getSuite('test/lab/cli/new.test.ts'), 'real-time');
    assert.equal(getSuite('test/lab/findings/new.test.ts'), 'extended');
  });

  it('reject a test outside the known layers', () => {
    const all = [...everyTest, 'test/other/new.test.ts'];
    assert.throws(() => selectTests(['all'], [], all), /new\.test\.ts is in no suite/u);
  });

  it('reject a listed file that no longer exists', () => {
    const all = everyTest.filter((file) => file !== 'test/lab/run/resync.test.ts');
    assert.throws(() => selectTests(['fast'], [], all), /missing files: .*resync/u);
  });

  it('reject an unknown name and an empty selection', () => {
    assert.throws(() => selectTests(['wrap']), /"wrap" is not a test file or a suite/u);
    assert.throws(() => selectTests(['all'], ['wrap']), /"wrap" is not/u);
    assert.throws(() => selectTests(['quick'], ['default']), /No test file is selected/u);
  });

  it('give fast tests a shorter timeout than lab tests', () => {
    const [fast, lab] = [selectTests(['fast']), selectTests(['lab'])];
    assert.ok(timeoutFor(fast) < timeoutFor(lab));
    assert.equal(timeoutFor([...fast, ...lab]), timeoutFor(lab));
    assert.equal(timeoutFor(['--grep', 'unit']), timeoutFor(lab));
  });
});

describe('npm test', () => {
  it('runs the fast tests and the lab test that requires every kind of fault', () => {
    const files = testsRunBy('npm test');
    assert.ok(files.includes('test/lab/fault/measured-effects.test.ts'));
    assert.deepEqual(new Set(files.map(getSuite)), new Set(['fast', 'quick']));
  });
});

describe('continuous integration', () => {
  const { jobs } = yaml.load(read('.github/workflows/ci.yml'));

  it('runs every test in npm run test:all', () => {
    assert.deepEqual(testsRunBy('npm run test:all').sort(), everyTest);
  });

  it('runs every test exactly once in .ci/run, except the extended suite', () => {
    const lines = read('.ci/run').match(/^ *part npm .*$/gmu);
    assert.deepEqual([...lines.flatMap(testsRunBy), ...selectTests(['extended'])].sort(), everyTest);
  });

  it('runs everything in the soak that .ci/run leaves out', () => {
    const [setting, suites, ...repetitions] = scripts['test:soak'].split(' && ');
    const listFilesWith = (pattern) => everyTest.filter((file) => pattern.test(read(file)));
    assert.equal(setting, 'export CHAOS_TEST_SOAK=1');
    const files = testsRunBy(suites);
    for (const file of [...selectTests(['extended']), ...listFilesWith(/\/soak\.ts';$/mu)]) {
      assert.ok(files.includes(file), file);
    }
    const kills = repetitions.find((command) => command.includes('CHAOS_TEST_INSTANTS='));
    for (const file of listFilesWith(/env\W+CHAOS_TEST_INSTANTS/u)) assert.ok(kills.includes(file), file);
  });

  it('runs every test in the GitHub workflow', () => {
    const lines = Object.values(jobs).flatMap(({ steps, strategy }) =>
      (strategy?.matrix.suite ?? ['']).flatMap((suite) =>
        steps.map(({ run = '' }) => run.replace('${{ matrix.suite }}', suite)),
      ),
    );
    assert.deepEqual([...new Set(lines.flatMap(testsRunBy))].sort(), everyTest);
  });

  it('runs the checks and fast tests on each major Node version that package.json names', () => {
    const { engines } = JSON.parse(read('package.json'));
    const majors = engines.node.match(/\d+(?=\.\d+\.\d+)/gu).map(Number);
    for (const job of [jobs.check, jobs.fast]) assert.deepEqual(job.strategy.matrix.node, majors);
  });
});
