import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';
import { chaos, runInProcess } from '../../cli/chaos.ts';
import { ServeProcess } from '../../cli/serve-process.ts';

/** Each marker starts with `zqzq`. Most are plain words, so only their place shows that they are secrets. */
const MARKER = /zqzq\w*.{0,60}/gu;
const LOG_LINES = ['Token expired', 'entering standby', 'password changed'];

/** @param version the end of the secrets that a user may rotate */
const createFiles = ({ delayMs = 1, version = 'a' }) => ({
  'lab.clab.yml': `name: pair
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    left:
      env: { DB_PASSWORD: zqzqenv-${version}, MODE: standby, LICENSE: zqzq4env7x, FROM_SCENARIO: '\${API_TOKEN:=zqzqfallback}' }
      env-files: [left.env]
      binds: [password.txt:/password.txt, app.conf:/app.conf, id_rsa:/id_rsa, local.conf:/local.conf]
      cmd: sh -c 'cat /password.txt /id_rsa; cut -d" " -f2- /app.conf /local.conf; env | cut -d= -f2; ${LOG_LINES.map((line) => `echo "${line}"`).join('; ')}; sleep 9999'
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - sh -c "false --password zqzqexec${delayMs}"
        - false \${HOST_SECRET:=unset} \${HOST_GREETING:=unset}
    right: { binds: [setup.sh:/setup.sh], exec: [sh /setup.sh] }
  links:
    - endpoints: [left:eth1, right:eth1]
      vars: { chaos: { name: wire } }
`,
  'left.env': 'SMTP_PASS=zqzqenvfile\nGREETING=zqzqplain\n',
  'password.txt': 'zqzqfile\n',
  'app.conf': 'requirepass zqzqconfig\nrocommunity zqzqsnmp\nnotify https://hooks.example.net/T1/zqzq8hook5k\n',
  id_rsa: '-----BEGIN PRIVATE KEY-----\nzqzqprivatekey\n-----END PRIVATE KEY-----\n',
  'setup.sh': `ip address add 10.0.0.2/24 dev eth1\n: zqzqcontext\ntc qdisc add dev eth1 root netem delay ${delayMs}ms\n`,
  'local.conf': `greeting zqzquntracked${delayMs}\n`,
  'login.yml': `name: login
lab: { file: lab.clab.yml, env: { API_TOKEN: zqzqlabenv } }
params: { password: zqzqdefault, word: zqzqword${version}, dsn: 'redis://db' }
probes:
  ping: { icmp: { from: left, to: right, rate: 5/s } }
  url: { command: { from: left, rate: 1/s, run: [echo, 'http://admin:zqzqurl${version}@10.0.0.2/', $dsn, zqzqenv-${version}] } }
  api:
    http: { from: left, to: right, rate: 1/s, path: '/?access_token=zqzqquery${version}', headers: { Authorization: Bearer zqzqheader${version} } }
ready: { that: [ping.ok], hold: 1s }
timeline:
  # password: zqzqcomment
  - { id: login, at: 1s, act: { as: left, argv: [echo, $password, zqzqfile, '--password=\${word}'] } }
  - { id: cut, at: 2s, for: 1s, black-hole: { link: wire } }
recovery: 2s
may-fail: [{ node: left }]
answer: Logged in with \${password}
expect:
  - { name: the command works, always: url.ok }
  - { name: the API is up, always: api.ok, known: the lab has no server }
  - { name: the link is fast, that: ping.rtt < 10ms, at: run.end }
  - { name: the ping stays up, always: ping.answered, budget: { total: ${delayMs > 1 ? '100ms' : '9s'} } }
`,
});

