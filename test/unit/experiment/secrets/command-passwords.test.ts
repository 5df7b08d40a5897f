import assert from 'node:assert/strict';
import { createMasker } from '../../../../src/experiment/secrets/masker.ts';

const mask = createMasker([]);

describe('passwords in commands', () => {
  for (const form of [
    'redis-cli -a X ping',
    'valkey-cli -h db -p 6380 -a X ping',
    'redis-cli AUTH X',
    'redis-cli auth bob X',
    'redis-cli auth X 2>&1',
    'redis-cli auth X && sync',
    '["CMD","redis-cli","-a","X","ping"]',
    'test: [CMD, redis-cli, -a, X, ping]',
    'mysqladmin ping -h db -pX',
    'mariadb -uroot -pX -e "select 1"',
    '["mysql", "-pX"]',
    'snmpwalk -v2c -c X r1',
    'sshpass -p X ssh db',
    'curl -s -u admin:X http://db/',
    "curl -su 'admin:X' http://db/",
    'etcdctl --user=root:X get k',
    "CREATE USER app IDENTIFIED BY 'X';",
    "alter user app identified with caching_sha2_password by 'X';",
    'PresharedKey = X',
    'REDISCLI_AUTH=X redis-cli',
    'primaryauth X',
    'sentinel auth-pass mymaster X',
    'sentinel set mymaster auth-pass X',
    'http-request set-header Authorization "Basic X"',
    'option httpchk GET / HTTP/1.1\\r\\nAuthorization:\\ Basic\\ X',
    'REDISPASS=X redis-server',
    'user app on >X ~* +@all',
    'Authorization: Bearer X',
    'redis-cli -h db \\\n  -a X ping',
    'tcp-check send AUTH\\ X\\r\\n',
    'tcp-check send "AUTH app X\\r\\n"',
    'echo "root:X" | chpasswd',
    'echo X | docker login --password-stdin',
    'psql "${DB_PASSWORD:-X}"',
    "primary_conninfo = 'host=db password=''X'' user=app'",
    "SELECT PASSWORD('X');",
    'app:X@tcp(db:3306)/shop',
    'ldapsearch -D cn=app -w X uid=a',
    'rabbitmqctl -n rabbit@mq change_password app X',
    'sqlcmd -U sa -P X',
    'gnmic -a r1 -p X get',
    'mosquitto_pub -u app -P X -t a',
  ]) {
    it(`masks only the password in: ${form}`, () => {
      for (const password of ['sardine', 'Zx9/+q=']) {
        assert.equal(
          mask(form.replace('X', password)).replaceAll(/["']/gu, ''),
          form.replace('X', '***').replaceAll(/["']/gu, ''),
        );
      }
    });
  }

  it('leaves the same options of other programs, and ordinary text', () => {
    for (const line of [
      'redis-cli ping; ls -a /data',
      'mysql -p shop',
      'FIRST_PASS=quick encode --two-pass slow --bypass cache',
      'mysql --port=3307 --protocol=tcp',
      'mkdir /var/lib/mysql.bak -pv',
      'curl http://db/ | sort -u a:b',
      'the peer is identified by its address',
      'user app logged in -> ok',
      'Basic authentication failed',
      'echo user app >/tmp/users',
    ]) {
      assert.equal(mask(line), line);
    }
  });
});
