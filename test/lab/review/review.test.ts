import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { listBuiltKernels } from '../../../src/experiment/kernel/find-kernel.ts';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { waitFor } from '../queue/queue-testbed.ts';
import { edit, PLANTED, writeLab, writeLan, writePair, writeScriptedFailover } from './planted-mistakes.ts';
import { assertScenariosDiffer, listCases, runReview } from './run-review.ts';

const MAIN = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const SHORT_OPTIONS = '--kind carrier-loss --rate 2/s --hold 10s --recovery 10s --moments 1';

describe('chaos review', function () {
  this.timeout(1_500_000);
  const { path } = useTempDirectory();
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: path(),
      stdio: 'pipe',
    });

  it('confirms a difference from a git revision, after an interrupt', async () => {
    PLANTED.vrrpPriority(join(path(), 'lab'));
    edit(join(path(), 'lab/gateway-pair.clab.yml'), 'chaos/linux', 'alpine:3.19');
    git('init');
    git('add', '.');
    git('commit', '-m', 'Add the lab');
    // Each failure that differs costs at least 9 runs, so this mistake affects only one.
    edit(join(path(), 'lab/gateway-pair.clab.yml'), '150, ADVERT: 1', '150, ADVERT: 3');
    edit(join(path(), 'lab/keepalived.conf'), 'vrrp_instance', '# A comment\nvrrp_instance');
    const args =
      `review HEAD lab --kind node-stop --rate 2/s --hold 15s --recovery 15s --moments 1 --new-image alpine:3.19=alpine:3.20 --out out`.split(
        ' ',
      );
    const read = (name: string) => readFileSync(join(path(), 'out', name), 'utf8');
    const listRecordedRuns = (): string[] =>
      existsSync(join(path(), 'out/review.ndjson')) ? (read('review.ndjson').match(/"schedule":"[^"]+"/g) ?? []) : [];

    const child = spawn(process.execPath, [MAIN, ...args], { cwd: path(), stdio: ['ignore', 'pipe', 'ignore'] });
    const output = text(child.stdout);
    const exit = once(child, 'exit');
    while (child.exitCode === null && listRecordedRuns().length < 6) await sleep(50);
    child.kill('SIGINT');
    assert.deepEqual(await exit, [130, null], await output);
    assert.equal(JSON.parse(read('chaos-review.json')).outcome, 'inconclusive');
    const recordedCount = listRecordedRuns().length;

    const { code, stderr } = warmChaos(args, path(), { timeoutMs: 1_500_000 });
    const report = JSON.parse(read('chaos-review.json'));
    assert.equal(code, 1, stderr);
    assert.ok(stderr.includes(`resuming: the results of ${recordedCount} runs are known`), stderr);
    assert.equal(new Set(listRecordedRuns()).size, listRecordedRuns().length, 'no run was made twice');
    assert.equal(listRecordedRuns().filter((key) => key.includes('from boot')).length, 1);
    assert.match(stderr, /found a regression: When node r1 is powered off/);
    assert.match(report.undecided.join(), /^The change from alpine:3\.19 to alpine:3\.20 was not tested/);
    assert.deepEqual(
      ['worse', 'changed', 'better'].map((change) => listCases(report, change)),
      [['node-stop r1'], [], []],
    );
    assert.deepEqual(report.labs, {
      old: 'HEAD:lab/gateway-pair.clab.yml',
      new: 'lab/gateway-pair.clab.yml with alpine:3.19=alpine:3.20',
    });
    const commit = String(git('rev-parse', 'HEAD')).slice(0, 12);
    assert.deepEqual(report.commits, { old: commit, new: `${commit} with uncommitted changes` });
    assert.match(report.diffs.join(), /^-.*150, ADVERT: 1.*\n\+.*150, ADVERT: 3/mu);
    assert.match(report.diffs.join(), /^\+# A comment$/mu);
    assert.ok(read('review.md').includes(report.differences[0].effects[0].sentence));
    assertScenariosDiffer(path(), report.differences[0]);
  });

  it('finds the switch as the single point of failure of a gateway, and resumes with the same result', () => {
    PLANTED.vrrpPriority(join(path(), 'lab'));
    const args = 'lab --kind node-stop --rate 5/s --hold 10s --recovery 10s --moments 1';
    const { failures, runCount } = runReview(path(), args, 1);
    assert.deepEqual(
      failures.slice(0, 2).map((each) => [each.case, each.severity]),
      [
        ['node-stop sw', 'single-point'],
        ['node-stop r1', 'outage'],
      ],
    );
    const resumed = runReview(path(), args, 1);
    assert.deepEqual(resumed.failures, failures);
    assert.ok(runCount > 1);
    assert.equal(resumed.runCount, 1, 'only the survey runs again');
  });

  it('holds the worst moment and path of a bond against a limit, and raises no alarm for short bursts', () => {
    const addBond = (host: number) => ({
      exec: [
        'ip link add bond0 type bond mode 802.3ad lacp_rate fast miimon 100 xmit_hash_policy layer3+4',
        ...['eth1', 'eth2'].flatMap((name) => [`ip link set ${name} down`, `ip link set ${name} master bond0`]),
        'ip link set bond0 up',
        `ip address add 10.1.0.${host}/24 dev bond0`,
      ],
    });
    const links = ['eth1', 'eth2'].map((name) => ({ endpoints: [`a:${name}`, `b:${name}`] }));
    writeLab(join(path(), 'bond.clab.yml'), { a: addBond(1), b: addBond(2) }, links);
    const options = '--kind black-hole --kind burst-loss --rate 10/s --hold 15s --recovery 10s --max-outage 2900ms';
    const { failures } = runReview(path(), `bond.clab.yml ${options}`, 1);
    // LACP waits for 3 s after the last LACPDU, so only the moments just after one exceed the limit.
    assert.deepEqual(
      failures.map(({ parts, severity }) => `${parts[0].kind} ${severity}`),
      ['black-hole over-limit', 'black-hole over-limit', 'burst-loss outage', 'burst-loss outage'],
    );
    const [first, second] = failures;
    assert.ok(first.outage < 3500, first.sentence);
    // Each flow uses exactly one of the two members.
    assert.equal(Math.round(100 * (first.hitRatio + second.hitRatio)), 100);
    assert.equal(warmChaos(['run', `out/${first.scenarioFile}`, '--quiet'], path()).code, 1);
  });

  it('adds a late second outage to the first one at its worst moment', () => {
    const script = 'backup; sleep 8; ip route replace blackhole 10.9.0.2; sleep 2; backup';
    writeScriptedFailover(join(path(), 'late.clab.yml'), script);
    const { failures } = runReview(
      path(),
      'late.clab.yml --kind carrier-loss --rate 20/s --hold 15s --recovery 10s',
      0,
    );
    assert.ok(Math.abs(failures[0].failoverMs - 3000) <= 100, failures[0].sentence);
  });

  it('reports a failover that has become slower, although it outlasts --hold in both labs', () => {
    writeScriptedFailover(join(path(), 'old.clab.yml'), 'sleep 40; backup');
    writeScriptedFailover(join(path(), 'new.clab.yml'), 'sleep 90; backup');
    const { differences } = runReview(path(), `old.clab.yml new.clab.yml ${SHORT_OPTIONS}`, 1);
    assert.match(differences[0].effects[0].sentence, /\b9[01](?:\.\d)? s.*\b4[01](?:\.\d)? s/u);
  });

  it('resumes after a kill, but not after a change of a bound file or an option', async () => {
    writeFileSync(join(path(), 'motd'), 'one');
    writeLan(join(path(), 'pair.clab.yml'), { a: { binds: ['motd:/etc/motd'] }, b: {}, c: {} });
    // Flapping needs no search, so each failure costs one run.
    const args = `pair.clab.yml ${SHORT_OPTIONS.replace('carrier-loss', 'flapping')} --jobs 1`;
    const journal = join(path(), 'out/review.ndjson');
    const countResults = () =>
      existsSync(journal) ? (readFileSync(journal, 'utf8').match(/^\{.*\n/gm)?.length ?? 0) : 0;
    const argv = [MAIN, ...`review ${args} --out out`.split(' ')];
    const child = spawn(process.execPath, argv, { cwd: path(), stdio: 'ignore' });
    const exit = once(child, 'exit');
    await waitFor(() => countResults() > 0, 'a finished run');
    child.kill('SIGKILL');
    await exit;
    const knownCount = countResults();
    const resumed = runReview(path(), args, 0);
    writeFileSync(join(path(), 'motd'), 'two');
    const fresh = runReview(path(), args, 0);
    assert.deepEqual(resumed.failures, fresh.failures);
    assert.equal(resumed.runCount, fresh.runCount - knownCount);
    assert.equal(runReview(path(), `${args} --tolerance 7%`, 0).runCount, fresh.runCount);
  });

  it('does not pass two image tags for which it runs the same built-in image', () => {
    writePair(join(path(), 'pair.clab.yml'), { a: { image: 'alpine:3.19' }, b: {} });
    const options = `--new-image alpine:3.19=alpine:3.20 ${SHORT_OPTIONS}`;
    const { undecided } = runReview(path(), `pair.clab.yml ${options}`, 2);
    assert.match(undecided.join(), /^The change from alpine:3\.19 to alpine:3\.20 was not tested/);
  });

  it('does not start without the full kernel if it would try power failures', function () {
    if (process.getuid() !== 0) this.skip();
    writeLan(join(path(), 'pair.clab.yml'), { a: { config: { vars: { chaos: { disks: ['/data'] } } } }, b: {} });
    // Only the review's own mount namespace lacks the kernel.
    const hide = listBuiltKernels('full').map((kernel) => `mount -t tmpfs none '${dirname(kernel.path)}'`);
    const argv = ['--mount', 'sh', '-ec', [...hide, 'exec "$@"'].join('\n'), 'sh', process.execPath, MAIN];
    const { status, stdout, stderr } = spawnSync('unshare', [...argv, 'review', 'pair.clab.yml', '--out', 'out'], {
      cwd: path(),
      encoding: 'utf8',
    });
    assert.equal(status, 69, stdout + stderr);
    assert.match(stderr, /cannot start a review with power failures[^]*chaos kernel build --full[^]*--kind/);
  });

  it('suggests a setup script, and compares two revisions of a file that only the script reads', () => {
    const nodes = Object.fromEntries(['a', 'b', 'c'].map((name) => [name, { kind: 'linux', image: 'chaos/linux' }]));
    const links = [{ endpoints: ['a:eth1', 'b:eth1'] }];
    const files = {
      'lab.clab.yml': JSON.stringify({ name: 'lab', topology: { nodes, links } }),
      'setup.sh':
        'while read -r node line; do docker exec clab-lab-$node ip address add $line dev eth1; done < addresses\n',
      addresses: 'a 10.0.0.1/24\nb 10.0.0.2/24\n',
    };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(path(), name), content);
    git('init');
    git('add', '.');
    git('commit', '-m', 'Add the lab');
    assert.match(runReview(path(), `. ${SHORT_OPTIONS}`, 2).headline, /No failure was tried.*--setup setup\.sh/);
    edit(join(path(), 'addresses'), '10.0.0.2/24', '10.0.0.2/31');
    const report = runReview(path(), `HEAD . --setup setup.sh --without c ${SHORT_OPTIONS}`, 1);
    assert.deepEqual(listCases(report, 'worse'), ['no failure']);
    assertScenariosDiffer(path(), report.differences[0]);
  });

  it('reports a link whose permanent loss has grown', () => {
    for (const [side, loss] of [
      ['old', '0.1%'],
      ['new', '20%'],
    ]) {
      const vars = { chaos: { name: 'wan', delay: '5ms', loss } };
      writePair(join(path(), `${side}.clab.yml`), { a: {}, b: {} }, { vars });
    }
    // The review chooses the rate.
    const { differences, changes } = runReview(
      path(),
      'old.clab.yml new.clab.yml --kind carrier-loss --hold 10s --recovery 10s --moments 1',
      1,
    );
    assert.deepEqual(changes, [
      'Link wan changed from 100mbit (delay 5ms, loss 0.1%) to 100mbit (delay 5ms, loss 20%).',
    ]);
    assert.match(differences[0].effects[0].sentence, /^Without any failure, traffic from . to . is now lost/u);
  });

  it('reports a switch port whose MTU is too small', () => {
    writeLan(join(path(), 'old.clab.yml'), { a: {}, b: {} });
    writeLan(join(path(), 'new.clab.yml'), { a: {}, b: {} }, ['ip link set eth2 mtu 1400']);
    const { differences, changes } = runReview(path(), `old.clab.yml new.clab.yml ${SHORT_OPTIONS}`, 1);
    assert.deepEqual(changes, ['The MTU of sw:br0 and sw:eth2 changed from 9500 to 1400.']);
    assert.deepEqual(
      differences.map(({ effects }) => effects[0].sentence),
      ['Without any failure, traffic with large packets from a to b is now lost.'],
    );
  });

  it('reports a lab that does not start, and keeps its run', () => {
    for (const side of ['old', 'new']) {
      mkdirSync(join(path(), side));
      writePair(join(path(), side, 'pair.clab.yml'), { client: {}, server: {} });
    }
    edit(join(path(), 'new/pair.clab.yml'), '10.1.0.1/24 dev eth1', '10.1.0.1/24 dev eth9');
    const { headline } = runReview(path(), 'old new', 2);
    assert.match(headline, /^The new lab gives no result without failures: .*client.*new-startup\/report\.html/);
    assert.ok(existsSync(join(path(), 'out/new-startup/report.html')));
  });
});
