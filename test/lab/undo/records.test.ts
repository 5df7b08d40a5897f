import assert from 'node:assert/strict';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { socketAddress } from '../../../src/host/socket-address.ts';
import { connected, connectFrom } from '../../../src/host/stream-socket.ts';
import { descendants, listProcesses } from '../../../src/host/processes.ts';
import { abilities } from '../../../src/kernel/abilities.ts';
import { hostLacks } from '../../../src/kernel/choose.ts';
import { distDirectory } from '../../../src/kernel/places.ts';
import type { StoreSession } from '../../../src/store/store.ts';
import { stores, type StoreName } from '../../../src/store/registry.ts';
import { FoundNodes } from '../../../src/undo/found-nodes.ts';
import { journalFile } from '../../../src/undo/journal-file.ts';
import { markOf } from '../../../src/undo/mark.ts';
import { replayJournal } from '../../../src/undo/replay.ts';

const lab = fileURLToPath(new URL('records/records.clab.yml', import.meta.url));

/** The replica first: it is asked first, and takes no writes. What is left then is asked of the store's own program. */
const MEMBERS: Readonly<Record<StoreName, readonly string[]>> = {
  postgres: ['pg-b', 'pg-a'],
  redis: ['redis-b', 'redis-a'],
  etcd: ['etcd'],
  mariadb: ['maria'],
};
const LEFT: Readonly<Record<StoreName, readonly string[]>> = {
  postgres: ['psql', '-qtAU', 'postgres', '-h', '/run/postgresql', '-c', "select relname from pg_class where relname like 'chaos%'"], // prettier-ignore
  redis: ['redis-cli', 'keys', '*'],
  etcd: ['etcdctl', 'get', '--prefix', '--keys-only', 'chaos'],
  mariadb: ['mariadb', '-uroot', '-N', '-e', "show databases like 'chaos'"],
};

describe('ledger records in databases that outlive the run', function () {
  this.timeout(300_000);
  const nodes = new FoundNodes();
  let holder: ChildProcess | undefined;
  let directory = '';

  before(async function () {
    if (process.getuid?.() !== 0 || hostLacks({ netem: false }, abilities()).length > 0) {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'this machine cannot run it');
      this.skip();
    }
    directory = mkdtempSync(join(tmpdir(), 'chaos-records-'));
    const argv = [join(distDirectory(), 'cli/main.js'), 'lab', 'up', '--kernel', 'host', lab];
    holder = spawn(process.execPath, argv, { stdio: ['ignore', 'ignore', 'pipe'] });
    let said = '';
    for await (const chunk of holder.stderr ?? []) {
      said += String(chunk);
      if (/ready\./.test(said)) return;
    }
    assert.fail(said);
  });

  after(async () => {
    nodes.close();
    if (holder !== undefined && holder.exitCode === null) {
      holder.kill('SIGTERM');
      await once(holder, 'exit');
    }
    if (directory !== '') rmSync(directory, { recursive: true });
  });

  const find = (name: string): ReturnType<typeof markOf> => {
    const init = descendants(holder?.pid ?? 0, listProcesses()).find(
      ({ pid, command }) =>
        command === 'init' &&
        spawnSync('nsenter', ['--target', String(pid), '--uts', 'hostname'], { encoding: 'utf8' }).stdout.trim() === name, // prettier-ignore
    );
    assert(init !== undefined, `no node ${name}`);
    return markOf({ name, initPid: init.pid });
  };

  for (const store of Object.keys(MEMBERS) as StoreName[]) {
    const members = MEMBERS[store];
    const { port, load } = stores[store];

    const write = async (ledger: string): Promise<void> => {
      const node = await nodes.node(find(members.at(-1) ?? ''));
      assert(node.absent !== true);
      const socket = connectFrom(node, { target: socketAddress('127.0.0.1'), port });
      await connected(socket);
      const session: StoreSession = await (await load()).open(socket, ledger);
      await session.append({ client: 'c', record: 1 });
      await session.write('r0', 'c/1');
      session.close();
      socket.destroy();
    };

    /** As the watchdog and `chaos cleanup` do it, by the journal of a run that was killed. */
    const cleanUp = async (ledger: string): Promise<void> => {
      const path = join(directory, `${store}-${ledger}.ndjson`);
      const file = journalFile(path);
      const step = { id: 1, owner: 'watch orders', about: 'remove records' } as const;
      const places = members.map((name) => ({ node: find(name), addresses: ['127.0.0.1'] }));
      const undo = { do: 'remove-records', store, ledger, port, members: places } as const;
      file.write({ ...step, state: 'planned', undo });
      file.write({ ...step, state: 'done' });
      file.close();
      const { undone, failures } = await replayJournal(path);
      assert.deepEqual(failures, []);
      assert.deepEqual(undone, [`${members.join(', ')}: records of ${ledger} removed`]);
    };

    const left = async (): Promise<string> => {
      const node = await nodes.node(find(members[0] ?? ''));
      assert(node.absent !== true);
      return (await node.exec(LEFT[store], { timeoutMs: 20_000 })).stdout.trim();
    };

    it(`removes only the ledger's records from ${store}`, async () => {
      for (const ledger of ['orders-1', 'bills-2']) await write(ledger);
      assert.notEqual(await left(), '');
      await cleanUp('orders-1');
      assert.notEqual(await left(), '');
      await cleanUp('bills-2');
      assert.equal(await left(), '');
      await cleanUp('bills-2');
    });
  }
});
