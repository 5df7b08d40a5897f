const CHUNK_FRAMES = 2 ** 16;

/** Stores comments by frame index, in eight bytes per frame. There can be more frames than a Map can hold. */
export class FrameComments {
  readonly #texts: (string | undefined)[] = [undefined];
  readonly #textIds = new Map<string, number>();
  /** Two values per frame: the ID of its text, and its delay in microseconds. */
  readonly #chunks: (Uint32Array | undefined)[] = [];

  /** @param delayNs appended to the text, unless it is 0 */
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
