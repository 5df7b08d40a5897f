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
  readonly night: number;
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
  night: number,
  runs: readonly DashboardRun[],
  notRun: readonly string[],
): BoardCell {
  const sorted = runs.toSorted((a, b) => bySeverity(getRunState(a), getRunState(b)));
  const states = [...sorted.map(getRunState), ...(notRun.length > 0 ? (['not-run'] as const) : [])];
  return { row, night, state: states.sort(bySeverity)[0] ?? 'not-run', runs: sorted, notRun };
}

/** Returns the cells of each row, oldest first. */
export function buildBoard(
  runs: readonly DashboardRun[],
  { notRun, texts }: Pick<PackedHistory, 'notRun' | 'texts'>,
): ReadonlyMap<number, readonly BoardCell[]> {
  const toKey = (row: number, night: number): string => `${String(night)} ${String(row)}`;
  const runsByKey = groupBy(runs, ({ row, night }) => toKey(row, night));
  const notRunByKey = groupBy(notRun, ([row, night]) => toKey(row, night));
  const cells = [...new Set([...runsByKey.keys(), ...notRunByKey.keys()])].map((key): BoardCell => {
    const [night = -1, row = -1] = key.split(' ').map(Number);
    const last = new Map((runsByKey.get(key) ?? []).map((run) => [run.seed, run]));
    const reasons = (notRunByKey.get(key) ?? []).map(([, , reason]) => texts[reason] ?? '');
    return createBoardCell(row, night, [...last.values()], reasons);
  });
  return groupBy(
    cells.sort((a, b) => a.night - b.night),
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
export function getRowStatus(cells: readonly BoardCell[], night: number): RowStatus | undefined {
  const cell = cells.findLast((candidate) => candidate.night === night);
  if (cell === undefined) return undefined;
  const before = cells.filter(
    (candidate) => candidate.night < night && isConclusiveState(candidate.state),
  );
  const last = before.at(-1);
  if (!isConclusiveState(cell.state)) return { kind: 'unknown', cell, since: night };
  const wasFailing = last !== undefined && isFailingState(last.state);
  if (!isFailingState(cell.state)) {
    return wasFailing
      ? { kind: 'fixed', cell, since: last.night }
      : { kind: 'good', cell, since: night };
  }
  if (!wasFailing) return { kind: 'new', cell, since: night };
  const lastGood = before.findLastIndex(({ state }) => !isFailingState(state));
  return { kind: 'still', cell, since: before[lastGood + 1]?.night ?? night };
}
