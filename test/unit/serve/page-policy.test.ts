import assert from 'node:assert/strict';
import { htmlPage } from '../../../src/report/html/html-page.ts';
import { embeddedData } from '../../../src/serve/embedded-data.ts';
import { filePolicy, ownPolicy } from '../../../src/serve/page-policy.ts';
import { typeOf } from '../../../src/serve/served-files.ts';

const assets = { script: 'let a = "</script>";', style: 'p{}' };
const data = { text: '</script><script>alert(1)</script>' };
const html = htmlPage({ title: 'a', data, plain: '' }, assets);
const hashOf = (directive: string, policy: string): string | undefined =>
  new RegExp(`${directive} ('sha256-[^']+');`).exec(policy)?.[1];

describe('the content security policy', () => {
  it('lets a stored page run its script in a sandbox without an origin', () => {
    const policy = filePolicy(html);
    assert.equal(hashOf('script-src', policy), hashOf('script-src', html));
    assert.match(policy, /default-src 'none'.*frame-ancestors 'none'.*sandbox allow-scripts$/);
    assert.doesNotMatch(policy, /connect-src|allow-same-origin|unsafe/);
  });

  it('lets a rendered page connect to the server', () => {
    assert.match(ownPolicy(html), /connect-src 'self'$/);
  });

  it('takes only hashes from the policy that a page declares', () => {
    for (const said of [
      `script-src 'unsafe-inline' https://evil.example; sandbox allow-same-origin`,
      `x; script-src * 'unsafe-eval'`,
      '',
    ]) {
      const head = `<meta http-equiv="Content-Security-Policy" content="${said}">`;
      assert.match(filePolicy(head), /^script-src 'none'; style-src 'unsafe-inline'; img-src data:; default-src 'none'/); // prettier-ignore
      assert.doesNotMatch(filePolicy(head), /evil|same-origin|eval|\*/);
    }
  });

  it('leaves the embedded JSON extractable', () => {
    const text = new TextDecoder().decode(embeddedData(new TextEncoder().encode(html)));
    assert.deepEqual(JSON.parse(text), data);
  });
});

describe('served files', () => {
  it('include the reports and no private files', () => {
    for (const name of [
      'report.html',
      'report.json',
      'summary.md',
      'junit.xml',
      'table-a b.html',
    ]) {
      assert.notEqual(typeOf(name), undefined, name);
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
      assert.equal(typeOf(name), undefined, name);
    }
  });

  it('are sent as plain text unless they are HTML or JSON', () => {
    assert.match(typeOf('junit.xml') ?? '', /^text\/plain/);
    assert.match(typeOf('summary.md') ?? '', /^text\/plain/);
  });
});
