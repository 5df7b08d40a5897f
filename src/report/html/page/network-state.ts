import { computed, type ReadonlySignal } from '@preact/signals';
import { partitionPoint } from '../../../collections/partition-point.ts';
import type { DiagramSignalState } from '../../../observe/diagram-signals.ts';
import type { PageOverlay, PageSteps } from '../network/network-data.ts';
import { data, readoutMs } from './state.ts';

/** What is said of a part of the lab at a moment. */
export interface ActiveOverlayState extends DiagramSignalState {
  readonly shown: PageOverlay;
  /** it should be the only one, and is not */
  readonly isConflict: boolean;
}

interface OverlayTrack {
  readonly shown: PageOverlay;
  /** ms, and what is said from then on */
  readonly fromMs: readonly number[];
  readonly states: readonly (DiagramSignalState | undefined)[];
}

/** the value of a bucket in which there were several (lanes.ts) */
const MIXED_VALUE = '~';
const CHANGING: DiagramSignalState = { say: 'changing rapidly', look: 'wait' };

const tracks: ReadonlySignal<readonly OverlayTrack[]> = computed(() => {
  const { network, lanes } = data;
  // steps are unpacked when they are read: only those of lanes that the picture shows
  const lanesByName = new Map(lanes.map((lane) => [lane.name, lane]));
  return network.shown.map((shown) => {
    const stateTable = network.states[shown.as] ?? {};
    return buildTrack(shown, shown.steps ?? lanesByName.get(shown.by)?.steps ?? [], stateTable);
  });
});

function buildTrack(
  shown: PageOverlay,
  steps: PageSteps,
  stateTable: Readonly<Record<string, DiagramSignalState>>,
): OverlayTrack {
  const fromMs: number[] = [];
  const says: (DiagramSignalState | undefined)[] = [];
  for (let i = 0; i < steps.length; i += 2) {
    const value = String(steps[i + 1]);
    const state =
      value === MIXED_VALUE
        ? CHANGING
        : Object.hasOwn(stateTable, value)
          ? stateTable[value]
          : undefined;
    if (state === says.at(-1)) continue;
    fromMs.push(Number(steps[i]));
    says.push(state);
  }
  return { shown, fromMs, states: says };
}

/** Every moment at which the picture changes, in order. */
export const changeTimesMs: ReadonlySignal<readonly number[]> = computed(() => {
  const { fromMs, toMs } = data.span;
  const all = new Set(tracks.value.flatMap((track) => track.fromMs));
  return [...all].filter((ms) => ms > fromMs && ms <= toMs).sort((a, b) => a - b);
});

interface DiagramTime {
  readonly ms: number;
  /** why this one, where nobody has chosen it */
  readonly reason: string;
}

/** The moment that the picture shows: that of the cursor, else one that is worth a look. */
export const diagramTime: ReadonlySignal<DiagramTime> = computed(() => {
  const at = readoutMs.value;
  return at === null ? defaultTime.value : { ms: at, reason: '' };
});

const defaultTime: ReadonlySignal<DiagramTime> = computed(() => {
  const violations = data.report.checks
    .filter(({ outcome }) => outcome === 'fail')
    .flatMap((check) => check.violations)
    .sort((a, b) => a.fromMs - b.fromMs);
  const [violation] = violations;
  if (violation !== undefined) {
    return { ms: (violation.fromMs + violation.toMs) / 2, reason: 'during the first violation' };
  }
  const [step] = data.steps.filter(({ active }) => active.length > 0);
  const [first] = step?.active ?? [];
  return step === undefined || first === undefined
    ? { ms: data.span.toMs, reason: 'the end of the run' }
    : { ms: (first.fromMs + first.toMs) / 2, reason: `during step “${step.id}”` };
});

/** The change that made the picture what it is at the moment: it is drawn anew when there is another. */
const latestChangeIndex: ReadonlySignal<number> = computed(() =>
  lastIndexUpTo(changeTimesMs.value, diagramTime.value.ms),
);

/** Everything that is said at the moment. */
export const activeStates: ReadonlySignal<readonly ActiveOverlayState[]> = computed(() => {
  const at = changeTimesMs.value[latestChangeIndex.value] ?? data.span.fromMs;
  const now = tracks.value.flatMap(({ shown, fromMs, states: says }) => {
    const state = says[lastIndexUpTo(fromMs, at)];
    return state === undefined ? [] : [{ ...state, shown }];
  });
  const counts = new Map<string, number>();
  const getKey = ({ say, shown }: (typeof now)[number]): string => `${shown.sole ?? ''} ${say}`;
  for (const each of now) counts.set(getKey(each), (counts.get(getKey(each)) ?? 0) + 1);
  return now.map((each) => ({
    ...each,
    isConflict:
      each.shown.sole !== undefined && each.look === 'lead' && (counts.get(getKey(each)) ?? 0) > 1,
  }));
});

/** Index of the last one up to a moment, -1 if there is none. */
export function lastIndexUpTo(sorted: readonly number[], ms: number): number {
  return partitionPoint(sorted, (each) => each > ms) - 1;
}
