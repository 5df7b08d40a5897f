import assert from 'node:assert/strict';
import { ResponseText } from '../../../../../src/plugins/probe/requests/response-text.ts';

function decode(chunks: readonly Buffer[], contentType?: string): string {
  const response = new ResponseText(contentType);
  for (const chunk of chunks) response.add(chunk);
  return response.text;
}

describe('ResponseText', () => {
  const utf8Body = Buffer.from('{"état":"prêt"}');

  it('decodes UTF-8 regardless of chunk boundaries', () => {
    for (let offset = 0; offset <= utf8Body.length; offset += 1) {
      assert.equal(decode([utf8Body.subarray(0, offset), utf8Body.subarray(offset)]), '{"état":"prêt"}');
    }
  });

  it('uses the charset that the server declares', () => {
    const latin1 = Buffer.from('prêt', 'latin1');
    assert.equal(decode([latin1], 'text/plain; charset="ISO-8859-1"'), 'prêt');
    assert.equal(decode([utf8Body], 'application/json; charset=no-such'), '{"état":"prêt"}');
  });

  it('falls back to raw bytes for binary data', () => {
    assert.match(decode([Buffer.from([0x4a]), Buffer.from([0xff, 0x0a])]), /^J\xff\n$/u);
  });
});
