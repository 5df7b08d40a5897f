import assert from 'node:assert/strict';
import { evaluateAssertions } from '../../../../src/results/check/evaluators/assertions.ts';
import type {
  AssertionEvent,
  AssertionKind,
  AssertionOutputEvent,
} from '../../../../src/model/events/assertion-events.ts';
import type { RunEndReason, RunEvent } from '../../../../src/model/events/events.ts';

function output(node: string, status: AssertionOutputEvent['status'], problem?: string): RunEvent {
  return { t: 0, type: 'assertion-output', node, status, ...(problem !== undefined && { problem }) };
}

function hit(kind: AssertionKind, state: AssertionEvent['state'], node = 'a', t = 1e9, message = 'm'): RunEvent {
  return { t, type: 'assertion', node, kind, message, state, location: 'x.py:3' };
}

const COMPLETE = ['a', 'b'].flatMap((node) => [output(node, 'started'), output(node, 'closed')]);

function evaluate(events: readonly RunEvent[], params: object = {}, reason: RunEndReason = 'completed') {
  const observers = [{ id: 'app', kind: 'assertions', params: { nodes: ['a', 'b'], ...params } }];
  const [outputCheck, ...checks] = evaluateAssertions({ observers }, events, { reason });
  return { outputCheck, checks, outcome: checks[0]?.outcome };
}

describe('assertion checks', () => {
  for (const [kind, states, plain, withOptional, withDoubt] of [
    ['always', ['declared'], 'inconclusive', 'pass', 'inconclusive'],
    ['always', ['declared', 'satisfied'], 'pass', 'pass', 'inconclusive'],
    ['always', ['satisfied', 'violated'], 'fail', 'fail', 'fail'],
    ['always-or-unreachable', ['declared'], 'pass', 'pass', 'inconclusive'],
    ['always-or-unreachable', ['violated', 'satisfied'], 'fail', 'fail', 'fail'],
    ['sometimes', ['declared'], 'inconclusive', 'pass', 'inconclusive'],
    ['sometimes', ['unsatisfied'], 'inconclusive', 'pass', 'inconclusive'],
    ['sometimes', ['unsatisfied', 'satisfied'], 'pass', 'pass', 'pass'],
    ['reachable', ['declared'], 'inconclusive', 'pass', 'inconclusive'],
    ['reachable', ['declared', 'satisfied'], 'pass', 'pass', 'pass'],
    ['unreachable', ['declared'], 'pass', 'pass', 'inconclusive'],
    ['unreachable', ['declared', 'violated'], 'fail', 'fail', 'fail'],
  ] as const) {
    it(`evaluates ${kind} that was ${states.join(' and ')} as ${plain}`, () => {
      const events = [...COMPLETE, ...states.map((state, i) => hit(kind, state, i === 0 ? 'a' : 'b'))];
      assert.equal(evaluate(events).outcome, plain);
      assert.equal(evaluate(events, { optional: ['other'] }).outcome, plain);
      assert.equal(evaluate(events, { optional: ['m'] }).outcome, withOptional);
      assert.equal(evaluate(events, { optional: true }).outcome, withOptional);
      assert.equal(evaluate([...events, output('b', 'incomplete', 'garbage')]).outcome, withDoubt);
      assert.equal(evaluate(events, {}, 'interrupted').outcome, withDoubt);
    });
  }

  it("points out a misspelled entry of 'optional'", () => {
    const observers = [{ id: 'app', kind: 'assertions', params: { nodes: ['a', 'b'], optional: ['raer'] } }];
    const events = [...COMPLETE, hit('sometimes', 'declared', 'a', 0, 'rare')];
    const [, check] = evaluateAssertions({ observers } as never, events, { reason: 'completed' });
    assert.match(check?.notes[0] ?? '', /'raer' in 'optional' matches no assertion; did you mean 'rare'/);
  });

  it('lists the earliest violation first, with its nodes', () => {
    const events = [
      hit('always', 'violated', 'b', -5, 'z'),
      hit('always', 'violated'),
      hit('always', 'violated', 'a', 2e9, 'z'),
    ];
    assert.deepEqual(
      evaluate([...COMPLETE, hit('always', 'satisfied', 'a', -9, 'a'), ...events]).checks.map(
        ({ name, observed }) => `${name}: ${observed}`,
      ),
      [
        'app always: z: the assertion was false on b before the lab was ready (x.py:3), and later on a',
        'app always: m: the assertion was false on a at 1 s (x.py:3)',
        'app always: a: true on a before the lab was ready (x.py:3)',
      ],
    );
  });

  it('ignores the nodes of other observers', () => {
    const events = [...COMPLETE, hit('always', 'satisfied'), hit('always', 'violated', 'c'), output('c', 'incomplete')];
    const { outputCheck, outcome } = evaluate(events);
    assert.deepEqual([outputCheck?.outcome, outcome], ['pass', 'pass']);
  });

  for (const [name, events, note] of [
    ['a node wrote nothing', [...COMPLETE.toSpliced(2, 1), hit('always', 'satisfied')], /^no program in b wrote/],
    ['the log ends before the output', [...COMPLETE.slice(0, 3), hit('always', 'satisfied')], /of b was not read/],
    ['there is no assertion', COMPLETE, /no assertion/],
  ] as const) {
    it(`is inconclusive if ${name}`, () => {
      const { outputCheck } = evaluate(events, { optional: true });
      assert.equal(outputCheck?.outcome, 'inconclusive');
      assert.match(outputCheck.notes[0] ?? '', note);
    });
  }
});
