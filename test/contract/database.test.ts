import type { AddressInfo } from 'node:net';
import type { DatabaseAdapter } from '../../src/lab/database/database.ts';
import { readDocExamples, importWithExamples } from '../unit/docs/examples.ts';
import { defineDatabaseTests } from './database-contract.ts';
import { createToyDatabase } from './toy-database.ts';

const PAGE = 'docs/contributing/writing-a-database-client.md';

describe(`the database adapter in ${PAGE}`, () => {
  const database = createToyDatabase();
  let adapter: DatabaseAdapter;

  before(async () => {
    const [path = ''] = [...readDocExamples()].find(([, { page }]) => page === PAGE) ?? [];
    const { linesAdapter } = await importWithExamples<{ linesAdapter: DatabaseAdapter }>(`export * from '${path}'`);
    adapter = linesAdapter;
    await new Promise<void>((resolve) => database.server.listen(0, '127.0.0.1', resolve));
  });

  after(() => database.server.close());

  defineDatabaseTests(
    () => adapter,
    () => (database.server.address() as AddressInfo).port,
    () => {
      database.setReadOnly(true);
      return Promise.resolve();
    },
  );
});