describe('the secrets of a lab and its scenario', function () {
  this.timeout(600_000);
  // Each test continues from the runs of the one before it.
  let root: string;
  const path = (): string => root;
  const read = (name: string): string => readFileSync(join(path(), name), 'utf8');
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.net', ...args], { cwd: path() });
  const toSet = (version: string): string =>
    `--set password=zqzqset${version} --set dsn=redis://app:zqzqdsn${version}@db`;
  const SET = toSet('b');
  const OUTPUTS = '--jobs 1 --junit out/junit.xml --summary out/summary.md --html out/problems.html';

  function write(options): void {
    for (const [name, text] of Object.entries(createFiles(options))) writeFileSync(join(path(), name), text);
  }

  /** Returns the files that other users can read. */
  function listPublicFiles(): string[] {
    const isPublic = (name: string): boolean =>
      name === '.' || ((statSync(join(path(), name)).mode & 0o004) !== 0 && isPublic(dirname(name)));
    return globSync(['reports/**', 'out/**'], { cwd: path(), dot: true }).filter(isPublic);
  }

  /** Runs a command, and searches its output, all public files and their names for the markers. */
  async function run(command: string | string[], expectedCode: number): Promise<string> {
    const argv = typeof command === 'string' ? command.split(' ') : command;
    const { code, stdout, stderr } = ['run', 'replay', 'why', 'debug', 'pcap', 'hunt', 'review'].includes(argv[0])
      ? chaos(argv, path(), { env: { HOST_SECRET: 'zqzqhost', HOST_GREETING: 'zqzqgreeting' } })
      : await runInProcess(argv, path());
    const output = stdout + stderr;
    assert.equal(code, expectedCode, `${argv.join(' ')}\n${output}`);
    const texts = [['the terminal', output], ...listPublicFiles().map((name) => [name, `${name}\n${read(name)}`])];
    const leaks = texts.flatMap(([name, text]) => text.match(MARKER)?.map((leak) => `${name}: ${leak}`) ?? []);
    assert.deepEqual(leaks, [], argv.join(' '));
    return output;
  }

  const listRuns = (): string[] => globSync('reports/2*/run.json', { cwd: path() }).map(dirname).sort();

  let umask: number;
  before(() => {
    umask = process.umask(0o022);
    root = mkdtempSync(join(tmpdir(), 'chaos-secrets-'));
    write({});
    mkdirSync(join(path(), 'out'));
    git('init', '--quiet');
    git('add', 'lab.clab.yml', 'login.yml', 'setup.sh', 'app.conf');
  });
  after(() => {
    process.umask(umask);
    rmSync(root, { recursive: true, force: true });
  });

  it('stay in the private files of a run, whose ordinary log lines are readable', async () => {
    await run(`run login.yml ${toSet('a')} --gate --verbose ${OUTPUTS}`, 0);
    const [directory] = listRuns();
    const logs = readdirSync(join(path(), directory, 'logs/left')).map((name) =>
      read(`${directory}/logs/left/${name}`),
    );
    for (const name of [
      'env',
      'plain',
      'untracked',
      'envfile',
      'labenv',
      'file',
      'config',
      'snmp',
      'privatekey',
      '8hook5k',
      '4env7x',
    ]) {
      assert.ok(logs.join().includes(`zqzq${name}`), `the lab did not print zqzq${name}`);
    }
    for (const line of LOG_LINES) assert.ok(read(`${directory}/report.html`).includes(line), line);
  });

  it('can change without an edit that the gate must accept', async () => {
    write({ version: 'b' });
    const output = await run(`run login.yml ${SET} --gate --require-baseline ${OUTPUTS}`, 0);
    assert.doesNotMatch(output, /accept/u);
  });

  it('are not in the diffs, which have only the changed lines of tracked files', async () => {
    write({ version: 'b', delayMs: 20 });
    await run(`run login.yml ${SET} --gate ${OUTPUTS}`, 1);
    const [, before, after] = listRuns();
    const diffs = await run(`compare ${before} ${after} --verbose --html out/compare.html`, 0);
    for (const text of [diffs, read(`${after}/gate.html`)]) {
      assert.match(text, /\+tc qdisc add dev eth1 root netem delay 20ms/u);
      assert.match(text, /local\.conf: the changes are not shown, because Git does not track this file/u);
    }
  });

  it('are not in the output of the commands that read a scenario or a run', async () => {
    const failed = listRuns().at(-1);
    for (const command of ['validate login.yml', 'plan login.yml', 'plan login.yml --json'])
      await run(`${command} ${SET}`, 0);
    for (const command of ['metrics reports', `report ${failed}`, 'list signals login.yml']) await run(command, 0);
    for (const option of ['--json', '--verbose']) await run(`check ${failed} ${option}`, 1);
    await run(`replay ${failed} --verbose --out out/replay`, 0);
  });

  it('are not in the output of the commands that investigate a failure', async () => {
    const failed = listRuns().at(-1);
    await run(['why', failed, 'the link is fast', '--json', '--jobs', '1'], 0);
    await run(`debug ${failed} right --at cut -- true`, 0);
    await run(`pcap ${failed}`, 0);
    await run('lab graph lab.clab.yml', 0);
  });

  it('are not in the results of a sweep, or of a lab that never became ready', async () => {
    const scenario = read('login.yml');
    writeFileSync(join(path(), 'sweep.yml'), `${scenario}sweep: { password: [zqzqfirst, zqzqsecond] }\n`);
    await run(`run sweep.yml --out out/sweep ${OUTPUTS}`, 1);
    writeFileSync(join(path(), 'unready.yml'), scenario.replace('[ping.ok], hold: 1s', '[api.ok], within: 10s'));
    await run(`run unready.yml ${SET} --verbose --out out/unready ${OUTPUTS}`, 2);
  });

  it('are not in the results of shards', async () => {
    await run(`run login.yml ${SET} --shard 1/1 --out out/shard --jobs 1`, 1);
    await run(
      `merge out/shard --out out/merged --junit out/junit.xml --summary out/summary.md --html out/merged.html`,
      1,
    );
  });

  it('are not in the results of a hunt', async () => {
    write({});
    writeFileSync(
      join(path(), 'login.yml'),
      read('login.yml').replace('total: 9s', 'total: 100ms') + 'hunt: { kinds: [black-hole] }\n',
    );
    await run(`hunt login.yml ${SET} --runs 1 --max-findings 1 --other-seeds 0 --jobs 1 --out reports/hunt`, 1);
  });

  it('are not in the results of a review', async () => {
    mkdirSync(join(path(), 'old'));
    for (const [name, text] of Object.entries(createFiles({ delayMs: 2 })))
      writeFileSync(join(path(), 'old', name), text);
    git('add', 'old/setup.sh', 'old/lab.clab.yml');
    const options = '--kind black-hole --moments 1 --hold 10s --recovery 10s --jobs 1 --out reports/review';
    await run(`review old/lab.clab.yml lab.clab.yml --scenario login.yml ${options}`, 0);
    assert.match(read('reports/review/review.html'), /netem delay 2ms/u);
  });

  it('are not served', async () => {
    const server = await ServeProcess.start(join(path(), 'reports'));
    try {
      await server.waitUntilLoaded();
      const token = server.url.searchParams.get('token');
      const served = [];
      for (const name of globSync('**', { cwd: join(path(), 'reports'), dot: true })) {
        const { status, body } = await server.get(
          `/${encodeURI(name)}`,
          token === null ? {} : { authorization: `Bearer ${token}` },
        );
        assert.deepEqual(body.match(MARKER), null, name);
        if (status === 200) served.push(name);
      }
      assert.ok(served.some((name) => name.endsWith('/report.json')));
    } finally {
      await server.stop();
    }
  });
});
