import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import { shellQuote } from '../../../base/text/shell-quote.ts';
import { SHORT_PROGRAMS } from './instrument-script.ts';
import type { UntracedCommand } from './traced-result.ts';

/** With one of these among its first three arguments, a short program can run for a long time. */
export const LASTING_ARGUMENTS: readonly string[] = ['exec', 'monitor'];
/** Matches a word from its first character that the shell may replace. */
const COMPUTED = /(?:[$`*?[{~\\\uFFFD]|.?\().*/su;

export function isShortCall({ words: [program = '', ...args] }: UntracedCommand): boolean {
  const mayLast = (word: string): boolean =>
    COMPUTED.test(word) || LASTING_ARGUMENTS.some((each) => word.includes(each));
  return SHORT_PROGRAMS.includes(program) && !args.slice(0, 3).some(mayLast);
}

/** Returns a shell pattern for the command's arguments. */
export function toPattern(command: UntracedCommand): string {
  return listFixedTexts(command).map(shellQuote).join('*');
}

/** Returns whether the shell may expand the command to these words. */
export function mayExpandTo(command: UntracedCommand, words: readonly string[]): boolean {
  if (command.words[0] !== words[0]) return false;
  const text = words.slice(1).join(' ');
  const fixedTexts = listFixedTexts(command);
  if (fixedTexts.length === 1) return text === fixedTexts[0];
  let position = 0;
  for (const fixed of fixedTexts) {
    const start = text.indexOf(fixed, position);
    if (start < 0) return false;
    position = start + fixed.length;
  }
  return text.startsWith(fixedTexts[0]!) && text.endsWith(fixedTexts.at(-1)!);
}

/** Returns the texts before, between and after the computed parts of the arguments. */
const listFixedTexts = memoizeByIdentity(({ words }: UntracedCommand): readonly string[] => {
  const args = words.slice(1).map((word) => word.replace(COMPUTED, '\0'));
  return args.join(' ').split(/ ?\0[\0 ]*/u);
});
