import { partitionPoint } from '../collections/partition-point.ts';
import type { SourcePosition } from './chaos-error.ts';

/** Converts between offsets and positions in a text, using YAML's line endings. */
export class TextLines {
  readonly text: string;
  readonly file: string;
  readonly #starts: readonly number[];

  constructor(text: string, file: string) {
    this.text = text;
    this.file = file;
    this.#starts = [0, ...Array.from(text.matchAll(/\r\n|\n|\r/g), (match) => match.index + match[0].length)];
  }

  offsetOf({ line, column }: SourcePosition): number {
    return (this.#starts[line - 1] ?? 0) + column - 1;
  }

  positionAt(offset: number): SourcePosition {
    const line = Math.max(partitionPoint(this.#starts, (start) => start > offset) - 1, 0);
    return { file: this.file, line: line + 1, column: offset - (this.#starts[line] ?? 0) + 1 };
  }
}
