/** The instructions of a backtracking matcher. Jumps are relative, so that a repeated part can be copied. */
export type Instruction =
  /** `matches` tests one code point. */
  | { readonly op: 'character'; readonly matches: (codePoint: number) => boolean }
  | { readonly op: 'anchor'; readonly regex: RegExp }
  | { readonly op: 'lookaround'; readonly program: PatternProgram; readonly isNegative: boolean }
  | { readonly op: 'backreference'; readonly slot: number }
  /** Continues at `first`, and at `second` if that fails. `slot` holds the start of the enclosing optional round. */
  | { readonly op: 'branch'; readonly first: number; readonly second: number; readonly slot?: number }
  | { readonly op: 'jump'; readonly by: number }
  /** 'save' stores the position in a slot, 'clear' empties the slot, and 'advanced' fails if it has the position. */
  | { readonly op: 'save' | 'clear' | 'advanced'; readonly slot: number };

export interface PatternProgram {
  readonly code: readonly Instruction[];
  /** A lookbehind reads the text from right to left. */
  readonly isBackward: boolean;
}

export interface CompiledPattern extends PatternProgram {
  /** Finds the positions at which a match can start. It has no repetitions. */
  readonly prefix: RegExp;
  readonly hasBackreferences: boolean;
}

const MAX_INSTRUCTIONS = 200_000;

/** An escape, a character class, the start of a group, a quantifier or one character. */
const TOKEN =
  /\\(?:[pPu]\{[^}]*\}|u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|u\w{4}|x\w\w|c\w|k<[^>]*>|\d+|.)|\[(?:\\.|[^\\\]])*\]|\(\?(?:<?[=!]|<[^>]*>|[^:]*:)|(?:[*+?]|\{[\d,]+\})\??|./gsu;
const QUANTIFIER = /^[*+?{]/u;
const BACKREFERENCE = /^\\[1-9k]/u;
const ANCHOR = /^(?:[$^]|\\[bB])$/u;

export function tokenizePattern(pattern: string): readonly string[] {
  return pattern.match(TOKEN) ?? [];
}

/**
 * Compiles a pattern that is valid with the flag `u` (ECMA-262, "Pattern Semantics").
 * @throws RangeError if it is too large
 */
export function compilePattern(pattern: string): CompiledPattern {
  const tokens = tokenizePattern(pattern);
  const hasBackreferences = tokens.some((token) => BACKREFERENCE.test(token));
  // The part that starts at token n has the slots 3n and 3n + 1 for its capture, and 3n + 2 for its repetition.
  const groups = [...tokens.keys()].filter((at) => /^\((?:\?<.+>)?$/su.test(tokens[at]!));
  let next = 0;
  let hasOuterAlternatives = false as boolean;

  const compileAlternatives = (isBackward: boolean): readonly Instruction[] => {
    const isOutermost = next === 0;
    const terms: (readonly Instruction[])[] = [];
    while (next < tokens.length && tokens[next] !== '|' && tokens[next] !== ')') terms.push(compileTerm(isBackward));
    const code = (isBackward ? terms.reverse() : terms).flat();
    if (tokens[next++] !== '|') return code;
    hasOuterAlternatives ||= isOutermost;
    const rest = compileAlternatives(isBackward);
    return [{ op: 'branch', first: 1, second: code.length + 2 }, ...code, { op: 'jump', by: rest.length + 1 }, ...rest];
  };

  const compileTerm = (isBackward: boolean): readonly Instruction[] => {
    const start = next;
    const atom = compileAtom(isBackward);
    if (!QUANTIFIER.test(tokens[next] ?? '')) return atom;
    const inner = hasBackreferences ? groups.filter((at) => at >= start && at < next) : [];
    const clear = inner.flatMap((at) => [3 * at, 3 * at + 1].map((slot): Instruction => ({ op: 'clear', slot })));
    return repeat([...clear, ...atom], tokens[next++]!, 3 * start + 2);
  };

  const compileAtom = (isBackward: boolean): readonly Instruction[] => {
    const [at, token] = [next, tokens[next++]!];
    if (ANCHOR.test(token)) return [{ op: 'anchor', regex: new RegExp(token, 'uy') }];
    if (BACKREFERENCE.test(token)) {
      const named = groups.filter((each) => tokens[each] === `(?${token.slice(2)}`);
      const targets = token.startsWith('\\k') ? named : [groups[Number(token.slice(1)) - 1]!];
      if (targets.length === 0) throw new RangeError(`'${token}' is not supported`);
      return targets.map((target) => ({ op: 'backreference', slot: 3 * target }));
    }
    if (!token.startsWith('(')) return [{ op: 'character', matches: createCharacterTest(token) }];
    if (/^\(\?<?[=!]$/u.test(token)) {
      const program = { isBackward: token.includes('<'), code: compileAlternatives(token.includes('<')) };
      return [{ op: 'lookaround', program, isNegative: token.endsWith('!') }];
    }
    if (token !== '(?:' && !groups.includes(at)) throw new RangeError(`'${token}' is not supported`);
    const code = compileAlternatives(isBackward);
    if (token === '(?:' || !hasBackreferences) return code;
    return [
      { op: 'save', slot: 3 * at + Number(isBackward) },
      ...code,
      { op: 'save', slot: 3 * at + Number(!isBackward) },
    ];
  };

  const code = compileAlternatives(false);
  const prefixEnd = tokens.findIndex(
    (token, at) => /^(?:\(|\\[1-9k])/u.test(token) || QUANTIFIER.test(tokens[at + 1] ?? ''),
  );
  const prefix = prefixEnd < 0 ? tokens : tokens.slice(0, hasOuterAlternatives ? 0 : prefixEnd);
  return { code, isBackward: false, hasBackreferences, prefix: new RegExp(prefix.join(''), 'gu') };
}

function repeat(part: readonly Instruction[], quantifier: string, slot: number): readonly Instruction[] {
  const range = { '*': '0,', '+': '1,', '?': '0,1' }[quantifier.charAt(0)] ?? quantifier.replaceAll(/[{}?]/gu, '');
  const [min = 0, max = min] = range.split(',').map((count) => (count === '' ? Infinity : Number(count)));
  // An optional round must not match an empty text.
  const round: readonly Instruction[] =
    part.some(({ op }) => op !== 'character') || part.length === 0
      ? [
          { op: 'save', slot },
          ...part.map((step) => (step.op === 'branch' ? { slot, ...step } : step)),
          { op: 'advanced', slot },
        ]
      : part;
  const rounds = max === Infinity ? 1 : max - min;
  if ((min + rounds) * (round.length + 1) > MAX_INSTRUCTIONS) throw new RangeError('it repeats a part too often');
  const isLazy = quantifier.length > 1 && quantifier.endsWith('?');
  const branch = (exit: number): Instruction => ({ op: 'branch', first: isLazy ? exit : 1, second: isLazy ? 1 : exit });
  const optional: readonly Instruction[] =
    max === Infinity
      ? [branch(round.length + 2), ...round, { op: 'jump', by: -round.length - 1 }]
      : Array.from({ length: rounds }, (_, index) => [branch((rounds - index) * (round.length + 1)), ...round]).flat();
  return [...Array.from({ length: min }, () => part).flat(), ...optional];
}

function createCharacterTest(token: string): (codePoint: number) => boolean {
  const regex = new RegExp(token, 'u');
  const test = (codePoint: number): boolean => regex.test(String.fromCodePoint(codePoint));
  const latin1 = Array.from({ length: 256 }, (_, codePoint) => test(codePoint));
  return (codePoint) => latin1[codePoint] ?? test(codePoint);
}
