import { maxOf, minOf } from '../../../base/collections/lists.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import type { ExpectedEffect, WireDirection, DesiredEffect } from '../../../model/desired-state/desired-effect.ts';
import type { FaultPhase, FaultSpan, ResolvedFaultParams, FaultResolveContext } from '../fault.ts';
import type { ImpairParams } from './impair-schema.ts';
import {
  getTraceColumns,
  rowToImpairment,
  timeWeightedMean,
  getTraceSegments,
  type ImpairTrace,
  type TraceColumn,
} from './trace.ts';
import { readTraceCsv } from './trace-csv.ts';

/* Implements `impair` with a trace, where each row of a CSV file changes the impairment. */

/**
 * Reads the trace's CSV file and copies its rows into the parameters, so that the plan does not depend on the file.
 * Returns undefined if errors in the file were reported.
 */
export function loadTrace(
  params: ImpairParams,
  trace: ImpairTrace,
  lab: FaultResolveContext,
  yamlPath: readonly string[],
): ResolvedFaultParams<ImpairParams> | ParamRejection | undefined {
  const source = lab.read(trace.file, yamlPath);
  if (source === undefined) return undefined;
  const { rows, problems, ignoredColumns } = readTraceCsv(source.text);
  for (const { line, column, ...problem } of problems) source.refuse({ line, column }, problem);
  if (problems.length > 0) return undefined;
  if (params.impairment.distribution !== undefined && rows[0]?.jitterNs === undefined) {
    const message = `'distribution' applies to jitter, but ${trace.file} has no jitter column`;
    return { message, path: ['distribution'] };
  }
  const file = trace.file.split('/').at(-1) ?? trace.file;
  const unusedField = ignoredColumns.length > 0 && { unused: ignoredColumns };
  return { params: { ...params, trace: { ...trace, file, rows, ...unusedField } } };
}

/**
 * Returns one desired state with the worst value of each trace column. This state is never applied to the link, because
 * a phase is active for the whole duration of the fault.
 */
export function traceDesiredStates(
  params: ImpairParams,
  trace: ImpairTrace,
  direction: WireDirection,
  fault: string,
): readonly DesiredEffect[] {
  const worstValues = getTraceColumns(trace).map((column): [TraceColumn, number] => {
    const values = trace.rows.map((row) => row[column] ?? 0);
    return [column, column === 'rateBitPerSec' ? minOf(values) : maxOf(values)];
  });
  return [rowDesiredState(params, { atNs: 0, ...Object.fromEntries(worstValues) }, direction, fault)];
}

/** Returns one phase for each trace row that applies during the fault. */
export function tracePhases(
  params: ImpairParams,
  trace: ImpairTrace,
  direction: WireDirection,
  fault: string,
  span: FaultSpan,
): readonly FaultPhase[] {
  return getTraceSegments(trace, span).map(({ fromNs, toNs, row, rowNumber }) => ({
    fromNs,
    toNs,
    row: rowNumber,
    wants: [rowDesiredState(params, row, direction, fault)],
  }));
}

function rowDesiredState(
  { match, impairment }: ImpairParams,
  row: ImpairTrace['rows'][number],
  { link, direction }: WireDirection,
  fault: string,
): DesiredEffect {
  const rowImpairment = rowToImpairment(row);
  const { distribution } = impairment;
  const combined = {
    ...rowImpairment,
    ...(rowImpairment.jitterNs !== undefined && distribution !== undefined && { distribution }),
  };
  return { kind: 'impair', link, direction, fault, match, impairment: combined, changes: true };
}

/** Returns the effects that fault verification should measure: the time-weighted mean of each column. */
export function traceExpectedEffects(trace: ImpairTrace): readonly ExpectedEffect[] {
  const columns = getTraceColumns(trace);
  const effects: ExpectedEffect[] = [];
  const mean = (column: TraceColumn): number => timeWeightedMean(trace, column);
  if (columns.includes('lossRatio')) effects.push({ quantity: 'loss', ratio: mean('lossRatio') });
  if (columns.includes('delayNs')) effects.push({ quantity: 'delay', ns: mean('delayNs') });
  if (columns.includes('jitterNs')) effects.push({ quantity: 'jitter', ns: mean('jitterNs') });
  if (columns.includes('rateBitPerSec')) effects.push({ quantity: 'rate', bitPerSec: mean('rateBitPerSec') });
  if (columns.some((column) => column !== 'lossRatio')) effects.push({ quantity: 'impair', ratio: null });
  return effects;
}
