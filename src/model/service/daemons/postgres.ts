import { splitAndTrim } from '../../../base/text/split-and-trim.ts';
import type { TopologyNode } from '../../topology/topology.ts';
import { startBeforeFirstClient } from '../first-client-line.ts';
import { OPERATOR_SCRIPT, POSTMASTER_FILE, SERVER_SCRIPT } from './postgres-scripts.ts';
import type { BoundFileReader, EnvironmentProblem, ImageDefinition, ImageStartPlan } from '../service.ts';

const SERVER_SCRIPT_PATH = '/usr/local/lib/postgres-node';
const OWNER = { user: 'postgres', group: 'postgres' };
const CLIENT_PROGRAM_PATTERN = /^(?:psql|pgbench|pg-node|pg_(?:dump|isready|restore)|(?:create|drop)(?:db|user))$/;

export const postgresImage: ImageDefinition = {
  name: 'postgres',
  about: 'a PostgreSQL primary or standby; use the pg-node command to promote or rebuild it',
  replaces: ['postgresql', 'bitnami/postgresql'],
  isolation: 'pid',
  footprint: { memoryMb: 100, processes: 9 },
  // Use the metapackage, because the server package has the version in its name.
  packages: ['postgresql'],
  hasOwnLockFile: true,
  programs: ['/usr/bin/psql'],
  privateDirectories: [
    { path: '/var/lib/postgresql', mode: 0o700, ...OWNER, survivesPowerLoss: true },
    { path: '/run/postgresql', mode: 0o775, ...OWNER },
  ],
  environment: {
    POSTGRES_FOLLOWS:
      'the address of the server to replicate from, which makes this node a standby (default: a primary)',
    POSTGRES_SYNCHRONOUS:
      "the standbys that a commit waits for, in synchronous_standby_names syntax, such as 'pg-b' (default: none)",
    POSTGRES_SETTINGS: 'extra postgresql.conf settings, separated by semicolons: wal_receiver_timeout=5s; work_mem=8MB',
    POSTGRES_USER: 'a superuser to create in addition to postgres; passwords are not checked',
    POSTGRES_DB: 'a database to create in addition to postgres',
  },
  sysctls: {},
  validate: validateSettings,
  start: (node, _links, files) => startPostgres(node, files),
};

function validateSettings({ env }: TopologyNode): readonly EnvironmentProblem[] {
  const invalid = splitAndTrim(env['POSTGRES_SETTINGS'], ';').find((setting) => !/^[a-z_.]+\s*=\s*\S/i.test(setting));
  const problems: EnvironmentProblem[] = [];
  if (invalid !== undefined) {
    const message = `'${invalid}' is not a valid setting`;
    problems.push({ variable: 'POSTGRES_SETTINGS', message, expected: 'name=value; name=value' });
  }
  const { POSTGRES_FOLLOWS: primaryAddress } = env;
  if (primaryAddress !== undefined && !/^[\w.:-]+$/.test(primaryAddress)) {
    const message = `'${primaryAddress}' is not a valid address`;
    problems.push({ variable: 'POSTGRES_FOLLOWS', message, expected: '10.0.0.1 or 10.0.0.1:5432' });
  }
  return problems;
}

function startPostgres(node: TopologyNode, files: BoundFileReader): ImageStartPlan {
  const { name, env } = node;
  return {
    files: {
      '/etc/postgresql/postgresql.conf': renderConfig(env),
      '/etc/postgresql/pg_hba.conf': TRUST_ALL_HBA_CONFIG,
      [SERVER_SCRIPT_PATH]: SERVER_SCRIPT,
      '/usr/local/bin/pg-node': OPERATOR_SCRIPT,
    },
    // After a power failure, the old file would say that the server is ready.
    setUp: [['rm', '-f', POSTMASTER_FILE]],
    services: [
      {
        name: 'postgres',
        argv: ['/bin/sh', SERVER_SCRIPT_PATH],
        env: { NODE: name, FOLLOWS: env['POSTGRES_FOLLOWS'] ?? '' },
        user: 'postgres',
        warningPatterns: {
          stamp: /^.*?\b(?:WARNING|LOG): +/,
          messages: [
            [/^invalid configuration parameter|^unrecognized configuration/, 'rejected'],
            [/^could not (?:bind|create listen socket)|^skipping missing/, 'notice'],
          ],
        },
        readyPath: POSTMASTER_FILE,
        readyText: /^(ready|standby) *$/m,
        // A standby must wait for its primary and for a full base backup.
        readyTimeoutS: 600,
        afterExec: true,
        ...startBeforeFirstClient(node, files, CLIENT_PROGRAM_PATTERN),
      },
    ],
    configure: [],
  };
}

const TRUST_ALL_HBA_CONFIG = `local all all trust
host all all all trust
local replication all trust
host replication all all trust
`;

function renderConfig(env: TopologyNode['env']): string {
  const synchronous = quoteNames(env['POSTGRES_SYNCHRONOUS'] ?? '').replaceAll("'", "''");
  const lines = [
    "data_directory = '/var/lib/postgresql/data'",
    "hba_file = '/etc/postgresql/pg_hba.conf'",
    "listen_addresses = '*'",
    "unix_socket_directories = '/run/postgresql'",
    'max_connections = 100',
    'shared_buffers = 16MB',
    'jit = off',
    // A parallel index build waits for its workers in a loop without system calls, which stops the warp clock
    // (WaitForParallelWorkersToAttach in parallel.c).
    'max_parallel_maintenance_workers = 0',
    // These allow rewinding an old primary, and let a disconnected standby catch up.
    'wal_log_hints = on',
    'wal_keep_size = 256MB',
    `synchronous_standby_names = '${synchronous}'`,
    ...splitAndTrim(env['POSTGRES_SETTINGS'], ';'),
  ];
  return `${lines.join('\n')}\n`;
}

/** Double-quotes standby names such as pg-b, which are not valid identifiers in `synchronous_standby_names`. */
function quoteNames(list: string): string {
  return list.replaceAll(/"[^"]*"|\w+(?:-\w+)+/g, (name) => (name.startsWith('"') ? name : `"${name}"`));
}
