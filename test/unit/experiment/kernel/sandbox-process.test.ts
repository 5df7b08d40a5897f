import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { onEachLine, SandboxProcess } from '../../../../src/experiment/kernel/sandbox-process.ts';

function shell(script: string): SandboxProcess {
  const child = spawn('sh', ['-c', script], { stdio: ['pipe', 'pipe', 'pipe'] });
  const streams = { messages: child.stdout, input: child.stdin, diagnostics: [child.stderr] };
  return new SandboxProcess(child.pid ?? 0, child, streams);
}

describe('onEachLine', () => {
  it('joins chunks, strips CR, and keeps an unfinished last line', async () => {
    const stream = new PassThrough();
    const lines: string[] = [];
    onEachLine(stream, (line) => lines.push(line));
    for (const chunk of ['{"a"', ':1}\r\n{"b":', '2}\n\r', '\nlast']) stream.write(chunk);
    stream.end();
    await new Promise((resolve) => stream.once('close', resolve));
    assert.deepEqual(lines, ['{"a":1}', '{"b":2}', '', 'last']);
  });
});

describe('SandboxProcess', () => {
  it('separates messages from other output, and buffers messages for the first listener', async () => {
    const sandbox = shell(`echo '{"n":1}'; echo words; echo oops >&2; echo '{"n":2}'; exit 3`);
    const exit = await sandbox.exited;
    const lines: string[] = [];
    sandbox.onLine((line) => lines.push(line));
    assert.deepEqual(lines, ['{"n":1}', '{"n":2}']);
    assert.deepEqual(sandbox.getRecentOutput().trim().split('\n').sort(), ['oops', 'words']);
    assert.deepEqual(exit, { code: 3, signal: null, stall: null });
  });

  it("delivers queued lines after the engine's first message", async () => {
    const sandbox = shell('echo "{hello}"; while read line; do echo "{$line}"; done; echo "{end}"');
    const lines: string[] = [];
    const resumed = new Promise<void>((resolve) => {
      sandbox.onLine((line) => {
        lines.push(line);
        if (line === '{resume}') resolve();
      });
    });
    sandbox.send('interrupt');
    sandbox.send('resume');
    await resumed;
    sandbox.kill();
    assert.deepEqual(await sandbox.exited, { code: null, signal: 'SIGKILL', stall: null });
    assert.deepEqual(lines, ['{hello}', '{interrupt}', '{resume}']);
    sandbox.send('interrupt'); // Sending after the exit must not throw.
  });

  it('reports a signal that an intermediate shell turned into an exit code', async () => {
    const exit = await shell('sh -c "kill -SEGV $$"; exit $?').exited;
    assert.deepEqual(exit, { code: null, signal: 'SIGSEGV', stall: null });
  });

  it('keeps only the end of long output', async () => {
    const sandbox = shell('yes 0123456789 | head -n 20000 >&2; echo the end >&2');
    await sandbox.exited;
    assert.ok(sandbox.getRecentOutput().length <= 64 * 1024);
    assert.ok(sandbox.getRecentOutput().endsWith('the end\n'));
  });
});
