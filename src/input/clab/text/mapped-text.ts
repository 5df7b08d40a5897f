import { partitionPoint } from '../../../base/collections/partition-point.ts';

/** A text derived from a source text, with a map back to the source offsets. */
export interface MappedText {
  readonly text: string;
  /** Maps an offset to the source text. */
  readonly originalOffset: (offset: number) => number;
}

/** A part of the derived text, either copied from the source or substituted. */
interface TextSegment {
  readonly start: number;
  readonly sourceStart: number;
  readonly isVerbatim: boolean;
}

/** Builds a `MappedText` from left to right. */
export class MappedTextBuilder {
  readonly #parts: string[] = [];
  #length = 0;
  readonly #segments: TextSegment[] = [];

  /** Appends text. `copied` means that it appears unchanged in the source at `sourceStart`. */
  add(text: string, sourceStart: number, copied: boolean): void {
    if (text === '') return;
    this.#segments.push({ start: this.#length, sourceStart, isVerbatim: copied });
    this.#parts.push(text);
    this.#length += text.length;
  }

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
  const segment = segments[Math.max(partitionPoint(segments, ({ start }) => start > offset) - 1, 0)];
  if (segment === undefined) return 0;
  return segment.isVerbatim ? segment.sourceStart + offset - segment.start : segment.sourceStart;
}
