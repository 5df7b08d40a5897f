import { z } from 'zod';
import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { formatDuration, formatQuantity } from '../../../input/scenario/units.ts';
import type { Dimension } from '../../../model/signal/quantity.ts';
import type { Impairment } from '../../../model/desired-state/desired-effect.ts';
import type { FaultSpan } from '../fault.ts';
import { textOrMap } from '../wire/text-or-map.ts';
import { formatCount } from '../../../base/text/format.ts';

/** One row of a trace. It applies from `atNs`, relative to the start of the trace, until the next row. */
export interface TraceRow extends Pick<Impairment, 'delayNs' | 'jitterNs' | 'lossRatio' | 'rateBitPerSec'> {
  readonly atNs: number;
}

/** A time series of delay, jitter, loss and rate values from a CSV file, which the `impair` fault replays on a link. */
export interface ImpairTrace {
  /**
   * The path from the scenario. The planner reduces it to the base name, so that a run does not depend on the file's
   * location.
   */
  readonly file: string;
  /** The behavior after the last row. If null, the fault must not outlast the trace. */
  readonly atEnd: 'hold' | 'loop' | null;
  /** Sorted by time, starting at 0, all with the same columns. Empty until the planner has read the file. */
  readonly rows: readonly TraceRow[];
  /** The ignored columns of the file, if any. */
  readonly unused?: readonly string[];
}

export type TraceColumn = Exclude<keyof TraceRow, 'atNs'>;

/** The maximum number of row changes for a looping trace. Each change reconfigures every target link. */
const MAX_ROW_CHANGES = 20_000;

const file = z.string().min(1);

export const traceSchema: z.ZodType<ImpairTrace> = textOrMap(
  file,
  z.strictObject({
    file: file.describe('path of the CSV file, relative to the scenario'),
    'at-end': z
      .enum(['hold', 'loop'])
      .optional()
      .describe(
        'what happens after the last row: `hold` keeps its values, and `loop` restarts the trace. Without this key, the step must not be longer than the trace',
      ),
  }),
).transform((input): ImpairTrace => {
  if (typeof input === 'string') return { file: input, atEnd: null, rows: [] };
  return { file: input.file, atEnd: input['at-end'] ?? null, rows: [] };
});

/** Returns the length of a trace. The last row lasts as long as the previous one, and a single row has length 0. */
export function traceLengthNs({ rows }: ImpairTrace): number {
  const [last, secondLast] = [rows.at(-1), rows.at(-2)];
  if (last === undefined || secondLast === undefined) return 0;
  return 2 * last.atNs - secondLast.atNs;
}

/** Returns the maximum time for which a fault can follow the trace. */
export function maxTraceDurationNs(trace: ImpairTrace): number {
  if (trace.atEnd === 'hold') return Infinity;
  const lengthNs = traceLengthNs(trace);
  return trace.atEnd === null ? lengthNs : lengthNs * Math.max(1, Math.floor(MAX_ROW_CHANGES / trace.rows.length));
}

export interface TraceSegment extends FaultSpan {
  readonly row: TraceRow;
  /** The 1-based row number. */
  readonly rowNumber: number;
}

/** Returns the time interval in which each row applies during a fault. The first row starts when the fault starts. */
export function getTraceSegments(trace: ImpairTrace, { fromNs, toNs }: FaultSpan): readonly TraceSegment[] {
  const { rows, atEnd } = trace;
  const loopLengthNs = atEnd === 'loop' ? traceLengthNs(trace) : Infinity;
  const segments: TraceSegment[] = [];
  for (let loopStartNs = fromNs; loopStartNs < toNs; loopStartNs += loopLengthNs) {
    for (const [index, row] of rows.entries()) {
      const next = rows[index + 1]?.atNs ?? loopLengthNs;
      const segment = { fromNs: loopStartNs + row.atNs, toNs: Math.min(toNs, loopStartNs + next) };
      if (segment.fromNs < segment.toNs) segments.push({ ...segment, row, rowNumber: index + 1 });
    }
  }
  return segments;
}

/** Returns the mean of a column, with each row weighted by its duration. */
export function timeWeightedMean(trace: ImpairTrace, column: TraceColumn): number {
  const { rows } = trace;
  const lengthNs = traceLengthNs(trace);
  if (lengthNs === 0) return rows[0]?.[column] ?? 0;
  return rows.reduce((sum, row, index) => {
    const untilNs = rows[index + 1]?.atNs ?? lengthNs;
    return sum + ((row[column] ?? 0) * (untilNs - row.atNs)) / lengthNs;
  }, 0);
}

/** Returns the columns that the trace has, in a fixed order. */
export function getTraceColumns({ rows }: ImpairTrace): readonly TraceColumn[] {
  return (['delayNs', 'jitterNs', 'lossRatio', 'rateBitPerSec'] as const).filter(
    (column) => rows[0]?.[column] !== undefined,
  );
}

/** Converts a row to an impairment. A loss of 0 is kept, so that the frames that pass are still counted. */
export function rowToImpairment(row: TraceRow): Impairment {
  const { delayNs = 0, jitterNs = 0, lossRatio, rateBitPerSec } = row;
  return {
    ...(delayNs > 0 && { delayNs }),
    ...(jitterNs > 0 && { jitterNs }),
    ...(lossRatio !== undefined && { lossRatio }),
    ...(rateBitPerSec !== undefined && { rateBitPerSec }),
  };
}

const COLUMN_LABELS: Readonly<Record<TraceColumn, readonly [name: string, dimension: Dimension]>> = {
  delayNs: ['delay', 'duration'],
  jitterNs: ['jitter', 'duration'],
  lossRatio: ['loss', 'ratio'],
  rateBitPerSec: ['rate', 'bit-rate'],
};

/** Returns a summary such as 'trace lte-drive.csv (60 rows, 1m, then repeats): delay 40ms to 100ms'. */
export function describeTrace(trace: ImpairTrace): string {
  const { file: name, rows, atEnd } = trace;
  if (rows.length === 0) return `trace ${name}`;
  const length = formatDuration(traceLengthNs(trace));
  const endLabels = { hold: ', then holds the last row', loop: ', then repeats' };
  const end = atEnd === null ? '' : endLabels[atEnd];
  const ranges = getTraceColumns(trace).map((column) => {
    const [label, dimension] = COLUMN_LABELS[column];
    const values = rows.map((row) => row[column] ?? 0);
    const [min, max] = [minOf(values), maxOf(values)].map((value) => formatQuantity({ dimension, value }));
    return min === max ? `${label} ${min}` : `${label} ${min} to ${max}`;
  });
  const ignored = trace.unused === undefined ? '' : `; ignored columns: ${trace.unused.join(', ')}`;
  return `trace ${name} (${formatCount(rows.length, 'row')}, ${length}${end}): ${ranges.join(', ')}${ignored}`;
}
