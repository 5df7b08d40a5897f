import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import type { IgnoredSetting, Topology, TopologyNode } from '../../../model/topology/topology.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { findConfiguredDaemons } from '../../../model/service/added-daemons.ts';
import { isDefaultCommand } from '../../../model/service/public-images.ts';
import { images } from '../../../model/service/registry.ts';
import { findImageReplacementNotices, type BoundFileContents } from '../../../model/service/replacement.ts';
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
  return nodes.flatMap((node) => [
    ...getConfigurationNotices(node),
    ...getCommandNotices(node),
    ...getScriptNotices(node),
  ]);
}

function getConfigurationNotices(node: TopologyNode): readonly IgnoredSetting[] {
  const messages = images[node.mappedImage]?.notices?.(node, createBoundFileReader(node)) ?? [];
  return messages.map((message) => createNodeNotice(node, 'configuration', message));
}

/** Warns about configured daemons that `cmd` replaces, unless a command of the node or its script mentions them. */
function getCommandNotices(node: TopologyNode): readonly IgnoredSetting[] {
  const { command = [] } = node.settings ?? {};
  const [program] = command;
  const daemons = findConfiguredDaemons(node);
  if (program === undefined || daemons.length === 0 || isDefaultCommand(node.mappedImage, command)) return [];
  // An unbound script probably belongs to the original image. If it is missing, chaos starts the daemons itself.
  if (program.endsWith('.sh') && findBoundFile(node, program) === undefined) return [];
  const readFile = createBoundFileReader(node);
  const words = [command, ...node.exec, ...(node.provisioning ?? [])].flat().flatMap((text) => text.split(/[\s;&|]+/));
  const text = words.map((word) => `${word} ${readFile(posix.resolve('/', word)) ?? ''}`).join(' ');
  return daemons
    .filter((name) => !text.includes(name) && !(name === 'frr' && text.includes('zebra')))
    .map((name) => {
      const message = `${name} does not start, because cmd runs instead of the image's daemons; remove cmd, and start other programs in the background with exec`;
      return createNodeNotice(node, 'cmd', message);
    });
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
