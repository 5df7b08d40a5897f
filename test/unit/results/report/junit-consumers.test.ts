import assert from 'node:assert/strict';
import { XMLParser } from 'fast-xml-parser';
import { renderJunit } from '../../../../src/results/report/junit.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const answer = 'Both were master for 42 s';
const { report } = renderReports(flakyWanRun(1));
const answered = {
  ...report,
  verdict: { ...report.verdict, answer, reason: `${answer}. 2 failed` },
};
const REPORT = 'reports/nightly/flaky-wan-1/report.html';
const location = { directory: 'reports/nightly/flaky-wan-1', report: REPORT, artifact: REPORT };
const xml = renderJunit([
  { report: answered, location },
  {
    scenario: 'bad',
    file: '/abs/bad.yml',
    variant: [],
    seed: null,
    type: 'invalid',
    reason: 'a problem',
    details: 'a problem\nbad.yml:3',
  },
]);

const parser = new XMLParser({
  ignoreAttributes: false,
  attributeNamePrefix: '@',
  parseAttributeValue: false,
  isArray: (name) => ['testcase', 'testsuite', 'system-out', 'failure', 'error'].includes(name),
});
const suites = parser.parse(xml, true).testsuites.testsuite;
const cases = suites.flatMap(({ testcase }) => testcase);
const elementText = (element) => (typeof element === 'string' ? element : (element?.['#text'] ?? ''));

/** Each test follows the source code of the CI tool that it names. */
describe('junit.xml in CI tools', () => {
  it('gives GitLab the failure text, and the report link in a single system-out', () => {
    const failed = cases.filter(({ failure }) => failure !== undefined);
    assert.equal(failed.length, 2);
    for (const testCase of failed) {
      assert.ok(elementText(testCase.failure[0]).startsWith(`${answer}\n${testCase.failure[0]['@message']}\n`));
      assert.equal(testCase['system-out'].length, 1, 'GitLab treats several system-out elements as a broken document');
      const [, path] = /\[\[ATTACHMENT\|(.+?)\]\]/.exec(elementText(testCase['system-out'][0])) ?? [];
      assert.equal(path, REPORT);
    }
  });

  it('gives GitLab, mikepenz/action-junit-report and EnricoMi the file of each case', () => {
    const files = cases.map((testCase) => testCase['@file']);
    // A file outside the project cannot be linked.
    assert.deepEqual(new Set(files), new Set(['scenarios/flaky-wan.yml', undefined]));
    assert.equal(files.at(-1), undefined);
  });

  it('gives dorny/test-reporter suites with a name and a time, and cases with a matching class', () => {
    for (const suite of suites) {
      assert.ok(suite['@name'] !== '' && Number.isFinite(parseFloat(suite['@time'])));
      for (const testCase of suite.testcase) {
        assert.equal(testCase['@classname'], suite['@name'], 'a different class name would become a separate group');
        assert.ok(Number.isFinite(parseFloat(testCase['@time'])));
      }
    }
  });

  it('gives Jenkins the answer and the report path in the first and last 500 characters of a passed case', () => {
    for (const testCase of cases.filter((candidate) => !candidate.failure && !candidate.error && !candidate.skipped)) {
      const output = elementText(testCase['system-out'][0]);
      assert.ok(output.slice(0, 500).startsWith(answer));
      assert.ok(output.slice(-500).includes(`report: ${REPORT}`));
    }
  });

  it('includes the report path in every case of a run', () => {
    for (const testCase of suites[0].testcase) assert.ok(JSON.stringify(testCase).includes(REPORT));
  });
});
