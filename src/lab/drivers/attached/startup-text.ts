import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { attempt } from '../../../base/errors/catch-error.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';

/** Daemons read these without a command naming them. */
const CONFIGURATION_PATHS = ['/etc/frr', '/etc/bird', '/etc/bird.conf', '/etc/keepalived', '/etc/network/interfaces'];
/** The files below these directories are the node's state, or belong to the machine. */
const NOT_CONFIGURATION = /^\/(?:proc|sys|dev|run|var\/(?:run|log)|(?:usr\/)?lib\/modules)(?:\/|$)|\.(?:log|sav)$/u;
const MAX_FILES = 300;
const MAX_FILE_BYTES = 1 << 20;

/**
 * Returns the text from which a container configures itself when it boots: its command, its variables, its `exec` lines,
 * its mounted files, the scripts and files that any of these name, the configuration of common daemons, and the addresses
 * that Docker assigns.
 */
export function readStartupText(
  node: TopologyNode,
  { Path, Args, Config, Mounts, NetworkSettings, State }: Docker.ContainerInspectInfo,
): string {
  const commands = [[Path, ...Args], ...node.exec].map((argv) => argv.join(' '));
  const searchPath =
    Config.Env.find((entry) => entry.startsWith('PATH='))
      ?.slice('PATH='.length)
      .split(':') ?? [];
  const addresses = Object.values(NetworkSettings.Networks).flatMap((each) => [each.IPAddress, each.GlobalIPv6Address]);
  const texts = [...commands, ...Config.Env, ...addresses];
  const directories = new Set([...CONFIGURATION_PATHS, ...Mounts.map(({ Destination }) => Destination)]);
  const paths = new Set(directories);
  for (const word of commands.flatMap((command) => command.split(/[\s;&|'"]+/u))) {
    for (const directory of [Config.WorkingDir || '/', ...searchPath])
      paths.add(word.startsWith('/') ? word : join(directory, word));
  }
  let fileCount = 0;
  for (const path of paths) {
    const file = toNodePath(State.Pid, path);
    const stats = NOT_CONFIGURATION.test(path) ? undefined : attempt(() => file.stat());
    if (stats?.isDirectory() === true && directories.has(path)) {
      for (const name of file.use((pinned) => readdirSync(pinned)).slice(0, MAX_FILES - fileCount)) {
        for (const set of [directories, paths]) set.add(join(path, name));
      }
    }
    if (stats?.isFile() !== true || stats.size > MAX_FILE_BYTES) continue;
    const text = file.read().toString();
    if (text.includes('\0')) continue;
    texts.push(text);
    if (++fileCount === MAX_FILES) break;
    for (const [named] of text.matchAll(/(?<![\w.$}])(?:\/[\w.-]+)+/gu)) paths.add(named);
  }
  return texts.join('\n');
}

/** Returns how often a text has a phrase, but not as part of a longer name or number. Any white space matches. */
export function countMentions(text: string, phrase: string): number {
  const words = phrase.split(/\s+/u).map((word) => RegExp.escape(word));
  return text.match(new RegExp(`(?<![\\w.-])${words.join('\\s+')}(?![\\w-]|[.:]\\w)`, 'giu'))?.length ?? 0;
}
