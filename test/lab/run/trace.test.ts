import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readTraceCsv } from '../../../src/plugins/fault/impair/trace-csv.ts';
import type { RunEvent } from '../../../src/model/events/events.ts';
import { chaosRun, onlyReport } from './chaos-run.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '../../..');
const { rows } = readTraceCsv(readFileSync(join(root, 'scenarios/traces/lte-drive.csv'), 'utf8'));
const START_S = 2;
const ROWS = 90;

type BoundaryEvent = Extract<RunEvent, { type: 'edge' }>;
type ProbeEvent = Extract<RunEvent, { type: 'probe' }>;
type VerificationEvent = Extract<RunEvent, { type: 'dose' }>;

describe('a trace fault on a link', function () {
  this.timeout(600_000);
  let events: readonly RunEvent[] = [];
  let outcome = '';

  before(async () => {
    const run = await chaosRun(...['scenarios/lte-drive.yml', '--kernel', 'embedded', '--clock', 'warp']);
    outcome = onlyReport(run).verdict.outcome;
    const lines = (run.logs[0] ?? '').trimEnd().split('\n');
    events = lines.map((line) => JSON.parse(line) as RunEvent);
  });

  const rowBoundaries = (): readonly BoundaryEvent[] =>
    events.filter((e): e is BoundaryEvent & { t: number } => e.type === 'edge' && e.edge === 'row');

  it('applies each row at its time, and then repeats the trace', () => {
    assert.equal(outcome, 'pass');
    assert.deepEqual(
      rowBoundaries().map(({ scheduled, row, fault }) => [scheduled, row, fault]),
      Array.from({ length: ROWS }, (_, k) => [(START_S + k) * 1e9, (k % rows.length) + 1, 0]),
    );
  });

  it('changes the link within a millisecond of the scheduled time, and never early', () => {
    for (const { scheduled, from, to } of rowBoundaries()) {
      assert.ok(from >= scheduled && to - scheduled < 1e6, `${String(to - scheduled)} ns late`);
    }
  });

  /**
   * Returns the configured value for packets that are sent evenly during the second from `sinceS`, which spans two
   * rows.
   */
  function configured(sinceS: number, column: 'delayNs' | 'jitterNs'): number {
    const first = Math.floor(sinceS) - START_S;
    const valueInRow = (k: number): number => rows[k % rows.length]?.[column] ?? 0;
    const nextRowShare = sinceS - Math.floor(sinceS);
    return valueInRow(first) * (1 - nextRowShare) + valueInRow(first + 1) * nextRowShare;
  }

  it('delays the packets of each second as its rows specify', () => {
    const seconds = events.filter(
      (e): e is ProbeEvent & { t: number } =>
        e.type === 'probe' && e.since >= START_S * 1e9 && e.since < (START_S + ROWS - 2) * 1e9,
    );
    assert.ok(seconds.length >= ROWS - 2);
    for (const { since, delayMeanNs, received } of seconds) {
      const jitterNs = configured(since / 1e9, 'jitterNs');
      const errorNs = (delayMeanNs ?? NaN) - configured(since / 1e9, 'delayNs');
      // Jitter is uniform, so one packet has a standard deviation of jitter / sqrt(3). Frames stay in order and wait
      // for earlier ones, which raises the mean, but by no more than the jitter.
      const spread = 5 * (jitterNs / Math.sqrt(3 * received)) + 1e6;
      assert.ok(errorNs > -spread && errorNs < jitterNs, `${String(since)}: ${String(errorNs)}`);
    }
  });

  it('drops frames at the loss rate that its rows specify', () => {
    const verifications = events.filter((e): e is VerificationEvent & { t: number } => e.type === 'dose');
    const loss = verifications.find(({ quantity, seen }) => quantity === 'loss' && seen > 10_000);
    assert.ok(loss !== undefined && loss.asked !== null && loss.measured !== null);
    const configured = rows.map((row) => row.lossRatio ?? 0);
    const perRow = Array.from({ length: ROWS }, (_, k) => configured[k % rows.length] ?? 0);
    const mean = perRow.reduce((sum, ratio) => sum + ratio, 0) / ROWS;
    assert.ok(Math.abs(loss.asked - mean) < 0.01 * mean, `${String(loss.asked)} of ${String(mean)}`);
    const allowed = 5 * Math.sqrt((mean * (1 - mean)) / loss.seen);
    assert.ok(Math.abs(loss.measured - loss.asked) < allowed, String(loss.measured));
  });
});
