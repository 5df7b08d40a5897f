import { getOwn } from '../../base/collections/maps.ts';
import type { Expression } from '../../model/signal/expression.ts';
import { ExpressionError } from './expression/expression-error.ts';
import { parseExpression } from './expression/parse.ts';
import type { ProblemCollector } from './problem-collector.ts';
import type { ScenarioData } from './schema/schema.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { parseVariantName, VARIANT_PARAM } from './variants.ts';
import type { YamlPath } from './yaml/yaml.ts';

/** Checks the `variants` section, and the variant names in `only`. */
export function checkVariantRules(data: ScenarioData, problems: ProblemCollector): void {
  checkVariants(data, problems);
  const entries = [
    ...(data.timeline ?? []).map(({ only }, index) => ({ only, path: ['timeline', index, 'only'] })),
    ...Object.entries(data.measure ?? {}).map(([name, { only }]) => ({ only, path: ['measure', name, 'only'] })),
    ...(data.expect ?? []).map(({ only }, index) => ({ only, path: ['expect', index, 'only'] })),
  ];
  for (const { only, path } of entries) if (only !== undefined) checkOnly(data, problems, path, only);
}

function checkVariants({ variants, params = {}, sweep = {} }: ScenarioData, problems: ProblemCollector): void {
  if (variants === undefined) return;
  if (Object.keys(variants).length === 0) {
    problems.add(['variants'], "'variants' is empty", { expected: 'at least one variant, such as plain: {}' });
  }
  if (Object.hasOwn(params, VARIANT_PARAM)) {
    problems.addAtKey(['params', VARIANT_PARAM], "with 'variants', $variant is the name of the current variant", {
      expected: 'another parameter name',
    });
  }
  if (Object.hasOwn(sweep, VARIANT_PARAM)) {
    problems.addAtKey(['sweep', VARIANT_PARAM], "'variant' cannot be swept, because every variant already runs", {
      hint: 'remove this key; to run only some variants, use --variant NAME',
    });
  }
  for (const [name, variant] of Object.entries(variants)) {
    if (parseVariantName(name) === undefined) {
      problems.addAtKey(['variants', name], `'${name}' is a condition, so it cannot be the name of a variant`, {
        expected: 'a name such as enabled or disabled',
      });
    }
    for (const param of Object.keys(variant.params ?? {})) {
      const path = ['variants', name, 'params', param];
      if (!Object.hasOwn(params, param)) {
        problems.addAtKey(path, `unknown parameter '${param}'`, {
          expected: "a parameter that is declared under 'params'",
          near: suggestName(param, Object.keys(params)),
        });
      } else if (param !== 'seeds' && Object.hasOwn(sweep, param)) {
        problems.addAtKey(path, `variant '${name}' sets '${param}', but 'sweep' also gives it values`, {
          expected: "each parameter either in variants or in 'sweep'",
        });
      }
    }
  }
}

/** A misspelled variant name would silently exclude the entry from every run. */
function checkOnly(data: ScenarioData, problems: ProblemCollector, path: YamlPath, only: string): void {
  const word = parseVariantName(only);
  if (data.variants === undefined) {
    if (word === undefined) return;
    const isParam = getOwn(data.params ?? {}, word) !== undefined;
    problems.add(path, `unknown variant '${word}': the scenario has no 'variants'`, {
      expected: 'a variant name, or a condition such as $loss > 10%',
      near: isParam ? `$${word}` : undefined,
    });
    return;
  }
  const names = Object.keys(data.variants);
  const used =
    word === undefined
      ? (problems.attempt(path, () => listComparedNames(parseExpression(only))) ?? [])
      : [{ name: word, offset: only.indexOf(word) }];
  for (const { name, offset } of used.filter((each) => !names.includes(each.name))) {
    const details = { expected: `one of ${names.join(', ')}`, near: suggestName(name, names) };
    problems.addExpressionError(path, new ExpressionError(offset, `unknown variant '${name}'`, details));
  }
}

interface NameInExpression {
  readonly name: string;
  readonly offset: number;
}

/** Returns the names that a condition compares with `$variant`. */
function listComparedNames(expression: Expression): readonly NameInExpression[] {
  if (expression.type === 'not') return listComparedNames(expression.of);
  if (expression.type !== 'binary') return [];
  const sides = [expression.left, expression.right];
  const hasVariant = sides.some((side) => side.type === 'param' && side.name === VARIANT_PARAM);
  return sides.flatMap(hasVariant ? listNames : listComparedNames);
}

function listNames(expression: Expression): readonly NameInExpression[] {
  const { offset } = expression;
  if (expression.type === 'list') return expression.items.flatMap(listNames);
  if (expression.type === 'signal') return [{ name: expression.path, offset }];
  return expression.type === 'string' ? [{ name: expression.value, offset }] : [];
}
