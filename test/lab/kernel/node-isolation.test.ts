import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** The author of a lab is root in its nodes. That must not give any access to this machine. */
describe('a node in the embedded kernel', function () {
  this.timeout(600_000);
  let out = '';
  let results: Readonly<Record<string, unknown>> = {};

  before(() => {
    out = mkdtempSync(join(tmpdir(), 'doors-'));
    const argv = ['run', 'test/lab/kernel/doors/run.yml', '--kernel', 'embedded', '--out', out];
    const run = spawnSync(process.execPath, ['dist/cli/main.js', ...argv], {
      cwd: root,
      encoding: 'utf8',
    });
    assert.equal(run.status, 0, run.stdout + run.stderr);
    const [line = ''] = /^\{.*\}$/m.exec(readFileSync(join(out, 'logs/inside/exec.log'), 'utf8')) ?? [];
    results = JSON.parse(line) as typeof results;
  });
  after(() => {
    rmSync(out, { recursive: true, force: true });
  });

  function resultsMatching(pattern: RegExp): readonly unknown[] {
    const found = Object.entries(results).filter(([name]) => pattern.test(name));
    assert.notEqual(found.length, 0);
    return [...new Set(found.map(([, result]) => result))];
  }

  it('cannot mount host directories', () => {
    assert.deepEqual(resultsMatching(/^hostfs/), ['ENODEV']);
  });

  it('cannot open host files as disks, or the memory device', () => {
    assert.deepEqual(resultsMatching(/^disk/), ['ENXIO']);
    assert.deepEqual(resultsMatching(/^memory/), ['ENXIO']);
  });

  it("cannot write to the engine's console", () => {
    assert.deepEqual(resultsMatching(/^(console|system console)/), ['EIO']);
    assert.deepEqual(resultsMatching(/^terminal/), ['ENXIO']);
  });

  it('cannot make the kernel load modules or start programs', () => {
    assert.deepEqual(resultsMatching(/^module/), ['EPERM']);
    assert.ok(!existsSync(join(out, 'from-a-node')));
  });

  it("cannot see the engine's processes, mounts, files or variables", () => {
    assert.deepEqual(results['processes'], ['init', 'python3']);
    assert.ok(!(results['mounted'] as readonly string[]).includes('hostfs'));
    assert.deepEqual(results['open'], [0, 1, 2]);
    assert.deepEqual(
      (results['variables'] as readonly string[]).filter((name) => name.startsWith('CHAOS')),
      [],
    );
  });

  it('can configure its network like a container on a Debian kernel', () => {
    const output = readFileSync(join(out, 'logs/other/exec.log'), 'utf8');
    assert.equal(output.match(/^done: /gm)?.length, 18, output);
    assert.doesNotMatch(output, /^refused: /m);
  });
});
