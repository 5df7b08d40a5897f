export interface ShellWords {
  readonly words: readonly string[];
  /** The unquoted shell operator at which Compose stops reading. */
  readonly operator?: string;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

/**
 * Splits a command as Compose does (github.com/mattn/go-shellwords). Unlike containerlab's splitter, it has no comments,
 * and it keeps `$(...)` and backquotes in one word.
 * @returns undefined for an unclosed quote, a stray parenthesis or a trailing backslash
 */
export function splitShellWords(command: string): ShellWords | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let closer = '';
  for (let i = 0; i < command.length; i++) {
    let text = command.charAt(i);
    if (text === '\\' && closer !== "'") {
      if (++i === command.length) return undefined;
      const next = command.charAt(i);
      const isInSubstitution = closer === '`' || closer === ')';
      text = isInSubstitution ? text + next : (ESCAPES[next] ?? next);
    } else if (closer !== '') {
      if (closer === ')' && text === '(') return undefined;
      if (text === closer) [closer, text] = ['', text.replace(/["']/u, '')];
    } else if (/[ \t\r\n]/u.test(text)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    } else if (/[;&|<>]/u.test(text)) {
      const isDescriptor = text === '>' && /^\d+$/u.test(word ?? '');
      return { words: word === undefined || isDescriptor ? words : [...words, word], operator: text };
    } else if (text === '"' || text === "'") [closer, text] = [text, ''];
    else if (text === '`') closer = text;
    else if (text === '(' && /(?<!\\)\$$/u.test(word ?? '')) closer = ')';
    else if (text === '(' || text === ')') return undefined;
    word = (word ?? '') + text;
  }
  return closer === '' ? { words: word === undefined ? words : [...words, word] } : undefined;
}
