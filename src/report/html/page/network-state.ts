import { computed, type ReadonlySignal } from '@preact/signals';
import { firstWhere } from '../../../first-where.ts';
import type { ShownState } from '../../../observe/shown.ts';
import type { PageShown, PageSteps } from '../network/network-data.ts';
import { data, readMs } from './state.ts';

/** What is said of a part of the lab at a moment. */
export interface Said extends ShownState {
  readonly shown: PageShown;
  /** it should be the only one, and is not */
  readonly isDouble: boolean;
}

interface Track {
  readonly shown: PageShown;
  /** ms, and what is said from then on */
  readonly fromMs: readonly number[];
  readonly says: readonly (ShownState | undefined)[];
}

/** the value of a bucket in which there were several (lanes.ts) */
const MANY = '~';
const CHANGING: ShownState = { say: 'changing rapidly', look: 'wait' };

const tracks: ReadonlySignal<readonly Track[]> = computed(() => {
  const { network, lanes } = data;
  // steps are unpacked when they are read: only those of lanes that the picture shows
  const laneOf = new Map(lanes.map((lane) => [lane.name, lane]));
  return network.shown.map((shown) => {
    const meaning = network.states[shown.as] ?? {};
    return trackOf(shown, shown.steps ?? laneOf.get(shown.by)?.steps ?? [], meaning);
  });
});

function trackOf(
  shown: PageShown,
  steps: PageSteps,
  meaning: Readonly<Record<string, ShownState>>,
): Track {
  const fromMs: number[] = [];
  const says: (ShownState | undefined)[] = [];
  for (let i = 0; i < steps.length; i += 2) {
    const value = String(steps[i + 1]);
    const said =
      value === MANY ? CHANGING : Object.hasOwn(meaning, value) ? meaning[value] : undefined;
    if (said === says.at(-1)) continue;
    fromMs.push(Number(steps[i]));
    says.push(said);
  }
  return { shown, fromMs, says };
}

/** Every moment at which the picture changes, in order. */
export const changesMs: ReadonlySignal<readonly number[]> = computed(() => {
  const { fromMs, toMs } = data.span;
  const all = new Set(tracks.value.flatMap((track) => track.fromMs));
  return [...all].filter((ms) => ms > fromMs && ms <= toMs).sort((a, b) => a - b);
});

interface Moment {
  readonly ms: number;
  /** why this one, where nobody has chosen it */
  readonly why: string;
}

/** The moment that the picture shows: that of the cursor, else one that is worth a look. */
export const moment: ReadonlySignal<Moment> = computed(() => {
  const at = readMs.value;
  return at === null ? worthALook.value : { ms: at, why: '' };
});

const worthALook: ReadonlySignal<Moment> = computed(() => {
  const violations = data.report.checks
    .filter(({ outcome }) => outcome === 'fail')
    .flatMap((check) => check.violations)
    .sort((a, b) => a.fromMs - b.fromMs);
  const [violation] = violations;
  if (violation !== undefined) {
    return { ms: (violation.fromMs + violation.toMs) / 2, why: 'during the first violation' };
  }
  const [step] = data.steps.filter(({ active }) => active.length > 0);
  const [first] = step?.active ?? [];
  return step === undefined || first === undefined
    ? { ms: data.span.toMs, why: 'the end of the run' }
    : { ms: (first.fromMs + first.toMs) / 2, why: `during step “${step.id}”` };
});

/** The change that made the picture what it is at the moment: it is drawn anew when there is another. */
const latest: ReadonlySignal<number> = computed(() => lastUpTo(changesMs.value, moment.value.ms));

/** Everything that is said at the moment. */
export const said: ReadonlySignal<readonly Said[]> = computed(() => {
  const at = changesMs.value[latest.value] ?? data.span.fromMs;
  const now = tracks.value.flatMap(({ shown, fromMs, says }) => {
    const state = says[lastUpTo(fromMs, at)];
    return state === undefined ? [] : [{ ...state, shown }];
  });
  const held = new Map<string, number>();
  const keyOf = ({ say, shown }: (typeof now)[number]): string => `${shown.sole ?? ''} ${say}`;
  for (const each of now) held.set(keyOf(each), (held.get(keyOf(each)) ?? 0) + 1);
  return now.map((each) => ({
    ...each,
    isDouble:
      each.shown.sole !== undefined && each.look === 'lead' && (held.get(keyOf(each)) ?? 0) > 1,
  }));
});

/** Index of the last one up to a moment, -1 if there is none. */
export function lastUpTo(sorted: readonly number[], ms: number): number {
  return firstWhere(sorted, (each) => each > ms) - 1;
}
