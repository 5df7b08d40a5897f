import { shellQuote } from './shell-quote.ts';

/**
 * Splits a command into arguments as containerlab does (github.com/google/shlex). Whitespace separates words, and `\`
 * escapes the next character except inside single quotes. A `#` at the start of a word starts a comment. There is no
 * shell, so there are no variables, globs or pipes.
 * @throws UnclosedQuoteError for an unclosed quote or a trailing backslash
 */
export function splitCommand(command: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote: { readonly mark: '"' | "'"; readonly index: number } | undefined;
  for (let i = 0; i < command.length; i++) {
    const character = command.charAt(i);
    if (quote !== undefined) {
      if (character === quote.mark) quote = undefined;
      else if (character === '\\' && quote.mark === '"') word = (word ?? '') + readEscapedCharacter(command, (i += 1));
      else word = (word ?? '') + character;
    } else if (character === '"' || character === "'") {
      quote = { mark: character, index: i };
      word ??= '';
    } else if (character === '\\') {
      word = (word ?? '') + readEscapedCharacter(command, (i += 1));
    } else if (/[ \t\r\n]/.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (character === '#' && word === undefined) {
      const end = command.indexOf('\n', i);
      i = end < 0 ? command.length : end;
    } else word = (word ?? '') + character;
  }
  if (quote !== undefined) throw new UnclosedQuoteError(`${quote.mark} is never closed`, quote.index);
  if (word !== undefined) words.push(word);
  return words;
}

/** Joins the arguments of a command, quoted for a shell. */
export function formatShellCommand(command: readonly string[]): string {
  return command.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : shellQuote(word))).join(' ');
}

export class UnclosedQuoteError extends SyntaxError {
  /** The index of the quote or backslash in the command. */
  readonly index: number;

  constructor(message: string, index: number) {
    super(message);
    this.index = index;
  }
}

function readEscapedCharacter(command: string, index: number): string {
  if (index >= command.length) throw new UnclosedQuoteError('the command ends with an unescaped backslash', index - 1);
  return command.charAt(index);
}
