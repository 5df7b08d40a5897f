// People keep secrets in the environment and in files that Git does not track. The values from there are masked because
// of their origin, whatever their names are. `RunSecrets` exempts those that a public text has too.
import { isDescriptiveName, isFreeText } from '../../base/text/secret-names.ts';
import { findAfterKeyword, type KeywordOptions } from './find-after-keyword.ts';
import { findSecrets, findUnusualWords } from './find-in-text.ts';
import type { TextRange } from './text-ranges.ts';

/** A shorter word at the end of a line is usually a keyword of the daemon, such as `backup`, which its log has too. */
const MIN_LAST_WORD_LENGTH = 8;

/** Returns the values of variables, unless a name such as `UPLINK_IF` says that its value is a setting. */
export function listPrivateValues(variables: readonly (readonly [name: string, value: string])[]): readonly string[] {
  return variables.flatMap(([name, value]) => (isFreeText(value) && !isDescriptiveName(name) ? value : []));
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

/**
 * Returns the values in an untracked file.
 * @param isScript a script has the messages that it prints, and these must stay readable
 */
export function findPrivateValues(text: string, isScript: boolean): readonly string[] {
  const lines = listStatements(text);
  const unusual = findUnusualWords(lines.join('\n'));
  if (isScript) return [...unusual, ...listPrivateValues(listAssignments(text))];
  const lastWords = lines.flatMap((line) => {
    const words = line.split(/[\s"'=,;:]+/u).filter(Boolean);
    const isLong = words.at(-1)!.length >= MIN_LAST_WORD_LENGTH || lines.length + words.length === 2;
    return isLong ? [[words.length > 1 ? words[0]! : '', words.at(-1)!] as const] : [];
  });
  return [...unusual, ...listPrivateValues(lastWords), ...findSecrets(lines.join('\n'), 'quote').filter(isFreeText)];
}

/** Returns what to hide if a program quotes a whole line of an untracked file. Its first word shows which line it is. */
export function findPrivateRanges(line: string, options: KeywordOptions): readonly TextRange[] {
  return findAfterKeyword(line, { ...options, isCredentialFile: true }).filter(([start]) => start > 0);
}
