import assert from 'node:assert/strict';
import { XMLParser } from 'fast-xml-parser';
import { formatBatchJunit } from '../../../../../src/cli/run/output/batch-junit.ts';
import type { RejectedScenario } from '../../../../../src/cli/run/batch/rejected-scenario.ts';
import type { PlannedRunOutcome } from '../../../../../src/cli/run/batch/run-queue.ts';
import { renderReports } from '../../../../../src/report/render-reports.ts';
import { flakyWanRun } from '../../../../golden/flaky-wan-run.ts';

function makeOutcome(seed: number, overrides: Partial<PlannedRunOutcome> = {}): PlannedRunOutcome {
  const plan = { name: 'flaky-wan', file: 'scenarios/flaky-wan.yml', seed };
  const plannedRun = {
    label: '',
    name: '',
    set: {},
    inputs: { plan },
  } as unknown as PlannedRunOutcome['plannedRun'];
  return { plannedRun, code: 0, finished: undefined, note: '', ...overrides };
}

const finished = (seed: number): Partial<PlannedRunOutcome> =>
  ({
    finished: { report: renderReports(flakyWanRun(seed)).report, directory: `/ci/out/${seed}` },
  }) as Partial<PlannedRunOutcome>;

interface ParsedTestCase {
  readonly '@name': string;
  readonly '@classname': string;
  readonly error?: {
    readonly '@type': string;
    readonly '@message': string;
    readonly '#text': string;
  };
}

function parseJunit(outcomes: readonly PlannedRunOutcome[], rejected: readonly RejectedScenario[] = []) {
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    parseAttributeValue: false,
    isArray: (name) => name === 'testcase' || name === 'testsuite',
  });
  const { testsuites } = parser.parse(formatBatchJunit(outcomes, rejected, '/ci'), true) as {
    testsuites: Record<string, string> & { testsuite?: { testcase: ParsedTestCase[] }[] };
  };
  const cases = (testsuites.testsuite ?? []).flatMap(({ testcase }) => testcase);
  return { root: testsuites as Record<string, string>, cases };
}

describe('formatBatchJunit', () => {
  it('includes the seed in the name when runs differ only by seed', () => {
    const { cases } = parseJunit([1, 2, 3].map((seed) => makeOutcome(seed, finished(seed))));
    const names = cases.map((testCase) => testCase['@name']);
    assert.equal(new Set(names).size, 24);
    assert.ok(names.includes('run, seed 2') && names.includes('settled, seed 3'));
    const singleRunCases = parseJunit([makeOutcome(1, finished(1))]).cases;
    assert.equal(singleRunCases[0]?.['@name'], 'run');
  });

  it('reports an error with the reason for each requested run that did not run', () => {
    const errorOutput = 'bad.yml:3:4: expected a duration\nchaos: a problem in bad.yml';
    const { root, cases } = parseJunit(
      [
        makeOutcome(1, { note: 'did not run', errorOutput: 'chaos: nft is missing\n  hint: ./setup' }),
        makeOutcome(2, { note: 'not started: interrupted' }),
      ],
      [{ scenario: 'bad', file: 'bad.yml', code: 64, errorOutput }],
    );
    assert.deepEqual(
      cases.map((testCase) => [
        testCase['@classname'],
        testCase['@name'],
        testCase.error?.['@type'],
        testCase.error?.['@message'],
      ]),
      [
        ['bad', 'run', 'invalid', 'bad.yml:3:4: expected a duration'],
        ['flaky-wan', 'run, seed 1', 'did not run', 'nft is missing'],
        ['flaky-wan', 'run, seed 2', 'not started', 'not started: interrupted'],
      ],
    );
    assert.match(cases[1]?.error?.['#text'] ?? '', /hint: \.\/setup/);
    assert.deepEqual([root['@tests'], root['@errors']], ['3', '3']);
  });

  it('replaces bidirectional control characters like the report of a run', () => {
    const { report } = renderReports(flakyWanRun(1));
    const [check] = report.checks;
    assert.ok(check !== undefined);
    const withBidiControl = { ...report, checks: [{ ...check, name: 'served \u202Eton' }] };
    const [, checkCase] = parseJunit([
      makeOutcome(1, { finished: { report: withBidiControl, directory: '/ci/out/1' } } as never),
    ]).cases;
    assert.equal(checkCase?.['@name'], 'served \uFFFDton');
    const errorOutput = 'bad \u202E.yml is not a scenario';
    const rejected: RejectedScenario = {
      scenario: 'bad \u202E',
      file: 'bad \u202E.yml',
      code: 64,
      errorOutput,
    };
    assert.doesNotMatch(formatBatchJunit([], [rejected], '/ci'), /\u202E/u);
  });

  it('includes the run directory in each test case, and marks reused runs', () => {
    const reuseNote = 'kept from an interrupted batch (started 2026-11-21T09:30:00.000Z)';
    const { cases } = parseJunit([makeOutcome(1, finished(1)), makeOutcome(2, { ...finished(2), reuseNote })]);
    assert.equal(cases.length, 16);
    for (const testCase of cases) {
      const text = JSON.stringify(testCase);
      const seed = testCase['@name'].endsWith('seed 2') ? 2 : 1;
      assert.ok(text.includes(`run: out/${seed}\\nreport: out/${seed}/report.json`), text);
      assert.equal(text.includes(reuseNote), seed === 2);
    }
  });

  it('returns an empty document for no runs', () => {
    assert.match(formatBatchJunit([], [], '/ci'), /<testsuites name="chaos" tests="0"/);
  });
});
