import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { globSync } from 'tinyglobby';
import { useTempDirectory } from '../../scratch.ts';
import { createSourceRepository, Machine, root, runGitHubSteps, runGitLabJob, version } from './simulated-ci.ts';

const read = (file) => readFileSync(join(root, file), 'utf8');
const readYamlBlocks = (page) => [...read(page).matchAll(/^```yaml\n([^]*?)^```/gmu)].map(([, block]) => load(block));
const [github] = readYamlBlocks('docs/guides/ci.md');
const [gitlab, ownGitHub, ownGitLab, sharded] = readYamlBlocks('docs/guides/ci-variants.md');
const [usage] = readYamlBlocks('docs/contributing/releasing.md');
const action = load(read('action.yml'));
const defaults = Object.fromEntries(Object.entries(action.inputs).map(([name, input]) => [name, input.default ?? '']));
const runAction = (inputs, ...night) =>
  runGitHubSteps(action.runs.steps, ...night, { inputs: { ...defaults, ...inputs } });

const LAB = `name: pair
topology:
  nodes:
    left: { kind: linux, image: linux, exec: [ip address add 10.0.0.1/24 dev eth1] }
    right: { kind: linux, image: linux, exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - { endpoints: [left:eth1, right:eth1], vars: { chaos: { name: wire } } }
`;

/** The check passes with each delay of the link, so only the gate can notice a longer one. */
const makeCheckout = ({ delay = '10ms', cut = '1s' } = {}) => ({
  'scenarios/pair.clab.yml': LAB.replace('name: wire', `name: wire, delay: ${delay}`),
  'scenarios/cut.yml': `name: cut
lab: pair.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 10/s } }
ready: { that: [ping.ok] }
timeline:
  - { id: cut, at: 1s, for: ${cut}, black-hole: { link: wire } }
recovery: 3s
measure:
  rtt: { p50: ping.rtt, during: baseline }
expect:
  - { name: recovers, back: ping.answered, of: cut.end, within: 1s }
`,
});

const REGRESSION = {
  delay: '20ms',
  code: 1,
  log: /FAIL {2}cut(?:, --worst-case)? {2}"no regression": "rtt" got worse: 20 ms → 40 ms .*\n +Changed: pair\.clab\.yml\./u,
  page: /&quot;rtt&quot; got worse: 20 ms → 40 ms \(limit 2[.\d]+ ms\)[^]*only history\.ndjson was kept/u,
  junit: ['failure'],
};
const NIGHTS = [
  { about: 'no history', code: 0, log: /SKIPPED {2}cut(?:, --worst-case)? {2}"no regression"/u, junit: ['skipped'] },
  { about: 'a regression', ...REGRESSION },
  {
    about: 'an invalid scenario',
    cut: 'ever',
    code: 64,
    log: /cut\.yml:7/u,
    page: /cut\.yml:7/u,
    junit: ['error'],
    runs: 0,
  },
  { about: 'the same regression', ...REGRESSION },
  { about: 'the fix', code: 0, log: /PASS {2}cut(?:, --worst-case)? {2}"no regression"/u, junit: [] },
];

const JOBS = {
  'the GitHub workflow of docs/guides/ci.md': (source, ...night) =>
    runGitHubSteps(github.jobs.chaos.steps, ...night, { env: { ...github.env, ...source } }),
  'the GitLab job of docs/guides/ci-variants.md @extended': (source, ...night) =>
    runGitLabJob(gitlab.chaos, ...night, source),
  'action.yml @extended': (_source, ...night) =>
    runAction({ ...usage.at(-1).with, options: '--seeds 1..5\n--tolerance 20%\n' }, ...night),
};

