/**
 * Decodes a response in its declared charset, or in UTF-8. Falls back to Latin-1 for invalid data, so that binary
 * protocols can be matched byte by byte.
 */
export class ResponseText {
  /** False if the declared charset is unknown. The text is then decoded as UTF-8. */
  readonly hasKnownCharset: boolean;
  readonly #decoder: InstanceType<typeof TextDecoder>;
  #decoded: string | null = '';
  #bytes = '';

  /** @param contentType an HTTP Content-Type, such as 'text/html; charset=iso-8859-1' */
  constructor(contentType = '') {
    const decoder = createDecoder(/;\s*charset="?([^";\s]+)/iu.exec(contentType)?.[1]);
    this.hasKnownCharset = decoder !== undefined;
    this.#decoder = decoder ?? new TextDecoder('utf-8', { fatal: true });
  }

  get text(): string {
    return this.#decoded ?? this.#bytes;
  }

  add(data: Uint8Array): void {
    this.#bytes += Buffer.from(data).toString('latin1');
    try {
      // A character may be split across two chunks.
      if (this.#decoded !== null) this.#decoded += this.#decoder.decode(data, { stream: true });
    } catch {
      this.#decoded = null;
    }
  }
}

function createDecoder(charset = 'utf-8'): InstanceType<typeof TextDecoder> | undefined {
  try {
    return new TextDecoder(charset, { fatal: true });
  } catch {
    return undefined;
  }
}
