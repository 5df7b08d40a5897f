const MAX_CHARACTERS = 8192;
const SHOW_AFTER_MS = 2000;

/**
 * Collects the output of `ssh`, banners and the login shell before chaos starts, to explain a failure. The output is
 * also shown if the login stalls, for example because the user must touch a key or open a URL.
 */
export class LoginOutput {
  /** The last `MAX_CHARACTERS` characters of the output. */
  text = '';
  #print: ((line: string) => void) | undefined;
  #unprintedText = '';
  #timer: NodeJS.Timeout | undefined;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  readonly append = (output: string): void => {
    const text = output.replaceAll('\r', '');
    this.text = `${this.text}${text}`.slice(-MAX_CHARACTERS);
    this.#unprintedText = `${this.#unprintedText}${text}`.slice(-MAX_CHARACTERS);
    this.#timer ??= setTimeout(() => this.#show(), SHOW_AFTER_MS);
    // Show the message about a wrong password now, because the next password prompt follows immediately.
    if (text.includes('please try again')) this.#show();
  };

  stopPrinting(): void {
    this.#print = undefined;
  }

  #show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#print?.(this.#unprintedText.trimEnd());
    this.#unprintedText = '';
  }
}
