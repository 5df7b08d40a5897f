const NEWLINE = 0x0a;

/** Splits a stream of UTF-8 into lines of limited length, in linear time. */
export class LineReader {
  readonly #maxBytes: number;
  #parts: Buffer[] = [];
  #byteCount = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** The text after the last line break. */
  get rest(): string {
    return Buffer.concat(this.#parts).toString('utf8');
  }

  /**
   * Yields the lines that the chunk completes, without surrounding white space or a byte order mark. Yields null and
   * stops if a line is too long.
   */
  *read(chunk: Buffer): Generator<string | null> {
    for (let start = 0; start < chunk.length;) {
      const newline = chunk.indexOf(NEWLINE, start);
      const end = newline < 0 ? chunk.length : newline;
      this.#parts.push(chunk.subarray(start, end));
      this.#byteCount += end - start;
      if (this.#byteCount > this.#maxBytes) {
        yield null;
        return;
      }
      if (newline < 0) return;
      const line = this.rest.trim();
      [this.#parts, this.#byteCount, start] = [[], 0, end + 1];
      yield line;
    }
  }
}
