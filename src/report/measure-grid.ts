import type { ReportMeasure } from './report.ts';

/** The per-step measures as a grid, and the remaining measures. */
export interface MeasureGrid {
  /** In order of first appearance. */
  readonly steps: readonly string[];
  readonly rows: readonly MeasureRow[];
  readonly others: readonly ReportMeasure[];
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
  const split = measures.map((measure) => {
    const [, base, step] = /^([^[]+)\[(.+)\]$/.exec(measure.name) ?? [];
    return { measure, base, step };
  });
  const isRow = (base: string | undefined): base is string =>
    base !== undefined && split.filter((item) => item.base === base).length > 1;
  const inRows = split.filter(({ base }) => isRow(base));
  const steps = [...new Set(inRows.flatMap(({ step }) => (step === undefined ? [] : [step])))];
  const bases = [...new Set(inRows.flatMap(({ base }) => (base === undefined ? [] : [base])))];
  const rows = bases.flatMap((name) => {
    const rowMeasures = inRows.filter(({ base }) => base === name);
    const [first] = rowMeasures;
    if (first === undefined) return [];
    const { form, text } = first.measure;
    const cells = steps.map((step) => rowMeasures.find((item) => item.step === step)?.measure);
    return [{ name, form, text, cells }];
  });
  return { steps, rows, others: split.filter(({ base }) => !isRow(base)).map((s) => s.measure) };
}
