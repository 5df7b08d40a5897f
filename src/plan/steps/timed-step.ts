import type { StepData } from '../../scenario/schema-step.ts';
import type { PlannedStep, WindowBoundary } from '../plan.ts';

/** The window of a step, once for each repetition: `cut`, or `cut[2]`. */
export type StepWindow = Pick<
  PlannedStep,
  'id' | 'starts' | 'ends' | 'latest' | 'startNs' | 'endNs'
>;

/** A step of the file with the windows that it gets; none when something is wrong with it. */
export interface TimedStep {
  readonly index: number;
  readonly data: StepData;
  readonly windows: readonly StepWindow[];
}

/** ns since ready; or an edge that only the run knows */
export type PlannedTimePoint = number | WindowBoundary;

/** A window that may be of several repetitions: which of them begins it and which ends it. */
export type StepSpan = StepWindow & {
  readonly boundaries: { readonly start: string; readonly end: string };
};

/** The window that a name means: a step, one of its repetitions, or all of them from first to last. */
export function findStepSpan(name: string, windows: readonly StepWindow[]): StepSpan | undefined {
  const exact = windows.find((window) => window.id === name);
  if (exact !== undefined) return { ...exact, boundaries: { start: name, end: name } };
  const repetitions = windows.filter((window) => window.id.startsWith(`${name}[`));
  const [first, last] = [repetitions[0], repetitions.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const { startNs: _, ...from } = first;
  return {
    ...from,
    id: name,
    ...(first.latest &&
      last.latest && { latest: { startNs: first.latest.startNs, endNs: last.latest.endNs } }),
    startNs: first.startNs,
    endNs: last.endNs,
    boundaries: { start: first.id, end: last.id },
  };
}
