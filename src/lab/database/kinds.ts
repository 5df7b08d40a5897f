import type { DatabaseKind } from './database.ts';

/** Registers the databases that the `ledger` probe supports. */

const REDIS_LOGIN_HINT = 'remove the password, or in a Compose file, set it as REDIS_PASSWORD of the server';

export const etcd: DatabaseKind = {
  about: 'etcd, through the HTTP gateway of the v3 API',
  port: 2379,
  load: async () => (await import('./etcd-runtime.ts')).etcdAdapter,
};

export const mariadb: DatabaseKind = {
  about: 'MariaDB or MySQL, standalone or with Galera, as the user root',
  port: 3306,
  load: async () => (await import('./mariadb-runtime.ts')).mariadbAdapter,
};

export const mariadbReplication: DatabaseKind = {
  about: 'a MariaDB primary with read-only replicas',
  port: 3306,
  load: async () => (await import('./mariadb-replication-runtime.ts')).mariadbReplicationAdapter,
};

export const postgres: DatabaseKind = {
  about: 'PostgreSQL, as the user postgres',
  port: 5432,
  load: async () => (await import('./postgres-runtime.ts')).postgresAdapter,
};

export const redis: DatabaseKind = {
  about: 'Redis',
  port: 6379,
  hints: { MOVED: "for a Redis Cluster, use 'store: redis-cluster'", NOAUTH: REDIS_LOGIN_HINT },
  load: async () => (await import('./redis-runtime.ts')).redisAdapter,
};

export const redisCluster: DatabaseKind = {
  about: 'Redis Cluster',
  port: 6379,
  hints: { NOAUTH: REDIS_LOGIN_HINT },
  load: async () => (await import('./redis-cluster-runtime.ts')).redisClusterAdapter,
};
