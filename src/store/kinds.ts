import type { DatabaseKind } from './store.ts';

/** Every store that the probe `ledger` writes to. */

export const etcd: DatabaseKind = {
  about: 'etcd, through the HTTP gateway of the v3 API',
  port: 2379,
  load: async () => (await import('./etcd-run.ts')).etcdAdapter,
};

export const mariadb: DatabaseKind = {
  about: 'MariaDB or MySQL, as the user root',
  port: 3306,
  load: async () => (await import('./mariadb-run.ts')).mariadbAdapter,
};

export const postgres: DatabaseKind = {
  about: 'PostgreSQL, as the user postgres',
  port: 5432,
  load: async () => (await import('./postgres-run.ts')).postgresAdapter,
};

export const redis: DatabaseKind = {
  about: 'Redis, without a password',
  port: 6379,
  load: async () => (await import('./redis-run.ts')).redisAdapter,
};
