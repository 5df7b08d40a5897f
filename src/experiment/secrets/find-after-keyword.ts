// Finds the words that follow a word about credentials, whatever the syntax. See `TextKind` for how they are used.
import { isCredentialName, isNonSecretValue, suggestsCredentials } from '../../base/text/secret-names.ts';
import type { TextRange } from './text-ranges.ts';

/** Matches the end of a command, a variable in braces, an IPv6 or MAC address, or a word. */
const TOKEN =
  /(?<end>(?<!\\)\n|;(?=\s)|(?<=\s)(?:&&|\|\|?)(?=\s)|(?<=["'] )-c(?= ["']))|\$\{[\w-]+\}|(?:[\da-f]{0,4}:){2,7}[\da-f]{0,4}(?![\w:])|[^\s"'`<>()[\]{},;:=]+/giu;
/** Matches the value after `name=`, `name:`, `user:` or `--name`. */
const ASSIGNED_VALUE =
  /["']?(?:=(?:"[^"\n]*"|'[^'\n]*'|\S*)|:[^\s"'[{=]\S*|:(?!=) *(?:"[^"\n]*"|'[^'\n]*'|\[[^\]\n]*|(?=\{ )|(?:[^,"\n]|[,"](?! ))*))/uy;
const OPTION_VALUE = /["']?[,\s=]*(?:"[^"\n]*"|'[^'\n]*'|\S*)/uy;
const VARIABLE = /^\$(?:\{.*|[A-Z_][A-Z_\d]*|[a-z_-]+)$/u;
/** Numbers with a unit, addresses, options and paths. */
const READABLE =
  /^(?:\d{1,5}(?:\.\d+){0,3}(?:[kmgun]?(?:s|i?b|bit|bps)?|[hd%])(?:\/\w{1,3})?|.*:.*|-[a-zA-Z]|--[a-z-]+|\.{0,2}\/[a-z\d_./-]+)$/u;

export interface KeywordOptions {
  /** Returns whether a word is about credentials. */
  readonly isKeyword?: (word: string) => boolean;
  /** Returns true for a word that is neither a keyword nor a secret, such as the name of a node `users`. */
  readonly isPublic?: (word: string) => boolean;
  /** Treats every word as if a keyword came before it. */
  readonly isCredentialFile?: boolean;
}

/** Returns the words after a keyword, up to the end of its line or command. An assignment or an option has one value. */
export function findAfterKeyword(
  text: string,
  { isKeyword = suggestsCredentials, isPublic = () => false, isCredentialFile = false }: KeywordOptions = {},
): readonly TextRange[] {
  const ranges: [number, number][] = [];
  let scopeEnd = 0;
  let hasUserOption = false;
  for (const { 0: word, index: start, groups } of text.matchAll(TOKEN)) {
    const end = start + word.length;
    const previous = ranges.at(-1);
    if (groups!['end'] !== undefined) {
      if (scopeEnd === Infinity) scopeEnd = 0;
      hasUserOption = false;
    } else if (start < scopeEnd || isCredentialFile) {
      // Punctuation inside a password must not leave a part of it visible.
      if (previous !== undefined && start - previous[1] <= 2 && !/[\s"'<]/u.test(text.slice(previous[1], start))) {
        previous[1] = end;
      } else if (!isPublic(word) && !isReadable(word, text.slice(end, end + 2))) ranges.push([start, end]);
    } else if ((isKeyword(word) || (hasUserOption && /^-p$/iu.test(word))) && !isPublic(word)) {
      // In `-a $password ping`, the variable is the secret.
      if (
        VARIABLE.test(word) &&
        isCredentialName(word.replace(/\}$/u, '')) &&
        !/^ *[:=]/u.test(text.slice(end, end + 9))
      )
        continue;
      const value = word.startsWith('-') ? OPTION_VALUE : ASSIGNED_VALUE;
      value.lastIndex = end;
      scopeEnd = value.test(text) ? value.lastIndex : Infinity;
    }
    hasUserOption ||= /^(?:-u|--user(?:name)?)$/iu.test(word);
  }
  return ranges;
}

function isReadable(word: string, after: string): boolean {
  const isName = /^(?:=[^=\s]|: )/u.test(after) && /^[a-z_-]+$/iu.test(word);
  return isName || !/[\p{L}\p{N}]/u.test(word) || READABLE.test(word) || VARIABLE.test(word) || isNonSecretValue(word);
}
