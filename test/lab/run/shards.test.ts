import assert from 'node:assert/strict';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { readHistory } from '../../../src/orchestration/runner/history/read-history.ts';
import { warmChaos } from './warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { writeScenario } from '../queue/queue-testbed.ts';

describe('chaos run --shard and chaos merge', () => {
  const { path } = useTempDirectory();
  const at = (name: string): string => join(path(), name);
  const read = (name: string): string => readFileSync(at(name), 'utf8');
  const editJson = (name: string, edit) => writeFileSync(at(name), JSON.stringify(edit(JSON.parse(read(name)))));
  let original: string;

  function run(commandLine: string, expectedCode = 0, cwd = path()): string {
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), cwd);
    assert.equal(code, expectedCode, stdout + stderr);
    return stderr + stdout;
  }

  before(() => {
    original = mkdtempSync(join(tmpdir(), 'shard-test-'));
    writeScenario(original);
    run('run pair.yml --seeds 1..2 --out baseline', 0, original);
    for (const [number, keep] of [
      [1, 'all'],
      [2, 'failed'],
      [3, 'all'],
    ]) {
      run(`run pair.yml --seeds 1..4 --shard ${number}/3 --keep-runs ${keep} --out shards/${number}`, 0, original);
    }
  });
  beforeEach(() => cpSync(original, path(), { recursive: true }));
  after(() => rmSync(original, { recursive: true, force: true }));

  it('makes each run in exactly one shard, and combines them into one batch', () => {
    const runsOf = (shard: number) => readdirSync(at(`shards/${shard}`)).filter((name) => name.startsWith('pair-'));
    assert.deepEqual([1, 2, 3].map(runsOf), [['pair-1', 'pair-4'], ['pair-2'], ['pair-3']]);
    // A CI job may upload only the reports.
    for (const name of ['run.json', 'engine.json', 'events.ndjson']) rmSync(at(`shards/3/pair-3/${name}`));
    assert.match(run('merge shards --out reports/all --junit junit.xml --summary summary.md'), /All 4 runs passed/);
    assert.equal(read('junit.xml').match(/<testsuite /g).length, 4);
    assert.match(read('summary.md'), /4 runs: 4 passed/);
    assert.match(run('replay reports/all/pair-4 --out replay'), /identical/);
    assert.ok(existsSync(at('reports/all/pair-3/report.html')));

    run('merge shards');
    const history = readHistory(at('reports'));
    assert.deepEqual(
      history.map(({ seed }) => seed).toSorted(),
      [1, 2, 3, 4],
      'a second merge must not count the runs twice',
    );
    assert.equal(new Set(history.map(({ invokedAt }) => invokedAt)).size, 1);
    run('gate reports@last --baseline reports/all', 2);
  });

  it('fails for a missing shard, also in JUnit and in the gate, until the shard is there', () => {
    const output = run(
      'merge shards/1 shards/3 shards/none --out reports/all --junit junit.xml --allow-inconclusive',
      64,
    );
    assert.match(output, /chaos: shard 2\/3 is missing/);
    assert.match(output, /NOT RUN {2}pair seed 2 {2}no result: shard 2\/3 is missing/);
    assert.match(read('junit.xml'), /<testsuites [^>]*errors="1"/);
    for (const runs of ['reports@last', 'reports/all'])
      assert.match(run(`gate ${runs} --baseline baseline`, 2), /shard 2\/3/);
    run('merge shards --out reports/all');
    run('gate reports@last --baseline baseline');
  });

  it('makes each merge the latest batch, so that the gate sees its failure even after a complete merge', () => {
    run('merge shards');
    for (const incomplete of ['shards/1', 'nowhere']) {
      run(`merge ${incomplete} --junit junit.xml`, 64);
      assert.match(read('junit.xml'), /<error /);
      run('gate reports@last --baseline baseline', 2);
      assert.match(run('merge shards --keep 1'), /4 of 4 runs were merged before/);
      assert.match(run('gate reports@last --baseline baseline'), /tested +4 runs/);
      assert.doesNotMatch(run('metrics reports'), /not-run"\} [1-9]/);
    }
  });

  it('draws the curves of a sweep, and counts the runs of a missing shard', () => {
    writeFileSync(at('pair.yml'), read('pair.yml').replace(/^recovery: .*/mu, 'recovery: 2s'));
    appendFileSync(at('pair.yml'), 'measure: { down: { time: not ping.answered } }\n');
    appendFileSync(at('pair.yml'), 'sweep: { outage: [1.5s, 500ms], seeds: 1..2 }\n');
    for (const number of [1, 2]) run(`run pair.yml --shard ${number}/2 --keep-runs failed --out swept/${number}`);
    // The last seed of each variant keeps its report, in case the merge fails the gate.
    const reports = [1, 2].flatMap((number) => globSync('*/report.html', { cwd: at(`swept/${number}`) }));
    assert.equal(reports.length, 2);
    const readCurves = (directory: string) => JSON.parse(read(`${directory}/table-pair.json`)).curves;

    assert.match(run('merge swept --out complete'), /^outage +down \(s\)\n500ms +0\.\d+ \(/m);
    const { parameters, measures } = readCurves('complete');
    assert.deepEqual(parameters, [{ name: 'outage', values: ['500ms', '1.5s'] }]);
    assert.deepEqual(
      measures[0].estimates.map(({ n, mean }) => [n, Math.round(mean * 2) / 2]),
      [
        [2, 1.5],
        [2, 0.5],
      ],
    );
    assert.match(read('complete/table-pair.html'), /<svg [^>]*aria-label="down \(s\) against outage"/);

    assert.match(run('merge swept/1 --out partial', 64), /down: no usable value in 2 of 4 runs \(2 without a report\)/);
  });

  const damages = [
    ['was killed', () => editJson('shards/2/shard-2-of-3.json', (file) => ({ ...file, results: null })), /2\/3 has not finished/],
    ['lacks a run directory', () => rmSync(at('shards/1/pair-4'), { recursive: true }), /NOT RUN {2}pair seed 4 .*does not exist/],
    ['has another run in a directory', () => cpSync(at('shards/1/pair-1'), at('shards/1/pair-4'), { recursive: true }), /holds another run/],
    ['has a truncated file', () => writeFileSync(at('shards/2/shard-2-of-3.json'), '{"sch'), /is not valid JSON/],
    ['occurs twice', () => cpSync(at('shards/2'), at('shards/again'), { recursive: true }), /shard 2\/3 occurs twice/],
    ['is from another night', () => run('run pair.yml --seeds 1..4 --shard 3/3 --out shards/3 --batch-id 7'), /batch IDs are empty and 7/],
    ['had other seeds', () => run('run pair.yml --seeds 1..2 --shard 3/3 --out shards/3'), /only one has the run pair-3/],
    [
      'had another mounted file',
      () => {
        appendFileSync(at('address.sh'), '# edited\n');
        run('run pair.yml --seeds 1..4 --shard 3/3 --out shards/3');
      },
      /were run with different mounted files for pair/,
    ],
    [
      'rejected the scenario',
      () => {
        rmSync(at('address.sh'));
        run('run pair.yml --seeds 1..4 --shard 3/3 --out shards/3', 64);
      },
      /NOT RUN {2}pair seed 3 {2}did not run: pair.clab.yml:/,
    ],
  ]; // prettier-ignore
  for (const [problem, damage, message] of damages) {
    it(`fails if a shard ${problem}`, () => {
      damage();
      assert.match(run('merge shards --allow-inconclusive', 64), message);
    });
  }
});
