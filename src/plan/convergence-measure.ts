import { parseExpression } from '../scenario/expression/parse.ts';
import { checkExpression } from '../scenario/expression/type-check.ts';
import { suggestName } from '../scenario/suggest-name.ts';
import type { MeasureData } from '../scenario/schema-check.ts';
import type { YamlPath } from '../scenario/yaml.ts';
import type { PlannedMeasure } from './plan.ts';
import type { SignalPlanContext } from './plan-context.ts';
import type { WindowResolver } from './window-resolver.ts';

/** Matches the signals that show convergence: the path of a flow, or the black holes of the routing tables. */
const CONVERGENCE_SIGNAL = /^([^.[]+)\.(?:way|black-holes)$/;

/** Plans `{convergence: flow, of: cut.start}`. Returns undefined after reporting a problem. */
export function planConvergenceMeasure(
  context: SignalPlanContext,
  windows: WindowResolver,
  path: YamlPath,
  { convergence: id = '', of = '' }: MeasureData,
): Pick<PlannedMeasure, 'expression' | 'window'> | undefined {
  const { problems, signals } = context;
  const signalByOwner = new Map(
    [...signals.keys()].flatMap((signal) => {
      const owner = CONVERGENCE_SIGNAL.exec(signal)?.[1];
      return owner === undefined ? [] : [[owner, signal] as const];
    }),
  );
  const signal = signalByOwner.get(id);
  if (signal === undefined) {
    problems.add(
      [...path, 'convergence'],
      `cannot measure convergence with '${id}': it does not report a path or routes`,
      {
        expected: "the name of a probe of kind 'path', or of an observer of kind 'routes'",
        near: suggestName(id, [...signalByOwner.keys()]),
      },
    );
  }
  const boundary = windows.parseStepBoundary([...path, 'of'], of);
  if (signal === undefined || boundary === undefined) return undefined;
  return {
    expression: checkExpression(parseExpression(signal), context).expression,
    window: { text: of, from: boundary, to: boundary },
  };
}
