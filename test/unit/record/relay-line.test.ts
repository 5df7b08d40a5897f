import assert from 'node:assert/strict';
import { endOfRelay, readRelayLine, relayLines } from '../../../src/record/relay-line.ts';

describe('relay lines', () => {
  it('carries arbitrary bytes in lines that fit a terminal', () => {
    const data = Buffer.from(Array.from({ length: 10_000 }, (_, k) => k % 256));
    const lines = relayLines(7, data);
    assert.ok(lines.every((line) => line.length < 2048 && /^[ -~]+$/.test(line)));
    const pieces = lines.map((line) => readRelayLine(line));
    assert.ok(pieces.every((piece) => piece?.conversation === 7));
    assert.deepEqual(Buffer.concat(pieces.map((piece) => piece?.data ?? Buffer.of())), data);
  });

  it('parses the end of a connection, and ignores other lines', () => {
    assert.deepEqual(readRelayLine(`${endOfRelay(3)}`), { conversation: 3, data: null });
    assert.equal(readRelayLine('interrupt'), undefined);
  });
});
