import { ProblemCollector } from './problem-collector.ts';
import type { Scenario } from './read-scenario.ts';
import type { YamlPath } from './yaml.ts';

/**
 * Rejects features that the schema accepts but this version does not implement, so that none is silently ignored.
 * @throws ChaosError 'not-yet' with every occurrence
 */
export function rejectUnsupportedFeatures(scenario: Scenario): void {
  const problems = new ProblemCollector(scenario.document);
  const { data } = scenario;
  const report = (path: YamlPath, feature: string): void => {
    problems.addAtKey(path, `${feature} is not supported in this version`);
  };
  for (const [index, step] of (data.timeline ?? []).entries()) {
    if (isVariantName(step.only)) report(['timeline', index, 'only'], "'only' with a variant name");
  }
  for (const [name, measure] of Object.entries(data.measure ?? {})) {
    if (measure.of !== undefined && measure.convergence === undefined)
      report(['measure', name, 'of'], "'of' in a measure other than 'convergence'");
    if (isVariantName(measure.only)) report(['measure', name, 'only'], "'only' with a variant name");
  }
  for (const [index, expect] of (data.expect ?? []).entries()) {
    if (isVariantName(expect.only)) report(['expect', index, 'only'], "'only' with a variant name");
  }
  if (data.variants !== undefined) report(['variants'], "'variants'");
  if (data.compare !== undefined) report(['compare'], "'compare'");
  if (data.needs?.images !== undefined) report(['needs', 'images'], "'needs.images'");
  problems.throwIfAny('not-yet');
}

/**
 * Returns true if the value of `only` is a single word, which names a scenario variant. Any other value is a condition,
 * such as `$loss > 10%`.
 */
function isVariantName(only: string | undefined): boolean {
  return only !== undefined && /^[A-Za-z_][\w-]*$/.test(only.trim()) && !/^(?:true|false)$/.test(only);
}
