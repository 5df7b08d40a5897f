import assert from 'node:assert/strict';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { images } from '../../../../src/model/service/registry.ts';
import { findImageReplacementNotices, missingCommandNotice } from '../../../../src/model/service/replacement.ts';

function createNode(definition, mapImage = (image) => image) {
  const lab = { name: 'lab', topology: { nodes: { a: { kind: 'linux', ...definition } } } };
  return readTopology(JSON.stringify(lab), 'lab.yml', { environment: {}, mapImage }).nodes[0];
}

/** Returns the replacement notices of a node. `files` has the contents of the bound files by path in the node. */
function findNotices(definition, files = {}, mapImage?) {
  const binds = Object.keys(files).map((path) => `file:${path}`);
  const node = createNode({ ...definition, binds }, mapImage);
  return findImageReplacementNotices(node, () => new Map(Object.entries(files)));
}

/** Returns the messages that make a run inconclusive. */
function inconclusiveMessages(definition, files = {}, mapImage?): string {
  return findNotices(definition, files, mapImage)
    .flatMap(({ message, otherLab }) => (otherLab ? [message] : []))
    .join('\n');
}

describe('variables of a replaced image', () => {
  for (const [image, variable] of [
    ['bitnami/redis:7.2', 'REDIS_MASTER_HOST'],
    ['redis:7', 'REDIS_ARGS'],
    ['bitnami/mariadb', 'MARIADB_REPLICATION_MODE'],
    ['bitnami/mariadb-galera', 'MARIADB_GALERA_CLUSTER_ADDRESS'],
    ['mysql:8', 'MYSQL_ROOT_PASSWORD'],
    ['mariadb:11', 'MARIADB_DATABASE'],
    ['bitnami/postgresql', 'POSTGRESQL_MASTER_HOST'],
    ['postgres:16', 'POSTGRES_INITDB_ARGS'],
    ['postgres:16', 'PGDATA'],
    ['osixia/keepalived', 'KEEPALIVED_VIRTUAL_IPS'],
    ['nginx:1.25', 'NGINX_PORT'],
    ['bitnami/haproxy', 'HAPROXY_EXTRA'],
    ['bitnami/etcd', 'DISASTER_RECOVERY'],
    ['networkop/host', 'TMODE'],
    ['acme/frr', 'DAEMONS'],
    ['chaos/redis', 'REDIS_FOLOWS'],
  ]) {
    it(`reports ${variable} of ${image} without its value`, () => {
      const message = inconclusiveMessages({ image, env: { [variable]: 'secret' } });
      assert.match(message, new RegExp(`ignores ${variable}\\. `));
      assert.doesNotMatch(message, /secret/);
    });
  }

  it('accepts the variables of each built-in image under every name that it replaces', () => {
    for (const { name, replaces, environment } of Object.values(images)) {
      const names = Object.keys(environment).filter((variable) => !variable.includes('<'));
      const env = Object.fromEntries([...names, 'TZ'].map((variable) => [variable, '1']));
      for (const image of replaces) {
        const found = findImageReplacementNotices({ ...createNode({ image }), env }, () => new Map());
        assert.deepEqual(
          found.filter(({ key }) => key === 'env'),
          [],
          `${name} for ${image}`,
        );
      }
    }
  });

  it('only gives a notice for a harmless value', () => {
    const env = { REDIS_REPLICATION_MODE: 'master', ALLOW_EMPTY_PASSWORD: 'yes' };
    const [notice, ...otherNotices] = findNotices({ image: 'bitnami/redis', env });
    assert.match(notice.message, /does not need REDIS_REPLICATION_MODE, ALLOW_EMPTY_PASSWORD$/);
    assert.deepEqual([notice.otherLab, otherNotices], [undefined, []]);
    assert.notEqual(inconclusiveMessages({ image: 'bitnami/redis', env: { REDIS_REPLICATION_MODE: 'slave' } }), '');
    assert.equal(inconclusiveMessages({ image: 'postgres:16', env: { POSTGRES_PASSWORD: 'x' } }), '');
  });

  it('ignores variables that no entrypoint reads', () => {
    for (const image of ['alpine:3', 'quay.io/frrouting/frr:10.2.1', 'postgres', 'frr@trixie']) {
      assert.deepEqual(findNotices({ image, env: { SITE: 'a' } }), [], image);
    }
  });

  it('ignores variables that a command or a bound file uses', () => {
    const node = { image: 'acme/frr', env: { SITE: 'a' } };
    assert.equal(inconclusiveMessages({ ...node, exec: ['printenv SITE'] }), '');
    assert.equal(inconclusiveMessages(node, { '/up.sh': 'echo "$SITE"' }), '');
    assert.match(inconclusiveMessages(node, { '/up.sh': 'echo "$SITE_NAME"' }), /ignores SITE\./);
  });

  it('reports an entrypoint variable even if a script also reads it', () => {
    const node = { image: 'bitnami/redis', env: { REDIS_MASTER_HOST: 'b' } };
    const files = { '/wait.sh': 'ping -c1 $REDIS_MASTER_HOST' };
    assert.match(inconclusiveMessages(node, files), /REDIS_MASTER_HOST/);
    assert.equal(inconclusiveMessages({ ...node, cmd: 'sh /wait.sh' }, files), '');
  });

  it('checks images that a label or --image replaces', () => {
    const node = { image: 'acme/router:7', env: { ASN: '65001' } };
    const expected = /"frr" replaces acme\/router:7 and ignores ASN/;
    assert.match(inconclusiveMessages({ ...node, labels: { 'chaos.image': 'frr' } }), expected);
    assert.match(
      inconclusiveMessages(node, {}, () => 'frr@trixie'),
      expected,
    );
  });

  it('lets the label chaos.ignore accept single variables', () => {
    const env = { MYSQL_ROOT_PASSWORD: 'x', MYSQL_DATABASE: 'shop' };
    const node = { image: 'mysql', env, labels: { 'chaos.ignore': 'MYSQL_ROOT_PASSWORD' } };
    assert.match(inconclusiveMessages(node), /ignores MYSQL_DATABASE\./);
    assert.match(findNotices(node)[1].message, /ignores MYSQL_ROOT_PASSWORD \(chaos\.ignore\)/);
  });
});

