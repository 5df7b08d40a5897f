import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { warmChaosRun } from './warm-chaos.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '../../..');

/** The part of report.json that these tests read (see src/results/report/report.schema.ts). */
export interface TestReport {
  readonly run: { readonly id: string; readonly seed: number; readonly durationMs: number };
  readonly verdict: { readonly outcome: string; readonly reason: string };
  readonly digest: string;
  readonly checks: readonly { readonly name: string; readonly outcome: string }[];
  readonly faults: readonly { readonly step: string; readonly target: string }[];
  readonly measures: readonly { readonly name: string; readonly value: number | null }[];
}

export interface ChaosRunResult {
  readonly code: number;
  readonly output: string;
  /** One report per run, sorted by directory. */
  readonly reports: readonly TestReport[];
  /** The events.ndjson of each run, in the same order. */
  readonly logs: readonly string[];
  /** The daemon logs of a single run, keyed by 'node/service.log'. */
  readonly serviceLogs: Readonly<Record<string, string>>;
  /** The files in jepsen/ of a single run, keyed by file name. */
  readonly jepsenFiles: Readonly<Record<string, string>>;
}

/** The seed of test runs. Tests must also pass with other values, such as CHAOS_TEST_SEED=2. */
export const SEED = process.env['CHAOS_TEST_SEED'] ?? '1';

/** A run gets the whole environment of the tests. Its time limit is above those of the tests. */
export const RUN_OPTIONS = { env: process.env, timeoutMs: 3_600_000 };

/** Calls `chaos run` through the built CLI, reads the run directories, and removes them. */
export async function chaosRun(...args: readonly string[]): Promise<ChaosRunResult> {
  const out = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  try {
    const seed = args.some((arg) => /^--seeds?$/u.test(arg)) ? [] : ['--seed', SEED];
    const { code, stdout, stderr } = await warmChaosRun([...args, ...seed, '--quiet', '--out', out], root, RUN_OPTIONS);
    return {
      code: code ?? -1,
      output: stdout + stderr,
      reports: readReports(out),
      logs: readLogs(out),
      serviceLogs: readFiles(join(out, 'logs'), '*/*.log'),
      jepsenFiles: readFiles(join(out, 'jepsen'), '*.json'),
    };
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

function readReports(directory: string): readonly TestReport[] {
  return readRunFiles(directory, 'report.json').map((text) => JSON.parse(text) as TestReport);
}

function readLogs(directory: string): readonly string[] {
  return readRunFiles(directory, 'events.ndjson');
}

function readFiles(cwd: string, pattern: string): Record<string, string> {
  return Object.fromEntries(globSync(pattern, { cwd }).map((file) => [file, readFileSync(join(cwd, file), 'utf8')]));
}

function readRunFiles(directory: string, name: string): readonly string[] {
  const files = readdirSync(directory).includes('report.json')
    ? [join(directory, name)]
    : // The table files of a sweep are next to its run directories.
      readdirSync(directory, { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map((entry) => join(directory, entry.name, name))
        .sort();
  // A run whose lab never started has a report but no events.
  return files.map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : ''));
}

/** Returns the value of a measure. Fails if the measure is missing or has no value. */
export function getMeasure(report: TestReport, name: string): number {
  const value = report.measures.find((measure) => measure.name === name)?.value;
  assert.ok(value !== undefined && value !== null, `no value for the measure '${name}' in ${report.run.id}`);
  return value;
}

/** Returns the report of a command that made exactly one run. */
export function onlyReport(run: ChaosRunResult): TestReport {
  assert.equal(run.reports.length, 1, run.output);
  return run.reports[0] as TestReport;
}

/** Asserts that a measure is between `min` and `max`, inclusive. */
export function assertBetween(report: TestReport, name: string, min: number, max: number): void {
  const value = getMeasure(report, name);
  assert.ok(value >= min && value <= max, `${name} is ${value}, expected ${min} to ${max}`);
}

/** Returns a function that runs the scenario in the bundled kernel, asserts its outcome, and returns the report. */
export function scenarioRunner(
  scenario: string,
  outcome = 'pass',
): (...args: readonly string[]) => Promise<TestReport> {
  return async (...args) => {
    const run = await chaosRun(scenario, '--kernel', 'embedded', ...args);
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, outcome, run.output);
    return report;
  };
}
