import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';
import { SEED } from '../run/chaos-run.ts';
import { useTestImages } from './test-images.ts';

const SERVE = 'httpd -f -p 80 -h /etc';
const shell = (script) => ({ command: ['sh', '-c', script.replaceAll('$', () => '$$')] });
const waitFor = (service, condition, required = true) => ({ depends_on: { [service]: { condition, required } } });
const BOUNDING_SET = 'grep CapBnd /proc/self/status';

const SERVICES = {
  env: { image: 'acme/app:1', hostname: 'h', environment: { ADDED: 'a b', REMOVED: null }, entrypoint: ['env'] },
  user: {
    ...shell(`echo $$; id; pwd; ulimit -n; cat /proc/sys/kernel/domainname /proc/sys/kernel/shmmax; tty; ${BOUNDING_SET}
      echo through 1 >/proc/1/fd/1; kill 1; httpd -p 80 && echo low port`),
    ...{ user: 'box', group_add: ['99'], working_dir: '/work', domainname: 'example.org' },
    ...{ ulimits: { nofile: { soft: 100, hard: 200 } }, sysctls: { 'kernel.shmmax': 12345 } },
  },
  init: {
    ...shell(`echo $$ $TERM $HOME; id; ${BOUNDING_SET}; trap 'echo forwarded; exit 0' TERM; kill 1; sleep 1; exit 1`),
    ...{ init: true, tty: true, user: '1234', cap_drop: ['ALL'], cap_add: ['net_admin'] },
  },
  terminal: { command: ['sh'], tty: true },
  input: { command: ['cat'], stdin_open: true },
  job: shell('sleep 2; nslookup db >/dev/null || echo no name; nc -w 5 10.9.0.9 80 2>&1; true'),
  db: {
    image: 'acme/app:1',
    ...waitFor('job', 'service_completed_successfully'),
    ...{ restart: 'always', stop_grace_period: '2s', healthcheck: { interval: '1s', timeout: '1s' } },
    networks: { default: { ipv4_address: '10.9.0.9' } },
  },
  client: {
    ...shell('wget -qO- db/group | head -1; while :; do date; sleep 1; done'),
    ...waitFor('db', 'service_healthy'),
  },
  early: { ...shell('wget -qO /dev/null db/group && exec sleep 1000'), restart: 'on-failure' },
  limited: { ...shell('echo attempt; exit 3'), restart: 'on-failure:2' },
  optional: { ...shell('exec sleep 1000'), ...waitFor('limited', 'service_completed_successfully', false) },
  wrapped: shell(`${SERVE}; exit $?`),
  late: shell('sleep 40'),
  quitter: shell(`${SERVE} & sleep 45`),
};

const SCENARIO = `
observe: { services: { health: { nodes: [db, terminal, input, early, optional, wrapped, late] } } }
ready: { that: [services.ok] }
may-exit: [{ node: limited, program: cmd, code: 3 }, { node: late, program: cmd }]
recovery: { until: ready, at-most: 2m }
timeline:
  - { id: kill, at: 1s, for: 8s, kill: { node: db, service: cmd } }
  - { id: connect, at: 2s, act: { as: client, argv: [sh, -c, 'nc -w 5 10.9.0.9 80 2>&1 | tee /proc/1/fd/1'] } }
  - { id: crash, at: 14s, for: 1s, kill: { node: db, service: cmd, restart: false } }
  - { id: restart, at: 18s, for: 1s, restart: { node: db, service: cmd } }
  - { id: stop, at: 25s, for: 2s, node-stop: { node: db } }
  - { id: freeze, at: 31s, for: 6s, node-pause: { node: db } }
  - { id: pause, at: 40s, for: 3s, pause: { node: db, service: cmd } }
  - { id: child, at: 46s, for: 2s, kill: { node: wrapped, process: httpd } }
  - { id: cpu, at: 50s, for: 2s, cpu-pressure: { node: db, share: 50% } }
  - { id: memory, at: 53s, for: 1s, memory-pressure: { node: db, service: cmd, headroom: 50MiB } }
  - { id: skew, at: 55s, for: 3s, clock-skew: { node: client, ahead: 1h } }
  - { id: rights, at: 59s, for: 1s, exec: { node: db, argv: [ip, link, set, lo, mtu, '1500'], undo: [] } }
expect:
  - { name: after kill, back: services.ok, of: kill.end, within: 3s }
  - { name: after child, back: 'services.ok["wrapped"]', of: child.end, within: 1s }
`;

