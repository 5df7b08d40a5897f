import type { ReportMeasure } from './report.ts';

/** The per-step measures as a grid, and the remaining measures. */
export interface MeasureGrid {
  /** The step IDs that form the columns, in order of first appearance. */
  readonly steps: readonly string[];
  readonly rows: readonly MeasureRow[];
  readonly ungroupedMeasures: readonly ReportMeasure[];
}

export interface MeasureRow {
  readonly name: string;
  readonly form: string;
  readonly text: string;
  /** In the order of `steps`. A cell is undefined if the step has no such measure. */
  readonly cells: readonly (ReportMeasure | undefined)[];
}

/** Groups measures such as `dual-master[bursts]` and `dual-master[deaf]` into one row with a column for each step. */
export function buildMeasureGrid(measures: readonly ReportMeasure[]): MeasureGrid {
  const parsedMeasures = measures.map((measure) => {
    const [, base, step] = /^([^[]+)\[(.+)\]$/.exec(measure.name) ?? [];
    return { measure, base, step };
  });
  const isRow = (base: string | undefined): base is string =>
    base !== undefined && parsedMeasures.filter((item) => item.base === base).length > 1;
  const gridMeasures = parsedMeasures.filter(({ base }) => isRow(base));
  const steps = [...new Set(gridMeasures.flatMap(({ step }) => (step === undefined ? [] : [step])))];
  const rowNames = [...new Set(gridMeasures.flatMap(({ base }) => (base === undefined ? [] : [base])))];
  const rows = rowNames.flatMap((name) => {
    const rowMeasures = gridMeasures.filter(({ base }) => base === name);
    const [first] = rowMeasures;
    if (first === undefined) return [];
    const { form, text } = first.measure;
    const cells = steps.map((step) => rowMeasures.find((item) => item.step === step)?.measure);
    return [{ name, form, text, cells }];
  });
  return {
    steps,
    rows,
    ungroupedMeasures: parsedMeasures.filter(({ base }) => !isRow(base)).map((s) => s.measure),
  };
}
