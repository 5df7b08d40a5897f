import type { SourcePosition } from '../../errors/chaos-error.ts';

/** A text that was made from another one, and where each of its characters came from. */
export interface MappedText {
  readonly text: string;
  /** the offset in the text that it was made from */
  readonly originalOffset: (offset: number) => number;
}

/** A run of the new text: copied as it was, or put in the place of something. */
interface TextSegment {
  readonly start: number;
  readonly sourceStart: number;
  readonly copied: boolean;
}

/** Puts a mapped text together, from left to right. */
export class MappedTextBuilder {
  readonly #parts: string[] = [];
  #length = 0;
  readonly #segments: TextSegment[] = [];

  /** `copied`: the text stands in the source as it is, from `sourceStart` on */
  add(text: string, sourceStart: number, copied: boolean): void {
    if (text === '') return;
    this.#segments.push({ start: this.#length, sourceStart, copied });
    this.#parts.push(text);
    this.#length += text.length;
  }

  /** of what has been put together so far */
  get length(): number {
    return this.#length;
  }

  build(): MappedText {
    return {
      text: this.#parts.join(''),
      originalOffset: (offset) => originalOffset(this.#segments, offset),
    };
  }
}

function originalOffset(segments: readonly TextSegment[], offset: number): number {
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((segments[middle]?.start ?? 0) <= offset) low = middle;
    else high = middle - 1;
  }
  const segment = segments[low];
  if (segment === undefined) return 0;
  return segment.copied ? segment.sourceStart + offset - segment.start : segment.sourceStart;
}

/** Offsets and positions of one text; lines end as YAML's do. */
export class TextLines {
  readonly #starts: readonly number[];
  readonly #file: string;

  constructor(text: string, file: string) {
    this.#starts = [0, ...Array.from(text.matchAll(/\r\n|\n|\r/g), (m) => m.index + m[0].length)];
    this.#file = file;
  }

  offsetOf({ line, column }: SourcePosition): number {
    return (this.#starts[line - 1] ?? 0) + column - 1;
  }

  positionAt(offset: number): SourcePosition {
    let line = 0;
    for (let end = this.#starts.length - 1; line < end;) {
      const middle = Math.ceil((line + end) / 2);
      if ((this.#starts[middle] ?? 0) <= offset) line = middle;
      else end = middle - 1;
    }
    return { file: this.#file, line: line + 1, column: offset - (this.#starts[line] ?? 0) + 1 };
  }
}
