import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../scratch.ts';
import { PLANTED, writeBothLabs, writeChain, writePair } from './planted-mistakes.ts';
import { assertScenariosDiffer, listCases, runReview } from './run-review.ts';

const SEEDS = Number(process.env.CHAOS_TEST_SEEDS ?? 1);
const FIRST_SEED = Number(process.env.CHAOS_TEST_SEED ?? 1);

describe('chaos review of planted mistakes', function () {
  this.timeout(1_500_000);
  const { path } = useTempDirectory();

  /**
   * Each difference costs at least nine runs, so each mistake gets one kind of failure, and the tests cover the kinds
   * together. A second moment would only repeat the failures that do not differ.
   */
  function review(name: keyof typeof PLANTED, ...options: readonly string[]) {
    writeBothLabs(path(), name);
    const report = runReview(path(), ['old new --moments 1', ...options].join(' '), 1);
    assert.notEqual(report.differences.length, 0, report.headline);
    assertScenariosDiffer(path(), report.differences[0]);
    return report;
  }

  it('reports the link that an OSPF cost has made the best one, and the link that it has relieved', () => {
    const report = review('ospfCost', '--kind black-hole --rate 10/s --hold 10s --recovery 15s --jobs 2');
    assert.deepEqual(
      ['worse', 'better'].map((change) => listCases(report, change)),
      [['black-hole r1:eth2~r2:eth2'], ['black-hole r1:eth1~r2:eth1']],
    );
    // Only r1 has the new cost.
    const sentences = report.differences.flatMap(({ effects }) => effects.map(({ sentence }) => sentence));
    assert.deepEqual(
      sentences.filter((sentence) => !sentence.includes('from r1 to r2')),
      [],
    );
  });

  it('reports a missing BGP neighbor, and the failures that no longer have a backup path', () => {
    // The review derives the durations. A shorter recovery would end before the sessions are up again.
    const report = review('bgpNeighbor', '--kind carrier-loss --rate 5/s');
    assert.deepEqual(listCases(report, 'worse'), ['carrier-loss r1~r2', 'no failure']);
    assert.equal(report.differences.length, 2);
    assert.equal(report.headline, 'Found 2 regressions.');
    assert.match(report.differences[0].effects[0].sentence, /the BGP session between r2 and r3 is now down/);
  });

  it('reports that a keepalived priority has swapped the roles of the routers', () => {
    const report = review('vrrpPriority', '--kind node-stop --rate 5/s --hold 10s --recovery 10s');
    assert.deepEqual(
      ['worse', 'changed', 'better'].map((change) => listCases(report, change)),
      [['node-stop r2'], ['no failure'], ['node-stop r1']],
    );
    assert.match(
      readFileSync(join(path(), 'out/review.md'), 'utf8'),
      /Without any failure, address 10\.0\.0\.254 is now on r2/,
    );
  });

  it('reports the two masters that a firewall rule against VRRP causes', () => {
    const { differences } = review('firewallRule', '--kind carrier-loss --rate 5/s --hold 10s --recovery 10s');
    assert.equal(
      differences[0].effects[0].sentence,
      'Without any failure, address 10.0.0.254 is now on several nodes.',
    );
    const sentences = differences.flatMap(({ effects }) => effects.map(({ sentence }) => sentence));
    assert.deepEqual(
      sentences.filter((sentence) => !sentence.includes('10.0.0.254')),
      [],
    );
  });

  /** By default, an idle server wakes up ten times a second. */
  const redis = (env: object, ...settings: readonly string[]) => ({
    image: 'chaos/redis',
    env: { ...env, REDIS_SETTINGS: ['hz 2', ...settings].join('; ') },
  });
  const reviewRedis = (options: string) =>
    runReview(path(), `old.clab.yml new.clab.yml --rate 2/s --moments 1 ${options}`, 1);

  it('reports that no replica replaces a Redis primary that is cut off', () => {
    // A sentinel wakes up more than ten times a second, so the lab has only one.
    const sentinel = {
      SENTINEL_WATCHES: '10.1.0.1',
      SENTINEL_QUORUM: 1,
      SENTINEL_SETTINGS: 'down-after-milliseconds 3000',
    };
    for (const [side, settings] of Object.entries({ old: [], new: ['replica-priority 0'] })) {
      const replica = (env: object) => redis({ ...env, REDIS_FOLLOWS: '10.1.0.1' }, ...settings);
      writeChain(join(path(), `${side}.clab.yml`), { a: redis({}), b: replica(sentinel), c: replica({}) });
    }
    const report = reviewRedis('--kind black-hole --hold 15s');
    assert.deepEqual(listCases(report, 'worse'), ['black-hole a~b']);
    assert.match(report.differences[0].effects[0].sentence, /the database is now unreachable from [bc] until the link/);
    assertScenariosDiffer(path(), report.differences[0]);
  });

  it('reports a Redis replica that follows a wrong address', () => {
    for (const [side, primary] of Object.entries({ old: '10.1.0.1', new: '10.1.0.9' }))
      writePair(join(path(), `${side}.clab.yml`), { a: redis({}), b: redis({ REDIS_FOLLOWS: primary }) });
    const report = reviewRedis('--kind carrier-loss --hold 10s --recovery 10s');
    assert.ok(
      report.differences[0].effects.some(({ sentence }) => sentence.endsWith('a database replica is now out of sync.')),
    );
    assertScenariosDiffer(path(), report.differences[0]);
  });

  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    it(`finds no difference between a lab and itself with the seeds ${seed} and ${100 + seed}${seed === FIRST_SEED ? '' : ' @soak'}`, () => {
      PLANTED.bgpNeighbor(join(path(), 'lab'));
      // The outage of a silent failure depends most on the seed. The soak tries the other kinds too.
      const options = `--rate 10/s ${seed === FIRST_SEED ? '--moments 1 --kind black-hole' : '--moments 2'}`;
      assert.deepEqual(
        runReview(path(), `lab lab ${options} --seed ${seed} --new-seed ${100 + seed}`, 0).differences,
        [],
      );
    });
  }
});