describe('a nightly job', function () {
  this.timeout(1_200_000);
  const { path } = useTempDirectory();

  for (const [name, runJob] of Object.entries(JOBS)) {
    it(`fails from a regression until its fix, with only the cached paths: ${name}`, () => {
      const cache = new Map();
      const source = createSourceRepository(join(path(), 'source'));
      let totalRuns = 0;
      for (const [i, { about, code, log, page, junit, runs = 5, ...edits }] of NIGHTS.entries()) {
        const job = runJob(source, new Machine(join(path(), `night-${i}`), makeCheckout(edits)), cache, 100 + i);
        const message = `night with ${about}:\n${job.log}`;
        assert.equal(job.code, code, message);
        assert.match(job.log, log, message);
        if (!name.startsWith('action.yml'))
          assert.match(job.log, i === 0 ? /setup: compiled/u : /setup: cached/u, message);
        assert.equal(job.summary.trimStart().startsWith('## ✅'), code === 0, job.summary);
        assert.match(job.summary, /\bcut\b/u, message);
        const linked = / artifact:(.+)/u.exec(job.summary)?.[1];
        assert.equal(linked !== undefined, code !== 0 && !name.includes('GitLab'), job.summary);
        if (page !== undefined) assert.match(job.artifacts[linked ?? 'problems.html'], page, message);

        const problems = [...job.artifacts['junit.xml'].matchAll(/<(failure|error|skipped)\b/gu)];
        assert.deepEqual([...new Set(problems.map(([, tag]) => tag))], junit, message);
        const files = Object.keys(job.artifacts);
        assert.ok(files.includes('reports/index.html'), message);
        assert.equal(files.filter((file) => file.endsWith('/report.html')).length, runs, message);

        totalRuns += runs;
        const history = [...cache.values()].at(-1)['reports/history.ndjson'].trim().split('\n');
        const starts = history.flatMap((line) => JSON.parse(line).run?.startedAt ?? []);
        assert.equal(new Set(starts).size, totalRuns, message);
      }
    });
  }

  it('keeps the baseline and only the newest runs on the self-hosted runners of docs/guides/ci-variants.md', () => {
    const results = join(path(), 'results');
    mkdirSync(results);
    const adapt = (job) =>
      JSON.parse(
        JSON.stringify(job)
          .replace('/var/lib/chaos/reports', results)
          .replace('--keep 14', '--keep 1')
          .replace('1..5 --worst-case', '1..4'),
      );
    const onGitHub = (...night) =>
      runGitHubSteps(adapt(ownGitHub.jobs.chaos).steps, ...night, { env: ownGitHub.jobs.chaos.env });
    const onGitLab = (...night) => runGitLabJob(adapt(ownGitLab.chaos), ...night, {});
    const machine = new Machine(path(), makeCheckout());
    // The two jobs take turns, so each one must find the history that the other has left.
    for (const [i, { code, log, delay }] of [NIGHTS[0], REGRESSION, NIGHTS.at(-1)].entries()) {
      const job = [onGitHub, onGitLab][i % 2](machine.reuse(makeCheckout({ delay })), new Map(), 100 + i);
      assert.equal(job.code, code, job.log);
      assert.match(job.log, log);
      const [, linked] = /\(<http:\/\/localhost:8642\/(.+?)>\)/u.exec(job.summary);
      assert.match(readFileSync(join(results, linked), 'utf8'), code === 0 ? /Pass: cut/u : /<ins>.*delay: 20ms/u);
      // The page for a regression needs one run of the baseline.
      assert.equal(globSync('*', { cwd: results, onlyDirectories: true }).length, 1 + code, job.log);
      assert.equal(globSync('**/report.html', { cwd: results }).length, 4 + code, job.log);
    }
  });

  it('has a run report for a regression in the shard workflow of docs/guides/ci-variants.md @extended', () => {
    const cache = new Map();
    const env = { ...sharded.env, ...createSourceRepository(join(path(), 'source')) };
    const { shard: shardJob, merge } = sharded.jobs;
    const steps = shardJob.steps.map((step) => ({ ...step, run: step.run?.replace('1..100', '1..4') }));
    for (const [i, { code, log, delay }] of NIGHTS.slice(0, 2).entries()) {
      const createMachine = (name) => new Machine(join(path(), `${name}-night-${i}`), makeCheckout({ delay }));
      const uploads = {};
      for (const shard of shardJob.strategy.matrix.shard) {
        const job = runGitHubSteps(steps, createMachine(shard), cache, 100 + i, { env, matrix: { shard } });
        assert.equal(job.code, 0, job.log);
        // GitHub replaces the common directory of the files with the name of the artifact.
        for (const [file, text] of Object.entries(job.artifacts))
          uploads[file.replace('shard/', `shard-${shard}/`)] = text;
      }
      const job = runGitHubSteps(merge.steps, createMachine('merge'), cache, 100 + i, { env, uploads });
      assert.equal(job.code, code, job.log);
      assert.match(job.log, log);
      assert.ok(
        Object.keys(job.artifacts).some((file) => file.endsWith('/report.html')),
        job.log,
      );
    }
  });

  it('fails in action.yml without a version', () => {
    const job = runAction({}, new Machine(path(), makeCheckout()), new Map(), 1);
    assert.notEqual(job.code, 0);
    assert.match(job.log, /set the input version/u);
  });

  it('passes the inputs of action.yml to chaos without running them as shell code', () => {
    const machine = new Machine(path(), makeCheckout());
    const job = runAction({ version, scenarios: '$(>ran)', options: '; >ran' }, machine, new Map(), 1);
    assert.equal(job.code, 64, job.log);
    assert.deepEqual(machine.read(['ran']), {});
  });
});
