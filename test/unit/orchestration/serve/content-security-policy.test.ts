import assert from 'node:assert/strict';
import { renderHtmlPage } from '../../../../src/results/report/html/html-page.ts';
import { extractEmbeddedData } from '../../../../src/orchestration/serve/embedded-data.ts';
import {
  buildStoredPagePolicy,
  buildRenderedPagePolicy,
} from '../../../../src/orchestration/serve/content-security-policy.ts';
import { getServedContentType } from '../../../../src/orchestration/serve/served-files.ts';

const assets = { script: 'let a = "</script>";', style: 'p{}' };
const data = { text: '</script><script>alert(1)</script>' };
const html = renderHtmlPage({ title: 'a', data, noscriptHtml: '' }, assets);
const findHash = (directive: string, policy: string): string | undefined =>
  new RegExp(`${directive} ('sha256-[^']+');`).exec(policy)?.[1];

describe('the content security policy', () => {
  it('lets a stored page run its script in a sandbox without an origin', () => {
    const policy = buildStoredPagePolicy(html);
    assert.equal(findHash('script-src', policy), findHash('script-src', html));
    assert.match(policy, /default-src 'none'.*frame-ancestors 'none'.*sandbox allow-scripts$/);
    assert.doesNotMatch(policy, /connect-src|allow-same-origin|unsafe/);
  });

  it('lets a rendered page connect to the server', () => {
    assert.match(buildRenderedPagePolicy(html), /connect-src 'self'$/);
  });

  it('takes only hashes from the policy that a page declares', () => {
    for (const declared of [
      `script-src 'unsafe-inline' https://evil.example; sandbox allow-same-origin`,
      `x; script-src * 'unsafe-eval'`,
      '',
    ]) {
      const head = `<meta http-equiv="Content-Security-Policy" content="${declared}">`;
      assert.match(
        buildStoredPagePolicy(head),
        /^script-src 'none'; style-src 'unsafe-inline'; img-src data:; default-src 'none'/,
      );
      assert.doesNotMatch(buildStoredPagePolicy(head), /evil|same-origin|eval|\*/);
    }
  });

  it('leaves the embedded JSON extractable', () => {
    const text = new TextDecoder().decode(extractEmbeddedData(new TextEncoder().encode(html)));
    assert.deepEqual(JSON.parse(text), data);
  });
});

describe('served files', () => {
  it('include the reports and no private files', () => {
    for (const name of [
      'report.html',
      'report.json',
      'run-summary.json',
      'summary.md',
      'junit.xml',
      'table-a b.html',
    ]) {
      assert.notEqual(getServedContentType(name), undefined, name);
    }
    for (const name of [
      'run.json',
      'engine.json',
      'events.ndjson',
      'host.ndjson',
      'undo.ndjson',
      'docker.json',
      'engine-output.log',
      'control.sock',
      'report.html.new',
      'xreport.html',
      'table-.html.bak',
    ]) {
      assert.equal(getServedContentType(name), undefined, name);
    }
  });

  it('are sent as plain text unless they are HTML or JSON', () => {
    assert.match(getServedContentType('junit.xml') ?? '', /^text\/plain/);
    assert.match(getServedContentType('summary.md') ?? '', /^text\/plain/);
  });
});
