import type { Store } from './store.ts';

/** Every store that the probe `ledger` writes to. */

export const etcd: Store = {
  about: 'etcd, through the HTTP gateway of the v3 API',
  port: 2379,
  load: async () => (await import('./etcd-run.ts')).etcd,
};

export const mariadb: Store = {
  about: 'MariaDB or MySQL, as the user root',
  port: 3306,
  load: async () => (await import('./mariadb-run.ts')).mariadb,
};

export const postgres: Store = {
  about: 'PostgreSQL, as the user postgres',
  port: 5432,
  load: async () => (await import('./postgres-run.ts')).postgres,
};

export const redis: Store = {
  about: 'Redis, without a password',
  port: 6379,
  load: async () => (await import('./redis-run.ts')).redis,
};
