import { ChaosError } from '../base/errors/chaos-error.ts';
import { didYouMean } from '../base/text/suggest-name.ts';
import { formatFlag, type CommandSyntax, type OptionSpec } from './arguments.ts';
import { topologyOptionHint } from './containerlab-hints.ts';

/** Matches words that start with a minus sign but are not options: `-` (standard output), `-1s` and `-.5`. */
const DASHED_VALUE = /^-(?:$|\.?\d)/u;

/** One word of the command line. For `--out=DIR`, the flag is `--out`, the name is `out` and the value is `DIR`. */
interface ParsedWord {
  readonly flag: string;
  /** Undefined if the word does not look like an option. */
  readonly name: string | undefined;
  readonly value: string | undefined;
  /** Undefined if the command has no option with this name. */
  readonly option: OptionSpec | undefined;
  /** True if the value of the option is the next word, as in `--out DIR`. */
  readonly takesNextWord: boolean;
}

function parseWord({ options }: CommandSyntax, word: string): ParsedWord {
  const [, flag = '', value] = /^([^=]*)(?:=(.*))?$/su.exec(word) ?? [];
  const name = /^--?(.+)$/u.exec(flag)?.[1];
  const option = Object.entries(options).find(([long, { short = long }]) => name === long || name === short)?.[1];
  return { flag, name, value, option, takesNextWord: option?.type !== 'boolean' && value === undefined };
}

/**
 * Separates a command's own arguments from those of the program that it runs (`rest`). As with `docker exec`, the rest
 * starts after `--` or after the last positional argument.
 */
export function splitRest(
  command: CommandSyntax,
  argv: readonly string[],
): { readonly ownArgs: readonly string[]; readonly rest: readonly string[] } {
  if (command.rest === undefined) return { ownArgs: argv, rest: [] };
  let missingPositionals = command.positionals.length;
  for (let index = 0; index < argv.length; index++) {
    const word = argv[index] ?? '';
    if (word === '--') return { ownArgs: argv.slice(0, index), rest: argv.slice(index + 1) };
    const { name, option, takesNextWord } = parseWord(command, word);
    if (option !== undefined) {
      if (takesNextWord) index += 1;
    } else if (missingPositionals === 0) return { ownArgs: argv.slice(0, index), rest: argv.slice(index) };
    else if (name === undefined) missingPositionals -= 1;
  }
  return { ownArgs: argv, rest: [] };
}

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
    const { flag, name = '', value, option, takesNextWord } = parseWord(command, word);
    const isMissingDash = name.length > 1 && !flag.startsWith('--');
    if (option === undefined || isMissingDash) throw unknownOptionError(command, flag);
    if (option.type === 'boolean' && value !== undefined && value !== 'true' && value !== 'false') {
      throw new ChaosError('usage', `${flag} does not take a value`, { hint: `use ${flag} alone` });
    }
    const next = argv[index + 1] ?? '';
    if (takesNextWord && DASHED_VALUE.test(next)) {
      words.push(`${flag}=${next}`);
      index++;
    } else words.push(word);
  }
  return words;
}

function unknownOptionError(command: CommandSyntax, flag: string): ChaosError {
  if (flag === '--help') return new ChaosError('usage', '--help does not take a value');
  if (['--setup', '--without'].includes(flag) && Object.hasOwn(command.options, 'image')) {
    return new ChaosError('usage', `unknown option ${flag}`, {
      hint: `in the scenario, write lab: { file: LAB, ${flag.slice(2)}: ... }`,
    });
  }
  const names = [...Object.keys(command.options), 'help'];
  return new ChaosError('usage', `unknown option ${flag}`, {
    hint: topologyOptionHint(flag, command) ?? didYouMean(flag.replace(/^-+/u, ''), names, formatFlag),
  });
}
