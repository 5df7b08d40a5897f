import { attempt } from '../../errors/catch-error.ts';
import { ChaosError } from '../../errors/chaos-error.ts';
import { TextLines } from '../../errors/text-lines.ts';

/** Returns UTF-8 unless the bytes start with a UTF-16 byte-order mark. */
export function getEncoding([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes a file, and strips any byte-order mark.
 * @param file the name that the user gave
 * @throws ChaosError 'invalid' with the position of the first invalid byte or NUL character
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const encoding = getEncoding(bytes);
  const text = attempt(() => new TextDecoder(encoding, { fatal: true }).decode(bytes));
  if (text?.includes('\0') === false) return text;
  // Without `fatal`, the decoder marks each invalid byte with U+FFFD.
  const marked = new TextDecoder(encoding).decode(bytes);
  const problem = {
    position: new TextLines(marked, file).positionAt(marked.search(/[\0\uFFFD]/u)),
    message: `this is not ${encoding.toUpperCase()} text`,
    expected: 'a text file in UTF-8, or in UTF-16 with a byte-order mark',
    hint: 'save the file as plain text in UTF-8',
  };
  throw new ChaosError('invalid', `cannot read ${file}`, { problems: [problem] });
}