describe('bound files of a replaced image', () => {
  const SCHEMA = '/docker-entrypoint-initdb.d/schema.sql';

  for (const [image, path] of [
    ['postgres:16', SCHEMA],
    ['chaos/mariadb', SCHEMA],
    ['mysql', '/etc/my.cnf'],
    ['bitnami/redis', '/opt/bitnami/redis/mounted-etc/overrides.conf'],
    ['redis', '/usr/local/etc/redis/redis.conf'],
    ['nginx', '/etc/nginx/templates/default.conf.template'],
    ['osixia/keepalived', '/container/service/keepalived/assets/keepalived.conf'],
    ['frrouting/frr', '/usr/lib/frr/docker-start'],
    ['acme/frr', '/entrypoint.sh'],
  ]) {
    it(`reports ${path} of ${image}`, () => {
      assert.ok(inconclusiveMessages({ image }, { [path]: '' }).includes(`ignores ${path}. `));
    });
  }

  it('ignores files that the daemon or a command reads', () => {
    assert.equal(inconclusiveMessages({ image: 'mysql' }, { '/etc/mysql/conf.d/log.cnf': '' }), '');
    assert.equal(inconclusiveMessages({ image: 'postgres', exec: [`psql -f ${SCHEMA}`] }, { [SCHEMA]: '' }), '');
    const script = 'cat /docker-entrypoint-initdb.d/*.sql | psql';
    const files = { [SCHEMA]: '', '/load.sh': script };
    assert.equal(inconclusiveMessages({ image: 'postgres', exec: ['sh /load.sh'] }, files), '');
    assert.notEqual(inconclusiveMessages({ image: 'postgres' }, files), '');
  });

  it('lets the label chaos.ignore accept a directory', () => {
    const labels = { 'chaos.ignore': 'X, /docker-entrypoint-initdb.d' };
    assert.equal(inconclusiveMessages({ image: 'postgres', labels }, { [SCHEMA]: '' }), '');
  });
});

