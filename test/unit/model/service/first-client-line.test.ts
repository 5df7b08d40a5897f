import assert from 'node:assert/strict';
import { splitCommand } from '../../../../src/base/text/shlex.ts';
import { images } from '../../../../src/model/service/registry.ts';

const ADDRESS = 'ip address add 10.0.0.1/24 dev eth1';

/** Returns the index of the exec line before which the image's first service starts. */
function startsBefore(image: string, lines: readonly string[], files = {}): number | undefined {
  const node = { name: 'a', image, env: {}, exec: lines.map((line) => splitCommand(line)) };
  return images[image].start(node, [], (path) => files[path]).services[0].beforeExecLine;
}

describe('startBeforeFirstClient', () => {
  for (const [image, line] of [
    ['mariadb', 'mariadb -e "select 1 & 1"'],
    ['mariadb', 'sh -c "true && /usr/bin/mysql </schema.sql 2>&1"'],
    ['postgres', 'psql -U postgres -c "select 1"'],
    ['redis', 'redis-cli set a 1'],
    ['etcd', 'etcdctl put a 1'],
  ]) {
    it(`finds the first client: ${line}`, () => {
      assert.equal(startsBefore(image, [ADDRESS, line, line]), 1);
    });
  }

  it('finds a line whose bound script calls a client', () => {
    const files = {
      '/load.sh': 'set -e\nmariadb </a.sql\n',
      '/net.sh': `# for mariadb\n${ADDRESS}\n`,
    };
    assert.equal(startsBefore('mariadb', ['sh /net.sh', 'sh /load.sh'], files), 1);
  });

  it('skips background jobs and lines that only name the mysql user or directory', () => {
    const lines = ["sh -c 'until mariadb; do sleep 1; done &'", 'chown mysql /data', 'ls /var/lib/mysql'];
    assert.equal(startsBefore('mariadb', [...lines, ADDRESS]), undefined);
  });
});
