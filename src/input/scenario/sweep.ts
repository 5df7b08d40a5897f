import { getOwn } from '../../base/collections/maps.ts';
import { unique } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { parseRange } from './expression/parse.ts';
import { ExpressionError } from './expression/expression-error.ts';
import type { ParamValue } from './expression/scope.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { getSourceText, formatParamValue, readParam, resolveParams, type Params } from './params.ts';
import { ProblemCollector } from './problem-collector.ts';
import { formatQuantity } from './quantity-format.ts';
import type { Scenario } from './read-scenario.ts';
import type { YamlPath } from './yaml/yaml.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { selectVariants } from './variants.ts';

/** One run of a parameter sweep: its parameters in the text form of `--set`, and its seed. */
export interface SweepCell {
  readonly params: Readonly<Record<string, string>>;
  /** The resolved values of all parameters, including defaults. */
  readonly values: Params;
  readonly seed: number;
}

export interface SweepOptions {
  /** The value of `--seeds`, such as `1..20`, `1,5,9` or `7`. It replaces the seeds of the file. */
  readonly seeds?: string | undefined;
  /** The seed to use if no seeds are given. Defaults to 1. */
  readonly seed?: number | undefined;
  /** The values from `--set`. A parameter that is set is not swept. */
  readonly set?: Readonly<Record<string, string>> | undefined;
  /** The variants to run. Default: all. */
  readonly variants?: readonly string[] | undefined;
}

/** A larger sweep indicates a mistake in a range. */
const MAX_SWEEP_RUNS = 100_000;

/**
 * Returns the runs of a scenario: every combination of a variant and parameter values, each with the same list of seeds.
 * Parameters vary in file order, and the seed varies fastest. Without variants, `sweep` and seeds, there is one run.
 * @throws ChaosError 'invalid' for the file, or 'usage' for the options
 */
export function expandSweep(scenario: Scenario, options: SweepOptions = {}): readonly SweepCell[] {
  const { set = {}, seed = 1 } = options;
  let points = selectVariants(scenario.data, set, options.variants).map((params): Omit<SweepCell, 'seed'> => ({
    params: { ...params },
    values: resolveParams(scenario, params),
  }));
  const problems = new ProblemCollector(scenario.document);
  const { seeds: seedsInFile, ...sweptParams } = scenario.data.sweep ?? {};
  const axes = Object.entries(sweptParams)
    .filter(([name]) => !Object.hasOwn(set, name))
    .map(([name, input]) => [name, parseAxis(scenario, problems, name, input)] as const);
  const fileSeeds =
    seedsInFile === undefined
      ? [seed]
      : (problems.attempt(['sweep', 'seeds'], () => parseSeeds(toSeedText(seedsInFile))) ?? []);
  problems.throwIfAny();
  const seeds = options.seeds === undefined ? fileSeeds : parseSeeds(options.seeds, 'usage');
  const size = axes.reduce((product, [, axisValues]) => product * axisValues.length, points.length * seeds.length);
  if (size > MAX_SWEEP_RUNS) {
    throw new ChaosError('usage', `the sweep has too many runs: ${size} (limit ${MAX_SWEEP_RUNS})`);
  }
  for (const [name, axisValues] of axes) {
    points = points.flatMap((point) =>
      axisValues.map((value) => ({
        params: { ...point.params, [name]: formatParamValue(value) },
        values: new Map([...point.values, [name, value]]),
      })),
    );
  }
  return points.flatMap((point) => seeds.map((item) => ({ ...point, seed: item })));
}

/**
 * Parses `1..20`, `1,5,9` or `7` into unique integers from 0 to 2^53 - 1.
 * @throws ChaosError
 */
export function parseSeeds(text: string, code: 'invalid' | 'usage' = 'invalid'): readonly number[] {
  const seeds = text.split(',').flatMap((part) => {
    const match = /^\s*(\d+)\s*(?:\.\.\s*(\d+)\s*)?$/.exec(part);
    const from = Number(match?.[1]);
    const to = Number(match?.[2] ?? match?.[1]);
    if (match === null || !Number.isSafeInteger(from) || !Number.isSafeInteger(to) || to < from) {
      throw new ChaosError(code, `invalid seeds '${text}'; expected 1..20, 1,5,9 or 7, with each seed below 2^53`);
    }
    if (to - from >= MAX_SWEEP_RUNS) throw new ChaosError(code, `'${part}': too many seeds (limit ${MAX_SWEEP_RUNS})`);
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  });
  return unique(seeds);
}

