import { suggestName } from '../../../base/text/suggest-name.ts';
import { FRR_CONFIG_PATH } from '../../../model/service/daemons/frr-required-daemons.ts';
import { FRR_DAEMONS } from '../../../model/service/daemons/frr-start.ts';
import { resolveHostPath, type BindContext } from './binds.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from '../lab-file.ts';
import { NodeDefinition, type LocatedString } from './node-definition.ts';

/** containerlab added this kind in 0.80 (nodes/frr). It is a Linux node whose files in /etc/frr are generated. */
export const FRR_KINDS: readonly string[] = ['frr', 'frrouting'];

/** Checks whether this kind applies a key that other Linux nodes ignore. */
export function isFrrKindKey(file: LabFile, node: InheritedNode, key: string): boolean {
  if (key !== 'extras') return key === 'startup-config' || key === 'daemons';
  return node.levels.every(({ path }) => file.keysAt([...path, key]).every((name) => name === 'frr'));
}

/** Returns the bind that `startup-config` stands for, and the listed daemons. */
export function readFrrKind(
  file: LabFile,
  node: InheritedNode,
  context: BindContext & { readonly readFile: ((path: string) => string | undefined) | undefined },
): { readonly binds: readonly LocatedString[]; readonly daemons: readonly string[] } {
  // containerlab 0.80 has the list under `extras.frr`.
  const extras = node.findDefinition('extras');
  const definition =
    node.findDefinition('daemons') ?? (extras && new NodeDefinition(file, [...extras.path, 'extras', 'frr']));
  const listed = definition?.getList('daemons') ?? [];
  for (const { text, path } of listed.filter((entry) => ![...FRR_DAEMONS, 'watchfrr'].includes(entry.text))) {
    const near = suggestName(text, FRR_DAEMONS);
    file.reportProblem(path, { message: `unknown FRR daemon '${text}'`, ...(near !== undefined && { near }) });
  }
  const daemons = listed.map(({ text }) => text);
  const config = node.getString('startup-config');
  if (config === undefined) return { binds: [], daemons };
  const readConfig = (): string | undefined =>
    context.readFile?.(resolveHostPath(context.expand(config.text), context) ?? '');
  if (/[\n:]/u.test(config.text) || file.tryRead(config.path, readConfig)?.includes('{{') === true) {
    file.reportProblem(config.path, {
      message: 'an FRR startup configuration cannot be inline text, a URL or a template',
      expected: 'the path of a plain frr.conf',
    });
    return { binds: [], daemons };
  }
  return { binds: [{ text: `${config.text}:${FRR_CONFIG_PATH}`, path: config.path }], daemons };
}
