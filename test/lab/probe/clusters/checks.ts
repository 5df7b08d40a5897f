import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport, type ChaosRunResult } from '../../run/chaos-run.ts';

export function runScenario(name: string, ...args: readonly string[]): Promise<ChaosRunResult> {
  return chaosRun(fileURLToPath(new URL(`${name}.yml`, import.meta.url)), '--kernel', 'embedded', ...args);
}

function readEvents(run: ChaosRunResult, type: string, ledger: string) {
  return run.logs[0]
    .split('\n')
    .filter((line) => line.includes(`"type":"${type}","ledger":"${ledger}"`))
    .map((line) => JSON.parse(line));
}

/** Each of the two clients may have a request in flight when the partition begins. */
function assertLost(lost: number, expected: number): void {
  assert.ok(Math.abs(lost - expected) <= 2, `${lost} records were lost, expected ${expected}`);
}

export function defineRedisClusterTests(seed: string): void {
  let run: ChaosRunResult;
  const acked = (ledger: string) => readEvents(run, 'store-request', ledger).filter(({ told }) => told === 'acked');
  const readMembers = (ledger: string) => readEvents(run, 'store-content', ledger).map(({ member }) => member);

  before(async () => {
    run = await runScenario('redis-cluster', '--seed', seed);
  });

  it('loses the writes that a master acknowledged while it was cut off', () => {
    const whileCutOff = acked('split').filter(({ member, t }) => member === 'm1' && t > 4e9);
    assert.ok(whileCutOff.length > 2);
    assertLost(getMeasure(onlyReport(run), 'split-lost'), whileCutOff.length);
    assert.deepEqual(readMembers('split'), ['m1', 'r1']);
  });

  it('follows ASK and MOVED during a slot migration, and loses nothing', () => {
    const outcomes = (fromS: number, toS: number) =>
      new Set(
        readEvents(run, 'store-request', 'moved')
          .filter(({ since }) => since >= fromS * 1e9 && since < toS * 1e9)
          .map(({ member, told }) => `${member} ${told}`),
      );
    assert.deepEqual(outcomes(-1, 0.9), new Set(['m2 acked']));
    assert.deepEqual(outcomes(1.3, 3.9), new Set(['m3 acked']));
    assert.equal(getMeasure(onlyReport(run), 'moved-lost'), 0);
    assert.deepEqual(readMembers('moved'), ['m3']);
    assert.match(run.logs[0], /"signal":"moved\.linearizable","value":true/);
  });

  it('loses nothing in a shard that the fault did not touch', () => {
    assert.equal(getMeasure(onlyReport(run), 'calm-lost'), 0);
  });

  it('counts CLUSTERDOWN as not applied', () => {
    const rejected = readEvents(run, 'store-request', 'split').filter(({ problem }) => problem === 'CLUSTERDOWN');
    assert.deepEqual(new Set(rejected.map(({ told }) => told)), new Set(['failed']));
  });

  it('lets a read-only client read old values from a replica', () => {
    assert.ok(getMeasure(onlyReport(run), 'stale') > 0);
  });

  it('is inconclusive if the slot is still moving, or if its owner is not a member', () => {
    assert.equal(run.code, 2, run.output);
    assert.doesNotMatch(run.logs[0], /"signal":"(?:stuck|foreign)\.lost","value":\d/);
    const report = JSON.stringify(onlyReport(run));
    assert.match(report, /records of stuck could not be read .* is still being migrated/);
    assert.match(report, /records of foreign could not be read .* is not in 'members'/);
  });
}

export function defineMariadbReplicationTests(seed: string): void {
  let run: ChaosRunResult;
  let requests;

  before(async () => {
    run = await runScenario('mariadb-replication', '--seed', seed);
    requests = readEvents(run, 'store-request', 'orders');
  });

  it('writes to the replica only after its promotion', () => {
    const early = requests.filter(({ member, t }) => member === 'db-b' && t < 3e9);
    assert.ok(early.some(({ problem }) => problem === 'read-only'));
    assert.ok(early.every(({ told }) => told === 'failed'));
  });

  it('leaves a primary that becomes read-only while the connection is open', () => {
    const late = requests.filter(({ client, since }) => client === 'near' && since > 6.5e9);
    const outcomes = new Set(late.map(({ member, told, problem = '' }) => `${member} ${told} ${problem}`.trim()));
    assert.deepEqual([...outcomes], ['db-a acked', 'db-a failed read-only', 'db-b acked']);
  });

  it('loses the writes that were acknowledged after the partition began', () => {
    const afterCut = requests.filter(({ told, t }) => told === 'acked' && t > 1e9);
    assert.ok(afterCut.some(({ member }) => member === 'db-a'));
    assertLost(getMeasure(onlyReport(run), 'lost'), afterCut.length);
  });
}
