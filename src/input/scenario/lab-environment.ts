import { ExpressionError } from './expression/expression-error.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { evaluateParamText, formatParamValue, resolveParams, type Params, type ParamOverrides } from './params.ts';
import { ProblemCollector } from './problem-collector.ts';
import { formatArgument } from './quantity-format.ts';
import { applyParams, type Scenario } from './read-scenario.ts';
import { findVariant } from './variants.ts';

/**
 * Returns the environment variables that a scenario passes to its lab file, for containerlab's `${ADVERT:=1}` syntax.
 * For example, `lab: {env: {ADVERT: $advert in s}}` passes the parameter `advert` as a number of seconds. The lab file
 * must be read with these variables before the plan is made. The `env` of a variant overrides them.
 * @throws ChaosError 'invalid', or 'usage' for an invalid `set`
 */
export function labEnvironment(scenario: Scenario, set: ParamOverrides = {}): Record<string, string> {
  return renderLabSection(scenario, 'env', set, (text, params) => {
    if (!text.includes('$')) return text;
    const value = evaluateParamText(text, params);
    if (typeof value !== 'object') return String(value);
    if (value.dimension === 'count') return formatArgument(value);
    throw new ExpressionError(0, 'a lab variable must be a plain number, so this value needs a target unit', {
      hint: `for example, write '${text} in s'; to pass the unit too, as a link's 'delay' needs, write '\${${text.replace(/^\$/u, '')}}'`,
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

/**
 * Rejects a variable of the variant that the lab file does not read. The variant would silently run the same lab as the
 * others.
 * @throws ChaosError 'invalid'
 */
export function checkVariantEnvironment(
  scenario: Scenario,
  params: Params,
  labText: string,
  variables?: readonly string[],
): void {
  const variant = findVariant(scenario.data, params);
  // A template can build the name of a variable from parts.
  if (variant?.env === undefined || (variables === undefined && labText.includes('{{'))) return;
  const used = variables ?? [...labText.matchAll(/\$\{?#?(\w+)/gu)].map(([, name = '']) => name);
  const problems = new ProblemCollector(scenario.document);
  for (const name of Object.keys(variant.env).filter((key) => !used.includes(key))) {
    problems.addAtKey(['variants', variant.name, 'env', name], `the lab file does not use the variable '${name}'`, {
      expected: 'a variable that the lab file reads, as in ${NAME:=default}',
      near: suggestName(name, used),
    });
  }
  problems.throwIfAny();
}

function renderLabSection(
  source: Scenario,
  key: 'env' | 'images',
  set: ParamOverrides,
  render: (text: string, params: Params) => string,
): Record<string, string> {
  const scenario = applyParams(source, set);
  const { lab } = scenario.data;
  const labData: Partial<Record<typeof key, Readonly<Record<string, string>> | undefined>> =
    typeof lab === 'object' ? lab : {};
  const params = resolveParams(scenario, set);
  const problems = new ProblemCollector(scenario.document);
  const variant = key === 'env' ? findVariant(scenario.data, params) : undefined;
  const values: Record<string, string> = {};
  for (const [name, text] of Object.entries({ ...labData[key], ...variant?.env })) {
    const isFromVariant = variant?.env !== undefined && Object.hasOwn(variant.env, name);
    const path = isFromVariant ? ['variants', variant.name, key, name] : ['lab', key, name];
    const value = problems.attempt(path, () => render(text, params));
    if (value !== undefined) values[name] = value;
  }
  problems.throwIfAny();
  return values;
}
