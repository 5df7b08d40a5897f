import assert from 'node:assert/strict';
import { cutAtWord } from '../../../../src/base/text/cut-at-word.ts';

describe('cutAtWord', () => {
  it('keeps all of a word or none of it, wherever the limit lies', () => {
    for (const text of ['login Zq9+ab/cd== failed', '{"key":"Zq9+ab/cd==","n":1}', 'Zq9+ab/cd== is wrong']) {
      for (let length = 1; length <= text.length; length++) {
        const cut = cutAtWord(text, length);
        assert.equal(cut.includes('Z'), cut.includes('Zq9+ab/cd=='), cut);
        assert.ok(cut.length <= length + 1 && text.startsWith(cut.replace(/…$/u, '')), cut);
      }
      assert.equal(cutAtWord(text, text.length), text);
    }
  });
});
