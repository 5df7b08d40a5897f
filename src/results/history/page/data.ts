import { computed, type ReadonlySignal } from '@preact/signals';
import { watchEmbeddedData } from '../../report/html/page/state/embedded-data.ts';
import {
  buildDashboardGrid,
  getLatestCells,
  getRunState,
  CELL_STATES_BY_SEVERITY,
  type DashboardCell,
  type DashboardCellState,
} from '../board.ts';
import {
  unpackGateLines,
  unpackRuns,
  type DashboardRun,
  type DashboardRow,
  type GateLine,
  type PackedHistory,
} from '../packed-history.ts';
import { formatFilterHash, NO_PARAMETERS } from './filter-state.ts';

export const dashboard: ReadonlySignal<PackedHistory> = watchEmbeddedData((json) => JSON.parse(json) as PackedHistory);
export const dashboardRuns: ReadonlySignal<readonly DashboardRun[]> = computed(() => unpackRuns(dashboard.value));
/** The grid cells of each row (scenario variant), oldest batch first. */
export const cellsByRow: ReadonlySignal<ReadonlyMap<number, readonly DashboardCell[]>> = computed(() =>
  buildDashboardGrid(dashboardRuns.value, dashboard.value),
);
/** Maps each row to its latest results. */
export const latestCellByRow: ReadonlySignal<ReadonlyMap<number, DashboardCell>> = computed(() =>
  getLatestCells(dashboard.value, dashboardRuns.value),
);
/** The states that occur in the data. The others need no legend entry. */
export const presentStates: ReadonlySignal<readonly DashboardCellState[]> = computed(() => {
  const states = new Set(dashboardRuns.value.map(getRunState));
  for (const { state } of [...cellsByRow.value.values(), dashboard.value.checks].flat()) states.add(state);
  return CELL_STATES_BY_SEVERITY.filter((state) => states.has(state));
});
export const runsByRow: ReadonlySignal<ReadonlyMap<number, readonly DashboardRun[]>> = computed(() =>
  Map.groupBy(dashboardRuns.value, ({ row }) => row),
);
export const gateLinesByRow: ReadonlySignal<ReadonlyMap<number, readonly GateLine[]>> = computed(() =>
  Map.groupBy(unpackGateLines(dashboard.value), ({ row }) => row),
);

/** Returns the link that filters for the row's scenario and parameters. */
export function getRowHref({ scenario, variant: [first = NO_PARAMETERS] }: DashboardRow): string {
  const hasVariants = dashboard.value.rows.filter((row) => row.scenario === scenario).length > 1;
  return formatFilterHash({ scenario, ...(hasVariants && { variant: first }) });
}
