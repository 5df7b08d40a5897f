/**
 * What a service answers, as text: in the encoding that it names, or in UTF-8. An answer that is no UTF-8 is shown by its bytes
 * (Latin-1), as protocols that are not text have them.
 */
export class ResponseText {
  /** False if the service names an unknown encoding. The text is then read as UTF-8. */
  readonly hasKnownCharset: boolean;
  readonly #decoder: InstanceType<typeof TextDecoder>;
  #decoded: string | null = '';
  #bytes = '';

  /** @param contentType of HTTP: 'text/html; charset=iso-8859-1' */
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
      // a character may be in two parts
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
