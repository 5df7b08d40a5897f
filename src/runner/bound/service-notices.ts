import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import type { NotHonoured, Topology, TopologyNode } from '../../lab/topology.ts';
import type { Plan } from '../../plan/plan.ts';
import { images } from '../../service/registry.ts';
import { boundFile } from './bound-entries.ts';
import { boundTexts } from './bound-texts.ts';

const ANYBODY_RUNS = 0o111;
/** Where images have their programs. */
const OF_IMAGES = /^\/(?:s?bin|lib|usr\/(?!local\/))/;

/** What of the files that a lab binds will do nothing, as far as they themselves tell. */
export function serviceNotices({ nodes }: Topology): readonly NotHonoured[] {
  return nodes.flatMap((node) => [...configurationsOf(node), ...scriptsOf(node)]);
}

function configurationsOf(node: TopologyNode): readonly NotHonoured[] {
  const said = images[node.mappedImage]?.notices?.(node, boundTexts(node)) ?? [];
  return said.map((message) => {
    return { node: node.name, key: 'configuration', message, position: node.position };
  });
}

/** Scripts that the node is to run and nobody may: a download has lost its mode. */
function scriptsOf(node: TopologyNode): readonly NotHonoured[] {
  const programs = new Set([node.settings?.command?.[0], ...node.exec.map(([first]) => first)]);
  return [...programs].flatMap((program = '') => {
    const file = boundFile(node, program);
    if (file === undefined) return machineProgram(node, program);
    if ((file.status.mode & ANYBODY_RUNS) !== 0) return [];
    const name = relative(process.cwd(), file.path);
    const shown = name.startsWith('..') ? file.path : name;
    const message = `${shown} is not executable; run chmod +x ${shown}`;
    return [{ node: node.name, key: 'binds', message, position: node.position }];
  });
}

/** Programs of this machine that a scenario's operator would run in nodes, which have none of its files. */
export function machinePrograms({ topology, steps }: Plan): readonly NotHonoured[] {
  if (topology.attached !== undefined) return [];
  return steps.flatMap(({ act }) => {
    const node = topology.nodes.find(({ name }) => name === act?.node);
    return node === undefined ? [] : machineProgram(node, act?.argv[0] ?? '');
  });
}

function machineProgram(node: TopologyNode, program: string): readonly NotHonoured[] {
  if (node.foreign !== undefined || !program.startsWith('/') || OF_IMAGES.test(program)) return [];
  if (boundFile(node, program) !== undefined || !existsSync(program)) return [];
  const message = `${program} exists on this machine but not in the node; add binds: [${program}:${program}]`;
  return [{ node: node.name, key: 'binds', message, position: node.position }];
}
