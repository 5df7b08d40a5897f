import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readStoredReport } from '../../../src/orchestration/runner/directory/run-summary.ts';
import { warmChaos } from './warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

const SCENARIO = `name: cut
lab: two-nodes.clab.yml
params: { length: 2s, loss: 50% }
probes:
  ping: { icmp: { from: left, to: right } }
ready: { that: [ping.ok], hold: 1s }
timeline:
  - { id: first, at: 2s, for: 6s, flap: { on: 1s, off: 3s }, black-hole: { link: wire } }
  - { id: second, when: { that: ping.ok, after: first.end + 3s }, for: $length, black-hole: { link: wire } }
recovery: 1s
expect:
  - { name: recovers, back: ping.ok, of: last-fault.end, within: 2s }
  - { name: stays up, always: ping.ok, during: after the last fault + 20s }
  - { name: up between faults, always: ping.ok, during: while no fault is active }
  - { name: heavy loss, reached: ping.loss > $loss, during: last-fault }
`;

describe('reached, and windows that do not name a step', () => {
  const { path } = useTempDirectory();
  const read = (name: string): string => readFileSync(join(path(), name), 'utf8');

  function run(commandLine: string, expectedCode: number): string {
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path());
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout;
  }

  beforeEach(() => {
    run('init', 0);
    writeFileSync(join(path(), 'cut.yml'), SCENARIO);
  });

  it('extends a run with triggers until the windows have been observed', () => {
    const output = run('run cut.yml --clock warp --out run', 0);
    assert.match(output, /Reached in this run at .*: "heavy loss"/);
    assert.match(read('run/summary.md'), /Reached in this run/);
    const { checks, faults, run: { durationMs } } = readStoredReport(join(path(), 'run')); // prettier-ignore
    assert.ok(durationMs >= (faults.at(-1)?.endMs ?? NaN) + 29_999);
    assert.equal(checks.find(({ name }) => name === 'up between faults')?.periods?.length, 4);
  });

  it('fails the merge, but not the shards, if no run reaches the state', () => {
    for (const shard of [1, 2]) {
      const command = `run cut.yml --clock warp --set loss=100% --seeds 1..2 --shard ${shard}/2 --out shards/${shard}`;
      assert.match(run(command, 0), /SKIPPED {2}cut {2}"heavy loss"/);
    }
    const output = run('merge shards --junit junit.xml --summary summary.md', 1);
    assert.match(output, /FAIL {2}cut {2}"heavy loss": .* in 0 of 2 runs/);
    assert.match(output, /Both runs passed, but 1 'reached' check failed\./);
    assert.match(read('junit.xml'), /name="heavy loss"[^>]*>\s*<failure /);
    assert.match(read('summary.md'), /^## ❌ 2 runs: 2 passed; 1 'reached' check failed/);
  });
});
