import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import { useTempDirectory } from '../../scratch.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

describe('resource limits', function () {
  this.timeout(600_000);
  const directory = useTempDirectory();

  before(async function () {
    if ((await findKernel())?.warp === true) return;
    assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'there is no embedded kernel');
    this.skip();
  });

  const runWithLimit = (limit: string, ...argv: readonly string[]): ReturnType<typeof spawnSync> =>
    spawnSync('sh', ['-c', `${limit}; exec "$0" "$@"`, process.execPath, main, ...argv], {
      cwd: directory.path(),
      encoding: 'utf8',
    });

  const limits = [
    ['ulimit -v 2000000', /needs \d+ MB of address space, but ulimit -v allows only 1953 MB/],
    ['ulimit -f 1000000', /needs a 2048 MB file .* but ulimit -f allows only \d+ MB/],
    // With a lower limit, chaos cannot even load its modules.
    ['ulimit -n 140', /needs \d+ open files, but ulimit -Hn allows only 140/],
  ] as const;
  for (const [limit, pattern] of limits)
    it(`${limit} is reported before the run starts, and by doctor @extended`, () => {
      const scenario = join(root, 'scenarios/two-nodes.yml');
      const { status, stderr } = runWithLimit(limit, 'run', scenario, '--quiet', '--out', 'run');
      assert.equal(status, 69, String(stderr));
      assert.match(String(stderr), pattern);
      assert.match(String(stderr), /hint: ulimit/);
      assert.match(String(runWithLimit(limit, 'doctor', scenario).stdout), pattern);
    });

  it('reports out of memory when nodes write more than the guest has', () => {
    const lines = ['left', 'right'].map(
      (name) => `    ${name}: { exec: [dd if=/dev/zero of=/tmp/data bs=4M count=250] }`,
    );
    const lab = ['name: full', 'topology:', '  defaults: { kind: linux, image: linux }', '  nodes:'];
    const links = '  links: [{ endpoints: [left:eth1, right:eth1] }]';
    writeFileSync(join(directory.path(), 'lab.clab.yml'), [...lab, ...lines, links].join('\n'));
    writeFileSync(join(directory.path(), 'run.yml'), 'name: full\nlab: lab.clab.yml\n');
    const argv = ['run', 'run.yml', '--kernel', 'embedded', '--quiet', '--out', 'run'];
    const { status, stdout } = runWithLimit(':', ...argv);
    assert.equal(status, 2, String(stdout));
    const pattern = /[Oo]ut of memory: the lab needs more than the embedded kernel's 2048 MB/;
    assert.match(String(stdout), pattern);
    assert.match(readFileSync(join(directory.path(), 'run/report.json'), 'utf8'), pattern);
  });
});
