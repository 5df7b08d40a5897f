import { unique } from '../../base/collections/lists.ts';
import { isSecretValue, isSetting, MASK } from '../../base/text/secret-names.ts';
import { COMMAND_PASSWORDS } from './command-passwords.ts';
import { findAfterKeyword, type KeywordOptions } from './find-after-keyword.ts';
import { joinCommand } from './lab-commands.ts';
import type { TextRange } from './text-ranges.ts';

/**
 * The origin of a text decides how much evidence a secret needs.
 * - `log`: a program wrote it, so `password expired` is a sentence. Only an unambiguous syntax counts.
 * - `config`: the user wrote it, so that line sets a password. After a word about credentials, a word that looks like a
 *   password counts too.
 * - `quote`: the same text where an output quotes it. Each word after a word about credentials is hidden in that place,
 *   but is too uncertain to be masked in logs or to be hidden from the gate.
 */
export type TextKind = 'log' | 'config' | 'quote';

/** Matches each word that may be the name of a secret. */
const NAME =
  /(?<![\w.-])[\w.-]{0,60}?(?:pass|pw|secret|token|key|auth|cred|psk|webhook|community|cookie|pin|salt|bearer)[\w.-]*/giu;
/** Matches the separator and the value after a name. It skips words such as `md5` that give the type of the secret. */
const VALUE =
  /(?:\\?["'])?(?<separator>[ \t]*(?::=|[:=])(?!=)[ \t]*|[ \t]+(?![=-]))(?:(?<= )(?:md5|plain|clear|hash|encrypted|\d\d?) +){0,3}(?:\\?"(?<double>[^"\n]*[^"\n\\])\\?"|'(?<single>[^'\n]+)'|(?<bare>(?:[^\s"',;&]|[,;&](?![\s"']|[\w-]{1,40}=|[a-z]{2,20} |$))+))/duy;
