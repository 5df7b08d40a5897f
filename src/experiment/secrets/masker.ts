import { isMap } from '../../base/collections/is-map.ts';
import { getOrCreate } from '../../base/collections/maps.ts';
import { attempt } from '../../base/errors/catch-error.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { isSetting, suggestsCredentials } from '../../base/text/secret-names.ts';
import type { KeywordOptions } from './find-after-keyword.ts';
import { findInArguments, findSecretRanges, isPlaceholder, type TextKind } from './find-in-text.ts';
import { isWordList, splitByArgument } from './lab-commands.ts';
import { maskRanges, type TextRange } from './text-ranges.ts';

export type Masker = (text: string, kind?: TextKind, options?: MaskOptions) => string;

interface MaskOptions extends KeywordOptions {
  /** Further ranges to mask, which only the context of the text reveals. */
  readonly ranges?: readonly TextRange[];
}

/** Commands and lines of files, with the ranges to mask in them wherever the whole text is quoted. */
export type QuotedTexts = ReadonlyMap<string, readonly TextRange[]>;

const PREFIX_LENGTH = 4;
/** Quoted output is cut at a size limit, so a part of a long token is masked too. */
const FRAGMENT_LENGTH = 12;
/** A shorter piece of base64 could be a part of an ordinary word. */
const MIN_BASE64_LENGTH = 6;
/** Masking these everywhere would damage ordinary text, and thereby reveal them. */
const COMMON_VALUE = /^(?:.{0,3}|[a-z]{4}|\d{4}|chaos|password|secret|token|postgres|mysql|redis)$/isu;

/** These end with a letter or a digit, but a word starts after them: escapes in JSON and URLs, colors, and MySQL's -p. */
const WORD_PREFIX = /(?:\\(?:[bfnrt]|u[\da-f]{4}|x[\da-f]{2})|%[\da-f]{2}|\[[\d;]*m|-p)$/iu;

/** These fields have paths, checksums, times and names that chaos reads back. */
const LITERAL_FIELDS = new Set([
  'file',
  'directory',
  'digest',
  'inputs',
  'git',
  'versions',
  'accept',
  'variant',
  'batchId',
  'startedAt',
  'invokedAt',
]);
/** In any other field, a single lowercase word is a tag such as `completed`. */
const VALUE_FIELDS = new Set(['value', 'last', 'output', 'text', 'observed', 'message', 'shown']);

/**
 * Returns a function that masks the given secrets, and those that a text shows by its syntax.
 * @param guesses words that may be secrets. There can be many, so only their exact spelling is masked.
 */
export function createMasker(
  secrets: readonly string[],
  guesses: readonly string[] = [],
  quoted: QuotedTexts = new Map(),
): Masker {
  const spellings = secrets.flatMap(listSpellings);
  const encoded = new Set(secrets.flatMap(listBase64Pieces));
  const findValues = createValueFinder([...spellings, ...encoded, ...guesses, ...quoted.keys()]);
  const whole = new Set([...spellings, ...guesses]);
  return (text, kind = 'log', options) => {
    const isBase64 = (index: number): boolean => /[A-Za-z\d+/]/u.test(text[index] ?? '');
    const ranges = findValues(text).flatMap(([start, end]): readonly TextRange[] => {
      const found = text.slice(start, end);
      // The characters next to a piece have some bits of the secret too.
      if (encoded.has(found)) return [[isBase64(start - 1) ? start - 1 : start, isBase64(end) ? end + 1 : end]];
      const parts = whole.has(found) ? undefined : quoted.get(found);
      if (parts === undefined) return [[start, end]];
      return isPartOfSentence(text, start, end) ? [] : parts.map(([from, to]) => [start + from, start + to]);
    });
    return maskRanges(text, [...ranges, ...findSecretRanges(text, kind, options), ...(options?.ranges ?? [])]);
  };
}

/** Masks every occurrence of these secrets, however short they are. */
export function maskParts(text: string, secrets: readonly string[]): string {
  const ranges: TextRange[] = [];
  for (const secret of secrets.filter((each) => each !== '')) {
    for (let start = text.indexOf(secret); start >= 0; start = text.indexOf(secret, start + secret.length)) {
      const end = start + secret.length;
      if (!isPartOfWord(text, start, end)) ranges.push([start, end]);
    }
  }
  return maskRanges(text, ranges);
}

/** Masks all texts in plain data. The parts without a secret are not copied. */
export function maskData<T>(data: T, mask: Masker, quoted: QuotedTexts = new Map()): T {
  const maskedByText = new Map<string, string>();
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return getOrCreate(maskedByText, value, () => mask(value));
    if (Array.isArray(value)) {
      const ranges = isWordList(value) ? findArgumentRanges(value, quoted) : [];
      const items = value.map((item, i) =>
        ranges[i]?.length ? mask(item as string, 'log', { ranges: ranges[i] }) : visit(item),
      );
      return items.every((item, i) => item === value[i]) ? value : items;
    }
    if (!isMap(value)) return value;
    let copy: Record<string, unknown> | undefined;
    for (const [key, item] of Object.entries(value)) {
      const isTag =
        typeof item === 'string' && /^[a-z-]*$/u.test(item) && /^[a-z]/u.test(key) && !VALUE_FIELDS.has(key);
      const masked = isTag || LITERAL_FIELDS.has(key) ? item : visit(item);
      if (!Object.is(masked, item)) copy = { ...(copy ?? value), [key]: masked };
    }
    return copy ?? value;
  };
  return visit(data) as T;
}

