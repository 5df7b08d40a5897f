import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import type { DatabaseAdapter, DatabaseSession } from '../../src/lab/database/database.ts';

/** Defines the contract tests for a database adapter. The optional `makeReadOnly` makes the database reject writes. */
export function defineDatabaseTests(
  adapter: () => DatabaseAdapter,
  port: () => number,
  makeReadOnly?: (session: DatabaseSession) => Promise<void>,
): void {
  const sockets: Socket[] = [];
  const open = async (ledger: string): Promise<DatabaseSession> => {
    const socket = connect(port(), '127.0.0.1');
    socket.on('error', () => undefined);
    sockets.push(socket);
    await new Promise((resolve) => socket.once('connect', resolve));
    return adapter().open(socket, ledger);
  };

  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
  });

  it("returns one ledger's records in order, including duplicates", async () => {
    const [first, second] = [await open('orders'), await open('bills')];
    const written = [
      { client: 'client-a', record: 1 },
      { client: 'client-b', record: 1 },
      { client: 'client-a', record: 2 },
    ];
    for (const record of written) await first.append(record);
    await second.append({ client: 'client-a', record: 9 });
    assert.deepEqual(await first.records(), written);
    await first.append({ client: 'client-a', record: 2 });
    const duplicates = (await first.records()).filter(({ record }) => record === 2);
    assert.equal(duplicates.length, 2);
    assert.deepEqual(await second.records(), [{ client: 'client-a', record: 9 }]);
  });

  it('reads null from a new register, and then the last written value', async () => {
    const [first, second] = [await open('registers'), await open('registers')];
    assert.equal(await first.read('r1'), null);
    await first.write('r1', 'client-a/1');
    await first.write('r1', 'client-a/2');
    assert.equal(await second.read('r1'), 'client-a/2');
    assert.equal(await second.read('r2'), null);
  });

  it("deletes only one ledger's data, even if it has none", async () => {
    const [first, second] = [await open('gone'), await open('kept')];
    await first.removeData();
    for (const session of [first, second]) {
      await session.append({ client: 'c', record: 1 });
      await session.write('r1', 'c/1');
    }
    await first.removeData();
    assert.deepEqual([await first.records(), await first.read('r1')], [[], null]);
    assert.deepEqual([(await second.records()).length, await second.read('r1')], [1, 'c/1']);
    await second.removeData();
    assert.deepEqual(await second.records(), []);
  });

  it('does not classify errors that do not come from the database', async () => {
    assert.equal(adapter().classifyError(new Error('x')), undefined);
    const session = await open('orders');
    sockets.at(-1)?.destroy();
    const error: unknown = await session.append({ client: 'c', record: 1 }).then(
      () => null,
      (e: unknown) => e,
    );
    assert.ok(error instanceof Error);
    assert.equal(adapter().classifyError(error), undefined);
  });

  if (makeReadOnly === undefined) return;
  it('classifies a rejected write as failed, and keeps the connection usable', async () => {
    const session = await open('refused');
    await makeReadOnly(session);
    const error: unknown = await session.append({ client: 'c', record: 1 }).then(
      () => null,
      (e: unknown) => e,
    );
    assert.equal(adapter().classifyError(error)?.told, 'failed');
    assert.deepEqual(await session.records(), []);
  });
}
