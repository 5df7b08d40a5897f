import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { spawnInCurrentNamespaces } from '../../../../src/base/linux/process/spawn.ts';
import type { StartedLab } from '../../../../src/lab/drivers/lab.ts';
import { serveLab } from '../../../../src/experiment/engine/lab-server.ts';
import type { LabReply } from '../../../../src/model/events/lab-control.ts';

/** A fake lab in which every operation on r1 fails. Commands for r2 run on this machine. */
const lab = {
  topology: { nodes: [{ name: 'r1' }, { name: 'r2' }] },
  node: (name: string) => ({
    inNet: () => {
      throw new Error(`${name} is gone`);
    },
    spawn: (argv: readonly string[]) => {
      if (name === 'r1') throw new Error('r1 has no processes');
      return spawnInCurrentNamespaces({}, argv);
    },
  }),
} as unknown as StartedLab;

describe('serveLab', () => {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  const socketPath = join(directory, 'control.sock');
  let close = (): void => undefined;

  before(async () => {
    close = await serveLab(lab, socketPath, () => undefined);
  });
  after(() => {
    close();
    rmSync(directory, { recursive: true });
  });

  const sendRequest = async (line: string): Promise<string> => {
    const socket = connect(socketPath);
    socket.write(`${line}\n`);
    return text(socket);
  };
  const errorReply = (message: string): string => `${JSON.stringify({ type: 'error', message })}\n`;

  it('replies with an error to a failed request, and keeps serving', async () => {
    assert.equal(await sendRequest('{"type":"list"}'), errorReply('r1 is gone'));
    const exec = { type: 'exec', node: 'r1', argv: ['true'], terminal: false };
    assert.equal(await sendRequest(JSON.stringify(exec)), errorReply('r1 has no processes'));
    assert.match(await sendRequest('no JSON'), /^\{"type":"error","message":"Unexpected token/);
    assert.equal(await sendRequest('{"type":"list"}'), errorReply('r1 is gone'));
  });

  it('returns the complete output when a command exits, and leaves its background process running', async () => {
    // The background process keeps writing without a reader, and must survive that.
    const script = `while sleep 0.01; do echo more || exit; done & seq 1 50000; echo $! >&2; exit 3`;
    const exec = { type: 'exec', node: 'r2', argv: ['sh', '-c', script], terminal: false };
    const replies = (await sendRequest(JSON.stringify(exec)))
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as LabReply);
    const readOutput = (stream: string): string =>
      replies
        .flatMap((reply) => (reply.type === 'output' && reply.stream === stream ? [reply] : []))
        .map(({ base64 }) => Buffer.from(base64, 'base64').toString())
        .join('');
    const backgroundPid = Number(readOutput('stderr'));
    try {
      assert.deepEqual(replies.at(-1), { type: 'exit', code: 3, signal: null });
      const numberLines = readOutput('stdout').replaceAll('more\n', '').trimEnd().split('\n');
      assert.deepEqual([numberLines.length, numberLines.at(-1)], [50_000, '50000']);
      await sleep(200);
      process.kill(backgroundPid, 0); // Throws ESRCH if it is not running.
    } finally {
      process.kill(backgroundPid, 'SIGKILL');
    }
  });
});
