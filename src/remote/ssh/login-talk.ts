const MOST_KEPT = 8192;
const WAITS_AFTER_MS = 2000;

/**
 * What `ssh`, banners and the user's shell say before our program runs. It explains a failure; otherwise it is shown only where the
 * login waits after it, as for a key that is to be touched or an address that is to be opened.
 */
export class LoginTalk {
  /** the end of it */
  text = '';
  #say: ((line: string) => void) | undefined;
  #unshown = '';
  #waiting: NodeJS.Timeout | undefined;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  readonly hear = (said: string): void => {
    const text = said.replaceAll('\r', '');
    this.text = `${this.text}${text}`.slice(-MOST_KEPT);
    this.#unshown = `${this.#unshown}${text}`.slice(-MOST_KEPT);
    this.#waiting ??= setTimeout(() => this.#show(), WAITS_AFTER_MS);
    // the next prompt is there at once
    if (text.includes('please try again')) this.#show();
  };

  loggedIn(): void {
    this.#say = undefined;
  }

  #show(): void {
    clearTimeout(this.#waiting);
    this.#waiting = undefined;
    this.#say?.(this.#unshown.trimEnd());
    this.#unshown = '';
  }
}