describe('commands of a replaced image', () => {
  for (const [image, cmd, isInconclusive] of [
    ['redis', '--replicaof 10.0.0.1 6379', true],
    ['postgres', 'postgres -c fsync=off', true],
    ['quay.io/coreos/etcd', '/usr/local/bin/etcd --name a', true],
    ['acme/frr', '/start.sh', true],
    ['postgres', 'docker-entrypoint.sh postgres', false],
    ['bitnami/redis', '/opt/bitnami/scripts/redis/entrypoint.sh /opt/bitnami/scripts/redis/run.sh', false],
    ['osixia/keepalived', '--copy-service', false],
  ] as const) {
    it(`${isInconclusive ? 'does not accept' : 'accepts'} the missing command '${cmd}' of ${image}`, () => {
      assert.equal(missingCommandNotice(createNode({ image, cmd })).otherLab === true, isInconclusive);
    });
  }

  it('reports a default daemon that does not start', () => {
    const image = 'bitnami/redis-sentinel';
    assert.match(inconclusiveMessages({ image }), /does not start a sentinel\. Set SENTINEL_WATCHES/);
    assert.equal(inconclusiveMessages({ image, env: { SENTINEL_WATCHES: '10.0.0.1' } }), '');
  });

  it('serves port 8080 for the unprivileged nginx images', () => {
    const defaultServerConfig = (image) =>
      images.nginx.start(createNode({ image }), [], () => undefined).files['/etc/nginx/conf.d/default.conf'];
    assert.match(defaultServerConfig('bitnami/nginx:1.25'), /listen 8080;/);
    assert.doesNotMatch(defaultServerConfig('nginx'), /8080/);
  });
});

describe('a cmd that starts Redis', () => {
  const UNPROTECTED_SERVER = 'redis-server --protected-mode no';

  it('reports protected mode, which the official image does not have', () => {
    for (const cmd of ['redis-server', 'redis-server --save 60 1', 'sh -c "exec redis-server"']) {
      assert.match(inconclusiveMessages({ image: 'redis:7', cmd }), /Add --protected-mode no/, cmd);
    }
    for (const cmd of [UNPROTECTED_SERVER, 'redis-server --requirepass x', 'docker-entrypoint.sh redis-server']) {
      assert.equal(inconclusiveMessages({ image: 'redis:7', cmd }), '', cmd);
    }
    assert.equal(inconclusiveMessages({ image: 'chaos/redis', cmd: 'redis-server --port 7000' }), '');
  });

  it('reads the setting from a bound configuration file, but not from a comment', () => {
    const node = { image: 'redis', cmd: 'redis-server /r.conf' };
    assert.equal(inconclusiveMessages(node, { '/r.conf': 'port 1\nprotected-mode no\n' }), '');
    assert.match(inconclusiveMessages(node, { '/r.conf': '# requirepass x\n' }), /protected mode/);
  });

  it('reports the variables of the built-in image, unless the server reads the generated file', () => {
    const node = { image: 'chaos/redis', env: { REDIS_FOLLOWS: '10.0.0.1' } };
    assert.match(inconclusiveMessages({ ...node, cmd: UNPROTECTED_SERVER }), /ignores REDIS_FOLLOWS\. /);
    assert.match(inconclusiveMessages({ ...node, cmd: 'redis-server' }), /ignores REDIS_FOLLOWS\. /);
    assert.equal(inconclusiveMessages({ ...node, cmd: 'redis-server /etc/redis/redis.conf' }), '');
  });

  it("reports files in /data, unless that is the server's directory", () => {
    const files = { '/data/dump.rdb': '' };
    assert.match(
      inconclusiveMessages({ image: 'redis', cmd: UNPROTECTED_SERVER }, files),
      /ignores \/data\/dump\.rdb\. /,
    );
    assert.equal(inconclusiveMessages({ image: 'redis', cmd: `${UNPROTECTED_SERVER} --dir /data` }, files), '');
  });
});

describe('the /app directory of bitnami/nginx', () => {
  const files = { '/app/home.html': '<a href="/app">' };

  it('reports its files unless a configuration serves /app', () => {
    assert.match(inconclusiveMessages({ image: 'bitnami/nginx:1.25' }, files), /ignores \/app\/home\.html\. /);
    const server = { '/etc/nginx/conf.d/default.conf': 'server { root /app; }' };
    assert.equal(inconclusiveMessages({ image: 'bitnami/nginx' }, { ...files, ...server }), '');
    assert.equal(inconclusiveMessages({ image: 'nginx' }, files), '');
  });
});
