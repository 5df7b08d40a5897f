import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readEventsFile } from '../../../../src/orchestration/runner/directory/read-log-file.ts';

describe('readEventsFile', () => {
  it('returns every record and the checksum, regardless of chunk boundaries @slow', () => {
    const directory = mkdtempSync(join(tmpdir(), 'log-'));
    const path = join(directory, 'events.ndjson');
    // The log spans three chunks, with multi-byte characters at their boundaries.
    const line = (t) => `${JSON.stringify({ t, type: 'notice', message: 'ü€😀'.repeat(20) })}\n`;
    const text = Array.from({ length: 90_000 }, (_, t) => line(t)).join('');
    try {
      writeFileSync(path, `${text}{"t":1,"ty`);
      const { records, cut, digest } = readEventsFile(path);
      assert.equal(records.length, 90_000);
      assert.equal(cut, true);
      assert.ok(records.every(({ t, message }, i) => t === i && message === 'ü€😀'.repeat(20)));
      const expectedChecksum = createHash('sha256').update(`${text}{"t":1,"ty`).digest('hex');
      assert.equal(digest, expectedChecksum);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
