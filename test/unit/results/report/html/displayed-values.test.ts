import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRunFile } from '../../../../../src/orchestration/runner/directory/run-directory.ts';
import { readEvents } from '../../../../../src/results/check/log/read-log.ts';
import { buildPageData } from '../../../../../src/results/report/html/build-page-data.ts';
import { classifyTimelineRows } from '../../../../../src/results/report/html/timeline-rows.ts';
import { createReportRenderers, evaluateLogs } from '../../../../../src/results/report/render-reports.ts';
import { listResultSentences } from '../../../../../src/results/report/run-headline.ts';
import { renderTerminalSummary } from '../../../../../src/results/report/terminal-summary.ts';
import { useTempDirectory } from '../../../../scratch.ts';
import { unpackFixture } from '../../../../unpack-fixture.ts';
import { always, makeRun } from '../../check/make-run.ts';

describe('the values that a report displays', () => {
  const { path } = useTempDirectory();

  it('has the limit of a total, and draws the lost writes instead of the total', () => {
    unpackFixture('test/golden/recorded/redis-sites/redis-two-masters-failed.tar.xz', path());
    const events = readEvents(readFileSync(join(path(), 'events.ndjson'), 'utf8')).records;
    const { reportSource, report } = evaluateLogs({ run: readRunFile(path()), events, digest: '' });
    const data = buildPageData(reportSource, report);
    // The check is `orders.lost-span <= $max-lag + 2s`, and max-lag is 3 s.
    assert.equal(data.checkSources[0].limit, '5000 ms');
    assert.doesNotMatch([...data.lanes, ...data.plots].map(({ name }) => name).join(), /orders\.(?:acked|lost)/u);
    assert.deepEqual(
      classifyTimelineRows(data).failedLanes.map(({ name }) => name),
      ['orders: users-a'],
    );
  });

  it('keeps the headline short if the failed check has a long condition', () => {
    const names = Array.from({ length: 12 }, (_, i) => `probe${i}.answered`);
    const signals = Object.fromEntries(names.map((name) => [name, [[-1, true], [5, false]]])); // prettier-ignore
    const { report } = evaluateLogs({ ...makeRun({ signals, checks: [always(names.join(' and '))] }), digest: '' });
    assert.equal(report.verdict.outcome, 'fail');
    assert.ok(listResultSentences(report)[0].length < 120);
    assert.match(report.checks[0].chain.events[0].text, /= false and 9 more$/u);
  });

  it('quotes the same masked log line of an unready lab in every output', () => {
    const { run, events } = makeRun({ ready: false, reason: 'never-ready', steps: {}, checks: [always('up')] });
    const daemonLines = () => [
      { t: -9, kind: 'daemon', node: 'a', text: 'a app: cannot reach postgres://app:S3cretPass9@db/app' },
      { t: -5, kind: 'daemon', node: 'a', text: 'a app: still running' },
    ];
    const evaluated = evaluateLogs({ run, events, digest: '', daemonLines });
    const files = Object.values(createReportRenderers(evaluated, undefined)).map((render) => render());
    for (const text of [
      ...files,
      renderTerminalSummary(evaluated.report, { color: false, reportPath: 'r/report.html' }),
    ]) {
      assert.match(text, /a app: cannot reach/u);
      assert.doesNotMatch(text, /S3cretPass9|still running/u);
    }
  });
});
