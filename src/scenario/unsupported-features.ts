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
  const reportVariantName = (path: YamlPath, only: string | undefined): void => {
    if (isVariantName(only)) report([...path, 'only'], "'only' with a variant name");
  };
  for (const [index, { only }] of (data.timeline ?? []).entries()) reportVariantName(['timeline', index], only);
  for (const [name, measure] of Object.entries(data.measure ?? {})) {
    if (measure.of !== undefined && measure.convergence === undefined)
      report(['measure', name, 'of'], "'of' in a measure other than 'convergence'");
    reportVariantName(['measure', name], measure.only);
  }
  for (const [index, { only }] of (data.expect ?? []).entries()) reportVariantName(['expect', index], only);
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
