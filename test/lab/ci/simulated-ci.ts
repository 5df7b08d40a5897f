import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

export const root = fileURLToPath(new URL('../../../', import.meta.url));
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

export type Files = Record<string, string>;
/** The cache of a CI service, oldest entry first. It is all that one job passes to the next. */
export type Cache = Map<string, Files>;

export interface JobResult {
  /** The exit code of the first command that failed, or 0. */
  readonly code: number;
  readonly log: string;
  readonly artifacts: Files;
  readonly summary: string;
}

/** A fresh machine with a checkout. Its `npm` installs this build of chaos, and its `sudo` does nothing. */
export class Machine {
  readonly #directory: string;
  log = '';
  code = 0;

  constructor(directory: string, checkout: Files) {
    this.#directory = directory;
    const programs = {
      sudo: '',
      npm: `[ "$*" = "install --global chaos-orchestrator@${version}" ] && ln -s "${root}dist/cli/main.js" "${directory}/bin/chaos"`,
    };
    mkdirSync(join(directory, 'bin'), { recursive: true });
    for (const [name, script] of Object.entries(programs)) {
      writeFileSync(join(directory, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    this.write(checkout);
  }

  path(file: string): string {
    return join(this.#directory, 'checkout', file);
  }

  write(files: Files = {}): void {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(this.path(file)), { recursive: true });
      writeFileSync(this.path(file), text);
    }
  }

  read(patterns: readonly string[]): Files {
    const files = globSync(patterns, { cwd: this.path('.') });
    return Object.fromEntries(files.map((file) => [file, readFileSync(this.path(file), 'utf8')]));
  }

  run(script: string, variables: Record<string, string>): void {
    const PATH = [join(this.#directory, 'bin'), dirname(process.execPath), process.env['PATH']].join(':');
    const { status, stdout, stderr } = spawnSync('bash', ['-eo', 'pipefail', '-c', script], {
      cwd: this.path('.'),
      env: { PATH, HOME: process.env['HOME'], LANG: 'C.UTF-8', CI: 'true', ...variables },
      encoding: 'utf8',
    });
    this.log += stdout + stderr;
    this.code ||= status ?? -1;
  }
}

/** Runs the steps of a GitHub job or composite action. It fails on any action, condition or expression that it does not model. */
export function runGitHubSteps(steps, machine: Machine, cache: Cache, runId: number, inputs = {}): JobResult {
  const context = { 'github.run_id': runId, 'github.run_attempt': 1 };
  for (const [name, value] of Object.entries(inputs)) context[`inputs.${name}`] = value;
  const lookUp = (name) => context[name] ?? assert.fail(`unknown expression: ${name}`);
  const expand = (values = {}) =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [
        key,
        `${value}`.replaceAll(/\$\{\{ (.*?) \}\}/gu, (_, name) => lookUp(name)),
      ]),
    );
  const holds = (term) => {
    const [, name, value] = /^(\S+) == '(.*)'$/u.exec(term) ?? [];
    return term === 'always()' || lookUp(name ?? term) === value;
  };
  const summaryFile = machine.path('../step-summary');
  writeFileSync(summaryFile, '');
  const variables = { GITHUB_ACTIONS: 'true', GITHUB_RUN_ID: `${runId}`, GITHUB_STEP_SUMMARY: summaryFile };
  let artifacts = {};
  for (const step of steps) {
    const terms = step.if?.split(' && ') ?? [];
    context[`steps.${step.id}.outcome`] = 'skipped';
    if (!terms.every(holds) || (machine.code !== 0 && !terms.includes('always()'))) continue;
    const { path = '', key, 'restore-keys': prefix } = expand(step.with);
    const paths = path.trim().split('\n');
    const action = step.uses?.split('@')[0];
    if (action === undefined) machine.run(step.run, { ...variables, ...expand(step.env) });
    else if (action === 'actions/upload-artifact') artifacts = machine.read(paths);
    else if (action === 'actions/cache/restore') {
      machine.write(cache.get(key) ?? [...cache].findLast(([stored]) => stored.startsWith(prefix))?.[1]);
      context[`steps.${step.id}.outputs.cache-primary-key`] = key;
      context[`steps.${step.id}.outcome`] = 'success';
    } else if (action === 'actions/cache/save') {
      // GitHub never replaces a cache entry.
      if (!cache.has(key)) cache.set(key, machine.read(paths));
    } else assert.match(action, /^actions\/(?:checkout|setup-node)$/u);
  }
  return { code: machine.code, log: machine.log, artifacts, summary: readFileSync(summaryFile, 'utf8') };
}

export function runGitLabJob(job, machine: Machine, cache: Cache, pipelineId: number): JobResult {
  machine.write(cache.get(job.cache.key));
  machine.run(job.script.join('\n'), { GITLAB_CI: 'true', CI_PIPELINE_ID: `${pipelineId}` });
  const applies = ({ when }) => machine.code === 0 || when === 'always';
  if (applies(job.cache)) cache.set(job.cache.key, machine.read(job.cache.paths));
  const artifacts = applies(job.artifacts) ? machine.read([...job.artifacts.paths, job.artifacts.reports.junit]) : {};
  return { code: machine.code, log: machine.log, artifacts, summary: artifacts['summary.md'] ?? '' };
}
