import { ChaosError, type Problem } from '../../base/errors/chaos-error.ts';
import { isCredentialName } from '../../base/text/secret-names.ts';
import { findSecretRanges } from './find-in-text.ts';
import { maskParts } from './masker.ts';

type ReadSource = (file: string) => string;

/** The value of an option in a list, or of a folded string, is on the next line. */
const CONTINUED_LINE = /(?:\s["']?-\S+|: [>|]-?)\s*$/u;

/** A JSON file can have only one line. Its distant secrets have nothing to do with a message. */
const MAX_DISTANCE = 200;

/**
 * Masks the parts of the secrets on the line that a message is about. A parser splits a password at characters such as
 * `*`, `$`, `#` and `,`, and then quotes one part as an alias, a variable, a comment or a key.
 */
export function maskProblem<T extends Pick<Problem, 'message' | 'hint'> & Partial<Pick<Problem, 'position'>>>(
  problem: T,
  readSource: ReadSource,
): T {
  const { position, message, hint } = problem;
  if (position === undefined) return problem;
  const lines = readSource(position.file).split(/\r\n|\n|\r/u, position.line);
  const [previous = '', whole = ''] = [lines[position.line - 2], lines[position.line - 1]];
  const line = whole.slice(Math.max(0, position.column - MAX_DISTANCE), position.column + MAX_DISTANCE);
  const source = CONTINUED_LINE.test(previous)
    ? `${previous.replace(/[>|]-?\s*$/u, '')} ${line.replace(/^\s*- /u, '')}`
    : line;
  // A file of variables is where people keep the values that must stay out of the lab file.
  const value = /\.(?:ya?ml|json)$/iu.test(position.file) ? undefined : /^(?:export )?\w+=(.*)/u.exec(line)?.[1];
  const found = findSecretRanges(source, 'quote', { isKeyword }).map((range) => source.slice(...range));
  const secrets = [...found, ...(value === undefined ? [] : [value])];
  // A shorter part is more likely a word of the message.
  const parts = secrets
    .flatMap((secret) => [secret, ...secret.replaceAll(/\$\{\w+/gu, '').split(/[^\p{L}\p{N}_]+/u)])
    .filter((part) => part.length >= 4);
  return {
    ...problem,
    message: maskParts(message, parts),
    ...(hint !== undefined && { hint: maskParts(hint, parts) }),
  };
}

/** Compose's `secrets` has only the names of secrets, which a message must be able to quote. */
function isKeyword(word: string): boolean {
  return word !== 'secrets' && isCredentialName(word);
}

/** Applies `maskProblem` to the problems of an error, which stays the same object. */
export function maskProblems(error: unknown, readSource: ReadSource): unknown {
  if (!(error instanceof ChaosError)) return error;
  return Object.assign(error, { problems: error.problems.map((problem) => maskProblem(problem, readSource)) });
}
