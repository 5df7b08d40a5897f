const PIECE_FRAMES = 2 ** 16;

/** Comments by the number of their frame, in eight bytes each: there may be more of them than a Map holds. */
export class FrameComments {
  readonly #texts: (string | undefined)[] = [undefined];
  readonly #numbers = new Map<string, number>();
  /** of each frame the number of its text, and µs */
  readonly #pieces: (Uint32Array | undefined)[] = [];

  /** @param delayNs is said behind the text */
  set(index: number, text: string, delayNs = 0): void {
    const number = this.#numbers.get(text) ?? this.#texts.push(text) - 1;
    this.#numbers.set(text, number);
    const piece = (this.#pieces[Math.floor(index / PIECE_FRAMES)] ??= new Uint32Array(
      2 * PIECE_FRAMES,
    ));
    piece.set([number, Math.round(delayNs / 1e3)], 2 * (index % PIECE_FRAMES));
  }

  get(index: number): string | undefined {
    const piece = this.#pieces[Math.floor(index / PIECE_FRAMES)];
    const at = 2 * (index % PIECE_FRAMES);
    const text = this.#texts[piece?.[at] ?? 0];
    const delayUs = piece?.[at + 1] ?? 0;
    return text === undefined || delayUs === 0 ? text : `${text}: ${String(delayUs / 1e3)} ms`;
  }
}
