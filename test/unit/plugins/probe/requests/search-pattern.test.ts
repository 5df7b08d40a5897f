import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { attempt } from '../../../../../src/base/errors/catch-error.ts';
import { checkResponse } from '../../../../../src/plugins/probe/requests/match-response.ts';
import { regexSchema } from '../../../../../src/plugins/probe/requests/regex-schema.ts';
import { getSearch } from '../../../../../src/plugins/probe/requests/search-pattern.ts';

const SEED = Number(process.env['CHAOS_TEST_SEED'] ?? 1);
const SEEDS = Number(process.env['CHAOS_TEST_SEEDS'] ?? 1);

const atoms = ['a', 'b', 'a', '.', '[^a]', '\\w', '\\s', '\\p{Ll}', '😀', '\\u{1F600}', '\\x61', '[|(]', '\\0', '1'];
const quantifier = fc.constantFrom('', '', '', '*', '+', '?', '*?', '+?', '??', '{2}', '{0,2}', '{1,}', '{1,3}?');
const { pattern } = fc.letrec((tie) => ({
  pattern: fc
    .array(fc.array(tie('term'), { maxLength: 3 }), { minLength: 1, maxLength: 2 })
    .map((alternatives) => alternatives.map((terms) => terms.join('')).join('|')),
  term: fc.oneof(
    { maxDepth: 3 },
    fc.tuple(fc.constantFrom(...atoms), quantifier).map((parts) => parts.join('')),
    fc.constantFrom('^', '$', '\\b', 'a', 'b'),
    fc.tuple(fc.constantFrom('(', '(', '(?:', '(?<n>'), tie('pattern'), quantifier).map(([a, b, c]) => `${a}${b})${c}`),
    fc.tuple(fc.constantFrom('(?=', '(?!', '(?<=', '(?<!'), tie('pattern')).map(([a, b]) => `${a}${b})`),
  ),
}));
const texts = fc.array(
  fc.string({ unit: fc.constantFrom('a', 'a', 'b', ' ', '\n', '\r', '\0', '1', '😀'), maxLength: 7 }),
  {
    minLength: 8,
    maxLength: 8,
  },
);

/** V8 also tries a match inside a surrogate pair, which the standard forbids, so each start is tried by itself. */
function findWithV8(regex: RegExp, text: string) {
  for (let start = 0; start <= text.length; start += text.codePointAt(start)! > 0xffff ? 2 : 1) {
    regex.lastIndex = start;
    if (regex.test(text)) return regex.lastIndex;
  }
  return undefined;
}

describe('the search for an expect pattern @slow', () => {
  it('finds the same match as V8', async () => {
    const property = fc.property(pattern, texts, (source, all) => {
      const regex = attempt(() => new RegExp(source, 'uy'));
      const hasLookahead = /\(\?[=!]/u.test(source);
      if (regex === undefined || (hasLookahead && /\(\?<[=!]/u.test(source))) return;
      const search = getSearch(source);
      // The engines end a repetition differently after a round that matched an empty text.
      const hasSameEnd = !hasLookahead && !/\)[*+?{]/u.test(source);
      for (const text of all) {
        const end = findWithV8(regex, text);
        assert.equal(search.matches(text), end !== undefined, JSON.stringify(text));
        if (hasSameEnd) assert.equal(search.findEnd(text), end, JSON.stringify(text));
      }
    });
    await fc.assert(property, { seed: SEED, numRuns: 1000 * SEEDS });
  });

  it('decides patterns on which backtracking takes exponential or quadratic time', () => {
    const text = `${'a'.repeat(100_000)}!`;
    for (const source of ['^(a+)+$', '^(\\w+\\s?)*$', '.*.*x', '(?=.*x)', '^(?=(a|aa)+$)', '(?:a{1,20}){1,20}x']) {
      assert.equal(checkResponse(source.includes('{') ? text.slice(-500) : text, source)?.problem, 'answer', source);
    }
    assert.equal(checkResponse(text, '^(a+)+$|!'), null);
  });

  it('searches the largest response', () => {
    assert.equal(checkResponse(`${'"n": x, '.repeat(2 ** 20 - 1)}"n": 42`, '^[^]*"n":\\s*\\d+'), null);
  });
});

describe('the schema of a pattern', () => {
  for (const [source, problem] of [
    ['(a)\\1', /backreferences such as \\1/],
    ['(?<x>a)\\k<x>', /backreferences/],
    ['(?<=a)b(?!c)', /both a lookahead and a lookbehind/],
    ['(a{100}){100}', /invalid repeat count/],
    ['\\p{Script=Greek}', /RE2/],
    ['(?i)a', /flags such as/],
  ] as const) {
    it(`rejects ${source}`, () => assert.match(regexSchema.safeParse(source).error?.issues[0]?.message ?? '', problem));
  }
});
