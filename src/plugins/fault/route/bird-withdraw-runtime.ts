import { chownSync, readdirSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { resolveNodePath, toNodePath } from '../../../base/linux/fs/node-path.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { NODE_COMMAND_TIMEOUT_MS, summarizeOutput } from '../../../lab/undo/node-actions.ts';
import { toNodeRef } from '../../../lab/undo/refs.ts';
import type { NodeFaultContext } from '../inject.ts';
import { queryBird, listBirdInstances, queryBirdOrThrow } from '../node/bird-runtime.ts';
import { ANNOUNCING_PROTOCOLS, inlineIncludes, prependExportRules } from './bird-export-rules.ts';
import type { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { getSearch } from '../../probe/requests/search-pattern.ts';

/**
 * The directory in the node that holds a modified copy of BIRD's configuration. BIRD has no command to withdraw a
 * single prefix, so chaos makes it load this copy. The copy's export filters include one rule file per withdrawn
 * prefix, so faults can overlap and end in any order.
 */
const WITHDRAW_DIRECTORY = '/run/chaos-withdraw';

/**
 * A shell script that makes BIRD load the modified configuration, or the original one if no rule file is left. Its
 * arguments are the control socket and, optionally, a rule file to remove first. Reconfiguring re-enables protocols
 * that an operator had disabled, so the script disables them again.
 */
const RECONFIGURE_SCRIPT = `socket=$1
[ -d ${WITHDRAW_DIRECTORY} ] || exit 0
[ -z "$2" ] || rm -f "${WITHDRAW_DIRECTORY}/$2"
set -- ${WITHDRAW_DIRECTORY}/*.rule
if [ -e "$1" ]; then copy='"${WITHDRAW_DIRECTORY}/bird.conf"'; else copy=; fi
protocols=$(birdc -s "$socket" show protocols 2>&1)
answer=$(birdc -s "$socket" configure $copy 2>&1)
case $answer in *Reconfigur* | *'Unable to connect'*) ;; *) echo "$answer"; exit 1 ;; esac
echo "$protocols" | while read -r name _ _ state _; do
  [ "$state" != down ] || birdc -s "$socket" disable "'$name'" >/dev/null
done
[ -n "$copy" ] || rm -r ${WITHDRAW_DIRECTORY}`;

/** Returns the names of the protocols to which BIRD exports the prefix, in any table or VRF. */
export async function listBirdExports(node: StartedNode, prefix: string): Promise<readonly string[]> {
  const names: string[] = [];
  for (const { name, type, text } of await listBirdInstances(node)) {
    const isUp = text.split(/\s+/u)[3] === 'up';
    if (!isUp || !ANNOUNCING_PROTOCOLS.includes(type.toLowerCase())) continue;
    const command = `show route ${prefix} export '${name}'`;
    const reply = await queryBird(node, command);
    if (reply.isError && !/Network not found|No valid tables/u.test(reply.text)) {
      throw new Error(`${node.name}: BIRD rejected '${command}': ${reply.text}`);
    }
    if (reply.text.includes(prefix)) names.push(name);
  }
  return names;
}

/** Makes BIRD stop exporting a prefix until the fault ends. */
export async function withdrawFromBird(
  node: StartedNode,
  socket: string,
  prefix: string,
  { undo }: NodeFaultContext,
): Promise<void> {
  const config = readConfig(node, await findConfigPath(node));
  const ruleFileName = `${prefix.replaceAll(/[:/]/gu, '_')}.rule`;
  const reconfigure = ['sh', '-c', RECONFIGURE_SCRIPT, 'sh', socket];
  await undo.step({
    about: `${node.name}: let BIRD export ${prefix} again`,
    apply: async () => {
      const toPath = (name: string): ConfinedPath => resolveNodePath(node, `${WITHDRAW_DIRECTORY}/${name}`);
      // The copy may contain passwords, so only BIRD's user can read it.
      const { uid, gid } = toNodePath(node.initPid, socket).use((file) => statSync(file));
      toPath('.').makeDirectory(0o700);
      const modifiedConfig = prependExportRules(config, `include "${WITHDRAW_DIRECTORY}/*.rule";`);
      toPath('bird.conf').write(modifiedConfig);
      toPath(ruleFileName).write(`if net = ${prefix} then reject;\n`);
      for (const name of ['.', 'bird.conf', ruleFileName]) toPath(name).use((file) => chownSync(file, uid, gid));
      const result = await node.exec(reconfigure, { timeoutMs: NODE_COMMAND_TIMEOUT_MS });
      if (result.code === 0) return;
      throw new Error(`${node.name}: BIRD did not load the export rule: ${summarizeOutput(result)}`);
    },
    undo: {
      do: 'run',
      node: toNodeRef(node),
      argv: [...reconfigure, ruleFileName],
      rc: 0,
      shown: `${node.name}: BIRD no longer filters ${prefix}`,
    },
  });
}

async function findConfigPath(node: StartedNode): Promise<string> {
  const answer = await queryBirdOrThrow(node, 'configure check');
  const path = /^Reading configuration from (\/.*)$/mu.exec(answer)?.[1];
  if (path !== undefined) return path;
  throw new Error(`${node.name}: cannot find BIRD's configuration. Start BIRD with an absolute path.`);
}

/** Reads a file with all its includes. BIRD has just checked it, so the includes have no cycle. */
function readConfig(node: StartedNode, path: string): string {
  return inlineIncludes(toNodePath(node.initPid, path).read().toString(), (pattern) =>
    expandGlob(node, posix.resolve(posix.dirname(path), pattern))
      .filter((file) => toNodePath(node.initPid, file).stat()?.isFile() === true)
      .map((file) => readConfig(node, file))
      .join('\n'),
  );
}

/** Returns the existing paths that match a glob(7) pattern, sorted. */
function expandGlob(node: StartedNode, pattern: string): readonly string[] {
  if (pattern === '/') return ['/'];
  const namePattern = posix.basename(pattern);
  const source = namePattern
    .replaceAll(/[.+^$(){}|\\]/gu, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.')
    .replaceAll('[!', '[^');
  const search = getSearch(`^${source}$`);
  const isHidden = (name: string): boolean => name.startsWith('.') && !namePattern.startsWith('.');
  return expandGlob(node, posix.dirname(pattern)).flatMap((directory) =>
    readOrDefault([], () => toNodePath(node.initPid, directory).use((each) => readdirSync(each)))
      .filter((name) => !isHidden(name) && search.matches(name))
      .sort()
      .map((name) => posix.join(directory, name)),
  );
}
