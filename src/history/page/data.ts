import { computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { groupBy } from '../../collections/group-by.ts';
import {
  buildDashboardGrid,
  getRunState,
  CELL_STATES_BY_SEVERITY,
  type DashboardCell,
  type DashboardCellState,
} from '../board.ts';
import { getLatestCells, type DashboardData } from '../dashboard-data.ts';
import { unpackRuns, type DashboardRun } from '../packed-history.ts';

const dataElement = document.getElementById('data');
const embeddedData: Signal<DashboardData> = signal(parseEmbeddedData());
// `chaos serve` rewrites the data when the runs change, and then dispatches this event.
dataElement?.addEventListener('change', () => {
  embeddedData.value = parseEmbeddedData();
});

function parseEmbeddedData(): DashboardData {
  return JSON.parse(dataElement?.textContent ?? '') as DashboardData;
}

export const dashboard: ReadonlySignal<DashboardData> = embeddedData;
export const dashboardRuns: ReadonlySignal<readonly DashboardRun[]> = computed(() => unpackRuns(embeddedData.value));
/** The grid cells of each row (scenario variant), oldest batch first. */
export const cellsByRow: ReadonlySignal<ReadonlyMap<number, readonly DashboardCell[]>> = computed(() =>
  buildDashboardGrid(dashboardRuns.value, embeddedData.value),
);
/** Maps each row to its latest results. */
export const latestCellByRow: ReadonlySignal<ReadonlyMap<number, DashboardCell>> = computed(() =>
  getLatestCells(embeddedData.value, dashboardRuns.value),
);
/** The states that occur in the data. The others need no legend entry. */
export const presentStates: ReadonlySignal<readonly DashboardCellState[]> = computed(() => {
  const states = new Set(dashboardRuns.value.map(getRunState));
  if (embeddedData.value.notRun.length > 0) states.add('not-run');
  return CELL_STATES_BY_SEVERITY.filter((state) => states.has(state));
});
export const runsByRow: ReadonlySignal<ReadonlyMap<number, readonly DashboardRun[]>> = computed(() =>
  groupBy(dashboardRuns.value, ({ row }) => row),
);
