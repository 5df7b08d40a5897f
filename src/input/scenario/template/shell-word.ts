import { ExpressionError } from '../expression/expression-error.ts';

const SHELL = /(?:^|\/)(?:sh|ash|bash|dash|ksh|zsh|su|runuser)$/u;
/** How far before its `-c` the name of a shell can be, as in `bash -o pipefail -e -c`. */
const MAX_SHELL_OPTIONS = 8;

/** Returns whether the word at `index` of a command is the script of a shell, as in `sh -c SCRIPT`. */
export function isShellScriptAt(words: readonly string[], index: number): boolean {
  const before = words.slice(Math.max(0, index - MAX_SHELL_OPTIONS), index);
  const shell = before.findLastIndex((word) => SHELL.test(word));
  const option = before.findIndex((word, i) => i > shell && /^-[a-z]*c[a-z]*$/u.test(word));
  const isOption = (word: string): boolean => word.startsWith('-');
  return shell >= 0 && option >= 0 && before.slice(option).every(isOption);
}

/**
 * Quotes a value so that a shell reads it as literal text in one word.
 * @param before the script up to the value
 * @throws ExpressionError if the value needs quotes, and the script has syntax that changes how quotes work
 */
export function toShellWord(
  value: string,
  before: string,
  reference: { readonly text: string; readonly offset: number },
): string {
  if (/^[\w@%+=:,./-]+$/u.test(value)) return value;
  const quote = findOpenQuote(before);
  if (quote === '"') return value.replaceAll(/["\\`$]/gu, (character) => `\\${character}`);
  const escaped = value.replaceAll("'", String.raw`'\''`);
  if (quote !== undefined) return quote === '' ? `'${escaped}'` : escaped;
  throw new ExpressionError(reference.offset, `cannot quote '${value}' at this place in a shell script`, {
    hint: `pass it as an argument, and read it as "$1": [sh, -c, SCRIPT, sh, '${reference.text}']`,
  });
}

/** Returns the quote that is open at the end of a script, '' if there is none, or undefined if that is not certain. */
function findOpenQuote(script: string): string | undefined {
  if (/`|<<|\$[('"]|\(\(|(?:^|[\s;&|(])#|\$\{[^\s"'}]*(?:[\s"']|$)|\$$/u.test(script)) return undefined;
  let quote = '';
  for (let i = 0; i < script.length; i++) {
    const character = script[i];
    if (character === '\\' && quote !== "'") {
      if (++i === script.length) return undefined;
    } else if (character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) quote = character;
  }
  return quote;
}
