import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { SEED } from '../run/chaos-run.ts';
import { useTestImages } from './test-images.ts';

const shell = (script) => ['sh', '-ec', script.replaceAll('$', () => '$$')];
const box = (script, keys = {}) => ({ image: 'acme/box:1', command: shell(`${script}; exec sleep 999`), ...keys });

describe('what servers expect of a Compose lab', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();
  const store = useTestImages({
    'acme/box:1': {},
    'acme/db:1': {
      from: 'postgres',
      config: {
        User: 'postgres',
        Env: ['PG_MAJOR=15', 'PGDATA=/tmp/data', 'PATH=/usr/lib/postgresql/15/bin:/usr/bin'],
      },
    },
  });
  const run = (services, timeline = []) => {
    writeFileSync(join(path(), 'compose.yaml'), JSON.stringify({ name: 'shop', services }));
    writeFileSync(
      join(path(), 'test.yml'),
      JSON.stringify({ name: 'test', lab: 'compose.yaml', timeline, recovery: '1s' }),
    );
    const argv = ['run', 'test.yml', '--seed', SEED, '--out', 'out', '--clock', 'warp'];
    const { code, stdout, stderr } = warmChaos(argv, path(), { env: store().env, timeoutMs: 500_000 });
    return { code, output: stdout + stderr };
  };
  const readLog = (node, name = 'cmd') =>
    readFileSync(join(path(), `out/logs/${node}/${name}.log`), 'utf8')
      .trim()
      .split('\n');

  it("has Docker's limits, cgroup files and pipes, also after a restart", () => {
    const limit = 'cat /sys/fs/cgroup/memory.max';
    const services = {
      plain: box(
        `ulimit -Sn; ulimit -Hn; ulimit -u; cat /proc/sys/vm/max_map_count; ${limit}; echo mine 1<>/dev/stdout`,
        { user: 'box' },
      ),
      large: box(`${limit}; awk '/MemTotal/ { print ($2 > 3 * 1024 * 1024) }' /proc/meminfo`, { mem_limit: '3g' }),
      jvm: box(`${limit}; grep -cE '^(cpuset|cpu|cpuacct|memory)\\s0\\s.*1$' /proc/cgroups`, {
        deploy: { resources: { limits: { memory: '64M' } } },
      }),
    };
    const { code, output } = run(services, [
      { id: 'kill', at: '1s', for: '1s', kill: { node: 'jvm', service: 'cmd' } },
    ]);
    assert.equal(code, 0, output);
    assert.deepEqual(readLog('plain'), ['1048576', '1048576', 'unlimited', '1048576', 'max', 'mine']);
    assert.deepEqual(readLog('large'), ['3221225472', '1']);
    assert.deepEqual(readLog('jvm'), ['67108864', '4', '67108864', '4']);
    assert.match(output, /mem_limit: not enforced/);
  });

  it('runs post_start once, with its own settings, before dependent services start', () => {
    const facts = 'echo $(id -u) $PWD $A $B $HOME $(ip link set lo mtu 1500 2>/dev/null && echo admin)';
    const post_start = [
      { command: shell(facts) },
      { command: shell(facts), user: 'root' },
      { command: shell(facts), user: 'root', privileged: true, working_dir: '/etc', environment: ['B=hook'] },
      { command: 'sh -c "sleep 3; echo late >/tmp/page"' },
    ];
    const services = {
      a: box('httpd -h /tmp', { user: 'box', environment: { A: 'a', B: 'b' }, post_start }),
      b: box('wget -qO- a/page', { depends_on: ['a'] }),
    };
    const { code, output } = run(services, [{ id: 'kill', at: '1s', for: '1s', kill: { node: 'a', service: 'cmd' } }]);
    assert.equal(code, 0, output);
    assert.deepEqual(readLog('a', 'post-start'), ['7 / a b /home/box', '0 / a b /root', '0 /etc a hook /root admin']);
    assert.deepEqual(readLog('b'), ['late']);
  });

  for (const [title, hook, message] of [
    [
      'fails, and quotes its last lines',
      { command: shell('seq 200000; printf %01990d 0; echo; echo the reason; exit 3') },
      /1: exit code 3: the reason/,
    ],
    ['lacks its directory', { command: 'true', working_dir: '/none' }, /1: its working_dir \/none is not a directory/],
    ['lacks its program @extended', { command: 'none' }, /1: 'none' was not found/],
    ['lacks its user @extended', { command: 'true', user: 'none' }, /1: user 'none' does not exist/],
    ['hangs @extended', { command: 'sleep 900' }, /1 took more than 5 minutes/],
    ['is killed @extended', { command: shell('kill -9 $$') }, /1 was killed, or the container exited/],
  ]) {
    it(`does not start if post_start ${title}`, () => {
      const { code, output } = run({ a: box('true', { post_start: [hook] }) });
      assert.match(output.replaceAll(/\s+/g, ' '), new RegExp(`post_start command ${message.source}`));
      assert.equal(code, 2, output);
    });
  }

  it('lets PostgreSQL build an index with the warp clock @extended', () => {
    const sql =
      'create table t with (parallel_workers = 2) as select generate_series(1, 1000) n; create index on t (n)';
    const command = shell(`initdb -N; pg_ctl start -o '-k /tmp'; psql -h /tmp -c '${sql}'`);
    const waiter = box('true', { depends_on: { db: { condition: 'service_completed_successfully' } } });
    const { code, output } = run({ db: { image: 'acme/db:1', command }, waiter });
    assert.equal(code, 0, output);
    assert.equal(readLog('db').at(-1), 'CREATE INDEX');
    assert.match(output, /max_parallel_maintenance_workers/);
  });
});
