import assert from 'node:assert/strict';
import { packPageData, unpackPageData } from '../../../../../src/results/report/html/packed-data.ts';
import { buildPageData } from '../../../../../src/results/report/html/build-page-data.ts';
import { evaluateLogs } from '../../../../../src/results/report/render-reports.ts';
import { readEvents } from '../../../../../src/results/check/log/read-log.ts';
import { flakyWanRun } from '../../../../golden/flaky-wan-run.ts';

const { run, events, host } = flakyWanRun(1);
const evaluated = evaluateLogs({ run, events: readEvents(events).records, digest: '', host });
const data = buildPageData(evaluated.reportSource, evaluated.report);

describe('packed page data', () => {
  it('survives a round trip through JSON', () => {
    assert.ok(data.log.length > 50 && data.lanes.length > 2 && data.plots.length > 1);
    const json = JSON.stringify(packPageData(data));
    assert.deepEqual(unpackPageData(JSON.parse(json)), JSON.parse(JSON.stringify(data)));
  });

  it('stores repeated values once', () => {
    const line = { t: 1, kind: 'frame', text: 'STP root 8000.aac1ab0a35c2 cost 0' } as const;
    const log = Array.from({ length: 1000 }, (_, i) => ({ ...line, t: 2000 * i }));
    const json = JSON.stringify(packPageData({ ...data, log }).log);
    assert.equal(json.split(line.text).length, 2);
    assert.ok(json.length < 11_000, String(json.length));
  });
});
