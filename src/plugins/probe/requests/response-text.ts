import { attempt } from '../../../base/errors/catch-error.ts';

/**
 * Decodes a response in its declared charset, or in UTF-8. Falls back to Latin-1 for invalid data, so that binary
 * protocols can be matched byte by byte.
 */
export class ResponseText {
  /** False if the declared charset is unknown. The text is then decoded as UTF-8. */
  readonly hasKnownCharset: boolean;
  readonly #decoder: InstanceType<typeof TextDecoder>;
  #decodedText: string | undefined = '';
  #latin1Text = '';

  /** @param contentType an HTTP Content-Type, such as 'text/html; charset=iso-8859-1' */
  constructor(contentType = '') {
    const charset = /;\s*charset="?([^";\s]+)/iu.exec(contentType)?.[1];
    const decoder = attempt(() => new TextDecoder(charset, { fatal: true }));
    this.hasKnownCharset = decoder !== undefined;
    this.#decoder = decoder ?? new TextDecoder('utf-8', { fatal: true });
  }

  get text(): string {
    return this.#decodedText ?? this.#latin1Text;
  }

  /** @param isLast whether the response ends here; an incomplete last character is then invalid data */
  add(data: Buffer, isLast = false): void {
    this.#latin1Text += data.toString('latin1');
    const decoded = this.#decodedText;
    if (decoded === undefined) return;
    this.#decodedText = attempt(() => decoded + this.#decoder.decode(data, { stream: !isLast }));
  }
}
