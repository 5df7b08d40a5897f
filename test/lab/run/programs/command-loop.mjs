// Runs one command of the built CLI for each line on descriptor 3, and answers with a byte on descriptor 4: the exit code.
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { dispatch } from '../../../../dist/cli/dispatch.js';
import { createProcessIo } from '../../../../dist/cli/io.js';

for await (const line of createInterface(new Socket({ fd: 3, writable: false }))) {
  const { argv, cwd, timeoutMs } = JSON.parse(line);
  using _limit = setTimeout(() => process.kill(process.pid, 'SIGTERM'), timeoutMs);
  process.chdir(cwd);
  const code = await dispatch(argv, createProcessIo());
  process.chdir('/');
  writeSync(4, Uint8Array.of(code));
}
process.exit(0);
