const MAX_CHARACTERS = 8192;
const SHOW_AFTER_MS = 2000;

/**
 * What `ssh`, banners and the user's shell say before our program runs. It explains a failure; otherwise it is shown only where the
 * login waits after it, as for a key that is to be touched or an address that is to be opened.
 */
export class LoginOutput {
  /** the end of it */
  text = '';
  #print: ((line: string) => void) | undefined;
  #unshown = '';
  #timer: NodeJS.Timeout | undefined;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  readonly append = (output: string): void => {
    const text = output.replaceAll('\r', '');
    this.text = `${this.text}${text}`.slice(-MAX_CHARACTERS);
    this.#unshown = `${this.#unshown}${text}`.slice(-MAX_CHARACTERS);
    this.#timer ??= setTimeout(() => this.#show(), SHOW_AFTER_MS);
    // the next prompt is there at once
    if (text.includes('please try again')) this.#show();
  };

  loggedIn(): void {
    this.#print = undefined;
  }

  #show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#print?.(this.#unshown.trimEnd());
    this.#unshown = '';
  }
}
