import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FrrVty } from '../../../../../src/plugins/observe/clients/frr/frr-vty-runtime.ts';
import { ConfinedPath } from '../../../../../src/base/linux/fs/confined-path.ts';

/**
 * A server with the framing of FRR's lib/vty.c in vtysh mode. Commands end with NUL, and responses with three NULs and
 * a return code.
 */
class VtyServer {
  readonly commands: string[] = [];
  readonly path: string;
  connections = 0;
  answer: (socket: Socket, command: string) => void = (socket) => {
    socket.end();
  };
  readonly #directory: string;
  readonly #server: Server;

  constructor() {
    this.#directory = mkdtempSync(join(tmpdir(), 'vty-'));
    this.path = join(this.#directory, 'ospfd.vty');
    this.#server = createServer((socket) => {
      this.connections += 1;
      socket.on('data', (data) => {
        assert.equal(data.at(-1), 0);
        const command = data.toString('utf8', 0, data.length - 1);
        this.commands.push(command);
        this.answer(socket, command);
      });
    });
  }

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(this.path, resolve));
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    await closed;
    rmSync(this.#directory, { recursive: true });
  }
}

const reply = (text: string, code = 0): Buffer => Buffer.concat([Buffer.from(text), Buffer.of(0, 0, 0, code)]);

describe('FrrVty', () => {
  let server: VtyServer;
  let vty: FrrVty;

  beforeEach(async () => {
    server = new VtyServer();
    await server.listen();
    vty = new FrrVty(() => new ConfinedPath('/', server.path));
  });

  afterEach(async () => {
    vty.close();
    await server.close();
  });

  it('reuses one connection for several queries and returns the return code', async () => {
    server.answer = (socket, command) => {
      socket.write(reply(command === 'show version' ? '8.4.4' : '% Unknown command', command === 'show version' ? 0 : 2));
    }; // prettier-ignore
    assert.deepEqual(await vty.query('show version'), { code: 0, text: '8.4.4' });
    assert.deepEqual(await vty.query('show nothing'), { code: 2, text: '% Unknown command' });
    assert.deepEqual(server.commands, ['show version', 'show nothing']);
    assert.equal(server.connections, 1);
  });

  it('reassembles a response that arrives in chunks, with a split trailer', async () => {
    const chunks = [Buffer.from('{"neigh'), Buffer.from('bors":{}}\0\0'), Buffer.of(0, 0)];
    server.answer = (socket) => {
      const next = (): void => {
        const chunk = chunks.shift();
        if (chunk !== undefined) socket.write(chunk, () => setTimeout(next, 5));
      };
      next();
    };
    assert.deepEqual(await vty.query('show ip ospf neighbor json'), {
      code: 0,
      text: '{"neighbors":{}}',
    });
  });

  it('returns null when the daemon disconnects, and then reconnects', async () => {
    assert.equal(await vty.query('one'), null);
    server.answer = (socket) => {
      socket.write(reply('reconnected'));
    };
    assert.equal((await vty.query('two'))?.text, 'reconnected');
    assert.equal(server.connections, 2);
  });

  it('returns null when no daemon is listening', async () => {
    const missingVty = new FrrVty(() => new ConfinedPath('/', `${server.path}-missing`));
    assert.equal(await missingVty.query('show version'), null);
    assert.equal(await missingVty.query('show version'), null);
  });

  it('rejects a concurrent query, and resolves the pending query on close', async () => {
    server.answer = () => undefined;
    const pending = vty.query('show version');
    await assert.rejects(async () => vty.query('again'), /already in progress/);
    vty.close();
    assert.equal(await pending, null);
  });
});
