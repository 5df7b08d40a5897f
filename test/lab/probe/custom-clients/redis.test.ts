import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { extractLedgerLogs } from '../../../../src/plugins/ledger/ledger-log.ts';
import { computeLedgerStats } from '../../../../src/plugins/ledger/ledger-stats.ts';
import { chaosRun, getMeasure, onlyReport, SEED } from '../../run/chaos-run.ts';

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const seeds = Array.from({ length: Number(process.env['CHAOS_TEST_SEEDS'] ?? 1) }, (_, i) => Number(SEED) + i);

describe('custom Redis clients next to the built-in client', function () {
  this.timeout(600_000);

  it('runs the client program from the documentation', () => {
    const page = readFileSync(path('../../../../docs/reference/ledger.md'), 'utf8');
    assert.ok(page.includes(readFileSync(path('redis-client.py'), 'utf8')));
  });

  for (const seed of seeds) {
    it(`finds the same losses in a failover, with seed ${seed}`, async () => {
      const run = await chaosRun(path('redis.yml'), '--kernel', 'embedded', '--seed', String(seed));
      const report = onlyReport(run);
      assert.equal(report.verdict.outcome, 'pass', run.output);
      const events = run.logs[0]!.trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const stats = new Map(
        extractLedgerLogs(events).map((log) => [log.ledger, computeLedgerStats(log, { fromNs: 0, toNs: Infinity })]),
      );
      const builtIn = stats.get('built-in')!;
      const counts = [...stats].map(([name, { lost }]) => `${name} ${lost?.count}`);
      if (seeds.length > 1) console.log(`      seed ${seed}: lost records: ${counts.sort().join(', ')}`);
      // The link is cut for the last 1.8 s before the promotion, and each client appends two records per second.
      assert.ok(builtIn.lost!.count >= 3, counts.join());
      for (const name of ['program', 'commands']) {
        const { lost, outcomes } = stats.get(name)!;
        assert.equal(getMeasure(report, name), lost!.count);
        // The clients do not write at the same instants, so each end of the period can differ by one record.
        assert.ok(Math.abs(lost!.count - builtIn.lost!.count) <= 2, counts.join());
        assert.ok(Math.abs(lost!.fromNs - builtIn.lost!.fromNs) < 0.6e9, name);
        assert.ok(Math.abs(lost!.toNs - builtIn.lost!.toNs) < 0.6e9, name);
        assert.deepEqual(
          lost!.acknowledgedBy.map(({ member }) => member),
          ['old'],
        );
        assert.ok(
          outcomes.some((outcome) => outcome.member === 'new' && outcome.class === 'acked'),
          name,
        );
      }
    });
  }
});
