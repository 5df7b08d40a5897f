import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listBuiltKernels } from '../../../src/kernel/find-kernel.ts';
import { useTempDirectory } from '../../scratch.ts';
import { soakIt } from '../../soak.ts';
import { edit, PLANTED, writeBothLabs, writeLan } from './planted-mistakes.ts';
import { assertScenariosDiffer, listCases, runReview } from './run-review.ts';

const MAIN = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const SHORT_OPTIONS = '--kind carrier-loss --rate 2/s --hold 10s --moments 1';

describe('chaos review', function () {
  this.timeout(1_500_000);
  const { path } = useTempDirectory();

  soakIt('compares a lab with a git revision, and saves scenarios that show each difference', () => {
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
        cwd: path(),
        stdio: 'pipe',
      });
    PLANTED.vrrpPriority(join(path(), 'lab'));
    git('init');
    git('add', '.');
    git('commit', '-m', 'Add the lab');
    // Each failure that differs costs at least 14 runs, so this mistake affects only one.
    edit(join(path(), 'lab/gateway-pair.clab.yml'), '150, ADVERT: ${ADVERT:=0.3}', '150, ADVERT: 1');

    const report = runReview(path(), 'HEAD lab --kind node-stop --rate 10/s --hold 10s --moments 1', 1);
    assert.deepEqual(
      ['worse', 'changed', 'better'].map((change) => listCases(report, change)),
      [['node-stop r1'], [], []],
    );
    assert.deepEqual(report.labs, { old: 'HEAD:lab/gateway-pair.clab.yml', new: 'lab/gateway-pair.clab.yml' });
    assert.ok(readFileSync(join(path(), 'out/review.md'), 'utf8').includes(report.differences[0].effects[0].sentence));
    assertScenariosDiffer(path(), report.differences[0]);
  });

  it('finds the switch as the single point of failure of a gateway, and resumes with the same result', () => {
    PLANTED.vrrpPriority(join(path(), 'lab'));
    const args = 'lab --kind node-stop --rate 10/s --hold 10s --moments 1';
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

  it('does not pass two image tags for which it runs the same built-in image', () => {
    writeLan(join(path(), 'pair.clab.yml'), { a: { image: 'alpine:3.19' }, b: {} });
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

  soakIt('reports a link whose permanent loss has grown', () => {
    for (const [side, loss] of [
      ['old', '0.1%'],
      ['new', '20%'],
    ]) {
      const file = join(path(), `${side}.clab.yml`);
      writeLan(file, { a: {}, b: {} });
      const lab = JSON.parse(readFileSync(file, 'utf8'));
      lab.topology.links[0].vars = { chaos: { name: 'wan', delay: '5ms', loss } };
      writeFileSync(file, JSON.stringify(lab));
    }
    const { differences, changes } = runReview(
      path(),
      'old.clab.yml new.clab.yml --kind carrier-loss --hold 10s --moments 1',
      1,
    );
    assert.deepEqual(changes, [
      'Link wan changed from 100mbit (delay 5ms, loss 0.1%) to 100mbit (delay 5ms, loss 20%).',
    ]);
    assert.match(differences[0].effects[0].sentence, /^Without any failure, traffic from . to . is now lost/u);
  });

  soakIt('reports a switch port whose MTU is too small', () => {
    writeLan(join(path(), 'old.clab.yml'), { a: {}, b: {} });
    writeLan(join(path(), 'new.clab.yml'), { a: {}, b: {} }, ['ip link set eth2 mtu 1400']);
    const { differences, changes } = runReview(path(), `old.clab.yml new.clab.yml ${SHORT_OPTIONS}`, 1);
    assert.deepEqual(changes, ['The MTU of sw:br0 and sw:eth2 changed from 9500 to 1400.']);
    assert.deepEqual(
      differences.map(({ effects }) => effects[0].sentence),
      ['Without any failure, traffic with large packets from a to b is now lost.'],
    );
  });

  soakIt('reports a lab that does not start, and keeps its run', () => {
    writeBothLabs(path(), 'vrrpPriority');
    edit(join(path(), 'new/gateway-pair.clab.yml'), '10.0.0.10/24 dev eth1', '10.0.0.10/24 dev eth9');
    const { labProblems } = runReview(path(), 'old new', 1);
    assert.match(labProblems[0].sentence, /^The new lab never became ready: .*client/);
    assert.ok(existsSync(join(path(), 'out', labProblems[0].reportFile)));
  });
});
