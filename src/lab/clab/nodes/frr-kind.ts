import { suggestName } from '../../../scenario/suggest-name.ts';
import { FRR_CONFIG_PATH } from '../../../service/daemons/frr-required-daemons.ts';
import { FRR_DAEMONS } from '../../../service/daemons/frr-start.ts';
import { resolveHostPath, type BindContext } from './binds.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from '../lab-file.ts';
import type { LocatedString } from './node-definition.ts';

/** containerlab added this kind after 0.79 (nodes/frr). It is a Linux node whose files in /etc/frr are generated. */
export const FRR_KINDS: readonly string[] = ['frr', 'frrouting'];

/** The keys that have an effect only with this kind. */
export const FRR_KIND_KEYS: readonly string[] = ['startup-config', 'daemons'];

/** Returns the bind that `startup-config` stands for, and the listed daemons. */
export function readFrrKind(
  file: LabFile,
  node: InheritedNode,
  context: BindContext & { readonly readFile: ((path: string) => string | undefined) | undefined },
): { readonly binds: readonly LocatedString[]; readonly daemons: readonly string[] } {
  const listed = node.findDefinition('daemons')?.getList('daemons') ?? [];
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
