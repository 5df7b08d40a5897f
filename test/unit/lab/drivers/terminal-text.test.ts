import assert from 'node:assert/strict';
import { TerminalText } from '../../../../src/lab/drivers/shell/terminal-text.ts';

describe('TerminalText', () => {
  it('restores the lines that a program wrote, wherever the output is split', () => {
    const output = Buffer.from('\x1b[1;31mERROR\x1b(B\x1b[m é\r\n\x1b]0;title\x07a\x1b]8;;x\x1b\\ 50%\r100%\r\r\n\r\n');
    for (let first = 0; first <= output.length; first++) {
      for (let second = first; second <= output.length; second++) {
        const text = new TerminalText();
        const chunks = [output.subarray(0, first), output.subarray(first, second), output.subarray(second)];
        const converted = Buffer.concat(chunks.map((chunk) => text.convert(chunk)));
        assert.equal(converted.toString(), 'ERROR é\na 50%\r100%\r\n\n');
      }
    }
  });

  it('does not swallow the lines after an unfinished escape sequence', () => {
    assert.equal(new TerminalText().convert(Buffer.from('\x1b]x\r\nERROR\r\n')).toString(), '\x1b]x\nERROR\n');
  });
});
