import { unique } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { findVariableSecrets } from '../../../results/report/secrets/mask-secrets.ts';

/** Matches `$NAME`, `${NAME}` and `${NAME:-default}`. */
const VARIABLE = /\$\{?(\w+)(?::?[-=]([^${}\n]*)\})?/gu;

/**
 * Records the secrets among the variables of a lab file. After the substitution, nothing else shows that a word in a
 * command is a password.
 * @param paths the secret files in the nodes
 */
export function withSecrets(
  topology: Topology,
  text: string,
  variables: Environment,
  paths: readonly string[] = [],
): Topology {
  const candidates = [...text.matchAll(VARIABLE)].flatMap(([, name = '', fallback = '']) =>
    [Object.hasOwn(variables, name) ? (variables[name] ?? '') : '', fallback].flatMap((value) =>
      findVariableSecrets([name, value]),
    ),
  );
  // A variable in a comment must not bring its value into the plan.
  const stored = candidates.length === 0 ? '' : JSON.stringify(topology);
  const values = unique(candidates).filter((value) => stored.includes(JSON.stringify(value).slice(1, -1)));
  return values.length + paths.length === 0 ? topology : { ...topology, secrets: { values, paths: unique(paths) } };
}
