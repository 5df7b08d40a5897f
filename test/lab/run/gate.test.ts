import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from './warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

const makeScenario = (within: string, during: string) => `name: cut
lab: two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 10/s } }
ready: { that: [ping.ok], hold: 1s }
timeline:
  - { id: cut, at: 1s, for: 2s, black-hole: { link: wire } }
recovery: 3s
expect:
  - { name: recovers, back: ping.answered, of: cut.end, within: ${within} }
  - { name: heavy loss, reached: ping.loss > 50%, during: ${during} }
`;

describe('chaos run --gate and --last-failed', () => {
  const { path } = useTempDirectory();
  const edit = (within: string, during = 'cut') => writeFileSync(join(path(), 'cut.yml'), makeScenario(within, during));

  function run(commandLine: string, expectedCode: number): string {
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path());
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout + stderr;
  }

  beforeEach(() => run('init', 0));

  it('notices a loosened limit, also in the retry, until the edit is undone', () => {
    edit('1s');
    assert.match(run('run cut.yml --clock warp --gate --out out', 0), /SKIPPED {2}cut {2}"no regression"/);
    edit('2s');
    for (const command of ['cut.yml --clock warp --gate', '--last-failed']) {
      assert.match(run(`run ${command} --out out`, 2), /recovers: its limit 'within' was loosened from 1 s to 2 s/);
    }
    edit('1s');
    assert.match(run('run --last-failed --out out', 0), /PASS {2}cut {2}"no regression"/);
    assert.match(run('run --last-failed --out out', 0), /Nothing to rerun/);
  });

  it('does not take an edit for accepted because a run without --gate, or its retry, has it', () => {
    edit('1s');
    run('run cut.yml --clock warp --gate', 0);
    edit('2s', 'baseline');
    run('run cut.yml --clock warp', 1);
    assert.match(run('run --last-failed --gate', 64), /had other options or no --gate/);
    run('run --last-failed', 1);
    edit('2s');
    run('run --last-failed', 0);
    for (const command of ['gate reports@last --baseline reports@earlier', 'run cut.yml --clock warp --gate']) {
      assert.match(run(command, 2), /its limit 'within' was loosened from 1 s to 2 s/);
    }
  });

  it('keeps a report only while the gate objects, and accepts the edit with the printed line', () => {
    const command = 'run cut.yml --clock warp --gate --seeds 1..2 --keep-runs failed';
    edit('1s');
    run(command, 0);
    edit('2s');
    const output = run(command, 2);
    assert.ok(existsSync(join(path(), /^report +(\S+\.html)$/mu.exec(output)[1])));
    appendFileSync(join(path(), 'cut.yml'), /Changed: cut\.yml\.\n.*(accept: \S+)$/mu.exec(output)[1]);
    assert.match(run(command, 0), /PASS {2}cut {2}"no regression"/);
    const files = readdirSync(join(path(), 'reports'), { recursive: true });
    assert.equal(files.filter((name) => name.endsWith('report.html')).length, 1);
  });

  it("repeats the runs of a failed 'reached' check", () => {
    edit('1s', 'baseline');
    run('run cut.yml --clock warp', 1);
    assert.match(run('run --last-failed', 1), /FAIL {2}cut {2}"heavy loss"/);
    edit('1s');
    assert.match(run('run --last-failed', 0), /PASS {2}cut {2}"heavy loss"/);
    assert.doesNotMatch(run('metrics reports', 0), /"fail"\} 1/);
  });
});
