import { groupBy } from '../collections/group-by.ts';
import type { PackedHistory, DashboardRun } from './packed-history.ts';

/** What became of a row in a night, over all of its seeds; the gravest first. */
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
  /** the gravest first; of runs that were made again the last ones */
  readonly runs: readonly DashboardRun[];
  /** why some did not come to be */
  readonly notRun: readonly string[];
}

export function getRunState(run: DashboardRun): BoardState {
  const isFailing = run.outcome === 'fail' || run.outcome === 'not-clean';
  return run.differsFrom >= 0 && !isFailing ? 'not-repeatable' : run.outcome;
}

export function isFailingState(state: BoardState): boolean {
  return state === 'fail' || state === 'not-clean';
}

/** Does it say anything of the scenario? */
export function isConclusiveState(state: BoardState): boolean {
  return state === 'pass' || isFailingState(state);
}

export function bySeverity(a: BoardState, b: BoardState): number {
  return BOARD_STATES.indexOf(a) - BOARD_STATES.indexOf(b);
}

/** @param notRun the reason of each run that could not start */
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

/** Row -> its cells, the oldest first. */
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

/** What somebody wants to know of a row in the morning. */
export interface RowStatus {
  readonly kind: RowStatusKind;
  readonly cell: BoardCell;
  /** the night in which it began to fail; for what is fixed, the one that failed last */
  readonly since: number;
}

/** @param cells of one row; undefined: it is not in this night */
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
