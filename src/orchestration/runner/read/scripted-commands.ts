import type { TopologyNode } from '../../../model/topology/topology.ts';

/** Matches a call up to its container name. No option of `docker exec` with a separate value is recognized. */
const EXEC_CALL = /^[^#\n]{0,200}?\b(?:docker|netns) +exec +(?:-[\w-]+ +){0,5}(\S+) /gmu;
/** Matches the rest of a shell command, including quoted and continued lines. */
const COMMAND = /(?:"[^"]{0,20000}"|'[^']{0,20000}'|\\\n|[^\n])*/uy;

/**
 * Gives each node the commands that setup scripts visibly run in it, so that chaos can plan for them as for `exec` lines.
 * The container's name must end with the node's name. Commands in loops and functions are therefore not found.
 */
export function withScriptedCommands(nodes: readonly TopologyNode[], text: string): readonly TopologyNode[] {
  const commands = new Map(nodes.map(({ name }) => [name, [] as string[][]]));
  for (const { 0: call, 1: word = '', index } of text.matchAll(EXEC_CALL)) {
    const container = word.replaceAll(/["']/gu, '');
    const starts = [...container.matchAll(/^|(?<=[-}])/gu)].map((match) => match.index);
    const own = starts.map((start) => commands.get(container.slice(start))).find((list) => list !== undefined);
    COMMAND.lastIndex = index + call.length;
    const lines = own === undefined ? [] : (COMMAND.exec(text)?.[0].replaceAll('\\\n', ' ').split('\n') ?? []);
    own?.push(...lines.map((line) => line.split(/[\s"';]+/u).filter((each) => each !== '')));
  }
  return nodes.map((node) => ({ ...node, scriptedCommands: commands.get(node.name) ?? [] }));
}
