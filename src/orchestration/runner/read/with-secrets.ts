import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import {
  addSecrets,
  findInSettings,
  findLabSecrets,
  listLabNames,
  withoutNames,
} from '../../../experiment/secrets/find-in-data.ts';
import { listOutsideValues } from '../../../experiment/secrets/scenario-secrets.ts';
import type { Params } from '../../../input/scenario/params.ts';
import type { Scenario } from '../../../input/scenario/read-scenario.ts';
import { readFileSecrets } from '../directory/read-run-secrets.ts';

/** Matches `$NAME`, `${NAME}` and `${NAME:-default}`. */
const VARIABLE = /\$\{?(\w+)(?::?[-=]([^${}\n]*)\})?/gu;

/** Returns the secrets among the values and the defaults of the variables that a lab file uses. */
export function findVariableSecrets(text: string, variables: Environment): readonly string[] {
  return [...text.matchAll(VARIABLE)].flatMap(([, name = '', fallback = '']) =>
    findInSettings({ [name]: [Object.hasOwn(variables, name) ? variables[name] : '', fallback] }),
  );
}

/**
 * Records the secrets among the variables of a lab file. After the substitution, nothing else shows that a word in a
 * command is a password.
 * @param candidates the secrets among the environment variables and the template variables
 * @param paths the secret files in the nodes
 */
export function withSecrets(
  topology: Topology,
  candidates: readonly string[],
  paths: readonly string[] = [],
): Topology {
  return addSecrets(topology, { values: selectUsed(topology, candidates), paths });
}

/** A variable in a comment must not bring its value into the plan. */
export function selectUsed(topology: Topology, values: readonly string[]): readonly string[] {
  const stored = values.length === 0 ? '' : JSON.stringify(topology);
  return values.filter((value) => stored.includes(JSON.stringify(value).slice(1, -1)));
}

/** Many plans share one lab. */
const listMountedSecrets = memoizeByIdentity((topology: Topology) => readFileSecrets(topology).secrets);

/**
 * Records the lab's secrets that a scenario or its parameters have too, perhaps in a place that does not reveal them.
 * They then stay out of the run's name and of the checksums of its steps.
 */
export function withScenarioSecrets(topology: Topology, { written }: Scenario, params: Params): Topology {
  const texts = [...params.values()].filter((value) => typeof value === 'string');
  const outside = listOutsideValues(written, texts);
  const values = [
    ...listMountedSecrets(topology).filter((secret) => [written.text, ...texts].some((text) => text.includes(secret))),
    ...(outside.length === 0 ? [] : findLabSecrets(topology).filter((secret) => outside.includes(secret))),
  ];
  return addSecrets(topology, { values: values.length === 0 ? [] : withoutNames(values, listLabNames(topology)) });
}
