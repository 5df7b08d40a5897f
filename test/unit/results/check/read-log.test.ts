import assert from 'node:assert/strict';
import { readEvents, readHostEvents } from '../../../../src/results/check/log/read-log.ts';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';

const line = '{"t":1,"type":"ready"}\n';

describe('readEvents', () => {
  it('reads one event per line and skips empty lines', () => {
    assert.deepEqual(readEvents(`${line}\n${line}`), {
      records: [
        { t: 1, type: 'ready' },
        { t: 1, type: 'ready' },
      ],
      cut: false,
    });
  });

  it('accepts a complete last line without a newline', () => {
    assert.equal(readEvents(line + line.trim()).records.length, 2);
  });

  for (const tail of ['{"t":2,"ty', '{', '{"t":2}', '12', 'null']) {
    it(`skips a truncated last line: ${tail}`, () => {
      const log = readEvents(line + tail);
      assert.equal(log.cut, true);
      assert.equal(log.records.length, 1);
    });
  }

  it('rejects an invalid line in the middle, with its line number', () => {
    assert.throws(
      () => readEvents(`${line}{"t":2,"ty\n${line}`),
      (error) =>
        error instanceof ChaosError &&
        error.code === 'invalid' &&
        error.problems[0]?.position.line === 2 &&
        /events\.ndjson.*line 2/.test(error.message),
    );
  });

  for (const [event, column, message, expected] of [
    [{ type: 'run-ended', reason: [1] }, 27, "the run-ended event has an invalid 'reason': [1]", /^one of completed, /],
    [{ type: 'run-ended' }, 1, "the run-ended event has no 'reason'", /^one of completed, /],
    [
      { type: 'not-undone', what: ['a', {}] },
      28,
      `the not-undone event has an invalid 'what': ["a",{}]`,
      /^a string at what\.1$/,
    ],
    [
      { type: 'settled', holds: true, conditions: [{ text: 'a' }] },
      38,
      `the settled event has an invalid 'conditions': [{"text":"a"}]`,
      / at conditions\.0\.value$/,
    ],
    [{ type: 'signal', signal: 'x' }, 1, "the signal event has no 'value'", /^a number, a string, /],
    [{ type: 'store-request', does: 'append' }, 1, "the store-request event has no 'record'", /^a number$/],
    [
      { type: 'store-request', does: 'erase' },
      31,
      `the store-request event has an invalid 'does': "erase"`,
      /^a value /,
    ],
  ] as const) {
    it(`rejects an event with an invalid field: ${message}`, () => {
      assert.throws(
        () => readEvents(`${line}${JSON.stringify({ t: 2, ...event })}\n${line}`),
        (error) => {
          assert.ok(error instanceof ChaosError);
          const [problem] = error.problems;
          assert.deepEqual(problem?.position, { file: 'events.ndjson', line: 2, column });
          assert.equal(problem.message, message);
          assert.match(problem.expected ?? '', expected);
          return true;
        },
      );
    });
  }

  it('accepts unknown types and fields', () => {
    const { records } = readEvents('{"t":1,"type":"ready","more":{}}\n{"t":2,"type":"future-type"}\n');
    assert.equal(records.length, 2);
  });

  it('returns no records for an empty log', () => {
    assert.deepEqual(readEvents(''), { records: [], cut: false });
    assert.deepEqual(readHostEvents(''), { records: [], cut: false });
  });

  it('requires wall-clock times in host.ndjson', () => {
    assert.equal(readHostEvents('{"wall":1,"type":"ended","wallMs":1}\n').records.length, 1);
    assert.throws(() => readHostEvents(`${line}${line}`), ChaosError);
  });
});
