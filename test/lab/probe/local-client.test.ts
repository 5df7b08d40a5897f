import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport, type ChaosRunResult } from '../run/chaos-run.ts';

const scenario = fileURLToPath(new URL('stores/local-client.yml', import.meta.url));

describe('local and read-only ledger clients with the warp clock', function () {
  this.timeout(600_000);
  let run: ChaosRunResult;
  let requests;

  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
    requests = (run.logs[0] ?? '')
      .split('\n')
      .filter((line) => line.includes('"type":"store-request","ledger":"keys"'))
      .map((line) => JSON.parse(line));
  });

  it("keeps serving the client on the member's node while the link is cut", () => {
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.equal(getMeasure(report, 'local'), 0);
    const remoteMs = getMeasure(report, 'remote');
    assert.ok(remoteMs >= 2000 && remoteMs < 3000, String(remoteMs));
  });

  it('leaves stale reads unknown if a read-only client never got an answer', () => {
    assert.match(run.logs[0], /"ledger":"unanswered","client":"db".*"told":"acked","does":"read"/);
    assert.match(run.logs[0], /"signal":"keys\.stale","value":0/);
    assert.doesNotMatch(run.logs[0], /"signal":"unanswered\.(?:stale|linearizable)","value":(?!null)/);
  });

  it('sends only reads from a read-only client, to every register', () => {
    const readerRequests = requests.filter(({ client }) => client === 'reader');
    const operations = new Set(readerRequests.map(({ does, register }) => `${does} ${register}`));
    assert.deepEqual([...operations].sort(), ['read r0', 'read r1']);
  });

  it('logs the revision of the write with each read of its value', () => {
    const acked = requests.filter(({ told }) => told === 'acked');
    const writes = acked.filter(({ does }) => does === 'write');
    assert.ok(writes.length > 5);
    assert.ok(writes.every(({ revision }, i) => revision > (writes[i - 1]?.revision ?? 0)));
    const revisions = new Map([[null, 0], ...writes.map(({ value, revision }) => [value, revision])]);
    const reads = acked.filter(({ does, value }) => does === 'read' && revisions.has(value));
    assert.ok(reads.length > 20);
    for (const { value, revision } of reads) assert.equal(revision, revisions.get(value), value);
  });
});
