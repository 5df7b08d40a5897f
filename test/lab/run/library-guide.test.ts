import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chaos } from '../../cli/chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const page = readFileSync(join(root, 'docs/guides/library.md'), 'utf8');

describe('the tests of docs/guides/library.md', function () {
  this.timeout(600_000);
  const project = useTempDirectory();

  beforeEach(() => {
    for (const name of ['node_modules', 'node_modules/.bin', 'tests']) mkdirSync(join(project.path(), name));
    symlinkSync(root, join(project.path(), 'node_modules/chaos-orchestrator'));
    symlinkSync(join(root, 'node_modules/mocha'), join(project.path(), 'node_modules/mocha'));
    symlinkSync('../mocha/bin/mocha.js', join(project.path(), 'node_modules/.bin/mocha'));
    // This is how `npm init` writes it, without "type": "module".
    writeFileSync(join(project.path(), 'package.json'), '{}');
    assert.equal(chaos(['init', 'scenarios'], project.path()).code, 0);
  });

  /** Saves the sample of a section under the name in its first line, and runs the command that the page shows. */
  const runExample = (section: string, ...options: readonly string[]) => {
    const text = page.split(`\n## ${section}\n`)[1] ?? '';
    const [, code, file, command] = /```js\n(\/\/ (\S+)\n[^]*?)```\n\n```sh\n(.*)\n```/.exec(text);
    writeFileSync(join(project.path(), file), code);
    const [program, ...argv] = [...command.split(' '), ...options];
    const env = { ...process.env, PATH: `${dirname(process.execPath)}:${process.env['PATH']}` };
    return spawnSync(program, argv, { cwd: project.path(), env, encoding: 'utf8' });
  };

  it('run in mocha, and print nothing', () => {
    const { status, stdout, stderr } = runExample('mocha', '--reporter', 'json');
    assert.equal(stderr, '');
    const { passes, failures } = JSON.parse(stdout);
    assert.deepEqual([status, passes.length, failures], [0, 1, []]);
  });

  it('pass in node:test as shown @extended', () => {
    const { status, stdout } = runExample('node:test');
    assert.equal(status, 0, stdout);
    assert.match(stdout, /pass 1$/m);
  });

  it('fail in node:test with the documented output', () => {
    const file = join(project.path(), 'scenarios/two-nodes.yml');
    const strict = readFileSync(file, 'utf8').replace('of: cut.end', 'of: cut.start');
    writeFileSync(file, strict);
    const { status, stdout } = runExample('node:test');
    assert.equal(status, 1, stdout);
    // Ignore the numbers, which depend on the build.
    const normalize = (text: string) => text.replaceAll(/\d[\d.-]*/g, '#').replaceAll(/^ +/gm, '');
    const documented = /^```\n(FAIL[^]*?)```/m.exec(page)?.[1] ?? 'nothing';
    assert(normalize(stdout).includes(normalize(documented)), stdout);
  });
});
