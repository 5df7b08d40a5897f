import assert from 'node:assert/strict';
import { AnswerText } from '../../../../src/probe/requests/answer-text.ts';

function textOf(parts: readonly Buffer[], contentType?: string): string {
  const answer = new AnswerText(contentType);
  for (const part of parts) answer.add(part);
  return answer.text;
}

describe('ResponseText', () => {
  const ready = Buffer.from('{"état":"prêt"}');

  it('decodes UTF-8 regardless of chunk boundaries', () => {
    for (let at = 0; at <= ready.length; at += 1) {
      assert.equal(textOf([ready.subarray(0, at), ready.subarray(at)]), '{"état":"prêt"}');
    }
  });

  it('uses the charset that the server declares', () => {
    const latin1 = Buffer.from('prêt', 'latin1');
    assert.equal(textOf([latin1], 'text/plain; charset="ISO-8859-1"'), 'prêt');
    assert.equal(textOf([ready], 'application/json; charset=no-such'), '{"état":"prêt"}');
  });

  it('falls back to raw bytes for binary data', () => {
    assert.match(textOf([Buffer.from([0x4a]), Buffer.from([0xff, 0x0a])]), /^J\xff\n$/u);
  });
});
