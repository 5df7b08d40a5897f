import type { Topology } from '../../model/topology/topology.ts';
import { findLabSecrets, listLabNames, maskByKey, withoutNames } from './find-in-data.ts';
import { createMasker, maskData, type Masker } from './masker.ts';
import type { ScenarioSecrets } from './scenario-secrets.ts';

/**
 * Returns a function that removes the secrets from a step or a probe before it is hashed, so that a new password is not
 * an edit. A word that only looks like a secret stays, because the gate must notice if it changes.
 */
export function createSettingsMasker(scenario: ScenarioSecrets, topology: Topology): <T>(settings: T) => T {
  const names = [...scenario.listNames(), ...listLabNames(topology)];
  const secrets = withoutNames([...scenario.listSecrets(), ...findLabSecrets(topology)], names);
  // Outside the place of a password, a plain word is more likely a setting.
  const mask = createMasker(secrets.filter((secret) => !/^[a-z]+$/iu.test(secret)));
  // The rules that have found a plain word also find its place.
  const maskText: Masker = (text, _kind, options) =>
    mask(text, secrets.some((secret) => text.includes(secret)) ? 'config' : 'log', options);
  return (settings) => maskData(maskByKey(settings), maskText);
}
