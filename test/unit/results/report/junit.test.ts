import assert from 'node:assert/strict';
import { XMLParser } from 'fast-xml-parser';
import { renderRunJunit } from '../../../../src/results/report/junit.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import type { Report } from '../../../../src/results/report/report.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { upgradeReport } from '../../../../src/results/report/upgrade-report.ts';

const { report } = renderReports(flakyWanRun(1));

interface ParsedTestCase {
  readonly '@name': string;
  readonly '@classname': string;
  readonly failure?: { readonly '@message': string; readonly '#text': string };
  readonly error?: { readonly '@message': string; readonly '@type': string };
  readonly skipped?: { readonly '@message': string };
}

/** Renders a report and parses it with an independent XML parser. */
function parseJunit(rendered: Report): { suite: Record<string, unknown>; cases: ParsedTestCase[] } {
  const xml = renderRunJunit(rendered);
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    parseAttributeValue: false,
    isArray: (name) => name === 'testcase' || name === 'property',
  });

  const parsed = parser.parse(xml, true) as { testsuites: { testsuite: Record<string, unknown> } };
  const suite = parsed.testsuites.testsuite;
  return { suite, cases: suite['testcase'] as ParsedTestCase[] };
}

describe('junit.xml', () => {
  it('reports a failed check as a failure and an expected failure as skipped', () => {
    const { suite, cases } = parseJunit(report);
    const kinds = cases.map((testCase) => [
      testCase['@name'],
      testCase.failure ? 'failure' : testCase.error ? 'error' : testCase.skipped ? 'skipped' : '',
    ]);
    assert.deepEqual(kinds, [
      ['run', ''],
      ['dual master stays within budget', 'failure'],
      ['users of site a keep working', ''],
      ['one master again after the black hole', ''],
      ['the tree never loops', 'failure'],
      ['site b is up through the flaps', 'skipped'],
      ['adjacency is up at the end', ''],
      ['settled', ''],
    ]);
    assert.deepEqual([suite['@tests'], suite['@failures'], suite['@errors'], suite['@skipped']], ['8', '2', '0', '1']);
  });

  it('describes a failure with the expected and observed values and the surrounding events', () => {
    const failure = parseJunit(report).cases[1]?.failure;
    assert.match(failure?.['#text'] ?? '', /expected: always gw\.masters <= 1 during bursts/);
    assert.match(failure?.['#text'] ?? '', /------ the violation begins/);
  });

  it('puts the seed in a property, not in any name', () => {
    const { suite, cases } = parseJunit(report);
    const properties = (suite['properties'] as { property: Record<string, string>[] }).property;
    assert.ok(properties.some((property) => property['@name'] === 'seed' && property['@value'] === '1'));
    const other = parseJunit(renderReports(flakyWanRun(2)).report).cases;
    assert.deepEqual(
      other.map((testCase) => testCase['@name']),
      cases.map((testCase) => testCase['@name']),
    );
  });

  it('puts the command-line parameters in the class name', () => {
    const varied = { ...report, run: { ...report.run, variant: ['loss=30%'] } };
    assert.equal(parseJunit(varied).cases[0]?.['@classname'], 'flaky-wan[loss=30%]');
  });

  it('assigns the whole wall-clock time to the first case', () => {
    const { suite, cases } = parseJunit({ ...report, run: { ...report.run, wallMs: 12_345 } });
    const times = cases.map((testCase) => (testCase as unknown as Record<string, string>)['@time']);
    assert.deepEqual([suite['@time'], ...new Set(times)], ['12.345', '12.345', '0.000']);
  });

  it('keeps case names distinct after GitLab reduces them to letters and digits', () => {
    const names = ['loss < 5%', 'loss > 5%', 'loss = 5%', 'Wert größer', 'Wert größer'];
    const checks = report.checks.slice(0, names.length).map((check, i) => ({ ...check, name: names[i] ?? '' }));
    const keys = parseJunit({ ...report, checks }).cases.map((testCase) =>
      `${testCase['@classname']}_${testCase['@name']}`.replaceAll(/[^0-9A-Za-z]/g, '-'),
    );
    assert.equal(new Set(keys).size, names.length + 1, keys.join('\n'));
  });

  it('repeats the reason in the element text, which is all that some tools show', () => {
    const reason = 'the lab never became ready: gw.masters == 1';
    const verdict = {
      outcome: 'inconclusive',
      checks: 'inconclusive',
      reason,
      details: [],
    } as Report['verdict'];
    const run = { ...report.run, endReason: 'never-ready' };
    const checks = report.checks.map((check) => ({ ...check, outcome: 'inconclusive' as const }));
    const [first] = parseJunit(upgradeReport({ ...report, claims: undefined, run, verdict, checks })).cases;
    assert.deepEqual(first?.error, {
      '@type': 'inconclusive',
      '@message': reason,
      '#text': `${reason}\nrun: ${run.id}\nreport: report.html`,
    });
    for (const testCase of parseJunit(report).cases) {
      const element = testCase.failure ?? testCase.skipped;
      if (element === undefined) continue;
      const text = (element as Record<string, string>)['#text'] ?? '';
      assert.ok(text.startsWith(element['@message']), text);
    }
  });

  it('reports an inconclusive check as an error', () => {
    const checks = report.checks.map((check) => ({
      ...check,
      outcome: 'inconclusive' as const,
      notes: ['never known'],
    }));
    const verdict = {
      outcome: 'inconclusive',
      checks: 'inconclusive',
      reason: 'r',
      details: [],
    } satisfies Report['verdict'];
    const { cases } = parseJunit({ ...report, checks, verdict });
    assert.equal(cases[0]?.error, undefined);
    assert.equal(cases[1]?.error?.['@message'], 'Could not evaluate "dual master stays within budget": never known.');
  });

  it('reports a failed cleanup or an invalid run as an error of the run case', () => {
    const verdict = {
      outcome: 'not-clean',
      checks: 'pass',
      reason: 'left behind: veth',
      details: [],
    } satisfies Report['verdict'];
    const old = { ...report, claims: undefined };
    const clean = { outcome: 'not-clean', left: ['veth'] };
    assert.equal(parseJunit(upgradeReport({ ...old, verdict, clean })).cases[0]?.error?.['@type'], 'not-clean');
    const invalid = {
      outcome: 'inconclusive',
      checks: 'fail',
      reason: 'stall',
      details: ['by mariadbd'],
    } satisfies Report['verdict'];
    assert.equal(parseJunit(upgradeReport({ ...old, verdict: invalid })).cases[0]?.error?.['@message'], 'stall');
  });

  it('handles control characters, markup and lone surrogates', () => {
    const hostileText = 'a\u0000b\u001b[31m<c attr="1">&amp;]]>\ud800 \ufffe é 🙂\n\tend';
    const checks = report.checks.map((check) => ({
      ...check,
      name: hostileText,
      observed: hostileText,
      excerpt: [hostileText],
    }));
    const { cases } = parseJunit({ ...report, checks });
    assert.equal(cases[1]?.failure?.['@message'].includes('<c attr="1">'), true);
    assert.doesNotMatch(renderRunJunit({ ...report, checks }), /[\u0000-\u0008\u001b\ufffe]|\\ud800/);
  });
});
