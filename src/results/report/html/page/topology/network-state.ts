import { computed, type ReadonlySignal } from '@preact/signals';
import { getOwn, increment } from '../../../../../base/collections/maps.ts';
import { findLastIndexAtOrBefore } from '../../../../../base/collections/partition-point.ts';
import type { OverlayState, OverlayStateTable, PageOverlay, PageSteps } from '../../network/network-data.ts';
import { data, readoutMs } from '../state/state.ts';
import { MIXED_VALUE } from '../../page-data.ts';

/** The state of one part of the topology at the diagram's time. */
export interface ActiveOverlayState extends OverlayState {
  readonly overlay: PageOverlay;
  /** True if only one node should have this state, such as master, but another node has it too. */
  readonly isConflict: boolean;
}

interface OverlayTrack {
  readonly overlay: PageOverlay;
  /** The times at which the state changes, and the state from each time on. */
  readonly fromMs: readonly number[];
  readonly states: readonly (OverlayState | undefined)[];
}

const RAPIDLY_CHANGING_STATE: OverlayState = { label: 'changing rapidly', style: 'wait' };

const overlayTracks: ReadonlySignal<readonly OverlayTrack[]> = computed(() => {
  const { network, lanes } = data;
  // A lane's values are unpacked on first access, so read only the lanes that the diagram needs.
  const lanesByName = new Map(lanes.map((lane) => [lane.name, lane]));
  return network.overlays.map((overlay) => {
    const stateTable = network.stateTables[overlay.stateTableIndex] ?? {};
    return buildTrack(overlay, overlay.steps ?? lanesByName.get(overlay.source)?.steps ?? [], stateTable);
  });
});

function buildTrack(overlay: PageOverlay, steps: PageSteps, stateTable: OverlayStateTable): OverlayTrack {
  const fromMs: number[] = [];
  const states: (OverlayState | undefined)[] = [];
  for (let i = 0; i < steps.length; i += 2) {
    const value = String(steps[i + 1]);
    const state = value === MIXED_VALUE ? RAPIDLY_CHANGING_STATE : getOwn(stateTable, value);
    if (state === states.at(-1)) continue;
    fromMs.push(Number(steps[i]));
    states.push(state);
  }
  return { overlay, fromMs, states };
}

/** The sorted times at which the diagram changes. */
export const changeTimesMs: ReadonlySignal<readonly number[]> = computed(() => {
  const { fromMs, toMs } = data.span;
  const all = new Set(overlayTracks.value.flatMap((track) => track.fromMs));
  return [...all].filter((ms) => ms > fromMs && ms <= toMs).sort((a, b) => a - b);
});

interface DiagramTime {
  readonly ms: number;
  /** The reason for showing this time, if the reader did not choose it. */
  readonly reason: string;
}

/**
 * The time that the diagram shows. It is the cursor's time. Without a cursor, it is the middle of the first violation
 * that broke a limit, the middle of the first fault, or else the end of the run.
 */
export const diagramTime: ReadonlySignal<DiagramTime> = computed(() => {
  const timeMs = readoutMs.value;
  return timeMs === null ? defaultTime.value : { ms: timeMs, reason: '' };
});

const defaultTime: ReadonlySignal<DiagramTime> = computed(() => {
  const violations = data.report.checks
    .filter(({ outcome }) => outcome === 'fail')
    .flatMap(({ chain }) => chain?.violation ?? [])
    .sort((a, b) => a.fromMs - b.fromMs);
  const [violation] = violations;
  if (violation !== undefined) {
    return { ms: (violation.fromMs + violation.toMs) / 2, reason: 'during a violation' };
  }
  const step = data.steps.find(({ active }) => active.length > 0);
  const [first] = step?.active ?? [];
  return step === undefined || first === undefined
    ? { ms: data.span.toMs, reason: 'the end of the run' }
    : { ms: (first.fromMs + first.toMs) / 2, reason: `during step “${step.id}”` };
});

/**
 * The index of the last change at or before the diagram's time. The diagram is redrawn only when this index changes.
 */
const latestChangeIndex: ReadonlySignal<number> = computed(() =>
  findLastIndexAtOrBefore(changeTimesMs.value, diagramTime.value.ms),
);

/** All states at the diagram's time. */
export const activeStates: ReadonlySignal<readonly ActiveOverlayState[]> = computed(() => {
  const timeMs = changeTimesMs.value[latestChangeIndex.value] ?? data.span.fromMs;
  const currentStates = overlayTracks.value.flatMap(({ overlay, fromMs, states }) => {
    const state = states[findLastIndexAtOrBefore(fromMs, timeMs)];
    return state === undefined ? [] : [{ ...state, overlay }];
  });
  // Overlays in the same exclusive group compete for a role that only one node may have, such as VRRP master.
  const holderCounts = new Map<string, number>();
  const getRole = ({ label, overlay }: (typeof currentStates)[number]): string =>
    `${overlay.exclusiveGroup ?? ''} ${label}`;
  for (const state of currentStates) increment(holderCounts, getRole(state));
  return currentStates.map((state) => ({
    ...state,
    isConflict:
      state.overlay.exclusiveGroup !== undefined &&
      state.style === 'lead' &&
      (holderCounts.get(getRole(state)) ?? 0) > 1,
  }));
});