/** These names do not occur in sentences. */
const DIRECTIVE = /^-|^(?:requirepass|auth_pass|masterauth|r[ow]community6?)$/u;
/** Matches a variable, a template or a function call in place of a value. */
const PLACEHOLDER =
  /^(?:\$+[{(]|\$+[A-Za-z_][\w-]*(?: in \w+)?$|\{\{|\{[a-z_]+\}?$|<[\w-]+>|%[(s]|[A-Za-z_][\w.]*[([](?:$|[)"']))/u;
const MAX_SEARCHED_VALUE = 200;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(.*?)(?:-----|$)/gsu;

/** Finds the places to mask in a text, such as X in `password=X` or `redis-cli -a X`. */
export function findSecretRanges(text: string, kind: TextKind, options?: KeywordOptions): readonly TextRange[] {
  const ranges = findCandidates(text, kind).filter((range) => !isPlaceholder(text.slice(...range)));
  return kind === 'quote' ? [...ranges, ...findAfterKeyword(text, options)] : ranges;
}

/** Returns the secrets in a text, and the variables that stand in place of a secret. */
export function findSecretsAndPlaceholders(text: string, kind: TextKind): readonly string[] {
  const keyLines = [...text.matchAll(PRIVATE_KEY)].flatMap(
    ([, body = '']) => body.match(/(?<!\S)[\w+/=]{4,}(?!\S)/gu) ?? [],
  );
  const toText = (range: TextRange): string => text.slice(...range);
  const candidates = findCandidates(text, kind);
  // A known syntax shows best where its password ends.
  const starts = new Set(candidates.map(([start]) => start));
  const afterKeyword = kind === 'log' ? [] : findAfterKeyword(text).filter(([start]) => !starts.has(start));
  return unique([
    ...candidates.map(toText),
    ...keyLines,
    ...afterKeyword.map(toText).filter((word) => kind === 'quote' || looksLikePassword(word)),
  ]);
}

export function findSecrets(text: string, kind: TextKind): readonly string[] {
  return findSecretsAndPlaceholders(text, kind).filter((secret) => !isPlaceholder(secret));
}

/** Returns whether a word is so unlike ordinary text that it can be masked in logs too. */
function looksLikePassword(word: string): boolean {
  const isMixed = [/[a-z]/u, /[A-Z]/u, /\d/u].every((pattern) => pattern.test(word));
  return word.length >= 6 && /[\d!$^~#*]/u.test(word) && (isMixed || !isSetting(word));
}

export function isPlaceholder(value: string): boolean {
  return value.startsWith(MASK) || PLACEHOLDER.test(value);
}

/**
 * Returns the secrets and placeholders in a list of words.
 * @param isCommand false if the words may be anything else, such as the names of nodes
 */
export function findInArguments(words: readonly string[], isCommand = false): readonly string[] {
  const quote = (word: string): string => (word.includes('"') ? `'${word}'` : `"${word}"`);
  const text = words.map((word) => (/\s/u.test(word) ? quote(word) : word)).join(' ');
  return [
    ...findCandidates(text, 'config').map((range) => text.slice(...range)),
    ...(isCommand ? findSecretsAndPlaceholders(joinCommand(words), 'config').filter(looksLikePassword) : []),
  ];
}

/** Returns the words that are neither numbers nor names such as `router10`. They may be secrets under any name. */
export function findUnusualWords(text: string): readonly string[] {
  const words = text.replaceAll(/sha\d+:[\da-f]+/gu, '').match(/[^\s"'`/\\=:,;@?&()[\]{}<>|.]{6,}/gu) ?? [];
  return words.filter((word) => /\d/u.test(word) && !isSetting(word.replaceAll(/\b([a-z]+)\d{1,3}\b/gu, '$1')));
}

/** Returns the words that look randomly generated, such as the token in the URL of a webhook. */
export function findGeneratedWords(text: string): readonly string[] {
  return findUnusualWords(text).filter((word) => {
    const mixedCount = word.match(/\d[a-z]/giu)?.length ?? 0;
    // A short hexadecimal number is a commit or an ID.
    if (/^(?:0x)?[\da-f]*$/iu.test(word)) return word.length >= 20;
    return word.length >= 8 && mixedCount >= (word.length >= 16 && /[a-z][A-Z]/u.test(word) ? 1 : 2);
  });
}

function findCandidates(text: string, kind: TextKind): readonly TextRange[] {
  const ranges: TextRange[] = [];
  // `matchAll` would copy a pattern for each line of a log.
  for (const pattern of COMMAND_PASSWORDS) {
    for (let match; (match = pattern.exec(text));) ranges.push(getCapturedRange(match, 1));
  }
  for (let name; (name = NAME.exec(text));) {
    const assignment = readAssignment(text, name);
    if (assignment === undefined) continue;
    const { start, value } = assignment;
    const isSecret = isSecretValue(name[0], value) && (!isSetting(value) || isExplicit(assignment, kind));
    if (isSecret) ranges.push([start, start + value.length]);
    // Only a short value is searched for further names, which keeps the time linear.
    if (isSecret || (value.length > MAX_SEARCHED_VALUE && !/\s/u.test(assignment.separator) && !assignment.isQuoted)) {
      NAME.lastIndex = start + value.length;
    }
  }
  return ranges;
}

/** Returns the range of the first group from `first` on that has matched. */
function getCapturedRange({ indices }: RegExpExecArray, first: number): TextRange {
  return indices!.slice(first).find(Boolean)!;
}

function readAssignment(text: string, { 0: name, index }: RegExpExecArray): Assignment | undefined {
  VALUE.lastIndex = index + name.length;
  const match = VALUE.exec(text);
  // The name of the master follows Sentinel's `auth-pass`, a command follows sshpass, and a user follows a verb.
  if (match === null || /^(?:auth-pass|sshpass|(?:change|clear|reset|set)[-_]password)$/u.test(name)) return undefined;
  const { separator = '', bare } = match.groups!;
  const [start, end] = getCapturedRange(match, 2);
  // Up to four brackets and punctuation marks belong to the surrounding text.
  const value = bare === undefined ? text.slice(start, end) : bare.replace(/[)\]}\\.:]{1,4}$/u, '');
  const isCollection = bare !== undefined && separator.includes(':') && /^[[{|>]/u.test(bare);
  if (isCollection || !/[\p{L}\p{N}]/u.test(value)) return undefined;
  const [before, after] = [text.slice(Math.max(0, index - 80), index), text.slice(end, end + 80)];
  return { name, value, start, separator, isQuoted: bare === undefined, before, after };
}

interface Assignment {
  readonly value: string;
  /** The offset of the value. */
  readonly start: number;
  readonly name: string;
  readonly separator: string;
  readonly isQuoted: boolean;
  /** The text just before the name, and just after the value. */
  readonly before: string;
  readonly after: string;
}

/** Returns whether the syntax shows that even an ordinary word is a value, and not the next word of a sentence. */
function isExplicit({ name, separator, isQuoted, before, after }: Assignment, kind: TextKind): boolean {
  const hasOperator = separator.trim() !== '';
  // Parsers report an `unexpected token "x"`.
  const isToken = /^token$/iu.test(name);
  if (separator === '=' || DIRECTIVE.test(name) || (isQuoted && (hasOperator || !isToken))) return true;
  if (kind === 'log' || (/^[A-Z][a-z]+$/u.test(name) && !separator.includes('='))) return false;
  // A sentence has no words such as HAProxy's `insecure-password`.
  if (/[-_]pass/u.test(name)) return true;
  if (hasOperator) return /(?:^|[\n"'{,])[ \t#-]*$/u.test(before);
  return !isToken && /(?:^|\n)[ \t#]*$/u.test(before) && /^[ \t]*(?:[;#\r\n]|$)/u.test(after);
}
