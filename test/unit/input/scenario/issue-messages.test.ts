import assert from 'node:assert/strict';
import { z } from 'zod';
import { allKinds } from '../../../../src/experiment/plan/kinds.ts';
import { USER_ERROR_MESSAGES } from '../../../../src/input/scenario/schema/issue-messages.ts';
import { replaceInBase, kinds, getProblemAtMark } from '../../experiment/plan/fixture.ts';

describe('messages for values that a schema rejects', () => {
  const cases: readonly (readonly [z.ZodType, unknown, string])[] = [
    [z.string().min(1), '', 'the value must not be empty'],
    [z.string().max(2), 'abc', 'the value must have at most 2 characters'],
    [z.array(z.string()).min(1), [], 'the list must not be empty'],
    [z.array(z.string()).min(2), ['a'], 'the list must have at least 2 items'],
    [z.array(z.string()).max(1), ['a', 'b'], 'the list must have at most 1 item'],
    [z.int().min(1), 0, 'the value must be at least 1'],
    [z.int().max(255), 256, 'the value must be at most 255'],
    [z.int(), 1.5, 'expected a whole number'],
    [z.ipv4(), 'x', 'expected an IPv4 address such as 10.0.0.1'],
    [z.union([z.string(), z.boolean()]), [], 'expected a string or true or false'],
    [z.enum(['warp', 'real']), 'x', 'expected one of warp, real'],
    [z.strictObject({}), { a: 1 }, "unknown key 'a'"],
    [z.string().regex(/a/u), 'b', 'the value is not valid'],
    [z.string().min(1, 'a custom message'), '', 'a custom message'],
  ];
  for (const [schema, input, message] of cases) {
    it(`reports: ${message}`, () => {
      assert.equal(schema.safeParse(input, USER_ERROR_MESSAGES).error?.issues[0]?.message, message);
    });
  }

  const options = { kinds: { ...kinds, observers: allKinds.observers } };
  const problemIn = (from: string, to: string) => getProblemAtMark(replaceInBase(from, to), 'invalid', options);

  it('rejects an empty name or former name of a check', () => {
    assert.equal(problemIn('name: one master', "name: ¶''").message, 'the value must not be empty');
    assert.equal(problemIn('name: one master', "formerly: ¶''").message, 'a former name must not be empty');
  });

  it('names both address families for an invalid address', () => {
    assert.equal(
      problemIn('group: 51', 'group: 51, address: ¶foo').message,
      "expected an IPv4 address such as 10.0.0.1 or an IPv6 address such as 2001:db8::1, not 'foo'",
    );
  });

  it('offers all top-level keys', () => {
    const { expected = '' } = problemIn('name: fw-pair', 'name: fw-pair\n¶nonsense: 1');
    assert.match(expected, /timeline/);
    assert.match(expected, /variants.*compare/);
  });

  it('explains a missing key', () => {
    const { message, hint } = problemIn('vrrp: { group: 51 }', '¶vrrp: {}');
    assert.equal(message, "'group' is missing");
    assert.equal(hint, "add 'group': virtual router ID (VRID)");
  });

  it('uses the names in the scenario for examples', () => {
    const condition = problemIn('always: gw.masters <= 1', 'always: ¶users-a.loss');
    assert.equal(condition.message, 'users-a.loss is a percentage, not a condition');
    assert.equal(condition.expected, 'a condition such as users-a.loss < 5%');
    assert.equal(
      problemIn('during: bursts + 10s', 'during: ¶deaf.end').expected,
      'a window such as deaf, deaf + 10s, deaf.start .. deaf.start + 5s, or each step',
    );
  });
});
