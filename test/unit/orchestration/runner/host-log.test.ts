import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getHostFileState } from '../../../../src/results/check/log/log-state.ts';
import { readHostEvents } from '../../../../src/results/check/log/read-log.ts';
import { HostLog } from '../../../../src/orchestration/runner/directory/host-log.ts';

describe('HostLog', () => {
  let directory;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'host-log-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('is sealed by its last record, and removes its reserve file', () => {
    const log = new HostLog(directory, () => 5);
    log.add({ type: 'started', argv: ['chaos'], pid: 1 });
    log.add({ type: 'interrupt', signal: 'SIGINT', second: false });
    log.end('abc');
    const text = readFileSync(join(directory, 'host.ndjson'), 'utf8');
    assert.equal(text, log.readText());
    assert.deepEqual(readdirSync(directory), ['host.ndjson']);
    const getState = (changed) => getHostFileState({ records: ['seal'] }, changed, readHostEvents(changed));
    assert.equal(getState(text), 'whole');
    assert.equal(getState(text.split('\n').slice(1).join('\n')), 'changed');
    assert.equal(getState(text.replace('SIGINT', 'SIGTERM')), 'changed');
    assert.equal(getState(text.slice(0, 40)), 'cut');
  });
});
