import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { getOwn } from '../../../base/collections/maps.ts';
import { exponential, uniform } from '../../../plugins/fault/random.ts';
import type { DISTRIBUTION_NAMES, Expression } from '../../../model/signal/expression.ts';
import { evaluateParamExpression } from '../../../input/scenario/expression/type-check.ts';
import { ExpressionError } from '../../../input/scenario/expression/expression-error.ts';
import { parseExpression, type EvaluateCall, type FunctionCall } from '../../../input/scenario/expression/parse.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import { evaluateDuration } from '../../../input/scenario/expression/time.ts';
import type { Params } from '../../../input/scenario/params.ts';
import { formatDuration } from '../../../input/scenario/units.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { PlanContext } from '../plan-context.ts';

/** Draws a duration in ns. The caller must clamp values that are zero or negative. */
export type DurationDistribution = (random: RandomGenerator) => number;

type DistributionArgument = 'duration' | 'number';

interface DistributionDefinition {
  readonly argumentTypes: readonly DistributionArgument[];
  readonly example: string;
  /** Returns an error message if the arguments are invalid. */
  validate(values: readonly number[]): string | undefined;
  draw(values: readonly number[], random: RandomGenerator): number;
}

const requirePositive = ([first = 0]: readonly number[]): string | undefined =>
  first > 0 ? undefined : 'the duration must be above 0s';

/** The distributions by their names in expressions. */
const distributions: Readonly<Record<string, DistributionDefinition>> = {
  exp: {
    argumentTypes: ['duration'],
    example: 'exp(2s): the mean',
    validate: requirePositive,
    draw: ([mean = 0], random) => exponential(random, mean),
  },
  uniform: {
    argumentTypes: ['duration', 'duration'],
    example: 'uniform(1s, 3s): the minimum and the maximum',
    validate: ([from = 0, to = 0]) =>
      from >= 0 && to > from ? undefined : 'the minimum must be 0s or more, and the maximum must be above it',
    draw: ([from = 0, to = 0], random) => from + uniform(random) * (to - from),
  },
  normal: {
    argumentTypes: ['duration', 'duration'],
    example: 'normal(2s, 500ms): the mean and the standard deviation',
    validate: requirePositive,
    draw: ([mean = 0, deviation = 0], random) => mean + deviation * standardNormal(random),
  },
  pareto: {
    argumentTypes: ['duration', 'number'],
    example: 'pareto(1s, 1.5): the minimum and the shape',
    validate: ([shortest = 0, shape = 0]) =>
      requirePositive([shortest]) ?? (shape > 1 ? undefined : 'the shape must be above 1, or the mean is infinite'),
    draw: ([shortest = 0, shape = 1], random) => shortest / (1 - uniform(random)) ** (1 / shape),
  },
} satisfies Record<(typeof DISTRIBUTION_NAMES)[number], DistributionDefinition>;

/** Uses the Box-Muller transform (1958). */
function standardNormal(random: RandomGenerator): number {
  const radius = Math.sqrt(-2 * Math.log(1 - uniform(random)));
  return radius * Math.cos(2 * Math.PI * uniform(random));
}

/**
 * Parses a distribution such as `exp(2s)`. Returns 'none' if the text is not a distribution, and undefined after
 * reporting a problem.
 */
export function parseDistributionAt(
  context: PlanContext,
  path: YamlPath,
  text: string,
): DurationDistribution | undefined | 'none' {
  const [, name = '', argumentList] = /^\s*([a-z]+)\s*\((.*)\)\s*$/su.exec(text) ?? [];
  if (argumentList === undefined) return 'none';
  return context.problems.attempt(path, () => {
    const parameters = argumentList.split(',').map((argument) => parseExpression(argument));
    return createDistribution(context.params, { name, parameters, text, offset: 0 });
  });
}

/** Returns a function that draws a whole number of milliseconds for each distribution in a time expression. */
export function createDurationDrawer(params: Params, random: RandomGenerator): EvaluateCall {
  return (call) => Math.max(1, Math.round(createDistribution(params, call)(random) / 1e6)) * 1e6;
}

/** @throws ExpressionError */
function createDistribution(params: Params, { name, parameters, text, offset }: FunctionCall): DurationDistribution {
  const definition = getOwn(distributions, name);
  if (definition === undefined) {
    const examples = Object.values(distributions).map(({ example }) => example.split(':')[0]);
    throw new ExpressionError(offset, `unknown distribution '${name}'`, { expected: examples.join(', ') });
  }
  const { argumentTypes, example: expected } = definition;
  if (parameters.length !== argumentTypes.length) {
    throw new ExpressionError(offset, `'${text}' has the wrong number of arguments`, { expected });
  }
  const values = parameters.map((parameter, i) =>
    argumentTypes[i] === 'duration' ? evaluateDuration(parameter, params) : evaluateNumber(parameter, params),
  );
  const problem = definition.validate(values);
  if (problem !== undefined) {
    const shown = values.map((value, i) => (argumentTypes[i] === 'duration' ? formatDuration(value) : value));
    const hint = text.includes('$') ? `with these parameters, ${text} is ${name}(${shown.join(', ')})` : undefined;
    throw new ExpressionError(offset, problem, { expected, hint });
  }
  return (random) => definition.draw(values, random);
}

/** @throws ExpressionError */
function evaluateNumber(expression: Expression, params: Params): number {
  const value = evaluateParamExpression(expression, params);
  if (typeof value === 'object' && value.dimension === 'count') return value.value;
  throw new ExpressionError(expression.offset, `'${printExpression(expression)}' is not a number without a unit`);
}
