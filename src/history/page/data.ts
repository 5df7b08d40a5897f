import { computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { groupBy } from '../../collections/group-by.ts';
import {
  buildBoard,
  getRunState,
  BOARD_STATES,
  type BoardCell,
  type BoardState,
} from '../board.ts';
import { latestCells, type DashboardData } from '../dashboard-data.ts';
import { unpackRuns, type DashboardRun } from '../packed-history.ts';

const element = document.getElementById('data');
const packed: Signal<DashboardData> = signal(parseEmbeddedData());
// `chaos serve` rewrites the data when the runs change, and then dispatches this event.
element?.addEventListener('change', () => {
  packed.value = parseEmbeddedData();
});

function parseEmbeddedData(): DashboardData {
  return JSON.parse(element?.textContent ?? '') as DashboardData;
}

export const dashboard: ReadonlySignal<DashboardData> = packed;
export const dashboardRuns: ReadonlySignal<readonly DashboardRun[]> = computed(() =>
  unpackRuns(packed.value),
);
/** The cells of each row, oldest first. */
export const boardCells: ReadonlySignal<ReadonlyMap<number, readonly BoardCell[]>> = computed(() =>
  buildBoard(dashboardRuns.value, packed.value),
);
/** Maps each row to its latest results. */
export const latestCellByRow: ReadonlySignal<ReadonlyMap<number, BoardCell>> = computed(() =>
  latestCells(packed.value, dashboardRuns.value),
);
/** The states that occur in the data. The others need no legend entry. */
export const presentStates: ReadonlySignal<readonly BoardState[]> = computed(() => {
  const found = new Set(dashboardRuns.value.map(getRunState));
  if (packed.value.notRun.length > 0) found.add('not-run');
  return BOARD_STATES.filter((state) => found.has(state));
});
export const runsByRow: ReadonlySignal<ReadonlyMap<number, readonly DashboardRun[]>> = computed(
  () => groupBy(dashboardRuns.value, ({ row }) => row),
);
