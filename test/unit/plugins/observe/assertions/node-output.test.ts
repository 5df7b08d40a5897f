import assert from 'node:assert/strict';
import type { AnyAssertionEvent } from '../../../../../src/model/events/assertion-events.ts';
import { NodeOutput, OUTPUT_LIMITS } from '../../../../../src/plugins/observe/assertions/node-output.ts';

function line(fields: object = {}): string {
  const base = { message: 'm', assert_type: 'always', must_hit: true, hit: true, condition: false };
  return `${JSON.stringify({ antithesis_assert: { ...base, ...fields } })}\n`;
}

function read(...chunks: readonly (string | Buffer)[]) {
  const events: AnyAssertionEvent[] = [];
  const stream = new NodeOutput('a', (event) => events.push(event)).openStream('out');
  for (const chunk of chunks) stream.write(Buffer.from(chunk));
  stream.end();
  const outputs = events.filter((event) => event.type === 'assertion-output');
  return {
    assertions: events.filter((event) => event.type === 'assertion'),
    statuses: outputs.map(({ status }) => status),
    problems: outputs.flatMap(({ problem }) => problem ?? []),
  };
}

describe('assertion output', () => {
  for (const [type, mustHit, hit, condition, expected] of [
    ['always', true, true, true, 'always satisfied'],
    ['always', true, true, false, 'always violated'],
    ['always', true, false, false, 'always declared'],
    ['always', false, true, false, 'always-or-unreachable violated'],
    ['sometimes', true, true, true, 'sometimes satisfied'],
    ['sometimes', true, true, false, 'sometimes unsatisfied'],
    ['reachability', true, true, true, 'reachable satisfied'],
    ['reachability', true, false, true, 'reachable declared'],
    ['reachability', false, true, false, 'unreachable violated'],
    ['reachability', false, true, true, 'unreachable violated'],
    ['reachability', false, false, false, 'unreachable declared'],
  ] as const) {
    it(`reads ${type}, must_hit ${mustHit}, hit ${hit}, condition ${condition} as ${expected}`, () => {
      const { assertions } = read(line({ assert_type: type, must_hit: mustHit, hit, condition }));
      assert.deepEqual(
        assertions.map(({ kind, state }) => `${kind} ${state}`),
        [expected],
      );
    });
  }

  it('handles a whole object before its newline arrives', () => {
    const events: AnyAssertionEvent[] = [];
    new NodeOutput('a', (event) => events.push(event)).openStream('out').write(Buffer.from(line().trim()));
    assert.ok(events.some((event) => event.type === 'assertion'));
    assert.match(read(line().trim(), '\noops\n').problems.join(), /^line 2 of out is not a JSON object/);
  });

  it('accepts a BOM, CRLF, blank lines, split characters and a last line without a newline', () => {
    const bytes = Buffer.from(`\uFEFF${line({ message: 'größe' }).trim()} \r\n\r\n${line().trim()}`);
    const { assertions, problems } = read(...[...bytes].map((byte) => Buffer.of(byte)));
    assert.deepEqual([assertions.map(({ message }) => message), problems], [['größe', 'm'], []]);
  });

  it('logs each state once, and keeps assertions with different IDs apart', () => {
    const { assertions } = read(line({ condition: true }), line(), line({ id: 'm' }), line({ id: 'other' }));
    assert.deepEqual(
      assertions.map(({ message, state }) => `${message} ${state}`),
      ['m satisfied', 'm violated', 'm [other] violated'],
    );
  });

  it('understands the lines that are not assertions', () => {
    const { assertions, statuses } = read(
      '{"antithesis_sdk":{}}\n{"antithesis_guidance":{"guidance_data":{"left":-Infinity}}}\n{"my_event":{}}\n',
      line({ message: 'Go application under test compiled with CGO enabled' }),
      '{"antithesis_setup":{"status":"complete"}}\n',
    );
    assert.deepEqual([assertions, statuses], [[], ['started', 'setup-complete']]);
  });

  it('reads a condition as Python does', () => {
    const getState = (condition: unknown) => read(line({ condition })).assertions[0]?.state;
    assert.deepEqual([null, 0, '', [], {}].map(getState), new Array(5).fill('violated'));
    assert.deepEqual([1, -0.5, [0], { a: null }].map(getState), new Array(4).fill('satisfied'));
    assert.equal(getState(undefined), undefined);
  });

  it('reports an SDK version that can lose a violation', () => {
    const getProblems = ([name, version]: string[]) =>
      read(JSON.stringify({ antithesis_sdk: { language: { name }, sdk_version: version } })).problems.join();
    assert.match(getProblems(['Go', '0.8.0']), /^the Go SDK 0.8 drops .* Upgrade it to 0.9 or later$/);
    assert.match(getProblems(['C++', '0.4.5']), /^the C\+\+ SDK 0.4 keeps its last lines in a buffer/);
    const current = [
      ['Go', '0.9.0'],
      ['Go', '0.10.1'],
      ['Go', '1.0.0'],
      ['C++', '0.5.0'],
      ['Python', '0.2.0'],
    ];
    assert.equal(current.map(getProblems).join(''), '');
  });

  it('keeps a violation whose details are not plain JSON', () => {
    const withDetails = (json: string) => read(line({ details: '@' }).replace('"@"', json)).assertions[0]?.details;
    assert.equal(
      withDetails('[NaN,"NaN \\" NaN",1.5e3,9223372036854775809]'),
      '["NaN","NaN \\" NaN",1500,"9223372036854775809"]',
    );
    assert.ok(withDetails('['.repeat(100_000) + ']'.repeat(100_000)) !== undefined);
  });

  for (const [name, text, problem] of [
    ['text', 'hello\n', /^line 1 of out is not a JSON object$/],
    ['a list', '[]\n', /not a JSON object/],
    ['a line that was cut off', line().slice(0, 40), /not a JSON object/],
    ['an unclosed string', `"${'\\"'.repeat(130_000)}\n`, /not a JSON object/],
    ['an unknown type', line({ assert_type: 'never' }), /invalid antithesis_assert\.assert_type/],
    ['a condition that is text', line({ condition: 'false' }), /invalid antithesis_assert\.condition/],
    ['a missing must_hit', line({ must_hit: undefined }), /invalid antithesis_assert\.must_hit/],
    ['a long message', line({ message: 'x'.repeat(501) }), /invalid antithesis_assert\.message/],
    ['a contradiction', line({ assert_type: 'reachability', display_type: 'Unreachable' }), /must_hit: true/],
    ['a misspelled key', line().replace('_assert', '_asert'), /unknown key/],
    ['a bare assertion', '{"assert_type":"always"}\n', /not inside/],
    ['a long line', line({ details: 'x'.repeat(256 * 1024) }), /longer than 256 KiB/],
  ] as const) {
    it(`reports ${name}, and reads the next line`, () => {
      const { assertions, problems } = read(text, '\n', line({ message: 'next' }));
      assert.equal(problems.length, 1);
      assert.match(problems[0] ?? '', problem);
      assert.deepEqual(
        assertions.map(({ message }) => message),
        ['next'],
      );
    });
  }

  it('logs only the first problems', () => {
    assert.equal(read('x\n'.repeat(100)).problems.length, 5);
  });

  it('reports too many lines, and keeps an earlier violation', () => {
    assert.deepEqual(read('\n'.repeat(OUTPUT_LIMITS.lines)).problems, []);
    const { assertions, problems } = read(line(), '\n'.repeat(OUTPUT_LIMITS.lines));
    assert.equal(assertions.length, 1);
    assert.match(problems.join(), /more than 200000 lines/);
  });

  it('reports too many bytes', () => {
    const chunks = Array<Buffer>(129).fill(Buffer.from(`${' '.repeat(256 * 1024 - 1)}\n`));
    assert.deepEqual(read(...chunks.slice(1)).problems, []);
    assert.match(read(...chunks).problems.join(), /more than 32 MiB/);
  });

  it('reports too many assertions, and still logs a violation', () => {
    const declarations = Array.from({ length: 1001 }, (_, i) => line({ message: `m${i}`, hit: false }));
    const { assertions, problems } = read(...declarations, line());
    assert.match(problems.join(), /more than 1000 different assertions/);
    assert.deepEqual([assertions.length, assertions.at(-1)?.state], [1001, 'violated']);
  });
});
