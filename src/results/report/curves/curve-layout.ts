import { sampleEvenly } from '../../../base/collections/lists.ts';
import { formatCount } from '../../../base/text/format.ts';
import type { CurveCell, CurveMeasure, Curves } from './build-curves.ts';
import type { Estimate } from './estimate.ts';
import { parseNumericValues } from './parameters.ts';

/** Arranges the cells of a sweep along one parameter, with one series for each combination of the other parameters. */
export interface CurveLayout {
  readonly parameter: string;
  readonly values: readonly string[];
  /** The values as numbers, or undefined if they are categories. */
  readonly numbers: readonly number[] | undefined;
  readonly series: readonly {
    /** For example 'advert=1s'. It is empty if only one parameter was swept. */
    readonly label: string;
    /** The index of the cell for each value, or undefined if the batch has no such cell. */
    readonly cells: readonly (number | undefined)[];
  }[];
  /** Sentences that state which values and series were left out. */
  readonly omissions: readonly string[];
}

export interface CurveSeries {
  readonly label: string;
  /** In the order of the layout's values. */
  readonly estimates: readonly (Estimate | undefined)[];
}

const MAX_NUMERIC_VALUES = 50;
const MAX_CATEGORIES = 20;
const MAX_SERIES = 24;

export function layOutCurve(curves: Curves, parameterIndex: number): CurveLayout {
  const { parameters } = curves;
  const { name = '', values: allValues = [] } = parameters[parameterIndex] ?? {};
  const allNumbers = parseNumericValues(allValues);
  const maxValues = allNumbers === undefined ? MAX_CATEGORIES : MAX_NUMERIC_VALUES;
  const values = pickEvenly(allValues, maxValues);
  const shownValues = new Set(values);
  const withoutParameter = (items: readonly string[]): string[] => items.filter((_, i) => i !== parameterIndex);
  const groups = Map.groupBy(sortCells(curves, parameterIndex), ([, cell]) =>
    JSON.stringify(withoutParameter(cell.values)),
  );
  const candidates = [...groups.values()].filter((group) =>
    group.some(([, cell]) => shownValues.has(cell.values[parameterIndex] ?? '')),
  );
  const series = pickEvenly(candidates, MAX_SERIES).map((group) => {
    const cellsByValue = new Map(group.map(([index, cell]) => [cell.values[parameterIndex], index]));
    const assignments = parameters.map((parameter, i) => `${parameter.name}=${group[0]?.[1].values[i] ?? ''}`);
    return { label: withoutParameter(assignments).join(', '), cells: values.map((value) => cellsByValue.get(value)) };
  });
  const omissions = [
    values.length < allValues.length &&
      `Showing ${values.length} of ${formatCount(allValues.length, 'value')} of ${name}.`,
    series.length < groups.size && `Showing ${series.length} of ${groups.size} combinations of the other parameters.`,
  ].filter((text) => text !== false);
  return { parameter: name, values, numbers: allNumbers && pickEvenly(allNumbers, maxValues), series, omissions };
}

/** Returns the cells with their indexes, sorted by the values of all parameters except one. */
function sortCells({ parameters, cells }: Curves, ignoredIndex: number): readonly (readonly [number, CurveCell])[] {
  const ranks = parameters.map(({ values }) => new Map(values.map((value, rank) => [value, rank])));
  return [...cells.entries()].sort(([, a], [, b]) => {
    const i = a.values.findIndex((value, index) => index !== ignoredIndex && value !== b.values[index]);
    const getRank = ({ values }: CurveCell): number => ranks[i]?.get(values[i] ?? '') ?? 0;
    return getRank(a) - getRank(b);
  });
}

export function listSeries({ series }: CurveLayout, { estimates }: CurveMeasure): readonly CurveSeries[] {
  return series.map(({ label, cells }) => ({
    label,
    estimates: cells.map((index) => (index === undefined ? undefined : estimates[index])),
  }));
}

/** Picks at most `count` evenly spaced items, including the first and the last. */
export function pickEvenly<Item>(items: readonly Item[], count: number): readonly Item[] {
  return [...items.slice(0, 1), ...sampleEvenly(items.slice(1), count - 1)];
}
