import assert from 'node:assert/strict';
import { toUrlPath, getReportUrlPath, parseRequestTarget } from '../../../../src/orchestration/serve/run-url.ts';

describe('run URLs', () => {
  it('are split into names that are decoded once', () => {
    assert.deepEqual(parseRequestTarget('/a%20b/%252e%252e/report.html?live'), {
      directory: ['a b', '%2e%2e'],
      file: 'report.html',
      query: 'live',
    });
    assert.deepEqual(parseRequestTarget('/'), { directory: [], file: '', query: '' });
  });

  for (const url of [
    '/../etc/passwd',
    '/%2e%2e/etc/passwd',
    '/a/%2E%2e/%2e./b',
    '/a/..',
    '/.',
    '/..%2fetc%2fpasswd',
    '/a%2fb/report.html',
    '/a%00/report.html',
    '/report.html%00.png',
    '//etc/passwd',
    '/a//b',
    '/%ff/report.html',
    '/%zz',
    'http://127.0.0.1/report.html',
    '*',
    '',
  ]) {
    it(`are rejected for ${JSON.stringify(url)}`, () => {
      assert.equal(parseRequestTarget(url), undefined);
    });
  }

  it('round-trip any directory name', () => {
    for (const name of ['a b', 'a#b', 'a?live', '100%', '%2e%2e', 'é☃', '"<&>\'', '...', 'a\nb']) {
      assert.deepEqual(parseRequestTarget(toUrlPath([name, 'report.html']))?.directory, [name]);
    }
    assert.equal(getReportUrlPath('batch 1/run#2'), '/batch%201/run%232/report.html');
    assert.equal(getReportUrlPath(''), '/report.html');
  });
});
