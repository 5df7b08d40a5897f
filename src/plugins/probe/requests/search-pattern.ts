import { compilePattern, type CompiledPattern, type PatternProgram } from './pattern-program.ts';

const BASE_STEPS = 20_000_000;
const STEPS_PER_CHARACTER = 40;
const MAX_STACK_LENGTH = 6_000_000;
const MAX_VISITED_BITS = 2 ** 28;
const FAILED = -1;

const compiledPatterns = new Map<string, CompiledPattern>();

/**
 * Returns the end of the first match of a JavaScript pattern with the flag `u`, or undefined if there is none.
 *
 * V8's own search can take exponential time, and a timeout cannot end it, because lab time stands still during a search.
 * Its linear engine lacks lookarounds, backreferences, counts and Unicode. This search counts its steps instead.
 * @throws RangeError if the search takes too many steps
 */
export function findMatchEnd(pattern: string, text: string): number | undefined {
  const compiled = compiledPatterns.get(pattern) ?? compilePattern(pattern);
  compiledPatterns.set(pattern, compiled);
  const search = new Search(text, !compiled.hasBackreferences);
  const { prefix } = compiled;
  const isAnywhere = prefix.source === '(?:)';
  for (let start = 0; start <= text.length; start += getWidth(text.codePointAt(start) ?? 0)) {
    prefix.lastIndex = start;
    if (!isAnywhere) start = prefix.exec(text)?.index ?? FAILED;
    if (start === FAILED) break;
    const end = search.run(compiled, start);
    if (end !== FAILED) return end;
  }
  return undefined;
}

class Search {
  readonly #text: string;
  /**
   * The positions at which each branch has been tried. Without backreferences, a second try would fail like the first,
   * so skipping it makes the search linear.
   */
  readonly #visited: Map<PatternProgram, (Uint8Array | undefined)[]> | undefined;
  #visitedBits = 0;
  #slots: (number | undefined)[] = [];
  #remainingSteps: number;

  constructor(text: string, canSkipBranches: boolean) {
    this.#text = text;
    this.#visited = canSkipBranches ? new Map() : undefined;
    this.#remainingSteps = BASE_STEPS + STEPS_PER_CHARACTER * text.length;
  }

  /** Returns the position at which the program's match from `start` ends, or FAILED. */
  run(program: PatternProgram, start: number): number {
    const { code, isBackward } = program;
    const text = this.#text;
    const direction = isBackward ? -1 : 1;
    const visited = this.#visited?.get(program) ?? [];
    this.#visited?.set(program, visited);
    // Triples of an instruction and a range of positions to try it at, or of a slot's complement and its old value.
    const stack: number[] = [];
    const setSlot = (slot: number, value: number): void => {
      stack.push(~slot, this.#slots[slot] ?? FAILED, 0);
      this.#slots[slot] = value;
    };
    let [at, position] = [0, start];
    for (let step = code[0]; step !== undefined; step = code[at]) {
      if (--this.#remainingSteps < 0 || stack.length > MAX_STACK_LENGTH)
        throw new RangeError('it needs too many steps');
      let isOk = true;
      let advance = 1;
      switch (step.op) {
        case 'character': {
          const isPair = isBackward && (text.codePointAt(position - 2) ?? 0) > 0xffff;
          const codePoint = text.codePointAt(isBackward ? position - 1 - Number(isPair) : position);
          isOk = codePoint !== undefined && step.matches(codePoint);
          position += direction * getWidth(codePoint ?? 0);
          break;
        }
        case 'branch':
          // A round that is still empty has another outcome than one that has advanced.
          isOk = (step.slot !== undefined && this.#slots[step.slot] === position) || this.#visit(visited, at, position);
          advance = step.first;
          if (!isOk) break;
          if (stack[stack.length - 3] === at + step.second && stack[stack.length - 1] === position - direction) {
            stack[stack.length - 1] = position;
          } else stack.push(at + step.second, position, position);
          break;
        case 'jump':
          advance = step.by;
          break;
        case 'anchor':
          step.regex.lastIndex = position;
          isOk = step.regex.test(text);
          break;
        case 'lookaround': {
          const outer = this.#slots;
          const inner = (this.#slots = [...outer]);
          isOk = (this.run(step.program, position) === FAILED) === step.isNegative;
          this.#slots = outer;
          for (const [slot, value] of isOk ? inner.entries() : [])
            if (value !== outer[slot]) setSlot(slot, value ?? FAILED);
          break;
        }
        case 'backreference': {
          const [from = FAILED, to = FAILED] = this.#slots.slice(step.slot, step.slot + 2);
          const captured = from === FAILED || to === FAILED ? '' : text.slice(from, to);
          isOk = isBackward ? text.endsWith(captured, position) : text.startsWith(captured, position);
          position += direction * captured.length;
          this.#remainingSteps -= captured.length >> 4;
          break;
        }
        case 'save':
        case 'clear':
          setSlot(step.slot, step.op === 'save' ? position : FAILED);
          break;
        case 'advanced':
          isOk = this.#slots[step.slot] !== position;
          break;
        default:
          step satisfies never;
      }
      at += advance;
      while (!isOk) {
        if (stack.length === 0) return FAILED;
        const [last, first, target] = [stack.pop()!, stack.pop()!, stack.pop()!];
        isOk = target >= 0;
        if (!isOk) this.#slots[~target] = first;
        else if (first !== last) stack.push(target, first, last - direction);
        at = target;
        position = last;
      }
    }
    // Some of these branches have led to a match, and a lookaround may run again.
    for (const bits of visited) this.#remainingSteps -= (bits?.fill(0).length ?? 0) >> 6;
    return position;
  }

  /** Returns false if the branch has already been tried at this position. */
  #visit(visited: (Uint8Array | undefined)[], at: number, position: number): boolean {
    if (visited[at] === undefined && this.#visited !== undefined && this.#visitedBits < MAX_VISITED_BITS) {
      visited[at] = new Uint8Array((this.#text.length >> 3) + 1);
      this.#visitedBits += this.#text.length;
    }
    const bits = visited[at];
    if (bits === undefined) return true;
    const old = bits[position >> 3]!;
    bits[position >> 3] = old | (1 << (position & 7));
    return bits[position >> 3] !== old;
  }
}

function getWidth(codePoint: number): number {
  return codePoint > 0xffff ? 2 : 1;
}
