import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { describePlan } from '../../experiment/plan/describe/describe-plan.ts';
import { driverOption, imageOption, seedOption, setOption, variantOption } from '../common-arguments.ts';
import { parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { defineCommand } from '../command.ts';
import { planScenario, readScenarioFile } from '../../orchestration/runner/read/read-plan.ts';
import { checkDriver, resolveDriver } from '../../orchestration/runner/driver.ts';
import { toPrintableLine } from '../../results/report/paint.ts';
import { resolveParams } from '../../input/scenario/params.ts';
import { findVariant, selectOneVariant, selectVariants, type Variant } from '../../input/scenario/variants.ts';
import { readRunSecrets } from '../../orchestration/runner/directory/read-run-secrets.ts';

function formatSweepLine(sweptParams: readonly string[]): string {
  if (sweptParams.length === 0) return '';
  return `sweep     chaos run repeats this scenario with different values for ${sweptParams.join(', ')}; this plan shows a single run\n`;
}

function formatVariantLine(variant: Variant | undefined): string {
  if (variant === undefined) return '';
  return `${toPrintableLine(`variant   ${variant.name}${variant.about === undefined ? '' : `: ${variant.about.trim()}`}`)}\n`;
}

export const command = defineCommand({
  about: 'show the resolved timeline of a scenario without starting anything (a dry run)',
  positionals: [{ name: 'file', about: 'a scenario', required: true }],
  options: {
    seed: seedOption,
    set: setOption,
    variant: { ...variantOption, about: 'show only this variant of the scenario (default: all variants)' },
    image: imageOption,
    driver: driverOption,
    json: { type: 'boolean', about: 'print the plan as JSON, as it is stored in run.json but without secrets' },
  },
  examples: [['chaos plan flaky-wan.yml', 'show each step and its start time']],
  labHostMode: 'pass-connection',
  async run({ file, seed, set, variant, image, driver, json }, io, host) {
    await checkDriver({ driver });
    const scenario = readScenarioFile(resolveScenario(file, io));
    const { data } = scenario;
    const assignments = parseAssignments(set);
    const inputs = { seed, images: parseAssignments(image, '--image'), driver, host };
    // The JSON output is a single plan.
    const selected = json
      ? [selectOneVariant(data, assignments, variant)]
      : selectVariants(data, assignments, variant === undefined ? [] : [variant]);
    const texts: string[] = [];
    for (const values of selected) {
      const params = resolveParams(scenario, values);
      const planned = await planScenario(scenario, { ...inputs, set: params });
      resolveDriver(planned.plan.topology, { driver });
      const plan = readRunSecrets({ ...planned, scenarioText: scenario.text }).maskPlan();
      texts.push(
        json ? toSafeJson(plan) : `${describePlan(plan).trimEnd()}\n${formatVariantLine(findVariant(data, params))}`,
      );
    }
    io.out(`${texts.join('\n')}${json ? '' : formatSweepLine(Object.keys(data.sweep ?? {}))}`);
    return 0;
  },
});
