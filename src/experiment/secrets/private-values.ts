// People keep secrets in the environment and in files that Git does not track, but ordinary settings too. A value from
// there is masked under any name, unless it reads like ordinary text or a public text has it too.
import { isOrdinaryText } from '../../base/text/ordinary-text.ts';
import { isDescriptiveName, isNonSecretValue } from '../../base/text/secret-names.ts';
import { findAfterKeyword, type KeywordOptions } from './find-after-keyword.ts';
import { isPlaceholder } from './find-in-text.ts';
import type { TextRange } from './text-ranges.ts';

/** An ordinary log line rarely has three given words in a row. */
const PASSPHRASE = /^\p{L}{3,}(?:[ -]\p{L}{3,}){2,}(?:[ -]\d+)?$/u;
const URL_PATTERN = /(?<![\w+.-])[\w+.-]+:\/\/[^\s"'<>]+/gu;
/** Captures a user without a password, or the value of a query parameter. */
const URL_CREDENTIAL = /\/\/([^/?:@]+)@|[?&][\w.-]+=([^&#]+)/dgu;

/** Returns the values of variables, except paths and those that a name such as `UPLINK_IF` shows to be settings. */
export function listPrivateValues(variables: readonly (readonly [name: string, value: string])[]): readonly string[] {
  return variables.flatMap(([name, value]) =>
    isDescriptiveName(name) || /^(?:\.{0,2}|~)\//u.test(value) ? [] : value,
  );
}

export function mayHoldSecret(value: string): boolean {
  return selectUnusualValues([value]).length > 0 || listUrlCredentials([value]).length > 0;
}

/** Returns the parts of these values that can be masked in any text. */
export function selectUnusualValues(values: readonly string[]): readonly string[] {
  const words = values
    .flatMap((value) => value.split(/\s+/u))
    .flatMap((word) => (word.includes('://') ? word.split(/[/:@?&=#,]/u) : word))
    .filter((word) => !isPlaceholder(word) && !isOrdinaryText(word));
  return [...words, ...values.filter((value) => PASSPHRASE.test(value))];
}

/** Returns the user and the query values of each URL with the characters around them. A token there can be any word. */
export function listUrlCredentials(values: readonly string[]): readonly (readonly [string, readonly TextRange[]])[] {
  const urls = values.flatMap((value) => value.match(URL_PATTERN) ?? []);
  return urls
    .flatMap((url) => [...url.matchAll(URL_CREDENTIAL)])
    .flatMap(({ 0: text, index, indices }) => {
      const [start, end] = indices!.slice(1).find(Boolean)!;
      const range = [start - index, end - index] as const;
      const value = text.slice(...range);
      return isNonSecretValue(value) || /^\d{1,5}$/u.test(value) ? [] : [[text, [range]] as const];
    });
}

/** Returns the names and values in lines of the form `NAME=value` or `name: value`. */
export function listAssignments(text: string): readonly (readonly [name: string, value: string])[] {
  const lines = text.matchAll(
    /^[ \t]*(?:export |- )?"?([\w.-]+)"?[ \t]*(?:=|: )[ \t]*(["']?)(.*?)\2,?(?: #.*)?\r?$/gmu,
  );
  return [...lines].map(([, name = '', , value = '']) => [name, value]);
}

/** Returns the lines of a file without comments and indentation. */
export function listStatements(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => /^[\p{L}\p{N}"'<]/u.test(line));
}

/** Returns the assigned values, the URLs and the words with a digit in an untracked file. Other words may be keywords. */
export function findPrivateValues(text: string): readonly string[] {
  const statements = listStatements(text).join('\n');
  const words = statements.replaceAll(/sha\d+:[\da-f]+/gu, '').match(/[^\s"'`/\\=:,;?&()[\]{}<>|.]{6,}/gu) ?? [];
  return [
    ...listPrivateValues(listAssignments(text)),
    ...(statements.match(URL_PATTERN) ?? []),
    ...words.filter((word) => /\d/u.test(word)),
  ];
}

/** Returns what to hide if a program quotes a whole line of an untracked file. Its first word shows which line it is. */
export function findPrivateRanges(line: string, options: KeywordOptions): readonly TextRange[] {
  // A comma also ends the first word.
  return findAfterKeyword(line.replace(',', ' '), { ...options, isCredentialFile: true }).filter(
    ([start]) => start > 0,
  );
}
