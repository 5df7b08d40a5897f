import type { RE2JS } from 're2js';
import { convertMissing } from './convert-value.ts';
import type { DeclaredSignal } from './declared-signal.ts';
import { compileLinearPattern } from './linear-pattern.ts';
import { invalid, quote, type Reading } from './poll.ts';
import { convertMatch } from './read-response.ts';

interface LogSignal {
  readonly name: string;
  readonly signal: DeclaredSignal;
  readonly source: string;
  readonly pattern: RE2JS;
  count: number;
  /** From the last matching line of the running program. */
  last?: Reading | undefined;
  /** Whether `last` has been read since the running program first matched. */
  isReported?: boolean;
  /** An invalid value that a later line has replaced, or a match of a program that has ended, before it was reported. */
  unreported?: Reading | undefined;
}

/** The text after the last newline of a log. */
interface UnfinishedLine {
  readonly text: string;
  /** Whether the rest of the line will never be read. */
  readonly isFinal: boolean;
}

const NO_LINE: UnfinishedLine = { text: '', isFinal: false };
const INCOMPLETE: Reading = { reason: 'the last matching line has no newline, so it may be incomplete' };

/** Turns the lines of one node's log into values. */
export class LogValues {
  readonly #signals: readonly LogSignal[];

  constructor(signals: Readonly<Record<string, DeclaredSignal>>) {
    this.#signals = Object.entries(signals).map(([name, signal]) => {
      const source = signal.match ?? signal.matches ?? signal.count ?? '';
      return { name, signal, source, pattern: compileLinearPattern(source), count: 0 };
    });
  }

  /** Returns the names of the signals that a line matches. */
  listMatches(line: string): readonly string[] {
    return this.#signals.filter(({ pattern }) => pattern.test(line)).map(({ name }) => name);
  }

  countMatches(name: string): number {
    return this.#signals.find((signal) => signal.name === name)?.count ?? 0;
  }

  /** @param isAmbiguous whether the line may have come from an earlier process */
  addLine(line: string, isAmbiguous = false): void {
    for (const entry of this.#signals) {
      if (!entry.pattern.test(line)) continue;
      entry.count += 1;
      if (entry.last === undefined) entry.isReported = false;
      const reading = entry.signal.match === undefined ? { value: true } : convertOnlyMatch(line, entry);
      if ('isInvalid' in reading) entry.unreported ??= reading;
      entry.last = isAmbiguous ? { reason: 'the last matching line may be from an earlier process' } : reading;
    }
  }

  /** Forgets the state of a program that has ended. The counts remain, and a new `matches` is still reported once. */
  reset(): void {
    for (const entry of this.#signals) {
      if (entry.signal.matches !== undefined && entry.isReported === false) entry.unreported ??= entry.last;
      entry.last = undefined;
    }
  }

  /** Returns the current values. While the program is not running, only the counts are known. */
  read(isRunning: boolean, unfinished = NO_LINE): ReadonlyMap<string, Reading> {
    const readings = new Map<string, Reading>();
    for (const entry of this.#signals) {
      const { name, signal, source, pattern, count, last, unreported } = entry;
      entry.unreported = undefined;
      entry.isReported ||= isRunning;
      const isMatch = unfinished.text !== '' && pattern.test(unfinished.text);
      const isOpen = isMatch && dependsOnRest(entry, unfinished);
      if (unreported !== undefined) readings.set(name, unreported);
      else if (signal.count !== undefined) readings.set(name, isOpen ? INCOMPLETE : { value: count + Number(isMatch) });
      else if (!isRunning) continue;
      else if (signal.matches !== undefined) readings.set(name, last ?? (isOpen ? INCOMPLETE : { value: isMatch }));
      else if (isMatch) readings.set(name, INCOMPLETE);
      else
        readings.set(name, last ?? convertMissing(signal, `no line has matched /${source}/ since the program started`));
    }
    return readings;
  }
}

/** Converts the first match in a line, unless the next match captures another text. */
function convertOnlyMatch(line: string, { pattern, source, signal }: LogSignal): Reading {
  const [first, second] = pattern.matchAll(line);
  if (second === undefined || second[1] === first![1]) return convertMatch(first!, signal);
  return invalid(`/${source}/ matches more than once in a line: ${quote(first![0])} and ${quote(second[0])}`);
}

/** Returns whether the rest of a line can undo the first match in it. */
function dependsOnRest({ pattern, source }: LogSignal, { text, isFinal }: UnfinishedLine): boolean {
  if (isFinal || !/\$|\\[bB]/u.test(source)) return false;
  const matcher = pattern.matcher(text);
  return matcher.find() && matcher.end() === text.length;
}
