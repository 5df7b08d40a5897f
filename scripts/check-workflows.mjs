/**
 * Checks the GitHub workflows, action.yml and the examples in the guides with actionlint, and the CI scripts with shellcheck.
 * Go builds actionlint once into node_modules/.cache, and verifies its source against the Go checksum database.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { dump, load } from 'js-yaml';
import { globSync } from 'tinyglobby';

const VERSION = 'v1.7.12';
const root = fileURLToPath(new URL('..', import.meta.url));
const directory = join(root, 'node_modules/.cache', `actionlint-${VERSION}`);
const actionlint = join(directory, 'actionlint');

if (isInstalled('shellcheck', 'Run ./setup --tests.'))
  run('shellcheck', globSync(['.ci/*', 'scripts/release/*.sh'], { cwd: root }));

if (existsSync(actionlint) || buildActionlint()) {
  run(actionlint, globSync('.github/workflows/*.yml', { cwd: root }));
  for (const guide of ['ci', 'ci-variants', 'review']) checkExamples(`docs/guides/${guide}.md`);
  checkAction();
}

/** actionlint does not read the steps of an action, so they are checked as a reusable workflow with the same inputs. */
function checkAction() {
  const { inputs, runs } = load(readFileSync(join(root, 'action.yml'), 'utf8'));
  for (const step of runs.steps.filter((item) => item.run !== undefined)) {
    if (step.shell === undefined) fail(`action.yml has a step without a shell: ${step.run}`);
    if (step.run.includes('${{')) fail(`action.yml has an expression in a script. Pass it through env: ${step.run}`);
  }
  const typedInputs = Object.entries(inputs).map(([name, input]) => [name, { ...input, type: 'string' }]);
  checkSteps('action.yml', runs.steps, { workflow_call: { inputs: Object.fromEntries(typedInputs) } });

  // With a local path in place of the placeholder, actionlint checks the action's metadata and the example's inputs.
  const guide = 'docs/contributing/releasing.md';
  const example = /^```yaml\n(- uses:[^]*?)^```/mu.exec(readFileSync(join(root, guide), 'utf8'));
  if (example === null) fail(`Found no example of the action in ${guide}.`);
  else checkSteps(guide, load(example[1].replace(/OWNER\/REPOSITORY@\S+/u, './')), 'push');
}

function checkSteps(file, steps, on) {
  const workflow = { on, jobs: { steps: { 'runs-on': 'ubuntu-24.04', steps } } };
  run(actionlint, ['-stdin-filename', file, '-'], { input: dump(workflow, { lineWidth: -1 }) });
}

function checkExamples(guide) {
  const page = readFileSync(join(root, guide), 'utf8');
  const examples = [...page.matchAll(/^```yaml\n([^]*?)^```/gmu)].filter(([, text]) => /^jobs:/mu.test(text));
  if (examples.length === 0) fail(`Found no workflow example in ${guide}.`);
  for (const { 1: text, index } of examples) {
    // Pad with empty lines, so that actionlint reports the line numbers of the page.
    const padding = '\n'.repeat(page.slice(0, index).split('\n').length);
    // The guide tells users to give their own runner this label.
    run(actionlint, ['-ignore', 'label "chaos" is unknown', '-stdin-filename', guide, '-'], { input: padding + text });
  }
}

function buildActionlint() {
  if (!isInstalled('go', 'actionlint is built with Go 1.27: https://go.dev/dl/')) return false;
  return run('go', ['install', `github.com/rhysd/actionlint/cmd/actionlint@${VERSION}`], {
    env: { ...process.env, GOBIN: directory, CGO_ENABLED: '0' },
  });
}

/** A missing program is an error in CI and a warning elsewhere, like a skipped test. */
function isInstalled(program, hint) {
  if (spawnSync(program, ['--help']).error === undefined) return true;
  const message = `Skipped a check: ${program} was not found. ${hint}`;
  if (process.env.CHAOS_TESTS_SKIP_NOTHING === undefined) console.error(message);
  else fail(message);
  return false;
}

function run(program, args, options = {}) {
  const stdio = ['pipe', 'inherit', 'inherit'];
  const { status, error } = spawnSync(program, args, { cwd: root, stdio, ...options });
  if (status !== 0) fail(`${program} failed: ${error?.message ?? `exit code ${status}`}`);
  return status === 0;
}

function fail(message) {
  console.error(message);
  process.exitCode = 1;
}
