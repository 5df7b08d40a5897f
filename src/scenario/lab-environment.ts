import { ExpressionError } from './expression/expression-error.ts';
import { suggestName } from './suggest-name.ts';
import { evaluateParamText, formatParamValue, resolveParams, type Params, type ParamOverrides } from './params.ts';
import { ProblemCollector } from './problem-collector.ts';
import type { Scenario } from './read-scenario.ts';

/**
 * Returns the environment variables that a scenario passes to its lab file, for containerlab's `${ADVERT:=1}` syntax.
 * For example, `lab: {env: {ADVERT: $advert in s}}` passes the parameter `advert` as a number of seconds. The lab file
 * must be read with these variables before the plan is made.
 * @throws ChaosError 'invalid', or 'usage' for an invalid `set`
 */
export function labEnvironment(scenario: Scenario, set: ParamOverrides = {}): Record<string, string> {
  return renderLabSection(scenario, 'env', set, (text, params) => {
    if (!text.includes('$')) return text;
    const value = evaluateParamText(text, params);
    if (typeof value !== 'object') return String(value);
    if (value.dimension === 'count') return String(value.value);
    throw new ExpressionError(0, 'a lab variable must be a plain number, so this value needs a target unit', {
      hint: `for example, write '${text} in s'`,
    });
  });
}

/**
 * Returns the scenario's image overrides (`lab: {images: {frr-ssh: frr:$version}}`) with parameters substituted, so
 * that a version can be swept like any other value.
 * @throws ChaosError 'invalid', or 'usage' for an invalid `set`
 */
export function resolveLabImages(scenario: Scenario, set: ParamOverrides = {}): Record<string, string> {
  return renderLabSection(scenario, 'images', set, (template, params) =>
    template.replaceAll(/\$([A-Za-z_][\w-]*)/g, (match, name: string, offset: number) => {
      const value = params.get(name);
      if (value !== undefined) return formatParamValue(value);
      const near = suggestName(name, params.keys());
      throw new ExpressionError(offset, `unknown parameter '${match}'`, {
        ...(near !== undefined && { near: `$${near}` }),
      });
    }),
  );
}

function renderLabSection(
  scenario: Scenario,
  key: 'env' | 'images',
  set: ParamOverrides,
  render: (text: string, params: Params) => string,
): Record<string, string> {
  const { lab } = scenario.data;
  const labData: Partial<Record<typeof key, Readonly<Record<string, string>> | undefined>> =
    typeof lab === 'object' ? lab : {};
  const params = resolveParams(scenario, set);
  const problems = new ProblemCollector(scenario.document);
  const values: Record<string, string> = {};
  for (const [name, text] of Object.entries(labData[key] ?? {})) {
    const value = problems.attempt(['lab', key, name], () => render(text, params));
    if (value !== undefined) values[name] = value;
  }
  problems.throwIfAny();
  return values;
}
