import { attempt } from '../../../base/errors/catch-error.ts';
import { toChecksum } from '../../../base/collections/checksum.ts';
import { MASK } from '../../../base/text/secret-names.ts';
import { formatQuantity, parseQuantity } from '../../../input/scenario/quantity-format.ts';
import type { PlanContext } from '../plan-context.ts';
import { getIncludedSteps } from './plan-steps.ts';
import { createSettingsMasker } from '../../secrets/settings-masker.ts';
import { findScenarioSecrets } from '../../secrets/scenario-secrets.ts';

/**
 * Returns a checksum of each step as it is written, with the parameters, groups and files that it names, and without its
 * secrets. The planned steps cannot serve this purpose, because they also change with the seed and the lab.
 * @param files the text of each file that the steps have read, by its name in the scenario
 */
export function hashSteps(context: PlanContext, files: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const groups = new Map<string, string>();
  // A group can contain the groups above it.
  for (const [name, members] of Object.entries(context.scenario.data.groups ?? {})) {
    groups.set(name, toChecksum(members.map((member) => groups.get(member) ?? member)));
  }
  const secrets = findScenarioSecrets(context.scenario, context.params, context.topology.secrets?.values);
  const maskSecrets = createSettingsMasker(secrets, context.topology);
  const params = new Map(
    [...context.params].map(([name, value]) => [name, secrets.isSecretParam(name) ? MASK : value]),
  );
  const resolve = (step: unknown): unknown => {
    const masked = maskSecrets(mapTexts(step, (text) => insertParams(text, params)));
    return mapTexts(masked, (text) => files.get(text) ?? groups.get(text) ?? normalizeQuantity(text));
  };
  return Object.fromEntries(
    [...getIncludedSteps(context).values()].map(({ id, about: _about, only: _only, ...step }) => [
      id,
      toChecksum(resolve(step)),
    ]),
  );
}

function mapTexts(data: unknown, change: (text: string) => string): unknown {
  const replace = (_: string, value: unknown): unknown =>
    typeof value === 'string' || typeof value === 'number' ? change(String(value)) : value;
  return JSON.parse(JSON.stringify(data, replace));
}

function insertParams(text: string, params: PlanContext['params']): string {
  if (!text.includes('$')) return text;
  const longestFirst = [...params].sort(([a], [b]) => b.length - a.length);
  return longestFirst.reduce((result, [name, value]) => {
    const format = (): string => (typeof value === 'object' ? formatQuantity(value) : String(value));
    return result.replaceAll(new RegExp(`\\$\\{?\\s*${name}\\}?`, 'gu'), format);
  }, text);
}

/** `1s` and `1000ms` are the same step. */
function normalizeQuantity(text: string): string {
  return attempt(() => (/^\d.*\D$/u.test(text) ? formatQuantity(parseQuantity(text)) : text)) ?? text;
}
