/**
 * Checks the GitHub workflows and the workflow examples in the guides with actionlint, and the CI scripts with shellcheck.
 * Go builds actionlint once into node_modules/.cache, and verifies its source against the Go checksum database.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const VERSION = 'v1.7.12';
const root = fileURLToPath(new URL('..', import.meta.url));
const directory = join(root, 'node_modules/.cache', `actionlint-${VERSION}`);
const actionlint = join(directory, 'actionlint');

if (isInstalled('shellcheck', 'Run ./setup --tests.'))
  run('shellcheck', globSync(['.ci/*', 'scripts/release/*.sh'], { cwd: root }));

if (existsSync(actionlint) || buildActionlint()) {
  run(actionlint, globSync('.github/workflows/*.yml', { cwd: root }));
  for (const guide of ['docs/guides/ci.md', 'docs/guides/review.md']) checkExamples(guide);
}

function checkExamples(guide) {
  const page = readFileSync(join(root, guide), 'utf8');
  const examples = [...page.matchAll(/^```yaml\n([^]*?)^```/gmu)].filter(([, text]) => /^jobs:/mu.test(text));
  if (examples.length === 0) fail(`Found no workflow example in ${guide}.`);
  for (const { 1: text, index } of examples) {
    // Pad with empty lines, so that actionlint reports the line numbers of the page.
    const padding = '\n'.repeat(page.slice(0, index).split('\n').length);
    run(actionlint, ['-stdin-filename', guide, '-'], { input: padding + text });
  }
}

function buildActionlint() {
  if (!isInstalled('go', 'actionlint is built with Go 1.26: https://go.dev/dl/')) return false;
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
