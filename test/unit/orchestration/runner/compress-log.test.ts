import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { findFirstDifference } from '../../../../src/orchestration/runner/replay/compare-logs.ts';
import { compressEvents } from '../../../../src/orchestration/runner/directory/compress-log.ts';
import { evaluateRunDirectory } from '../../../../src/orchestration/runner/evaluate-run-directory.ts';
import { readEventsFile } from '../../../../src/orchestration/runner/directory/read-log-file.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const line = (t, extraFields = {}) =>
  `${JSON.stringify({ t, type: 'notice', message: `ü€😀${String((t * 7919) % 104729)}`.repeat(8), ...extraFields })}\n`;
const lines = (count) => Array.from({ length: count }, (_, t) => line(t)).join('');
const sha256 = (text) => createHash('sha256').update(text).digest('hex');

describe('a compressed log @slow', () => {
  const directory = useTempDirectory();
  const tempPath = (name) => join(directory.path(), name);

  it('replaces the plain log and has the same content', async () => {
    const text = lines(12_000);
    writeFileSync(tempPath('events.ndjson'), text);
    await compressEvents(directory.path());
    assert.deepEqual(readdirSync(directory.path()), ['events.ndjson.gz']);
    assert.equal(statSync(tempPath('events.ndjson.gz')).mode & 0o777, 0o600);
    assert.equal(gunzipSync(readFileSync(tempPath('events.ndjson.gz'))).toString(), text);
    // The log can still be read by its old name.
    for (const name of ['events.ndjson.gz', 'events.ndjson']) {
      const { records, cut, digest, damage } = readEventsFile(tempPath(name));
      assert.equal(records.length, 12_000);
      assert.deepEqual({ cut, damage }, { cut: false, damage: undefined });
      assert.equal(digest, sha256(text));
    }
  });

  it('is not created for a small or missing log', async () => {
    await compressEvents(directory.path());
    writeFileSync(tempPath('events.ndjson'), lines(10));
    await compressEvents(directory.path());
    assert.deepEqual(readdirSync(directory.path()), ['events.ndjson']);
  });

  it('is ignored while the plain log exists', () => {
    writeFileSync(tempPath('events.ndjson'), lines(3));
    writeFileSync(tempPath('events.ndjson.gz'), gzipSync(lines(2)).subarray(0, 30));
    assert.equal(readEventsFile(tempPath('events.ndjson')).records.length, 3);
  });

  it('can be a multi-member file from gzip(1)', () => {
    writeFileSync(tempPath('events.ndjson'), lines(2000));
    assert.equal(spawnSync('gzip', [tempPath('events.ndjson')]).status, 0);
    appendFileSync(tempPath('events.ndjson.gz'), gzipSync(line(2000)));
    const { records, digest } = readEventsFile(tempPath('events.ndjson.gz'));
    assert.equal(records.length, 2001);
    assert.equal(digest, sha256(lines(2001)));
  });

  it('is read in chunks by a worker thread if it is large', () => {
    // Random data compresses poorly, and needs more chunks than the buffer can hold.
    const text = Array.from({ length: 8000 }, (_, t) => line(t, { padding: randomBytes(600).toString('hex') })).join(
      '',
    );
    writeFileSync(tempPath('events.ndjson.gz'), gzipSync(text));
    assert.ok(statSync(tempPath('events.ndjson.gz')).size > 4 * 2 ** 20);
    const { records, digest, damage } = readEventsFile(tempPath('events.ndjson.gz'));
    assert.equal(records.length, 8000);
    assert.deepEqual({ digest, damage }, { digest: sha256(text), damage: undefined });
  });

  it('returns the readable records and reports damage if it is truncated', () => {
    const compressed = gzipSync(lines(12_000));
    writeFileSync(tempPath('events.ndjson.gz'), compressed.subarray(0, compressed.length / 2));
    const { records, cut, damage } = readEventsFile(tempPath('events.ndjson.gz'));
    assert.ok(records.length > 5000 && records.length < 7000, String(records.length));
    assert.equal(cut, true);
    assert.match(damage, /events\.ndjson\.gz is damaged: unexpected end of file$/);
  });

  it('reports damage if it was modified, regardless of the resulting text', () => {
    const compressed = gzipSync(lines(5000));
    for (const fraction of [0.1, 0.9]) {
      const changed = Buffer.from(compressed);
      const index = Math.floor(compressed.length * fraction);
      changed[index] = (changed[index] ?? 0) ^ 0x10;
      writeFileSync(tempPath('events.ndjson.gz'), changed);
      const { damage } = readEventsFile(tempPath('events.ndjson.gz'));
      assert.match(damage, /events\.ndjson\.gz is damaged: /);
    }
  });

  it('is rejected like a plain log if it has an invalid line', () => {
    writeFileSync(tempPath('events.ndjson.gz'), gzipSync(`${lines(3)}not JSON\n${lines(3)}`));
    assert.throws(
      () => readEventsFile(tempPath('events.ndjson.gz')),
      (error) => error instanceof ChaosError && /events.ndjson.gz is damaged at line 4/.test(error.message),
    );
  });

  it('is rejected if it would exhaust the memory', () => {
    // The file contains 300 MB of zeros, in several gzip members.
    const part = gzipSync(Buffer.alloc(30e6));
    writeFileSync(tempPath('events.ndjson.gz'), Buffer.concat(Array.from({ length: 10 }, () => part)));
    const { damage } = readEventsFile(tempPath('events.ndjson.gz'));
    assert.match(damage, /is damaged: it would expand to more than 200 times its compressed size$/);
  });

  it('is compared line by line with a plain one', async () => {
    const [compressedRun, plainRun] = [tempPath('compressed'), tempPath('plain')];
    for (const path of [compressedRun, plainRun]) spawnSync('mkdir', [path]);
    writeFileSync(join(compressedRun, 'events.ndjson.gz'), gzipSync(lines(3000)));
    writeFileSync(join(plainRun, 'events.ndjson'), lines(3000));
    assert.equal(await findFirstDifference(compressedRun, plainRun), undefined);
    appendFileSync(join(plainRun, 'events.ndjson'), 'more');
    const difference = await findFirstDifference(compressedRun, plainRun);
    assert.deepEqual(difference, { line: 3001, stored: undefined, replayed: 'more' });
    truncateSync(join(compressedRun, 'events.ndjson.gz'), 5000);
    await assert.rejects(findFirstDifference(compressedRun, plainRun), /events.ndjson.gz is damaged: /);
  });

  describe('in a run directory', () => {
    const { run, events, host } = flakyWanRun(1);
    beforeEach(() => {
      writeFileSync(tempPath('run.json'), JSON.stringify(run));
      writeFileSync(tempPath('host.ndjson'), host);
      writeFileSync(tempPath('events.ndjson'), events);
    });

    it('gives the same report as the plain log', async () => {
      const { report } = evaluateRunDirectory(directory.path());
      await compressEvents(directory.path());
      assert(!existsSync(tempPath('events.ndjson')));
      assert.deepEqual(evaluateRunDirectory(directory.path()).report, report);
    });

    it('makes the run inconclusive if it is damaged', () => {
      const compressed = gzipSync(events);
      rmSync(tempPath('events.ndjson'));
      const changed = Buffer.from(compressed);
      // Corrupt the gzip checksum. The text is complete, but it cannot be trusted.
      changed[compressed.length - 6] = (changed[compressed.length - 6] ?? 0) ^ 1;
      for (const bytes of [compressed.subarray(0, 3000), compressed.subarray(0, -3), changed]) {
        writeFileSync(tempPath('events.ndjson.gz'), bytes);
        const { report } = evaluateRunDirectory(directory.path());
        assert.equal(report.verdict.outcome, 'inconclusive');
        assert.match(report.verdict.reason, /events\.ndjson\.gz is damaged: /);
      }
    });
  });
});
