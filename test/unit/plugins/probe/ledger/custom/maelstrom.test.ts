import assert from 'node:assert/strict';
import { LineReader } from '../../../../../../src/plugins/probe/ledger/custom/line-reader.ts';
import { formatRequestLine, parseReplyLine } from '../../../../../../src/plugins/probe/ledger/custom/maelstrom.ts';

const requests = [
  { type: 'init' },
  { type: 'add', element: 'c-1' },
  { type: 'read' },
  { type: 'read', key: 'r0' },
  { type: 'write', key: 'r0', value: 'x' },
] as const;
const [INIT, ADD, READ_ALL, READ_KEY, WRITE] = [0, 1, 2, 3, 4];

const parseLine = (line: string) => parseReplyLine(line, 'c', (id) => requests[id]) as { reply?; violation? };
const parse = (id: unknown, body: object, envelope = {}) =>
  parseLine(JSON.stringify({ ...envelope, body: { in_reply_to: id, ...body } }));

describe('Maelstrom messages', () => {
  it('puts a request into an envelope on one line', () => {
    assert.equal(
      formatRequestLine('c', 7, requests[1]),
      '{"src":"chaos","dest":"c","body":{"type":"add","element":"c-1","msg_id":7}}\n',
    );
  });

  it('keeps the order and the duplicates of a list', () => {
    const { reply } = parse(READ_ALL, { type: 'read_ok', value: ['b', 'a', 'b'] }, { src: 'c', dest: 'chaos' });
    assert.deepEqual(reply, { told: 'acked', elements: ['b', 'a', 'b'] });
  });

  it('treats only the definite error codes as failed', () => {
    const codes = Array.from({ length: 1100 }, (_, i) => i - 1);
    const told = (code: number) => parse(ADD, { type: 'error', code }).reply.told;
    assert.deepEqual(
      codes.filter((code) => told(code) !== 'unknown'),
      [1, 10, 11, 12, 14, 20, 21, 22, 30],
    );
    assert.equal(told(11), 'failed');
  });

  it('reads error 20 as an empty register, but not as an empty list or a successful write', () => {
    const error = { type: 'error', code: 20 };
    assert.deepEqual(parse(READ_KEY, error).reply, { told: 'acked', value: null });
    for (const id of [READ_ALL, WRITE]) assert.equal(parse(id, error).reply.told, 'failed');
  });

  it('shortens an error text to one printable line', () => {
    const { problem } = parse(ADD, { type: 'error', code: 13, text: `a\n\u001b[2J${'x'.repeat(999)}` }).reply;
    assert.match(problem, /^error 13: a \| \uFFFD\[2Jx{194}\.\.\.$/);
  });

  it('rejects everything else', () => {
    const cases = [
      [parseLine('OK'), /not JSON/],
      [parseLine('null'), /'body' object/],
      [parseLine('{"type":"add_ok","in_reply_to":1}'), /'body' object/],
      [parse(ADD, { type: 'add_ok' }, { src: 'other' }), /wrong 'src' or 'dest'/],
      [parse('1', { type: 'add_ok' }), /no number in 'in_reply_to'/],
      [parse(9, { type: 'add_ok' }), /request 9, which was not sent or is already answered/],
      [parse(ADD, { type: 'write_ok' }), /expected "add_ok"/],
      [parse(ADD, { type: 'error', code: '11' }), /whole number in 'code'/],
      [parse(INIT, { type: 'error', code: 11 }), /'init' with an error/],
      [parse(READ_ALL, { type: 'read_ok', value: null }), /list of strings/],
      [parse(READ_ALL, { type: 'read_ok', value: ['a', 1] }), /list of strings/],
      [parse(READ_KEY, { type: 'read_ok' }), /neither null nor a string/],
      [parse(READ_KEY, { type: 'read_ok', value: 'x'.repeat(1025) }), /at most 1024/],
    ] as const;
    for (const [{ violation }, pattern] of cases) assert.match(violation ?? 'accepted', pattern);
  });
});

describe('LineReader', () => {
  it('accepts a BOM, CRLF, trailing spaces and characters that are split across chunks', () => {
    const reader = new LineReader(10);
    const lines = [...Buffer.from('\uFEFFä \r\n\nb\nc')].flatMap((byte) => [...reader.read(Buffer.of(byte))]);
    assert.deepEqual([lines, reader.rest], [['ä', '', 'b'], 'c']);
  });

  it('reports a line above the limit before the line ends', () => {
    const reader = new LineReader(4);
    assert.deepEqual([...reader.read(Buffer.from('abcd\nabc'))], ['abcd']);
    assert.deepEqual([...reader.read(Buffer.from('de'))], [null]);
  });
});
