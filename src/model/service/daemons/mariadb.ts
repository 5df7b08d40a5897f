import { splitAndTrim } from '../../../base/text/split-and-trim.ts';
import type { TopologyNode } from '../../topology/topology.ts';
import { startBeforeFirstClient } from '../first-client-line.ts';
import { EMPTY_START_PLAN } from '../service.ts';
import type { BoundFileReader, EnvironmentProblem, ImageDefinition, ImageStartPlan, ServiceSpec } from '../service.ts';
import { invalidValueProblem } from '../variables.ts';

const SCRIPT_PATH = '/usr/local/lib/mariadb-node';
const CONFIG_PATH = '/etc/mysql/node.cnf';
const SQL_PORT = 3306;
const GALERA_PORT = 4567;
const CLIENT_PROGRAM_PATTERN = /^(?:mariadb|mysql)(?:-?(?:admin|check|dump|import|show|slap))?$/;

export const mariadbImage: ImageDefinition = {
  name: 'mariadb',
  about: 'a standalone MariaDB server, a Galera cluster member or a Galera arbitrator',
  replaces: ['mysql', 'bitnami/mariadb', 'bitnami/mariadb-galera'],
  isolation: 'pid',
  footprint: { memoryMb: 200, processes: 5 },
  packages: ['galera-arbitrator-4', 'mariadb-server'],
  mainPackage: 'mariadb-server',
  hasOwnLockFile: true,
  programs: ['/usr/sbin/mariadbd', '/usr/bin/garbd'],
  privateDirectories: [
    { path: '/var/lib/mysql', mode: 0o755, user: 'mysql', group: 'mysql', survivesPowerLoss: true },
    { path: '/run/mysqld', mode: 0o755, user: 'mysql', group: 'mysql' },
  ],
  environment: {
    GALERA_MEMBERS: 'the addresses of all members, such as 10.0.0.1,10.0.0.2; the first one bootstraps the cluster',
    GALERA_ADDRESS: 'the address of this node in GALERA_MEMBERS',
    GALERA_ARBITRATOR: "'on' runs garbd, which votes but stores no data",
    MARIADB_SETTINGS: 'extra my.cnf settings, separated by semicolons: innodb_flush_log_at_trx_commit=2',
    MARIADB_RESTART: 'restart the server this many seconds after it aborts (systemd uses 5; default: no restart)',
  },
  sysctls: {},
  validate: validateEnvironment,
  start: (node, _links, files) => startMariadb(node, files),
};

function validateEnvironment({ env }: TopologyNode): readonly EnvironmentProblem[] {
  const members = splitAndTrim(env['GALERA_MEMBERS'], ',');
  const { GALERA_ADDRESS: address, GALERA_ARBITRATOR: arbitrator = 'off', MARIADB_RESTART: restart = '' } = env;
  if (!/^\d*$/.test(restart)) return [invalidValueProblem('MARIADB_RESTART', restart, 'seconds, such as 5')];
  if (!['on', 'off'].includes(arbitrator)) return [invalidValueProblem('GALERA_ARBITRATOR', arbitrator, 'on or off')];
  if (arbitrator === 'on') {
    if (members.length > 0) return [];
    const message = 'an arbitrator needs a cluster to join';
    return [{ variable: 'GALERA_ARBITRATOR', message, expected: 'GALERA_MEMBERS to be set' }];
  }
  if (members.length === 0 || (address !== undefined && members.includes(address))) return [];
  const message = address === undefined ? 'GALERA_ADDRESS is not set' : `'${address}' is not in GALERA_MEMBERS`;
  return [{ variable: 'GALERA_ADDRESS', message, expected: `one of ${members.join(', ')}` }];
}

/**
 * The script that starts the server. The first start creates the data directory and the remote root account. Neither is
 * written to the binary log, because a replica has done the same setup and would stop at the duplicate. The first
 * member bootstraps the cluster on its first start, and joins the cluster on later starts.
 * After a crash, grastate.dat has no replication position. Like Debian's service, the script then recovers the position
 * from InnoDB. Otherwise members with different data would form a cluster without a state transfer.
 */
