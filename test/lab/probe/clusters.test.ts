import { SEED } from '../run/chaos-run.ts';
import { defineMariadbReplicationTests, defineRedisClusterTests } from './clusters/checks.ts';

describe('the ledger with Redis Cluster', () => defineRedisClusterTests(SEED));

describe('the ledger with MariaDB replication', () => defineMariadbReplicationTests(SEED));
