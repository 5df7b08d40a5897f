import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shortSocketPath } from '../../../../../src/base/linux/socket/socket-path.ts';

describe('shortSocketPath', () => {
  it('reaches a socket whose path is longer than the limit, and creates no other file', async () => {
    const root = mkdtempSync(join(tmpdir(), 'socket-'));
    const name = 'long'.repeat(40);
    const path = join(root, name, 'control.sock');
    const server = createServer((socket) => socket.end('hello'));
    const client = new Socket();
    try {
      mkdirSync(join(root, name));
      await once(server.listen(shortSocketPath(path, server)), 'listening');
      const [data] = await once(client.connect(shortSocketPath(path, client)), 'data');
      assert.equal(String(data), 'hello');
      assert.deepEqual([readdirSync(root), readdirSync(join(root, name))], [[name], ['control.sock']]);
    } finally {
      client.destroy();
      await once(server.close(), 'close');
      rmSync(root, { recursive: true });
    }
  });
});
