import type { RunEvent } from '../../record/events.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import { textOfNs } from '../../check/words.ts';

type SignalEvent = Extract<RunEvent, { type: 'signal' }>;

interface Value {
  readonly value: SignalValue;
  readonly shown: string;
}

interface Stretch extends Value {
  readonly fromNs: number;
  toNs: number;
}

/** What signals are when all is well (at ready), and when each of them was something else. */
export class UnusualSignals {
  readonly #paths: readonly string[];
  readonly #now = new Map<string, Value>();
  readonly #usual = new Map<string, Value>();
  readonly #stretches = new Map<string, Stretch[]>();

  /** @param paths the first ones are told first */
  constructor(paths: readonly string[]) {
    this.#paths = paths;
  }

  change({ signal, value, since, t }: SignalEvent, shown: string = String(value)): void {
    const atNs = since ?? t;
    const last = this.#stretches.get(signal)?.at(-1);
    if (last?.toNs === Infinity) last.toNs = atNs;
    this.#now.set(signal, { value, shown });
    const usual = this.#usual.get(signal);
    if (usual === undefined || value === null || value === usual.value) return;
    const stretches = this.#stretches.get(signal) ?? [];
    stretches.push({ value, shown, fromNs: atNs, toNs: Infinity });
    this.#stretches.set(signal, stretches);
  }

  /** What holds now is how it should be. */
  ready(): void {
    for (const [path, value] of this.#now) if (value.value !== null) this.#usual.set(path, value);
  }

  value(path: string): SignalValue {
    return this.#now.get(path)?.value ?? null;
  }

  /** 'gw.masters = 2', 'ping-b.ok = false': what is not as usual */
  now(): readonly string[] {
    return this.#paths.flatMap((path) => {
      const [value, usual] = [this.#now.get(path), this.#usual.get(path)];
      if (value === undefined || usual === undefined) return [];
      if (value.value === null || value.value === usual.value) return [];
      return [stateText(path, [value])];
    });
  }

  /** 'gw.masters = 2 for 1.9 s in 5 episodes' */
  during(fromNs: number, toNs: number): readonly string[] {
    return this.#paths.flatMap((path) => {
      const stretches = (this.#stretches.get(path) ?? []).filter(
        (stretch) => stretch.fromNs < toNs && stretch.toNs > fromNs,
      );
      if (stretches.length === 0) return [];
      const totalNs = stretches.reduce((sum, stretch) => {
        return sum + Math.min(toNs, stretch.toNs) - Math.max(fromNs, stretch.fromNs);
      }, 0);
      const episodes = stretches.filter((each, i) => stretches[i - 1]?.toNs !== each.fromNs).length;
      const times = episodes === 1 ? '' : ` in ${String(episodes)} episodes`;
      return [`${stateText(path, stretches)} for ${textOfNs(rough(totalNs))}${times}`];
    });
  }

  /** Nobody asks for what was over by then. */
  forget(beforeNs: number): void {
    for (const [path, stretches] of this.#stretches) {
      const kept = stretches.filter(({ toNs }) => toNs > beforeNs);
      if (kept.length < stretches.length) this.#stretches.set(path, kept);
    }
  }
}

/** As an expression would say it; of a number that had several values the least and the most. */
function stateText(path: string, values: readonly Value[]): string {
  const [first] = values;
  if (first === undefined) return path;
  if (typeof first.value === 'boolean') return `${path} = ${String(first.value)}`;
  const shown = new Set(values.map((each) => each.shown));
  if (shown.size === 1) return `${path} = ${first.shown}`;
  if (typeof first.value !== 'number') return `${path} = ${[...shown].slice(0, 3).join(', ')}`;
  const sorted = [...values].sort((a, b) => Number(a.value) - Number(b.value));
  return `${path} = ${sorted[0]?.shown ?? ''} to ${sorted.at(-1)?.shown ?? ''}`;
}

/** To two digits or so: reports have exact figures, with how exactly they are known. */
function rough(ns: number): number {
  const unit = ns >= 10e9 ? 1e9 : ns >= 1e9 ? 1e8 : 1e6;
  return Math.max(unit, Math.round(ns / unit) * unit);
}
