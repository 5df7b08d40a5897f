import type { Refusal } from '../../scenario/refusal.ts';
import type { AskedDose, WireDirection, WireWant } from '../../want/want.ts';
import type { FaultPhase, FaultSpan, InLab, LabNames } from '../fault.ts';
import type { ImpairParams } from './impair-schema.ts';
import {
  columnsOf,
  impairmentOfRow,
  meanOver,
  traceParts,
  type Trace,
  type TraceColumn,
} from './trace.ts';
import { readTraceCsv } from './trace-csv.ts';

/* Impair with a trace: what it asks changes with every row of a file. */

/** The parameters with the rows in them, so that a plan needs the file no more; undefined: what is wrong was said. */
export function withTrace(
  params: ImpairParams,
  trace: Trace,
  lab: LabNames,
  at: readonly string[],
): InLab<ImpairParams> | Refusal | undefined {
  const found = lab.read(trace.file, at);
  if (found === undefined) return undefined;
  const { rows, problems, unused } = readTraceCsv(found.text);
  for (const { line, column, ...refusal } of problems) found.refuse({ line, column }, refusal);
  if (problems.length > 0) return undefined;
  if (params.impairment.distribution !== undefined && rows[0]?.jitterNs === undefined) {
    const message = `'distribution' applies to jitter, but ${trace.file} has no jitter column`;
    return { message, path: ['distribution'] };
  }
  const file = trace.file.split('/').at(-1) ?? trace.file;
  const others = unused.length > 0 && { unused };
  return { params: { ...params, trace: { ...trace, file, rows, ...others } } };
}

/** Outside of its phases, where it never is: all that it can want at once. */
export function traceWants(
  params: ImpairParams,
  trace: Trace,
  at: WireDirection,
  fault: string,
): readonly WireWant[] {
  const worst = columnsOf(trace).map((column): [TraceColumn, number] => {
    const values = trace.rows.map((row) => row[column] ?? 0);
    return [column, column === 'rateBitPerSec' ? Math.min(...values) : Math.max(...values)];
  });
  return [rowWant(params, { atNs: 0, ...Object.fromEntries(worst) }, at, fault)];
}

export function tracePhases(
  params: ImpairParams,
  trace: Trace,
  at: WireDirection,
  fault: string,
  span: FaultSpan,
): readonly FaultPhase[] {
  return traceParts(trace, span).map(({ fromNs, toNs, row, number }) => ({
    ...{ fromNs, toNs, row: number },
    wants: [rowWant(params, row, at, fault)],
  }));
}

function rowWant(
  { match, impairment }: ImpairParams,
  row: Trace['rows'][number],
  { link, direction }: WireDirection,
  fault: string,
): WireWant {
  const own = impairmentOfRow(row);
  const { distribution } = impairment;
  const all = {
    ...own,
    ...(own.jitterNs !== undefined && distribution !== undefined && { distribution }),
  };
  return { kind: 'impair', link, direction, fault, match, impairment: all, changes: true };
}

export function traceAsks(trace: Trace): readonly AskedDose[] {
  const columns = columnsOf(trace);
  const doses: AskedDose[] = [];
  if (columns.includes('lossRatio')) {
    doses.push({ quantity: 'loss', ratio: meanOver(trace, ({ lossRatio = 0 }) => lossRatio) });
  }
  const mean = (column: TraceColumn): number => meanOver(trace, (row) => row[column] ?? 0);
  if (columns.includes('delayNs')) doses.push({ quantity: 'delay', ns: mean('delayNs') });
  if (columns.includes('jitterNs')) doses.push({ quantity: 'jitter', ns: mean('jitterNs') });
  if (columns.includes('rateBitPerSec')) {
    doses.push({ quantity: 'rate', bitPerSec: mean('rateBitPerSec') });
  }
  if (columns.some((column) => column !== 'lossRatio')) {
    doses.push({ quantity: 'impair', ratio: null });
  }
  return doses;
}
