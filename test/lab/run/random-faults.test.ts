import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readStoredReport } from '../../../src/orchestration/runner/directory/run-summary.ts';
import { warmChaos } from './warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

// The seed alone decides when the bursts come. Seed 2 has none in this step, and seed 4 has one.
const SCENARIO = `name: bursts
lab: two-nodes.clab.yml
params: { mean: 3% }
probes: { ping: { icmp: { from: left, to: right, rate: 20/s } } }
ready: { that: [ping.ok], hold: 1s }
timeline:
  - { id: lossy, at: 1s, for: 5s, impair: { link: wire, loss: { burst: { mean: $mean, length: 1s } } } }
recovery: 2s
measure: { lost: { time: not ping.answered } }
expect: [{ that: lost < 1m }]
`;

describe('a batch in which a burst loss had no burst', () => {
  const { path } = useTempDirectory();

  function run(commandLine: string, expectedCode: number): string {
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path());
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout;
  }

  const write = (text: string) => writeFileSync(join(path(), 'bursts.yml'), text);

  beforeEach(() => {
    run('init', 0);
    write(SCENARIO);
  });

  it('passes if another seed had one, also in another shard', () => {
    assert.match(run('run bursts.yml --seeds 2,4 --shard 1/2 --out shards/1', 0), /SKIPPED {2}bursts /);
    run('run bursts.yml --seeds 2,4 --shard 2/2 --out shards/2', 0);
    assert.match(run('merge shards --out all --junit junit.xml', 0), /missed in 1 of 2 runs/);
    assert.doesNotMatch(readFileSync(join(path(), 'junit.xml'), 'utf8'), /<error|<failure/);
    const hasLoss = (seed) => readStoredReport(join(path(), `all/bursts-${seed}`)).measures[0].value > 0;
    assert.deepEqual([2, 4].map(hasLoss), [false, true]);
  });

  it('is inconclusive if no seed had one, until --last-failed has repeated all seeds with a burst', () => {
    write(SCENARIO.replace('3%', '0.001%'));
    assert.match(run('run bursts.yml --seeds 2,4', 2), /'lossy' hit no packet with 2 seeds/);
    write(SCENARIO);
    assert.match(run('run --last-failed', 0), /missed in 1 of 2 runs/);
    assert.doesNotMatch(run('run --last-failed', 0), /seed/);
  });

  it('passes if --last-failed repeats only the seed without a burst', () => {
    write(SCENARIO.replace('that: lost < 1m', 'eventually: not ping.answered, of: lossy.start, within: 5s'));
    run('run bursts.yml --seeds 2,4', 1);
    write(SCENARIO);
    assert.match(run('run --last-failed', 0), /a random fault hit no packet/);
  });
});