const START_SCRIPT = `#!/bin/sh
set -eu
data=/var/lib/mysql
set -- --defaults-file=${CONFIG_PATH}
bootstrap=
if [ ! -d $data/mysql ] && [ -n "$RECEIVES_FILES" ]; then
  echo "The first state transfer creates the data directory" >&2
elif [ ! -d $data/mysql ]; then
  mariadb-install-db "$@" --datadir=$data --auth-root-authentication-method=normal \\
    --skip-test-db --skip-log-bin >/dev/null
  # All clients in a lab are trusted.
  printf '%s\\n' "set sql_log_bin=0;" "create user if not exists root@'%' identified by '';" \\
    "grant all on *.* to root@'%' with grant option;" >$data/first.sql
  sync -f $data
  bootstrap=$BOOTSTRAP_OPTION
elif [ -z "$STANDALONE" ]; then
  log=/run/mysqld/recovery.err
  rm -f $log
  mariadbd "$@" --wsrep-recover --log-error=$log || true
  position=$(sed -n 's/.*WSREP: Recovered position: *//p' $log | tail -n 1)
  if [ -z "$position" ]; then
    cat $log >&2
    echo "Cannot recover the Galera position of this member." >&2
    exit 1
  fi
  echo "Recovered the Galera position $position" >&2
  set -- "$@" --wsrep-start-position="$position"
fi
[ ! -e $data/first.sql ] || [ -z "$bootstrap$STANDALONE" ] || set -- "$@" --init-file=$data/first.sql
[ -n "$RESTART" ] || exec mariadbd "$@" $bootstrap
mariadbd "$@" $bootstrap &
trap 'kill $!; wait $!; exit' TERM
code=0
wait $! || code=$?
# Restart only after SIGABRT. A server that a fault killed must stay down.
[ $code = 134 ] || exit $code
echo "mariadbd aborted; restarting in $RESTART s" >&2
sleep "$RESTART"
exec /bin/sh "$0"
`;

function startMariadb(node: TopologyNode, files: BoundFileReader): ImageStartPlan {
  const { name, env } = node;
  const members = splitAndTrim(env['GALERA_MEMBERS'], ',');
  if (env['GALERA_ARBITRATOR'] === 'on') {
    const address = `gcomm://${members.map((member) => `${member}:${GALERA_PORT}`).join(',')}`;
    const argv = ['/usr/bin/garbd', '--group', 'lab', '--address', address, '--name', name];
    const service: ServiceSpec = {
      name: 'garbd',
      argv,
      readyPath: null,
      readyPort: GALERA_PORT,
      afterExec: true,
      readyTimeoutS: 300,
    };
    return { ...EMPTY_START_PLAN, services: [service] };
  }
  const isBootstrapNode = members.length > 0 && members[0] === env['GALERA_ADDRESS'];
  const service: ServiceSpec = {
    name: 'mariadb',
    argv: ['/bin/sh', SCRIPT_PATH],
    env: {
      BOOTSTRAP_OPTION: isBootstrapNode ? '--wsrep-new-cluster' : '',
      RECEIVES_FILES: members.length > 0 && !isBootstrapNode && !mayChangeStateTransfer(node) ? '1' : '',
      STANDALONE: members.length === 0 ? '1' : '',
      RESTART: env['MARIADB_RESTART'] ?? '',
    },
    user: 'mysql',
    warningPatterns: {
      stamp: /^(?:[\d-]+ +[\d:]+ \d+ )?\[(?:Warning|ERROR)\] /,
      messages: [
        [/[Cc]ouldn't load plugin|Can't open shared library/, 'other-lab'],
        [/unknown (?:variable|option)|is ignored|was removed/, 'rejected'],
        [/adjusted to/, 'notice'],
      ],
    },
    readyPath: null,
    readyPort: SQL_PORT,
    readyTimeoutS: 600,
    afterExec: true,
    ...startBeforeFirstClient(node, files, CLIENT_PROGRAM_PATTERN),
  };
  return {
    files: { [SCRIPT_PATH]: START_SCRIPT, [CONFIG_PATH]: renderConfig(name, env, members) },
    setUp: [],
    services: [service],
    configure: [],
  };
}

/** Unlike the default state transfer, one with mysqldump needs a data directory in the member that receives it. */
function mayChangeStateTransfer({ env, binds }: TopologyNode): boolean {
  const hasOptionFiles = binds.some(({ target }) => target.startsWith('/etc/mysql'));
  return hasOptionFiles || /wsrep[-_](?:on|sst)/iu.test(env['MARIADB_SETTINGS'] ?? '');
}

function renderConfig(name: string, env: TopologyNode['env'], members: readonly string[]): string {
  const galera = [
    'wsrep_on=ON',
    'wsrep_provider=/usr/lib/galera/libgalera_smm.so',
    'wsrep_cluster_name=lab',
    `wsrep_cluster_address=gcomm://${members.join(',')}`,
    `wsrep_node_name=${name}`,
    `wsrep_node_address=${env['GALERA_ADDRESS'] ?? ''}`,
    'wsrep_sst_method=rsync',
    'binlog_format=ROW',
    'innodb_autoinc_lock_mode=2',
  ];
  const lines = [
    '[mysqld]',
    'datadir=/var/lib/mysql',
    'socket=/run/mysqld/mysqld.sock',
    'pid-file=/run/mysqld/mysqld.pid',
    'bind-address=*',
    'skip-name-resolve',
    'innodb_buffer_pool_size=32M',
    // By default InnoDB reserves 8 TB of address space. A process has only 510 GB on the embedded Linux 6.12.
    'loose-innodb_buffer_pool_size_max=64G',
    'innodb_log_file_size=8M',
    ...(members.length === 0 ? [] : galera),
    // The public images read option files from this directory.
    '!includedir /etc/mysql/conf.d/',
    '[mysqld]',
    ...splitAndTrim(env['MARIADB_SETTINGS'], ';'),
  ];
  return `${lines.join('\n')}\n`;
}
