/** Turns questions with known answers into checks, runs them in one lab, and grades each verdict. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { warmChaos } from '../warm-chaos.ts';
import { SEED } from '../chaos-run.ts';

/** Asks whether a quantity is at most a limit. */
export interface Question {
  readonly name: string;
  readonly unit: 'ms' | '%' | '';
  /** The construction of the lab puts the true value in this range. */
  readonly truth: readonly [number, number];
  /** Only a limit in this range may be inconclusive. */
  readonly unclear: readonly [number, number];
  /** The question has another meaning outside of these limits. */
  readonly minLimit?: number;
  readonly maxLimit?: number;
  /** Either a measure, or a function that returns the check for a limit. */
  readonly form: object | ((limit: string) => object);
}

export const widen = ([low, high], margin: number) => [low - margin, high + margin] as const;

/** Returns limits on both sides: far from the truth, close to it, and just outside of the unclear range. */
function listLimits({ unit, truth: [low, high], unclear, minLimit = 0, maxLimit = Infinity }: Question) {
  const below = [0.1 * low, 0.9 * low, unclear[0]].map((limit) => Math.ceil(limit) - 1);
  const above = [high, unclear[1]].map((limit) => Math.floor(limit) + (unit === '' ? 0 : 1));
  return [...new Set([...below, ...above])].filter((limit) => limit > minLimit && limit < maxLimit);
}

function grade({ truth, unclear }: Question, limit: number, outcome: string) {
  if (outcome === 'inconclusive') return limit >= unclear[0] && limit < unclear[1] ? 'too close' : 'needless';
  return outcome === (limit < truth[0] ? 'fail' : 'pass') ? 'right' : `wrong ${outcome}`;
}

function runScenario(scenario, env) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-known-answers-'));
  try {
    const [file, out] = [join(directory, 'scenario.yml'), join(directory, 'run')];
    // A run writes a lock file next to its lab.
    cpSync(fileURLToPath(new URL('labs', import.meta.url)), directory, { recursive: true });
    writeFileSync(file, JSON.stringify({ name: 'known-answers', ...scenario }, null, 1));
    const { stderr } = warmChaos(
      ['run', file, '--kernel', 'embedded', '--seed', SEED, '--quiet', '--out', out],
      directory,
      { env, timeoutMs: 550_000 },
    );
    assert.ok(existsSync(join(out, 'report.json')), stderr);
    return JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Asserts that no verdict is wrong, and that none is inconclusive without need. */
export function assertRightVerdicts(scenario, questions: readonly Question[], env = {}): void {
  const measure = {};
  const cases = questions.flatMap((question, i) => {
    const { name, unit, form } = question;
    if (typeof form !== 'function') measure[`m${i}`] = form;
    const toCheck = typeof form === 'function' ? form : (limit) => ({ that: `m${i} <= ${limit}` });
    return listLimits(question).map((limit) => ({
      question,
      limit,
      check: { name: `${name}, limit ${limit}${unit}`, ...toCheck(`${limit}${unit}`) },
    }));
  });
  const { verdict, checks } = runScenario({ ...scenario, measure, expect: cases.map(({ check }) => check) }, env);
  // Some limits are too low, so any other outcome means that the run is invalid.
  assert.equal(verdict.outcome, 'fail', verdict.reason);
  const counts = {};
  const mistakes = cases.flatMap(({ question, limit, check }) => {
    const { outcome, observed, notes } = checks.find(({ name }) => name === check.name);
    const mark = grade(question, limit, outcome);
    counts[mark] = (counts[mark] ?? 0) + 1;
    if (mark === 'right' || mark === 'too close') return [];
    return `${mark}: ${check.name}, truth ${question.truth.join(' to ')}: ${[observed, ...notes].join('; ')}`;
  });
  assert.ok(mistakes.length === 0, [JSON.stringify(counts), ...mistakes].join('\n'));
}
