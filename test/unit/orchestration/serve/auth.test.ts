import assert from 'node:assert/strict';
import {
  getCookie,
  isAllowedHostHeader,
  tokensEqual,
  generateServeToken,
} from '../../../../src/orchestration/serve/auth.ts';

describe('request authentication', () => {
  it('allows IP addresses and known host names, on any port', () => {
    const names = ['localhost', 'ci-1'];
    for (const host of ['127.0.0.1:8642', '[::1]:9', '10.0.0.7', 'localhost', 'LOCALHOST:1', 'ci-1:80']) {
      assert.equal(isAllowedHostHeader(host, names), true, host);
    }
    for (const host of [
      undefined,
      '',
      'evil.example',
      'evil.example:8642',
      'localhost.evil.example',
      '127.0.0.1.evil.example',
      '127.0.0.1@evil.example',
      'ci-1.evil.example',
      '[::1].evil.example',
    ]) {
      assert.equal(isAllowedHostHeader(host, names), false, host);
    }
  });

  it('accepts only the exact token', () => {
    const token = generateServeToken();
    assert.match(token, /^[\w-]{43}$/);
    assert.notEqual(token, generateServeToken());
    assert.equal(tokensEqual(token, token), true);
    for (const other of ['', token.slice(1), `${token}x`]) assert.equal(tokensEqual(other, token), false);
  });

  it('finds the token cookie among other cookies', () => {
    const headers = { cookie: 'chaos-1=a; xchaos-2=b; chaos-2=c=d' };
    assert.equal(getCookie(headers, 'chaos-2'), 'c=d');
    assert.equal(getCookie(headers, 'chaos-3'), '');
    assert.equal(getCookie({}, 'chaos-3'), '');
  });
});
