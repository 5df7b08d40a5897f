const CHUNK_FRAMES = 2 ** 16;

/** Comments by the number of their frame, in eight bytes each: there may be more of them than a Map holds. */
export class FrameComments {
  readonly #texts: (string | undefined)[] = [undefined];
  readonly #textIds = new Map<string, number>();
  /** of each frame the number of its text, and µs */
  readonly #chunks: (Uint32Array | undefined)[] = [];

  /** @param delayNs is said behind the text */
  set(index: number, text: string, delayNs = 0): void {
    const textId = this.#textIds.get(text) ?? this.#texts.push(text) - 1;
    this.#textIds.set(text, textId);
    const chunk = (this.#chunks[Math.floor(index / CHUNK_FRAMES)] ??= new Uint32Array(
      2 * CHUNK_FRAMES,
    ));
    chunk.set([textId, Math.round(delayNs / 1e3)], 2 * (index % CHUNK_FRAMES));
  }

  get(index: number): string | undefined {
    const chunk = this.#chunks[Math.floor(index / CHUNK_FRAMES)];
    const at = 2 * (index % CHUNK_FRAMES);
    const text = this.#texts[chunk?.[at] ?? 0];
    const delayUs = chunk?.[at + 1] ?? 0;
    return text === undefined || delayUs === 0 ? text : `${text}: ${String(delayUs / 1e3)} ms`;
  }
}
