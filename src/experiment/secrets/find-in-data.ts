import { isMap } from '../../base/collections/is-map.ts';
import { unique } from '../../base/collections/lists.ts';
import { mapValues } from '../../base/collections/map-values.ts';
import { isCredentialName, isDescriptiveName, isSecretValue, MASK } from '../../base/text/secret-names.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import { findHeaderSecrets } from '../../plugins/probe/http/http-request.ts';
import {
  findGeneratedWords,
  findInArguments,
  findSecrets,
  findSecretsAndPlaceholders,
  findUnusualWords,
  isPlaceholder,
} from './find-in-text.ts';
import { COMMAND_KEYS, isWordList } from './lab-commands.ts';

/** The keys of these maps are names that the user chose for something other than a value. */
const NAMING_KEYS = new Set(['derived', 'signals', 'measure', 'groups', 'images', 'tls']);

/** Returns the secrets and placeholders in a value of a scenario or a lab, given the keys that lead to it. */
export function findInEntry(keys: readonly string[], text: string): readonly string[] {
  const [key = '', parent = ''] = keys.toReversed();
  // A cookie such as SERVERID=web1 selects a server.
  const isPlainCookie = parent === 'headers' && /^cookie: (?:\w+=[a-z]+\d{1,2};? ?)+$/iu.test(`${key}: ${text}`);
  const isNamed = !NAMING_KEYS.has(parent) && !isPlainCookie && isSecretValue(key, text);
  return [
    ...(isNamed ? [text] : []),
    ...(parent === 'headers' && !isPlainCookie ? findHeaderSecrets({ headers: { [key]: text } }) : []),
    ...findSecretsAndPlaceholders(text, text.includes('\n') || COMMAND_KEYS.has(key) ? 'config' : 'log'),
  ];
}

/** Returns the secrets in settings that the user wrote, such as the variables of a node or the keys of a probe. */
export function findInSettings(data: unknown, keys: readonly string[] = []): readonly string[] {
  if (typeof data === 'string')
    return findInEntry(keys, data).filter((secret) => secret === data || !isPlaceholder(secret));
  if (isMap(data)) return Object.entries(data).flatMap(([key, item]) => findInSettings(item, [...keys, key]));
  if (!Array.isArray(data)) return [];
  const inCommand = isWordList(data) ? findInArguments(data, COMMAND_KEYS.has(keys.at(-1) ?? '')) : [];
  return [
    ...inCommand.filter((secret) => !isPlaceholder(secret)),
    ...data.flatMap((item) => findInSettings(item, keys)),
  ];
}

/** Masks each value whose key shows that it is a secret, even if it is too short to be masked elsewhere. */
export function maskByKey<T>(settings: T): T {
  const visit = (value: unknown, keys: readonly string[]): unknown => {
    if (typeof value === 'string') return findInEntry(keys, value).includes(value) ? MASK : value;
    if (Array.isArray(value)) return value.map((item) => visit(item, keys));
    return isMap(value) ? mapValues(value, (item, key) => visit(item, [...keys, key])) : value;
  };
  return visit(settings, []) as T;
}

/** A variable such as POSTGRES_PASSWORD_FILE names a secret file. */
export function listSecretPaths(env: TopologyNode['env']): readonly string[] {
  return Object.entries(env).flatMap(([name, value]) =>
    isCredentialName(name.replace(/_?(?:FILE|PATH)$/iu, '')) ? value : [],
  );
}

/** Records secrets that the rest of a lab's data does not reveal. */
export function addSecrets(topology: Topology, added: Partial<NonNullable<Topology['secrets']>>): Topology {
  const lists = Object.entries(added).filter(([, list]) => list.length > 0);
  if (lists.length === 0) return topology;
  const secrets: Record<string, readonly string[]> = { values: [], paths: [], ...topology.secrets };
  for (const [key, list] of lists) secrets[key] = unique([...(secrets[key] ?? []), ...list]);
  return { ...topology, secrets: secrets as NonNullable<Topology['secrets']> };
}

/** Many plans share one lab. */
const secretsByNodes = new WeakMap<Topology['nodes'], readonly string[]>();

/** Returns the secrets in a lab's variables, commands and inline files. */
export function findLabSecrets({ nodes, secrets, setup, attached }: Topology): readonly string[] {
  if (!secretsByNodes.has(nodes)) secretsByNodes.set(nodes, nodes.flatMap(findNodeSecrets));
  return [
    ...secretsByNodes.get(nodes)!,
    ...(secrets?.values ?? []),
    ...findInSettings([setup?.variables, attached?.deploy?.variables]),
  ];
}

function findNodeSecrets({
  env,
  labels,
  exec,
  provisioning,
  process,
  settings,
  mounts,
}: TopologyNode): readonly string[] {
  const command = [process?.entrypoint ?? [], process?.command ?? []].flat();
  return [
    ...findInSettings([env, labels, { exec, command }, provisioning, process, settings]),
    ...(mounts?.files ?? []).flatMap(({ path, text, isSecret }) =>
      isSecret === true || listSecretPaths(env).includes(path) ? text : findSecrets(text, 'config'),
    ),
  ];
}

/** Returns the words in a lab's variables and commands that look like secrets, but have no keyword before them. */
export function guessLabSecrets({ nodes }: Topology): readonly string[] {
  return nodes.flatMap(({ env, exec, process }) => [
    ...Object.entries(env).flatMap(([name, value]) =>
      isDescriptiveName(name) ? findGeneratedWords(value) : findUnusualWords(value),
    ),
    ...findGeneratedWords(JSON.stringify([exec, process])),
  ]);
}

/** Returns the names in a lab. A password that is also a name, such as `postgres`, is not masked everywhere. */
export function listLabNames({ name, file, nodes, links }: Topology): readonly string[] {
  return [
    name,
    file,
    ...nodes.flatMap((node) => [node.name, node.kind, node.image]),
    ...links.flatMap(({ id, a, b }) => [id, a.interface, b.interface, a.altName ?? '', b.altName ?? '']),
  ];
}

/** Removes the values that are among these names, or among their words. */
export function withoutNames(values: readonly string[], names: readonly string[]): readonly string[] {
  const words = new Set([...names, ...(names.join(' ').match(/\b[a-z]+\b/giu) ?? [])]);
  return values.filter((value) => !words.has(value));
}
