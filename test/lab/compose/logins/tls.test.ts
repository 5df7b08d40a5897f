import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../../scratch.ts';
import { at, SECRET, shell, toLedger, useProjectRunner } from './run-project.ts';
import { ETCD, MARIADB, POSTGRES, REDIS } from './server-images.ts';

const REDIS_TLS =
  '--port 0 --tls-replication yes --tls-ca-cert-file /tls/ca.crt --tls-cert-file /tls/server.crt --tls-key-file /tls/server.key';
const ETCDCTL =
  'etcdctl --endpoints https://localhost:2379 --insecure-skip-tls-verify --cert /tls/server.crt --key /tls/server.key';
const POSTGRES_TLS = '-c ssl=on -c ssl_ca_file=/tls/ca.crt -c ssl_cert_file=/tls/server.crt -c ssl_key_file=/tmp/key';

/** The servers' certificate names none of their addresses. Only the node `app` has the certificate of the user `app`. */
function createFiles(directory: string): Record<string, string> {
  for (const name of ['ca', 'server', 'app']) {
    const issuer = name === 'ca' ? '' : ' -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false';
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt`;
    execFileSync('openssl', (request + issuer).split(' '), { cwd: directory, stdio: 'pipe' });
  }
  const toPath = (name: string): string => `${name.startsWith('app') ? 'app' : 'tls'}/${name}`;
  return Object.fromEntries(
    readdirSync(directory).map((name) => [toPath(name), readFileSync(join(directory, name), 'utf8')]),
  );
}

function createProject(files: Record<string, string>) {
  const server = (image, command, others = {}) => ({ image, command, volumes: ['./tls:/tls'], ...others });
  const ledgers = {
    keys: toLedger('etcd', 'etcd'),
    cache: toLedger('redis', ['a', 'b'], { members: ['b'] }),
    proxied: toLedger('redis', 'proxy', { members: ['b'], 'member-port': 6379 }),
    password: toLedger('postgres', 'pg'),
    certified: toLedger('postgres', 'pg', { from: 'app', login: { user: 'app', database: 'template1' } }),
    rows: toLedger('mariadb', 'maria', { from: 'app', tls: { cert: '/app/app.crt', key: '/app/app.key' } }),
    anonymous: toLedger('mariadb', 'maria'),
  };
  const ids = Object.keys(ledgers);
  return {
    images: { 'etcd:3': ETCD, 'redis:7': REDIS, 'postgres:15': POSTGRES, 'mariadb:10': MARIADB },
    files: {
      ...files,
      'tls/password': `${SECRET}-1`,
      'tls/enable-auth.sh': `${ETCDCTL} user add root:${SECRET}-3 && ${ETCDCTL} auth enable`,
      'tls/hba.conf': 'hostssl template1 app all cert\nhostssl postgres app all scram-sha-256\n',
      'tls/s.conf':
        'sentinel resolve-hostnames yes\nsentinel monitor main a 6379 1\nsentinel down-after-milliseconds main 1000\n',
    },
    compose: {
      services: {
        etcd: server(
          'etcd:3',
          shell(`exec etcd --listen-client-urls http://127.0.0.1:2379,https://$(hostname -i):2379 \
            --advertise-client-urls https://etcd:2379 --client-cert-auth --trusted-ca-file /tls/ca.crt \
            --cert-file /tls/server.crt --key-file /tls/server.key`),
        ),
        'etcd-tls': server('etcd:3', 'etcd --config-file /etcd.yml', {
          configs: [{ source: 'etcd', target: '/etcd.yml' }],
        }),
        a: server(
          'redis:7',
          `redis-server --tls-port 6379 --protected-mode no --repl-diskless-sync-delay 0 ${REDIS_TLS}`,
        ),
        b: server('redis:7', `redis-server --tls-port 6379 --protected-mode no --replicaof a 6379 ${REDIS_TLS}`),
        sentinel: server(
          'redis:7',
          shell(`cp /tls/s.conf . && sleep 2 && exec redis-sentinel s.conf --tls-port 26379 ${REDIS_TLS}`),
        ),
        proxy: {
          image: 'redis:7',
          entrypoint: ['busybox', 'nc', '-ll', '-p', '6379', '-e', 'busybox', 'nc', 'a', '6379'],
        },
        pg: server(
          'postgres:15',
          shell(`install -m 600 /tls/server.key /tmp/key; exec postgres -c hba_file=/tls/hba.conf ${POSTGRES_TLS}`),
          { environment: { POSTGRES_USER: 'app', POSTGRES_PASSWORD_FILE: '/tls/password' } },
        ),
        maria: server(
          'mariadb:10',
          '--require-secure-transport --ssl-ca=/tls/ca.crt --ssl-cert=/tls/server.crt --ssl-key=/tls/server.key',
          { environment: { MARIADB_ROOT_PASSWORD: `${SECRET}-2` } },
        ),
        app: {
          image: 'etcd:3',
          command: 'sleep 9999',
          volumes: ['./app:/app'],
          environment: { PGSSLCERT: '/app/app.crt', PGSSLKEY: '/app/app.key' },
        },
      },
      configs: {
        etcd: {
          content: [
            'listen-client-urls: https://0.0.0.0:2379',
            'advertise-client-urls: https://etcd-tls:2379',
            'peer-transport-security:\n  cert-file:',
            "client-transport-security:\n  client-cert-auth: true\n\n  cert-file: '/tls/server.crt'",
            '  key-file: /tls/server.key\n  trusted-ca-file: /tls/ca.crt',
          ].join('\n'),
        },
      },
    },
    scenario: {
      date: new Date(Date.now() + 86_400_000).toISOString().replace(/\.\d+/u, ''),
      observe: {
        raft: { quorum: { nodes: ['etcd-tls'] } },
        sentinels: { quorum: { nodes: ['sentinel'] } },
        copies: { replication: { nodes: ['a', 'b'] } },
        tables: { replication: { nodes: ['pg'] } },
        // The server trusts this certificate, but it is not that of the user.
        stranger: {
          replication: {
            nodes: ['pg'],
            login: { user: 'app', database: 'template1' },
            tls: { cert: '/tls/server.crt', key: '/tls/server.key' },
          },
        },
      },
      probes: ledgers,
      ready: {
        within: '40s',
        hold: '2s',
        that: [
          'raft.quorate == 1',
          'sentinels.leader == a',
          'copies.in-sync',
          'tables.primary == pg',
          ...ids.map((id) => `${id}.ok`),
        ],
      },
      timeline: [
        { id: 'off', at: '1s', for: '7s', keep: true, 'black-hole': { link: 'a~default' } },
        { id: 'cut', at: '1s', for: '3s', 'black-hole': { link: ['etcd~default', 'pg~default', 'maria~default'] } },
        // From then on, etcd's HTTP API rejects a certificate with a common name.
        { id: 'auth', at: '1s', act: { as: 'etcd-tls', argv: ['sh', '/tls/enable-auth.sh'] } },
        { id: 'show', at: '1s', act: { as: 'app', argv: ['cat', '/app/app.key'] } },
      ],
      recovery: '0s',
      settled: 'cache.ok',
      expect: [
        ...at('off.start + 6s', 'raft.quorate == 1', 'sentinels.leader == b', 'copies.primary == b'),
        ...at('off.start + 6s', ...ids.filter((id) => id !== 'proxied').map((id) => `${id}.ok`)),
        // The proxy's server is cut off for good after one second.
        ...at('run.end', ...ids.flatMap((id) => [`${id}.acked > ${id === 'proxied' ? 0 : 3}`, `${id}.lost == 0`])),
      ],
    },
  };
}

describe('servers that accept only TLS', () => {
  const directory = useTempDirectory();
  const runProject = useProjectRunner();

  it("are observed and written to with the lab's certificates, and no shared output has a key", async () => {
    const files = createFiles(directory.path());
    const { code, output, read } = await runProject(createProject(files));
    assert.equal(code, 0, output);
    const [problem, ...others] = JSON.parse(read('report.json')).notes.filter((note) =>
      /signals are unknown/u.test(note),
    );
    assert.match(
      problem,
      /certificate not accepted for this user .*set 'login: \{ user: NAME \}' to the certificate's common name/u,
    );
    assert.deepEqual(others, []);
    const outputs = [output, ...['report.html', 'report.json', 'summary.md', 'junit.xml'].map(read)].join();
    for (const key of ['tls/server.key', 'app/app.key']) assert.ok(!outputs.includes(files[key].split('\n')[2]), key);
    assert.ok(!read('events.ndjson').includes(files['tls/server.key'].split('\n')[2]));
  });

  it('give a run that replays identically @soak', async () => {
    const { code, stdout, stderr } = (await runProject(createProject(createFiles(directory.path())))).replay();
    assert.equal(code, 0, stdout + stderr);
  });
});
