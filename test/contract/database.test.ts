import type { AddressInfo } from 'node:net';
import type { DatabaseAdapter } from '../../src/database/database.ts';
import { readDocExamples, importWithExamples } from '../unit/docs/examples.ts';
import { itIsAStore } from './database-contract.ts';
import { toyStore } from './toy-database.ts';

const PAGE = 'docs/contributing/writing-a-database-client.md';

describe(`the database adapter in ${PAGE}`, () => {
  const store = toyStore();
  let adapter: DatabaseAdapter;

  before(async () => {
    const [path = ''] = [...readDocExamples()].find(([, { page }]) => page === PAGE) ?? [];
    const { linesAdapter } = await importWithExamples<{ linesAdapter: DatabaseAdapter }>(
      `export * from '${path}'`,
    );
    adapter = linesAdapter;
    await new Promise<void>((resolve) => store.server.listen(0, '127.0.0.1', resolve));
  });

  after(() => store.server.close());

  itIsAStore(
    () => adapter,
    () => (store.server.address() as AddressInfo).port,
    () => {
      store.setReadOnly(true);
      return Promise.resolve();
    },
  );
});
