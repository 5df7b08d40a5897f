import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openOutputPipe } from '../../../../src/lab/drivers/netns/daemon-output.ts';
import { getBackgroundOutput } from '../../../../src/base/linux/process/background-output.ts';

describe('the output pipe of a daemon', () => {
  it('appends to the log, and keeps the last output for a crash report', () => {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-output-pipe-'));
    const logPath = join(directory, 'cmd.log');
    const output = openOutputPipe(logPath);
    try {
      for (const line of ['starting\n', 'panic\n']) {
        writeSync(output.fd, line);
        output.flush?.();
      }
      assert.equal(readFileSync(logPath, 'utf8'), 'starting\npanic\n');
      assert.equal(getBackgroundOutput(readlinkSync(`/proc/self/fd/${output.fd}`)), 'starting\npanic\n');
    } finally {
      closeSync(output.fd);
      rmSync(directory, { recursive: true });
    }
  });
});
