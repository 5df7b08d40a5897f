import assert from 'node:assert/strict';
import { encodeRelayEnd, parseRelayLine, encodeRelayLines } from '../../../../src/model/events/relay-line.ts';

describe('relay lines', () => {
  it('carry arbitrary bytes in lines that fit a terminal', () => {
    const data = Buffer.from(Array.from({ length: 10_000 }, (_, k) => k % 256));
    const lines = encodeRelayLines(7, data);
    assert.ok(lines.every((line) => line.length < 2048 && /^[ -~]+$/.test(line)));
    const chunks = lines.map((line) => parseRelayLine(line));
    assert.ok(chunks.every((chunk) => chunk?.connectionId === 7));
    assert.deepEqual(Buffer.concat(chunks.map((chunk) => chunk?.data ?? Buffer.of())), data);
  });

  it('mark the end of a connection, and are distinct from other lines', () => {
    assert.deepEqual(parseRelayLine(`${encodeRelayEnd(3)}`), { connectionId: 3, data: null });
    assert.equal(parseRelayLine('interrupt'), undefined);
  });
});
