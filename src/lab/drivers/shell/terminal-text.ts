/** The CSI, OSC and two-character escape sequences of ECMA-48. */
const ESCAPE_SEQUENCE =
  /\x1b(?:\[[0-?]{0,64}[ -/]{0,4}[@-~]|\][^\x07\x1b\n]{0,256}(?:\x07|\x1b\\)|[ -/]{0,4}[0-Z^-~])/g;
/** The start of a line ending or an escape sequence, at the end of a chunk. */
const INCOMPLETE_END = /(?:\r|\x1b(?:\[[0-?]{0,64}[ -/]{0,4}|\][^\x07\x1b\n]{0,256}\x1b?|[ -/]{0,4}))$/;

/**
 * Converts the output of a terminal to the text of a log. It removes the carriage return that the terminal adds to each
 * newline, and the colors that many programs use on a terminal. Both would keep patterns from matching.
 */
export class TerminalText {
  #pending = '';

  convert(chunk: Buffer): Buffer {
    // Latin-1 keeps all bytes, also those of a character that is split between two chunks.
    const text = this.#pending + chunk.toString('latin1');
    const end = INCOMPLETE_END.exec(text)?.index ?? text.length;
    this.#pending = text.slice(end);
    return Buffer.from(text.slice(0, end).replaceAll('\r\n', '\n').replaceAll(ESCAPE_SEQUENCE, ''), 'latin1');
  }
}
