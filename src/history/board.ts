import { groupBy } from '../collections/group-by.ts';
import type { PackedHistory, DashboardRun } from './packed-history.ts';

/** The possible states of a row in one batch, over all its seeds, most severe first. */
export const BOARD_STATES = [
  'not-clean',
  'fail',
  'not-repeatable',
  'not-run',
  'unfinished',
  'inconclusive',
  'pass',
] as const;
export type BoardState = (typeof BOARD_STATES)[number];

export interface BoardCell {
  readonly row: number;
  readonly batch: number;
  readonly state: BoardState;
  /** Sorted with the most severe first. If a seed ran several times, only its last run is included. */
  readonly runs: readonly DashboardRun[];
  /** The reasons why some runs did not start. */
  readonly notRun: readonly string[];
}

export function getRunState(run: DashboardRun): BoardState {
  const isFailing = run.outcome === 'fail' || run.outcome === 'not-clean';
  return run.differsFrom >= 0 && !isFailing ? 'not-repeatable' : run.outcome;
}

export function isFailingState(state: BoardState): boolean {
  return state === 'fail' || state === 'not-clean';
}

/** Returns true if the state is a pass or a failure. */
export function isConclusiveState(state: BoardState): boolean {
  return state === 'pass' || isFailingState(state);
}

export function bySeverity(a: BoardState, b: BoardState): number {
  return BOARD_STATES.indexOf(a) - BOARD_STATES.indexOf(b);
}

/**
 * Creates the cell for one row and batch.
 * @param notRun the reason for each run that could not start
 */
export function createBoardCell(
  row: number,
  batch: number,
  runs: readonly DashboardRun[],
  notRun: readonly string[],
): BoardCell {
  const sorted = runs.toSorted((a, b) => bySeverity(getRunState(a), getRunState(b)));
  const states = [...sorted.map(getRunState), ...(notRun.length > 0 ? (['not-run'] as const) : [])];
  return { row, batch, state: states.sort(bySeverity)[0] ?? 'not-run', runs: sorted, notRun };
}

/** Returns the cells of each row, oldest first. */
export function buildBoard(
  runs: readonly DashboardRun[],
  { notRun, texts }: Pick<PackedHistory, 'notRun' | 'texts'>,
): ReadonlyMap<number, readonly BoardCell[]> {
  const toKey = (row: number, batch: number): string => `${String(batch)} ${String(row)}`;
  const runsByKey = groupBy(runs, ({ row, batch }) => toKey(row, batch));
  const notRunByKey = groupBy(notRun, ([row, batch]) => toKey(row, batch));
  const cells = [...new Set([...runsByKey.keys(), ...notRunByKey.keys()])].map((key): BoardCell => {
    const [batch = -1, row = -1] = key.split(' ').map(Number);
    const last = new Map((runsByKey.get(key) ?? []).map((run) => [run.seed, run]));
    const reasons = (notRunByKey.get(key) ?? []).map(([, , reason]) => texts[reason] ?? '');
    return createBoardCell(row, batch, [...last.values()], reasons);
  });
  return groupBy(
    cells.sort((a, b) => a.batch - b.batch),
    ({ row }) => row,
  );
}

export type RowStatusKind = 'new' | 'still' | 'unknown' | 'fixed' | 'good';

/** The state of a row in a batch, compared with the earlier batches. */
export interface RowStatus {
  readonly kind: RowStatusKind;
  readonly cell: BoardCell;
  /** The batch in which the row started failing. For a fixed row, the last batch in which it failed. */
  readonly since: number;
}

/**
 * Returns the status of a row in a batch, or undefined if the row is not in that batch.
 * @param cells the cells of one row
 */
export function getRowStatus(cells: readonly BoardCell[], batch: number): RowStatus | undefined {
  const cell = cells.findLast((candidate) => candidate.batch === batch);
  if (cell === undefined) return undefined;
  const before = cells.filter(
    (candidate) => candidate.batch < batch && isConclusiveState(candidate.state),
  );
  const last = before.at(-1);
  if (!isConclusiveState(cell.state)) return { kind: 'unknown', cell, since: batch };
  const wasFailing = last !== undefined && isFailingState(last.state);
  if (!isFailingState(cell.state)) {
    return wasFailing
      ? { kind: 'fixed', cell, since: last.batch }
      : { kind: 'good', cell, since: batch };
  }
  if (!wasFailing) return { kind: 'new', cell, since: batch };
  const lastGood = before.findLastIndex(({ state }) => !isFailingState(state));
  return { kind: 'still', cell, since: before[lastGood + 1]?.batch ?? batch };
}
