import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listBuiltKernels } from '../../../src/experiment/kernel/find-kernel.ts';
import { readHistory } from '../../../src/orchestration/runner/history/read-history.ts';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { MAIN, useQueueTestbed, waitFor, writeScenario } from '../queue/queue-testbed.ts';
import { formatShortHunt, getHuntResult, SHORT_HUNT_OPTIONS } from './short-hunt.ts';

const REDIS_BUG = fileURLToPath(new URL('../../../bench/hunt/known-bugs/01-redis-empty-master/', import.meta.url));

describe('chaos hunt', function () {
  this.timeout(1_200_000);
  const { path } = useTempDirectory();
  const read = (name: string): string => readFileSync(join(path(), name), 'utf8');
  const write = (name: string, text: string): void => writeFileSync(join(path(), name), text);
  const SHORT = formatShortHunt('pair.clab.yml');

  function run(commandLine: string, expectedCode: number): string {
    // One hunt starts dozens of labs.
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path(), { timeoutMs: 500_000 });
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout + stderr;
  }

  async function stopAfterOneRun(signal: 'SIGINT' | 'SIGKILL', out: string): Promise<number | null> {
    const countRuns = (): number =>
      existsSync(join(path(), out, 'hunt.ndjson')) ? (read(`${out}/hunt.ndjson`).match(/^\{/gm)?.length ?? 0) : 0;
    const before = countRuns();
    const args = `hunt short.yml ${SHORT_HUNT_OPTIONS} --jobs 1 --out ${out}`.split(' ');
    const child = spawn(process.execPath, [MAIN, ...args], { cwd: path(), stdio: 'ignore' });
    const exit = once(child, 'exit');
    await waitFor(() => countRuns() > before, 'a finished run');
    child.kill(signal);
    return (await exit)[0];
  }

  beforeEach(() => {
    writeScenario(path());
    write('short.yml', SHORT);
  });

  it('saves a finding that fails by itself, can be resumed, and passes once it is accepted', () => {
    const output = run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --jobs 2 --out a --junit a.xml`, 1);
    assert.match(
      output,
      /- Link left~right \(left ↔ right\): all packets dropped, carrier stays up, for [35] s, from 1 s on\n {2}Fails with 1 of 1 other seed/,
    );
    assert.match(read('a.xml'), /name="outages are short"[^>]*>\n\s*<failure/);
    assert.match(read('a/hunt.html'), /href="finding-1\/report.html"[^]*Chain of events/);
    assert.match(run('run a/finding-1.yml --out again', 1), /outages are short/);
    assert.equal(JSON.parse(read('again/report.json')).digest, JSON.parse(read('a/finding-1/report.json')).digest);
    assert.ok(!readdirSync(join(path(), 'a')).includes('.runs'));
    assert.deepEqual(
      readHistory(path()).map(({ directory }) => directory),
      ['again'],
    );

    const result = getHuntResult(read('a/hunt.json'));
    assert.match(run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --jobs 1 --out a`, 1), /resuming: the results of \d+ runs/);
    assert.deepEqual(getHuntResult(read('a/hunt.json')), result);

    const { accept } = JSON.parse(read('a/hunt.json')).findings[0];
    const saved = read('a/finding-1.yml');
    write('short.yml', SHORT.replace('30s }', `30s, accept: [${accept.join().replaceAll('...', 'known')}] }`));
    assert.match(
      run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --out a`, 0),
      /Saved by earlier hunts.*\n.*finding-1\.yml\n+Accepted findings\n.*seen in \d+ run/,
    );
    assert.equal(read('a/finding-1.yml'), saved);
    assert.ok(existsSync(join(path(), 'a/finding-1/report.html')));

    write('pair.clab.yml', `${read('pair.clab.yml')}# edited\n`);
    assert.match(run('hunt short.yml --runs 1 --out a', 0), /starting again/);
  });

  describe('with a queue', () => {
    const testbed = useQueueTestbed();

    it('gives the same result after interrupts and through a queue @extended', async () => {
      run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --jobs 2 --out a`, 1);
      assert.equal(await stopAfterOneRun('SIGINT', 'b'), 130);
      assert.match(read('b/junit.xml'), /<error [^>]*The hunt was interrupted/);
      await stopAfterOneRun('SIGKILL', 'b');
      assert.ok(!existsSync(join(path(), 'b/hunt.json')));
      const worker = await testbed().startWorker('w');
      const resumed = run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --queue ${testbed().url} --out b`, 1);
      assert.match(resumed, /resuming: the results of \d+ runs/);
      assert.match((await worker.kill('SIGTERM')).output, /^fail /im);
      assert.equal(spawnSync('grep', ['-r', 'horse', join(path(), 'b')]).status, 1, 'the password was stored');
      assert.deepEqual(getHuntResult(read('b/hunt.json')), getHuntResult(read('a/hunt.json')));

      run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --for 1s --jobs 1 --out b`, 1);
      assert.deepEqual(getHuntResult(read('b/hunt.json')), getHuntResult(read('a/hunt.json')));
    });
  });

  it('drops the failures that the control shows, unless the control fails without faults', () => {
    write('control.yml', SHORT.replace('10/s', '20/s'));
    assert.match(
      run(`hunt short.yml ${SHORT_HUNT_OPTIONS} --control control.yml --out a`, 0),
      /Dropped, because the control/,
    );
    write('control.yml', SHORT.replace('always: ping.answered', 'always: not ping.answered'));
    const output = run('hunt short.yml --control control.yml --out a', 2);
    assert.match(output, /the control does not pass without faults/);
    assert.match(output, /leaves out the saved runs of an earlier hunt/);
  });

  it('finds damage that a later burst of the same run repairs', () => {
    const setIgnore = (value: number): string =>
      `  - { id: set-${value}, at: ${value + 1}s, for: 1s, exec: { node: right, argv: [sysctl, net.ipv4.icmp_echo_ignore_all=${value}], undo: [] } }`;
    const start = SHORT.slice(0, SHORT.indexOf('expect:'));
    write(
      'short.yml',
      `${start}hunt: { kinds: exec, longest-schedule: 1m }\ntimeline:\n${setIgnore(0)}\n${setIgnore(1)}\n`,
    );
    // The first schedule of this seed ends with a repair. Another generator may need another seed.
    run('hunt short.yml --search random --seed 3 --runs 1 --other-seeds 0 --out out', 1);
    assert.match(read('out/hunt.ndjson'), /^\s*.*"outcome":"pass"/);
    assert.match(JSON.parse(read('out/hunt.json')).findings[0].steps.join('\n'), /^.*ignore_all=1.*$/);
  });

  it('stops a run that is still active at the time limit, and does not count it', () => {
    const busy = "exec: { node: left, argv: [sh, -c, 'while true; do /bin/true; done >/dev/null 2>&1 &'], undo: [] }";
    const text = SHORT.replace('black-hole', 'exec').replace('recovery: 3s', 'recovery: 20m');
    write('short.yml', `${text.replace('10/s', '1/s')}timeline: [{ id: busy, at: 1s, for: 1s, ${busy} }]\n`);
    // Only a run that starts in the first half of the time is reported, and the baseline can use a quarter.
    assert.match(
      run('hunt short.yml --for 8s --jobs 1 --out out', 2),
      /did not end[^]*inconclusive-1\.yml[^]*No findings in 0 schedules, but no schedule ran/,
    );
    assert.match(read('out/inconclusive-1.yml'), /while true/);
    assert.ok(!readdirSync(join(path(), 'out')).includes('.runs'));
  });

  it('does not kill a program that it could not start again', () => {
    // Redis overwrites its command line.
    const start = "[sh -c 'redis-server --daemonize yes', sh -c 'busybox httpd -p 8080']";
    write(
      'one.clab.yml',
      `name: one\ntopology:\n  nodes:\n    a: { kind: linux, image: chaos/redis, cmd: sleep infinity, exec: ${start} }\n`,
    );
    write('one.yml', 'name: one\nlab: one.clab.yml\nrecovery: 3s\nhunt: { kinds: [kill, pause] }\n');
    run('hunt one.yml --runs 1 --jobs 1 --out out', 0);
    const untested = JSON.stringify(JSON.parse(read('out/hunt.json')).coverage.systematic.untested);
    assert.match(untested, /kill: \{node: a, process: busybox/);
    assert.match(untested, /pause: \{node: a, process: redis-server/);
    assert.doesNotMatch(untested, /kill: \{node: a, process: redis-server/);
  });

  it('says that a restart had to kill its program @extended', () => {
    const cmd = `sh -c 'trap "" TERM; echo started; sleep 1000; true'`;
    write(
      'one.clab.yml',
      JSON.stringify({ name: 'one', topology: { nodes: { a: { kind: 'linux', image: 'chaos/linux', cmd } } } }),
    );
    write(
      'one.yml',
      `name: one
lab: one.clab.yml
observe: { app: { values: { nodes: a, log: {}, signals: { starts: { count: started } } } } }
recovery: 15s
ready: { that: [app.a.starts == 1] }
expect: [{ always: app.a.starts == 0 }]
hunt: { kinds: restart }
`,
    );
    const output = run('hunt one.yml --runs 1 --other-seeds 0 --jobs 1 --out out', 1);
    assert.match(
      output,
      /The restart was not clean\. a: sh \(pid \d+\) did not exit within 10 s of SIGTERM, so chaos killed it/,
    );
  });

  it('is inconclusive if the lab does not become ready', () => {
    write('short.yml', SHORT.replace('10.0.0.2', '10.0.0.9').replace('hold: 1s', 'within: 5s, hold: 1s'));
    assert.match(
      run('hunt short.yml --out out --allow-inconclusive', 2),
      /never became ready[^]*baseline\/report\.html/,
    );
  });

  it('does not start without the full kernel if it would generate power failures', function () {
    if (process.getuid() !== 0) this.skip();
    write(
      'pair.clab.yml',
      read('pair.clab.yml').replace(
        'topology:\n',
        'topology:\n  defaults: {config: {vars: {chaos: {disks: [/data]}}}}\n',
      ),
    );
    write('short.yml', SHORT.replace('kinds: black-hole', 'kinds: [black-hole, node-stop]'));
    // Only the hunt's own mount namespace lacks the kernel.
    const hide = listBuiltKernels('full').map((kernel) => `mount -t tmpfs none '${dirname(kernel.path)}'`);
    const argv = ['--mount', 'sh', '-ec', [...hide, 'exec "$@"'].join('\n'), 'sh', process.execPath, MAIN];
    const { status, stdout, stderr } = spawnSync('unshare', [...argv, 'hunt', 'short.yml', '--out', 'out'], {
      cwd: path(),
      encoding: 'utf8',
    });
    assert.equal(status, 69, stdout + stderr);
    assert.match(stderr, /cannot start a hunt with power failures[^]*chaos kernel build --full[^]*except-kinds/);
    assert.doesNotMatch(stdout, /PASS/);
    assert.ok(!existsSync(join(path(), 'out/hunt.ndjson')) || read('out/hunt.ndjson') === '');
  });

  it('finds that Redis replicas copy a master that restarted empty', () => {
    const search = readFileSync(join(REDIS_BUG, 'search.yml'), 'utf8').replace('lab: ', `lab: ${REDIS_BUG}`);
    write('redis.yml', `${search}hunt: { nodes: redis1, kinds: [restart], longest-schedule: 10s }\n`);
    const output = run('hunt redis.yml --runs 4 --max-findings 1 --other-seeds 0', 1);
    assert.match(output, /orders\.lost = \d+\.\n {2}- Node redis1: redis is restarted, for 1 s, from 1 s on/);
  });
});