function toSeedText(value: unknown): string {
  if (Array.isArray(value)) return value.map(String).join(',');
  return typeof value === 'string' || typeof value === 'number' ? String(value) : JSON.stringify(value);
}

/**
 * Parses a list, a range of counts such as `1..5`, or `{from, to, step}`. Every value must be valid for the parameter.
 */
export function parseAxis(
  scenario: Scenario,
  problems: ProblemCollector,
  name: string,
  input: unknown,
): readonly ParamValue[] {
  const path = ['sweep', name];
  const declared = scenario.data.params ?? {};
  const data = getOwn(declared, name);
  if (data === undefined) {
    const near = suggestName(name, [...Object.keys(declared), 'seeds']);
    problems.addAtKey(path, `cannot sweep the unknown parameter '${name}'`, { near });
    return [];
  }
  const read = (text: string, valuePath: YamlPath, declaration = data, label = name): ParamValue | undefined => {
    try {
      return readParam(label, declaration, text);
    } catch (error) {
      if (!(error instanceof ChaosError)) throw error;
      problems.add(valuePath, error.message);
      return undefined;
    }
  };
  if (Array.isArray(input)) {
    if (input.length === 0) problems.add(path, 'the list of sweep values must not be empty');
    return input.flatMap((item: unknown, index) => {
      const valuePath = [...path, index];
      if (typeof item !== 'string' && typeof item !== 'number' && typeof item !== 'boolean') {
        problems.add(valuePath, 'expected a single value such as 30%, 5 or fast');
        return [];
      }
      return read(getSourceText(scenario.document, valuePath, String(item)), valuePath) ?? [];
    });
  }
  const range = readRange(problems, path, input);
  if (range === undefined) return [];
  const from = read(range.from, path);
  if (from === undefined) return [];
  if (typeof from !== 'object') {
    problems.add(path, `'${name}' is not numeric, so it needs a list instead of a range`);
    return [];
  }
  // The step and the upper end need only the parameter's type. Each resulting value is checked below.
  const [to, step] = (['to', 'step'] as const).map((key) => read(range[key], path, { default: range.from }, key));
  if (to === undefined || step === undefined) return [];
  if (typeof to !== 'object' || typeof step !== 'object') {
    problems.add(path, `a range of '${name}' needs numbers; use a list for versions`);
    return [];
  }
  const n = Math.floor((to.value - from.value) / step.value + 1e-9) + 1;
  if (!(step.value > 0) || n < 1 || n > MAX_SWEEP_RUNS) {
    problems.add(
      path,
      `invalid range from ${from.text} to ${to.text}: it must ascend with a positive step and have at most ${MAX_SWEEP_RUNS} values`,
    );
    return [];
  }
  const values: ParamValue[] = [];
  for (let i = 0; i < n; i++) {
    // In floating point, 10% + 2 * 10% is 0.30000000000000004.
    const value = Number((from.value + i * step.value).toPrecision(14));
    const checked = read(formatQuantity({ dimension: from.dimension, value }), path);
    if (checked === undefined) return [];
    values.push(checked);
  }
  return values;
}

interface SweepRange {
  readonly from: string;
  readonly to: string;
  readonly step: string;
}

function readRange(problems: ProblemCollector, path: YamlPath, input: unknown): SweepRange | undefined {
  const expected = 'a list [10%, 30%], a range 1..5, or {from: 10%, to: 50%, step: 10%}';
  if (typeof input === 'string') {
    const range = problems.attempt(path, () => parseRange(input));
    if (range === undefined) return undefined;
    if (range.from.type !== 'quantity' || range.to.type !== 'quantity' || range.from.dimension !== 'count') {
      problems.addExpressionError(
        path,
        new ExpressionError(0, 'a range of values with units needs a step', { expected }),
      );
      return undefined;
    }
    return { from: String(range.from.value), to: String(range.to.value), step: '1' };
  }
  if (isMap(input)) {
    const { from, to, step, ...rest } = input;
    const unknown = Object.keys(rest)[0];
    if (unknown !== undefined) {
      problems.addAtKey([...path, unknown], `unknown key '${unknown}'`, {
        expected: 'from, to, step',
      });
      return undefined;
    }
    if ([from, to, step].every((item) => typeof item === 'string' || typeof item === 'number')) {
      return { from: String(from), to: String(to), step: String(step) };
    }
  }
  problems.add(path, `invalid sweep values for '${String(path.at(-1))}'`, { expected });
  return undefined;
}
