import assert from 'node:assert/strict';
import type { LedgerRequestEvent } from '../../../src/plugins/ledger/ledger-log.ts';
import { RunEvents } from './run-events.ts';

const NS_PER_S = 1e9;

/** Tests faults on services that fork children, sync to disk and keep connections open. */
describe('faults on PostgreSQL, Redis and etcd', function () {
  this.timeout(600_000);
  let run: RunEvents;
  before(() => {
    run = new RunEvents('databases.yml');
  });

  /** Returns the requests to all databases that started between two times, in seconds. */
  const requestsBetween = (fromS: number, toS: number): readonly LedgerRequestEvent[] => {
    const matching = run.events.filter(
      (event): event is LedgerRequestEvent =>
        event.type === 'store-request' && event.since >= fromS * NS_PER_S && event.since < toS * NS_PER_S,
    );
    assert.deepEqual([...new Set(matching.map(({ ledger }) => ledger))].sort(), ['items', 'keys', 'rows']);
    return matching;
  };

  it('undoes all faults, and all clients are served again', () => {
    run.assertCompleted();
    assert.equal(run.exitCode, 0, run.output);
    assert.deepEqual(run.ineffectiveSteps(), []);
  });

  it('pause leaves requests unanswered', () => {
    for (const { told, ledger } of requestsBetween(1, 1.9)) assert.equal(told, 'unknown', ledger);
  });

  it('disk-slow delays writes', () => {
    for (const { t, since, ledger } of requestsBetween(6, 7.5)) assert.ok(t - since >= 0.2 * NS_PER_S, ledger);
  });

  it('clock-skew shifts the time by an hour', () => {
    const trueS = Number(run.actionOutput('true-time'));
    const [redisS] = run.actionOutput('redis-time').split('\n').map(Number);
    for (const reportedS of [Number(run.actionOutput('pg-time')), redisS ?? NaN]) {
      assert.ok(Math.abs(reportedS - trueS - 3600) <= 1, `${reportedS} at ${trueS}`);
    }
  });

  it('kill and node-stop make requests fail or time out', () => {
    for (const { told, ledger } of requestsBetween(20.5, 21.8)) assert.equal(told, 'failed', ledger);
    // A request to a powered-off node may succeed when the node returns at 31 s.
    for (const { told, t, ledger } of requestsBetween(29.5, 30.8)) {
      assert.ok(told !== 'acked' || t >= 31 * NS_PER_S, ledger);
    }
  });

  it('disk-full prevents new tables and snapshots', () => {
    assert.match(run.actionOutput('pg-full'), /No space left on device/);
    assert.match(run.actionOutput('redis-full'), /^ERR/);
  });
});
