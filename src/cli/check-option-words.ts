import { ChaosError } from '../errors/chaos-error.ts';
import { didYouMean } from '../scenario/suggest-name.ts';
import { formatFlag, listFlagSpellings, type CommandSyntax, type OptionSpec } from './arguments.ts';
import { topologyOptionHint } from './containerlab-hints.ts';

/** Matches words that start with a minus sign but are not options: `-` (standard output), `-1s` and `-.5`. */
const DASHED_VALUE = /^-(?:$|\.?\d)/u;

/**
 * Rejects the options that yargs would misread. For example, it takes `--dry-run=1` as false, and `-seed` as four
 * one-letter options.
 * @returns the words for yargs, with values that start with a minus sign joined to their option
 */
export function checkOptionWords(command: CommandSyntax, argv: readonly string[]): string[] {
  const words: string[] = [];
  for (let index = 0; index < argv.length; index++) {
    const word = argv[index] ?? '';
    if (word === '--') return [...words, ...argv.slice(index)];
    if (!word.startsWith('-') || /^-[\d.]*$/u.test(word)) {
      words.push(word);
      continue;
    }
    const [, flag = '', value] = /^([^=]*)(?:=(.*))?$/su.exec(word) ?? [];
    const { type } = findOption(command, flag);
    if (type === 'boolean' && value !== undefined && value !== 'true' && value !== 'false') {
      throw new ChaosError('usage', `${flag} does not take a value`, { hint: `use ${flag} alone` });
    }
    const next = argv[index + 1];
    if (type !== 'boolean' && value === undefined && next !== undefined && DASHED_VALUE.test(next)) {
      words.push(`${flag}=${next}`);
      index++;
    } else words.push(word);
  }
  return words;
}

function findOption(command: CommandSyntax, flag: string): OptionSpec {
  // A one-letter option may also be written with two dashes.
  const spelling = /^--.$/u.test(flag) ? flag.slice(1) : flag;
  for (const [name, spec] of Object.entries(command.options)) {
    if (listFlagSpellings(name, spec).includes(spelling)) return spec;
  }
  if (flag === '--help') throw new ChaosError('usage', '--help does not take a value');
  const names = [...Object.keys(command.options), 'help'];
  throw new ChaosError('usage', `unknown option ${flag}`, {
    hint: topologyOptionHint(flag, command) ?? didYouMean(flag.replace(/^-+/u, ''), names, formatFlag),
  });
}
