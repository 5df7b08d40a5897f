import { appendTo } from '../../../base/collections/maps.ts';

/** A call that a stand-in cannot imitate. The lab may then differ from the one that the script would build. */
export class UnsupportedCallError extends Error {}

export interface ParsedOptions {
  /** The values of each option, by its first name. A switch has the value ''. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  readonly operands: readonly string[];
}

/**
 * Parses options as getopt_long(3) does.
 * @param specification the options, separated by spaces. `env|e=` is `--env` or `-e` with a value.
 * @param stopsAtOperand whether everything from the first operand on is an operand, as in `docker exec`
 * @throws UnsupportedCallError for an unknown option
 */
export function parseOptions(words: readonly string[], specification: string, stopsAtOperand = false): ParsedOptions {
  const options = specification.split(' ').map((text) => ({
    names: text.replace(/=$/u, '').split('|'),
    hasValue: text.endsWith('='),
  }));
  const values = new Map<string, string[]>();
  const operands: string[] = [];
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, longName, longValue, letter, letters] = /^(?:--([^=]+)(?:=(.*))?|-([^-])(.+)?)$/su.exec(word) ?? [];
    const name = longName ?? letter;
    if (name === undefined) {
      if (word !== '--') operands.push(word);
      if (word === '--' || stopsAtOperand) operands.push(...rest.splice(0));
      continue;
    }
    const option = options.find(({ names }) => names.includes(name));
    if (option === undefined) throw new UnsupportedCallError(`chaos does not support the option ${word}`);
    const value = option.hasValue ? (longValue ?? letters?.replace(/^=/u, '') ?? rest.shift() ?? '') : '';
    if (!option.hasValue && letters !== undefined) rest.unshift(`-${letters}`);
    if (option.hasValue || longValue !== 'false') appendTo(values, option.names[0] ?? name, value);
  }
  return { values, operands };
}
