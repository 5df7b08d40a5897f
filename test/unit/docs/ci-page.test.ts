import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import yaml from 'js-yaml';
import { parseArgv } from '../../../src/cli/parse-argv.ts';
import { commands } from '../../../src/cli/commands.ts';
import { root } from './examples.ts';

const text = readFileSync(`${root}docs/guides/ci.md`, 'utf8');
const workflows = [...text.matchAll(/^```yaml\n([^]*?)^```/gmu)].map(([, block]) => yaml.load(block));

/** All shell lines of all jobs. */
const scripts = workflows.flatMap((workflow) =>
  Object.values(workflow.jobs ?? workflow).flatMap((job) => [
    ...(job.steps ?? []).flatMap(({ run = [] }) => run),
    ...(job.before_script ?? []),
    ...(job.script ?? []),
  ]),
);

/** Loads the command that the first words name. Returns it with the remaining arguments. */
async function loadCommand(words) {
  const [name, ...rest] = words;
  const entry = commands.find((item) => item.name === name);
  assert.ok(entry !== undefined, `chaos ${name}`);
  if ('load' in entry) return [await entry.load(), rest];
  const leaf = entry.commands.find((item) => item.name === rest[0]);
  assert.ok(leaf !== undefined, `chaos ${name} ${rest[0]}`);
  return [await leaf.load(), rest.slice(1)];
}

describe('docs/guides/ci.md', () => {
  it('has workflows for hosted and self-hosted GitHub runners, for GitLab, and for shards', () => {
    assert.deepEqual(
      workflows.map((item) => item.jobs?.chaos['runs-on'] ?? item.chaos.image),
      ['ubuntu-24.04', ['self-hosted', 'linux', 'x64'], 'node:22-bookworm', 'ubuntu-24.04'],
    );
    for (const { jobs } of workflows.slice(0, 2)) {
      for (const step of jobs.chaos.steps) assert.equal(typeof (step.run ?? step.uses), 'string');
    }
  });

  it('saves the history when the job fails, and lets the job write checks', () => {
    const [hosted, , gitlab] = workflows;
    const history = 'reports/history.ndjson';
    const save = hosted.jobs.chaos.steps.findLast((step) => step.with?.path === history);
    assert.deepEqual([save.uses, save.if], ['actions/cache/save@v4', 'always()']);
    assert.equal(hosted.permissions.checks, 'write');
    assert.equal(gitlab.chaos.cache.find(({ paths }) => paths.includes(history)).when, 'always');
  });

  const chaosLines = scripts.filter((line) => line.startsWith('npx chaos '));
  it('calls chaos in the workflows', () => {
    assert.ok(chaosLines.length >= 5, scripts.join('\n'));
  });
  for (const line of new Set(chaosLines)) {
    it(`uses only existing commands and options: ${line}`, async () => {
      const words = line
        .replace('${{ matrix.shard }}', '1')
        .split(' ')
        .slice(2)
        .map((word) => word.replaceAll('"', ''));
      const [command, argv] = await loadCommand(words);
      parseArgv(command, argv);
    });
  }
});
