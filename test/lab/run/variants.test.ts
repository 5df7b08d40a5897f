import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readStoredReport } from '../../../src/orchestration/runner/directory/run-summary.ts';
import { warmChaos } from './warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

const SCENARIO = `name: cut
lab: two-nodes.clab.yml
needs: { images: [linux] }
params: { length: 2s }
variants:
  long: {}
  short: { params: { length: 1s } }
probes:
  ping: { icmp: { from: left, to: right } }
ready: { that: [ping.ok], hold: 1s }
recovery: { until: ready, at-most: 2m }
timeline:
  - { id: first, at: 1s, for: $length, black-hole: { link: wire } }
  - { id: second, after: first + 1s, for: 3s, only: short, black-hole: { link: wire } }
measure:
  outage: { time: not ping.answered, during: first }
compare:
  baseline: long
  expect:
    - { measure: outage, is: lower, tolerance: 500ms }
    - { measure: outage, is: same, tolerance: 10% }
sweep: { seeds: 1..4 }
`;

describe('variants and their comparison', () => {
  const { path } = useTempDirectory();
  const read = (name: string): string => readFileSync(join(path(), name), 'utf8');

  function run(commandLine: string, expectedCode: number): string {
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path());
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout;
  }

  it('compares the variants in the merge, but not in the shards or with a run missing', () => {
    run('init', 0);
    writeFileSync(join(path(), 'cut.yml'), SCENARIO);
    for (const shard of [1, 2]) {
      assert.match(run(`run cut.yml --clock warp --shard ${shard}/2 --out shards/${shard}`, 0), /SKIPPED {2}cut /);
    }
    const output = run('merge shards --out all --junit junit.xml --summary summary.md', 1);
    assert.match(output, /PASS {2}cut {2}"outage is lower than the baseline with variant=short/);
    assert.match(output, /All 8 runs passed, but 1 comparison failed\./);
    assert.match(read('junit.xml'), /name="outage is the same as [^>]*>\s*<failure /);
    assert.match(read('summary.md'), /^## ❌ 8 runs: 8 passed; 1 comparison failed/);
    const [{ differences }] = JSON.parse(read('all/compare-cut.json')).comparisons;
    assert.ok(Math.abs(differences[0].difference + 1) < 0.1);
    assert.deepEqual(readStoredReport(join(path(), 'all/cut-variant=short-1')).run.variant, ['variant=short']);

    rmSync(join(path(), 'shards/1/cut-variant=short-1'), { recursive: true });
    assert.match(run('merge shards --out partial', 64), /INCONCLUSIVE {2}cut {2}"outage is lower .* in 1 of 8 runs/);
  });
});