/** In a command, the arguments before a word show that it is a password. */
function findArgumentRanges(items: readonly string[], quoted: QuotedTexts): readonly (readonly TextRange[])[] {
  const known = quoted.size === 0 ? undefined : quoted.get(items.join(' '));
  if (known === undefined && !items.some((item) => /^(?:-\S+|auth|setuser|[a-z]+ctl)$/iu.test(item))) return [];
  const secrets = findInArguments(items).filter((secret) => !isPlaceholder(secret));
  // A user can have the same name as the password, which comes later.
  const findIndex = (secret: string): number =>
    items.includes(secret) ? items.lastIndexOf(secret) : items.findLastIndex((item) => item.endsWith(secret));
  const lengths = new Map(secrets.map((secret) => [findIndex(secret), secret.length]));
  return splitByArgument(items, known ?? []).map((ranges, i) =>
    lengths.has(i) ? [...ranges, [items[i]!.length - lengths.get(i)!, items[i]!.length]] : ranges,
  );
}

/** Masks the given secrets in an error. It stays the same object, because callers test its class. */
export function maskError(error: unknown, secrets: readonly string[]): unknown {
  if (!(error instanceof ChaosError)) return error;
  const findValues = createValueFinder(secrets.flatMap(listSpellings));
  const { message, hint, problems, stack } = error;
  return Object.assign(
    error,
    maskData({ message, hint, problems, stack }, (text) => maskRanges(text, findValues(text))),
  );
}

/** Looks up each position of a text by its first characters, so the time does not grow with the number of values. */
function createValueFinder(values: readonly string[]): (text: string) => readonly TextRange[] {
  const spellings = new Set(values);
  const lengthsByPrefix = new Map<number, Set<number>>();
  for (const text of spellings) getOrCreate(lengthsByPrefix, hashPrefix(text, 0), () => new Set()).add(text.length);
  return (text) => {
    const ranges: TextRange[] = [];
    for (let start = 0; spellings.size > 0 && start + PREFIX_LENGTH <= text.length; start++) {
      const lengths = lengthsByPrefix.get(hashPrefix(text, start));
      if (lengths === undefined) continue;
      for (const length of lengths) {
        const end = start + length;
        if (end <= text.length && spellings.has(text.slice(start, end)) && !isPartOfWord(text, start, end))
          ranges.push([start, end]);
      }
    }
    return ranges;
  };
}

function hashPrefix(text: string, start: number): number {
  let hash = 0;
  for (let i = start; i < start + PREFIX_LENGTH; i++) hash = (hash * 131 + text.charCodeAt(i)) & 0x3fffffff;
  return hash;
}

/** The password `admin` is not in "administrator". */
function isPartOfWord(text: string, start: number, end: number): boolean {
  const before = WORD_PREFIX.test(text.slice(Math.max(0, start - 20), start)) ? '' : (text[start - 1] ?? '');
  const isJoined = /[\p{L}\p{N}]/u.test(before + (text[end] ?? ''));
  return isJoined && (end - start < 8 ? isSetting(text.slice(start, end)) : /^[a-z]+$/iu.test(text.slice(start, end)));
}

/** The log line "backend web has no server" does not quote the line `backend web` of a file. */
function isPartOfSentence(text: string, start: number, end: number): boolean {
  const keyword = /^([\w-]+) \w[\w./-]*$/u.exec(text.slice(start, end))?.[1];
  if (keyword === undefined || suggestsCredentials(keyword)) return false;
  return /\w ?$/u.test(text.slice(Math.max(0, start - 2), start)) || /^[ /-]?\w/u.test(text.slice(end, end + 2));
}

/** Returns the forms of a secret in JSON, a shell, a URL, a file name, base64 and hexadecimal. */
function listSpellings(text: string): readonly string[] {
  // A secret with several lines appears in a log as separate lines.
  if (text.includes('\n')) return text.split('\n').flatMap(listSpellings);
  const secret = text.trim();
  if (COMMON_VALUE.test(secret)) return [];
  const toJson = (value: string): string => JSON.stringify(value).slice(1, -1);
  const tokens = secret.match(/[A-Za-z\d]{13,200}/gu)?.filter((token) => /\d[a-z]/iu.test(token)) ?? [];
  return [
    secret,
    toJson(secret),
    toJson(toJson(secret)),
    toJson(secret).replaceAll(/[\u0080-\uffff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`),
    attempt(() => decodeURIComponent(secret)) ?? secret,
    secret.replaceAll("'", String.raw`'\''`),
    secret.replaceAll('$', '$$$$'),
    new URLSearchParams({ s: secret }).toString().slice(2),
    encodeURIComponent(Buffer.from(secret).toString()),
    secret.replaceAll(/[^\w=%.+-]/gu, '_'),
    Buffer.from(secret).toString('base64').replace(/=+$/u, ''),
    Buffer.from(secret).toString('hex'),
    ...tokens.flatMap((token) =>
      Array.from({ length: token.length - FRAGMENT_LENGTH + 1 }, (_, i) => token.slice(i, i + FRAGMENT_LENGTH)),
    ),
  ];
}

/** Returns the base64 of a secret inside a longer text such as `user:password`. It depends on the offset modulo 3. */
function listBase64Pieces(secret: string): readonly string[] {
  if (COMMON_VALUE.test(secret)) return [];
  return [0, 1, 2]
    .map((offset) => {
      const bytes = Buffer.from(' '.repeat(offset) + secret.trim());
      return bytes.toString('base64').slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
    })
    .filter((piece) => piece.length >= MIN_BASE64_LENGTH);
}
