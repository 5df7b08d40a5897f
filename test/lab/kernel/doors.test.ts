import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Whoever wrote the lab is root in its nodes: of this machine that gives nothing. */
describe('a node in the embedded kernel', function () {
  this.timeout(600_000);
  let out = '';
  let answers: Readonly<Record<string, unknown>> = {};

  before(() => {
    out = mkdtempSync(join(tmpdir(), 'doors-'));
    const argv = ['run', 'test/lab/kernel/doors/run.yml', '--kernel', 'embedded', '--out', out];
    const run = spawnSync(process.execPath, ['dist/cli/main.js', ...argv], {
      cwd: root,
      encoding: 'utf8',
    });
    assert.equal(run.status, 0, run.stdout + run.stderr);
    const [line = ''] =
      /^\{.*\}$/m.exec(readFileSync(join(out, 'logs/inside/exec.log'), 'utf8')) ?? [];
    answers = JSON.parse(line) as typeof answers;
  });
  after(() => {
    rmSync(out, { recursive: true, force: true });
  });

  function answersOf(pattern: RegExp): readonly unknown[] {
    const found = Object.entries(answers).filter(([name]) => pattern.test(name));
    assert.notEqual(found.length, 0);
    return [...new Set(found.map(([, answer]) => answer))];
  }

  it('cannot mount host directories', () => {
    assert.deepEqual(answersOf(/^hostfs/), ['ENODEV']);
  });

  it('cannot open host files as disks, or the memory device', () => {
    assert.deepEqual(answersOf(/^disk/), ['ENXIO']);
    assert.deepEqual(answersOf(/^memory/), ['ENXIO']);
  });

  it("cannot write to the engine's console", () => {
    assert.deepEqual(answersOf(/^(console|system console)/), ['EIO']);
    assert.deepEqual(answersOf(/^terminal/), ['ENXIO']);
  });

  it('cannot make the kernel load modules or start programs', () => {
    assert.deepEqual(answersOf(/^module/), ['EPERM']);
    assert.ok(!existsSync(join(out, 'from-a-node')));
  });

  it("cannot see the engine's processes, mounts, files or variables", () => {
    assert.deepEqual(answers['processes'], ['init', 'python3']);
    assert.ok(!(answers['mounted'] as readonly string[]).includes('hostfs'));
    assert.deepEqual(answers['open'], [0, 1, 2]);
    assert.deepEqual(
      (answers['variables'] as readonly string[]).filter((name) => name.startsWith('CHAOS')),
      [],
    );
  });

  it('can configure its network like a container on a Debian kernel', () => {
    const said = readFileSync(join(out, 'logs/other/exec.log'), 'utf8');
    assert.equal(said.match(/^done: /gm)?.length, 18, said);
    assert.doesNotMatch(said, /^refused: /m);
  });
});
