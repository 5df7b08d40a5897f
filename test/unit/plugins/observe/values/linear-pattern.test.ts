import assert from 'node:assert/strict';
import { compileLinearPattern, findPatternProblem } from '../../../../../src/plugins/observe/values/linear-pattern.ts';

describe('the pattern of a signal', () => {
  it('captures the same text as V8, with every kind of line ending', () => {
    const sources = ['^role:(\\w+)$', 'role:(.*)', 'role:(?<rôle>\\w+)\\r\\n', '^(\\p{L}+):[$^]$', '(\\d{20})\\s*$'];
    for (const ending of ['\n', '\r\n', '\r']) {
      const text = ['# Server', 'role:master', 'é:$', '1'.repeat(20), 'role:last'].join(ending);
      for (const source of sources) {
        const captures = (matches) => Array.from(matches, (match) => match[1]);
        const expected = captures(text.matchAll(new RegExp(source, 'gmu')));
        assert.deepEqual(
          captures(compileLinearPattern(source).matchAll(text)),
          expected,
          JSON.stringify([source, ending]),
        );
      }
    }
  });

  for (const pattern of ['a(?=b)', '(?<!a)b', 'a*', '^$']) {
    it(`rejects ${pattern}`, () => assert.notEqual(findPatternProblem(pattern), undefined));
  }
});