describe('the processes of a Compose lab', function () {
  this.timeout(600_000);
  let directory;
  const path = () => directory;
  before(() => (directory = mkdtempSync(join(tmpdir(), 'chaos-test-'))));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const store = useTestImages({
    'acme/box:1': {},
    'acme/app:1': {
      config: {
        Entrypoint: ['sh', '-c'],
        Cmd: [`echo start; sleep 0.5; exec ${SERVE}`],
        Env: ['KEPT=1', 'REMOVED=1'],
        User: 'box',
        Healthcheck: { Test: ['CMD-SHELL', '[ "$(id -u)" = 7 ] && wget -qO- 127.0.0.1/group'], Retries: 2 },
      },
    },
  });
  const writeLab = (services) => {
    const entries = Object.entries(services).map(([name, keys]) => [name, { image: 'acme/box:1', ...keys }]);
    const networks = { default: { ipam: { config: [{ subnet: '10.9.0.0/24', ip_range: '10.9.0.128/25' }] } } };
    writeFileSync(
      join(path(), 'compose.yaml'),
      JSON.stringify({ name: 'shop', services: Object.fromEntries(entries), networks }),
    );
  };
  const run = (name, services, scenario = 'timeline: []', options = ['--kernel', 'embedded']) => {
    writeLab(services);
    writeFileSync(join(path(), `${name}.yml`), `name: ${name}\nlab: compose.yaml\n${scenario}`);
    const argv = ['run', `${name}.yml`, '--seed', SEED, '--out', name, ...options];
    const { code, stdout, stderr } = warmChaos(argv, path(), { env: store().env, timeoutMs: 500_000 });
    const runName = readdirSync(join(path(), name)).find((each) => each.includes(`-${name}-`)) ?? '';
    const read = (file) => readFileSync(join(path(), name, runName, file), 'utf8');
    return { code, output: stdout + stderr, read, directory: join(name, runName) };
  };

  describe('in one lab with every process fault', () => {
    let result, events, report;
    const readLog = (node) => result.read(`logs/${node}/cmd.log`).trim().split('\n');
    const findEvents = (type, node) => events.filter((event) => event.type === type && event.node === node);
    const listValues = (signal) => events.flatMap((event) => (event.signal === signal ? (event.value ?? []) : []));

    before(() => {
      result = run('all', SERVICES, SCENARIO);
      assert.equal(result.code, 1, result.output);
      events = result
        .read('events.ndjson')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      report = JSON.parse(result.read('report.json'));
    });

    it("gives the command exactly Docker's environment", () => {
      const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
      assert.deepEqual(readLog('env').sort(), ['ADDED=a b', 'HOME=/home/box', 'HOSTNAME=h', 'KEPT=1', path]);
    });

    it('runs the command as PID 1 with the user, limits and capabilities of the file', () => {
      const id = 'uid=7(box) gid=7(box) groups=7(box),50(staff),99';
      const settings = ['/work', '100', 'example.org', '12345', 'not a tty', 'CapBnd:\t00000000a80425fb'];
      assert.deepEqual(readLog('user'), ['1', id, ...settings, 'through 1', 'low port']);
    });

    it('puts an init process that forwards SIGTERM before the command', () => {
      const id = 'uid=1234 gid=0(root) groups=0(root)';
      assert.deepEqual(readLog('init'), ['2 xterm /', id, 'CapBnd:\t0000000000001000', 'forwarded']);
    });

    it('keeps a container off the network before it starts and after it exits', () => {
      assert.equal(readLog('job')[0], 'no name');
      for (const node of ['job', 'client']) assert.match(readLog(node).join('\n'), /No route to host|timed out/);
    });

    it('starts a service when its dependency is healthy, and restarts as often as the policy allows', () => {
      assert.equal(readLog('client')[0], 'root:x:0:');
      assert.deepEqual(readLog('limited'), ['attempt', 'attempt', 'attempt']);
      assert.ok(findEvents('service-restarted', 'early').length > 0);
    });

    it('follows the health of a container through the faults', () => {
      const restart = ['stopped', 'starting', 'healthy'];
      assert.deepEqual(listValues('services.state["db"]').slice(0, 17), [
        ...['healthy', ...restart, ...restart, ...restart, ...restart],
        ...['paused', 'unhealthy', 'healthy', 'paused'],
      ]);
      assert.equal(findEvents('service-restarted', 'db').length, 1);
      assert.deepEqual(listValues('services.state["wrapped"]'), ['running', 'stopped', 'running']);
      assert.deepEqual(listValues('services.state["late"]'), ['running', 'completed']);
      assert.match(result.read('events.ndjson'), /did not exit within 2 s of SIGTERM/);
    });

    it('verifies every fault, and fails only because a server has exited with 0', () => {
      const problems = events.flatMap((event) =>
        event.type === 'node-fault' ? [...event.problems, ...(event.unheeded ?? [])] : [],
      );
      assert.deepEqual(problems, []);
      const failed = report.checks.filter(({ outcome }) => outcome !== 'pass');
      assert.equal(failed.length, 1, result.output);
      assert.match(failed[0].observed, /^at [^;]*quitter: cmd exited with code 0[^;]*$/);
    });

    it('replays identically', () => {
      assert.match(warmChaos(['replay', result.directory], path(), { env: store().env }).stdout, /identical/);
    });
  });

  const waiter = (condition) => ({ ...shell('sleep 1000'), ...waitFor('a', condition) });
  for (const [title, services, message] of [
    [
      'a dependency is unhealthy',
      {
        a: { ...shell('echo disk full; sleep 1000'), healthcheck: { test: 'echo no; false' } },
        b: waiter('service_healthy'),
      },
      /'b' cannot start: its dependency 'a' is unhealthy: .*no[^]*disk full/,
    ],
    [
      'a job fails',
      { a: shell('echo oops; exit 3'), b: waiter('service_completed_successfully') },
      /its dependency 'a' exited with code 3[^]*oops/,
    ],
    [
      'a job never ends',
      { a: shell('sleep 9999'), b: waiter('service_completed_successfully') },
      /within 8 minutes: 'a' is still running/,
    ],
    [
      'a dependency has no health check',
      { a: shell('sleep 9999'), b: waiter('service_healthy') },
      /'a' has no health check/,
    ],
    [
      'a service keeps crashing',
      { a: { ...shell('echo fatal: bad option; exit 2'), restart: 'always' } },
      /exited with code 2, also after 10 restarts: fatal: bad option\.$/mu,
    ],
    ['the program is missing', { a: { command: ['postgres'] } }, /'a' cannot start: 'postgres' was not found/],
    ['the user is missing', { a: { command: ['true'], user: 'postgres' } }, /user 'postgres' does not exist/],
  ] as const) {
    it(`does not start if ${title}`, () => {
      const { code, output } = run(title.replaceAll(' ', '-'), services);
      assert.match(output, message);
      assert.ok(code > 1, output);
    });
  }

  it('is inconclusive if a service has crashed for good before the timeline', () => {
    const { code, output } = run('early-crash', { a: shell('exit 1') }, 'timeline: []');
    assert.equal(code, 2, output);
    assert.match(output, /a: cmd exited with code 1/);
  });

  for (const [key, value] of Object.entries({ healthcheck: { test: 'true' }, expose: [80], ports: ['8080:80'] })) {
    it(`does not take a server that detaches for a job, if it has ${key}`, () => {
      const { code, output } = run(`detached-${key}`, { a: { command: ['httpd'], [key]: value } });
      assert.equal(code, 2, output);
      assert.match(output, /a: cmd exited with code 0/);
    });
  }

  it('is inconclusive if a service that another one depends on exits with 0, unless may-exit allows it', () => {
    const services = { a: { command: ['httpd'] }, b: waiter('service_started') };
    const { code, output } = run('needed', services);
    assert.equal(code, 2, output);
    assert.match(output, /a server that other services need/);
    assert.equal(run('allowed', services, 'may-exit: [{ node: a, program: cmd }]').code, 0);
  });

  it('is inconclusive if a container without a port exits with 0 during the timeline', () => {
    const { code, output } = run(
      'worker',
      { job: shell('true'), worker: shell('sleep 10') },
      'timeline: []\nrecovery: 20s',
    );
    assert.equal(code, 2, output);
    assert.match(output.replaceAll(/\s+/g, ' '), /may-exit: \[\{ node: worker, program: cmd \}\]/);
    assert.match(output, /job cmd: it exited with code 0 before the timeline/);
  });

  it('fails if a server exits with 0 during an action that is not known to stop it', () => {
    const scenario = 'timeline: [{ id: look, at: 1s, act: { as: a, argv: [sh, -c, "touch /quit"] } }]\nrecovery: 5s';
    const { code, output } = run('quit', { a: shell(`${SERVE} & until [ -e /quit ]; do sleep 0.1; done`) }, scenario);
    assert.equal(code, 1, output);
  });

  it('does not pass on a health check that last ran before the fault', () => {
    const a = { ...shell('sleep 9999'), healthcheck: { test: '[ ! -e /broken ]' } };
    const scenario = `observe: { services: { health: {} } }
ready: { that: [services.ok] }
recovery: { until: ready, at-most: 2m }
timeline: [{ id: break, at: 1s, for: 1s, exec: { node: a, argv: [touch, /broken], undo: [] } }]
expect: [{ back: services.ok, of: break.end, within: 5s }]`;
    const { code, output } = run('stale', { a }, scenario);
    assert.equal(code, 2, output);
    assert.match(output, /a was not ok at the first test after the end/);
  });

  it('does not count a health check that hangs until the end, but keeps the outage of another service', () => {
    const a = { ...shell('sleep 9999'), healthcheck: { test: '[ ! -e /broken ] || sleep 99', interval: '1s' } };
    const scenario = `observe: { services: { health: {} } }
ready: { that: [services.ok] }
timeline:
  - { id: hang, at: 1s, for: 8s, exec: { node: a, argv: [touch, /broken], undo: [] } }
  - { id: stall, at: 12s, for: 4s, pause: { node: b, service: cmd } }
recovery: 3s
expect: [{ name: hung, always: services.ok, during: hang }, { name: stalled, always: services.ok, during: stall }]`;
    const { output } = run('hung', { a, b: shell('sleep 9999') }, scenario);
    assert.match(output, /could not evaluate "hung".*Lower its 'timeout'/);
    assert.match(output, /✗ +stalled/);
  });

  it('decides a recovery only if the interval of the health check is short enough', () => {
    // Both services are broken for the 8 s after the step, which lie between two tests of the slow one.
    const script = 'until [ -e /break ]; do sleep 0.5; done; touch /broken; sleep 8; rm /broken; sleep 9999';
    const test = '[ ! -e /broken ]';
    const services = {
      slow: { ...shell(`echo unbuffered=$PYTHONUNBUFFERED; ${script}`), healthcheck: { test } },
      fast: { ...shell(script), healthcheck: { test, interval: '1s' } },
    };
    const scenario = `observe:
  services: { health: {} }
  log: { values: { nodes: slow, log: {}, signals: { unbuffered: { matches: unbuffered=1 } } } }
ready: { that: [services.ok] }
timeline:
  - { id: break, at: 1s, for: 1s, exec: { node: [slow, fast], argv: [touch, /break], undo: [] } }
  - { id: freeze, at: 16s, for: 2s, node-pause: { node: slow } }
recovery: 2s
expect:
  - { name: inconclusive - slow, back: 'services.ok["slow"]', of: break.end, within: 4s }
  - { name: fail - fast, back: 'services.ok["fast"]', of: break.end, within: 4s }
  - { name: pass - fast, back: 'services.ok["fast"]', of: break.end, within: 11s }
  - { name: pass - a pause is exact, that: 'services.state["slow"] == paused', at: freeze.start + 1s }
  - { name: pass - the next test confirms the end, that: services.ok, at: run.end }
  - { name: pass - Python does not buffer, that: log.slow.unbuffered, at: run.end }`;
    const { output, read } = run('interval', services, scenario);
    const checks = JSON.parse(read('report.json')).checks.filter(({ name }) => name.includes(' - '));
    assert.equal(checks.filter(({ name, outcome }) => name.startsWith(outcome)).length, 6, output);
  });

  it('keeps a container down for the downtime of a restart, and samples a restart without one', () => {
    const web = { ...shell(`exec ${SERVE}`), restart: 'always', stop_grace_period: '2s' };
    const scenario = `observe: { services: { health: { nodes: [web] } } }
probes: { site: { http: { from: client, to: web, path: /group, rate: 2/s, timeout: 200ms } } }
ready: { that: [site.ok] }
timeline:
  - { id: instant, at: 1.2s, for: 3s, restart: { node: web, service: cmd } }
  - { id: slow, at: 8s, for: 6s, restart: { node: { now: 'services.ok[*] == true' }, service: cmd, downtime: 3s } }
recovery: 3s
measure: { outage: { time: not site.answered, during: slow } }
expect: [{ always: site.answered, during: run.start .. slow.start }]`;
    const { code, output, read } = run('downtime', { web, client: shell('exec sleep 999') }, scenario);
    assert.equal(code, 1, output);
    const [{ value }] = JSON.parse(read('report.json')).measures;
    assert.ok(Math.abs(value - 3) <= 0.5, `${value} s`);
    assert.match(output, /site.answered was false for .* in 1 episode/);
  });

  it('does not start a container again that has crashed after a restart fault', () => {
    const a = shell('[ -e /lock ] && rm /lock && sleep 0.5 && exit 1; touch /lock; exec sleep 999');
    const scenario = `observe: { services: { health: {} } }
timeline: [{ id: once, at: 1s, for: 15s, restart: { node: a, service: cmd } }]
recovery: 2s
may-exit: [{ node: a, program: cmd }]
expect: [{ that: services.ok, at: run.end }]`;
    const { code, output } = run('twice', { a }, scenario);
    assert.equal(code, 1, output);
  });

  it('reads the assertions of a container with a read-only root', () => {
    const assertion = { hit: true, must_hit: true, assert_type: 'always', display_type: 'Always', condition: false };
    const line = JSON.stringify({ antithesis_assert: { ...assertion, message: 'sum', id: 'sum' } });
    const a = { ...shell(`echo '${line}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 999`), read_only: true };
    const { output } = run('assertions', { a }, 'observe: { app: { assertions: { nodes: [a] } } }');
    assert.match(output, /the assertion was false on a/);
  });

  it('keeps secret files and variables out of the reports, even if a program prints them and crashes', () => {
    writeFileSync(join(path(), '.env'), 'API_TOKEN=Marlin-four');
    writeFileSync(join(path(), 'first'), 'Herring-five\n');
    writeFileSync(join(path(), '.pgpass'), 'db:5432:*:app:Sardine-six\n');
    const print = 'echo got ${API_TOKEN} ${DB_PASS:-Turbot-seven} $$(cat /first) $$(cut -d: -f5 /second) end';
    const a = {
      command: ['sh', '-c', `sleep 3; ${print}; exit 1`],
      environment: { DB_PASSWORD_FILE: '/first' },
      volumes: ['./first:/first:ro', './.pgpass:/second:ro'],
    };
    const { code, output, read } = run(
      'printed',
      { a },
      'timeline: [{ id: show, at: 1s, for: 5s, exec: { node: a, argv: [cat, /first], undo: [] } }]\nrecovery: 10s',
    );
    assert.equal(code, 1, output);
    assert.match(read('logs/a/cmd.log'), /got Marlin-four Turbot-seven Herring-five Sardine-six end/);
    for (const text of [output, ...['report.html', 'report.json', 'summary.md', 'junit.xml'].map(read)]) {
      assert.equal(/.{0,80}(?:Marlin|Turbot|Herring|Sardine)/.exec(text)?.[0], undefined);
    }
    assert.match(output, /got( \*\*\*){4} end/);
    assert.doesNotMatch(read('run.json'), /Herring|Sardine/);
  });

  it('keeps the passwords in commands and health checks out of the reports', () => {
    writeFileSync(join(path(), '.env'), 'A=Hunter2\nB=Swordfish3');
    const healthcheck = { test: 'true ${A}; echo denied ${B}; [ ! -e /broken ]', interval: '1s' };
    const a = { command: ['sh', '-c', 'sleep 9999', '--requirepass', '${B}'], healthcheck };
    const scenario = `observe: { services: { health: {} } }
ready: { that: [services.ok] }
timeline: [{ id: break, at: 1s, for: 1s, exec: { node: a, argv: [touch, /broken], undo: [] } }]
recovery: { until: ready, at-most: 5s }
expect: [{ that: services.ok, at: run.end }]`;
    const { output, read } = run('secret', { a }, scenario);
    assert.match(output, /denied \*\*\*/);
    assert.doesNotMatch(output + read('report.html'), /Hunter2|Swordfish3/);
  });

  for (const [kind, params] of Object.entries({
    exec: "argv: [ip, link, set, eth0, mtu, '600'], undo: [ip, link, set, eth0, mtu, '1500']",
    'cpu-pressure': 'share: 50%',
    'memory-pressure': 'service: cmd, headroom: 50MiB',
  })) {
    it(`is inconclusive if a restart ends the fault ${kind}`, () => {
      const scenario = `timeline: [{ id: long, at: 1s, for: 8s, ${kind}: { node: a, ${params} } }]
recovery: 10s
may-exit: [{ node: a, program: cmd }]`;
      const { code, output } = run(kind, { a: { ...shell('sleep 6; exit 1'), restart: 'always' } }, scenario);
      assert.equal(code, 2, output);
      assert.match(output, /a was restarted during the fault/);
    });
  }
});
