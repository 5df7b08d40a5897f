import { existsSync } from 'node:fs';
import type { IgnoredSetting, Topology, TopologyNode } from '../../lab/topology.ts';
import type { Plan } from '../../plan/plan.ts';
import { images } from '../../service/registry.ts';
import { findImageReplacementNotices, type BoundFileContents } from '../../service/replacement.ts';
import { findBoundFile } from './bound-entries.ts';
import {
  createNodeNotice,
  ANY_EXECUTE,
  formatHostPath,
  createBoundFileReader,
  readBoundContents,
} from './bound-files.ts';

/** Matches the directories in which images install their programs. */
const IMAGE_PROGRAM_PATH = /^\/(?:s?bin|lib|usr\/(?!local\/))/;

/**
 * Returns warnings about configuration files and scripts that are mounted into nodes but will have no effect. Reads
 * only the files, and starts nothing.
 */
export function getServiceNotices({ nodes }: Topology): readonly IgnoredSetting[] {
  return nodes.flatMap((node) => [...getConfigurationNotices(node), ...getScriptNotices(node)]);
}

function getConfigurationNotices(node: TopologyNode): readonly IgnoredSetting[] {
  const messages = images[node.mappedImage]?.notices?.(node, createBoundFileReader(node)) ?? [];
  return messages.map((message) => createNodeNotice(node, 'configuration', message));
}

/** Warns about scripts that a node runs but that are not executable. Downloads often lose the file mode. */
function getScriptNotices(node: TopologyNode): readonly IgnoredSetting[] {
  const programs = new Set([
    node.settings?.command?.[0],
    ...[...node.exec, ...(node.provisioning ?? [])].map(([first]) => first),
  ]);
  return [...programs].flatMap((program = '') => {
    const file = findBoundFile(node, program);
    if (file === undefined) return checkHostProgram(node, program);
    if ((file.stats.mode & ANY_EXECUTE) !== 0) return [];
    const path = formatHostPath(file.path);
    return [createNodeNotice(node, 'binds', `${path} is not executable; run chmod +x ${path}`)];
  });
}

/** Warns about action steps that run a program that exists on the host but not in the node. */
export function getHostProgramNotices({ topology, steps }: Plan): readonly IgnoredSetting[] {
  if (topology.attached !== undefined) return [];
  return steps.flatMap(({ act }) => {
    const node = topology.nodes.find(({ name }) => name === act?.node);
    return node === undefined ? [] : checkHostProgram(node, act?.argv[0] ?? '');
  });
}

function checkHostProgram(node: TopologyNode, program: string): readonly IgnoredSetting[] {
  if (node.foreign !== undefined || !program.startsWith('/') || IMAGE_PROGRAM_PATH.test(program)) return [];
  if (findBoundFile(node, program) !== undefined || !existsSync(program)) return [];
  const message = `${program} exists on this machine but not in the node; add binds: [${program}:${program}]`;
  return [createNodeNotice(node, 'binds', message)];
}

/**
 * Returns warnings about environment variables and mounted files that are ignored because a built-in image replaces the
 * node's original image.
 */
export function getReplacementNotices({ nodes }: Topology): readonly IgnoredSetting[] {
  return nodes.flatMap((node) => {
    let texts: BoundFileContents | undefined;
    const getBoundTexts = (): BoundFileContents =>
      (texts ??= new Map(
        Array.from(readBoundContents(node), ({ target, bytes }) => [target, bytes.toString('latin1')]),
      ));
    return findImageReplacementNotices(node, getBoundTexts).map((ignored) => {
      return { node: node.name, ...ignored, position: node.position };
    });
  });
}
