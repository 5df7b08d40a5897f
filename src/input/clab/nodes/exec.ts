import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { LocatedString } from './node-definition.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from '../lab-file.ts';
import { UnclosedQuoteError, splitCommand } from '../../../base/text/shlex.ts';

type ReportIgnoredKey = (key: string, path: YamlPath, message: string) => void;

/** The stages in containerlab's order (core/clab.go). The node's `exec` runs after `configure`. */
const STAGES_BEFORE_EXEC = [
  ['create', 'on-exit'],
  ['create-links', 'on-enter'],
  ['create-links', 'on-exit'],
  ['configure', 'on-enter'],
  ['configure', 'on-exit'],
] as const;
const STAGES_AFTER_EXEC = [
  ['healthy', 'on-enter'],
  ['healthy', 'on-exit'],
] as const;
const STAGES = ['create', 'create-links', 'configure', 'healthy', 'exit'];

/**
 * `exec` lines run without a shell, so these operators have no effect. For example, `echo 1 > /proc/sys/…` succeeds but
 * sets nothing.
 */
const SHELL_OPERATORS: readonly string[] = ['>', '>>', '<', '|', '&&', '||'];

/**
 * Returns a node's `exec` commands and the stage commands that run in the container, split into arguments as
 * containerlab does. `readSettings` handles `wait-for`.
 */
export function readExec(
  file: LabFile,
  node: InheritedNode,
  expand: (text: string) => string,
  reportIgnored: ReportIgnoredKey,
): readonly (readonly string[])[] {
  const splitLine = (line: LocatedString): readonly (readonly string[])[] => {
    try {
      const words = splitCommand(expand(line.text));
      const operator = words.find((word) => SHELL_OPERATORS.includes(word));
      if (operator !== undefined) {
        const message = `exec lines run without a shell, so '${operator}' is passed to '${words[0] ?? ''}' as an argument; to use a shell, write sh -c '…'`;
        // Do not report this under the key 'exec', which is reserved for commands that failed.
        reportIgnored('no shell', line.path, message);
      }
      return words.length === 0 ? [] : [words];
    } catch (error) {
      if (!(error instanceof UnclosedQuoteError)) throw error;
      const hint = 'exec lines run without a shell; to use one, write sh -c "…"';
      file.reportInside(line.path, error.index, { message: error.message, hint });
      return [];
    }
  };
  const stageCommands = (phases: typeof STAGES_BEFORE_EXEC | typeof STAGES_AFTER_EXEC): readonly LocatedString[] =>
    phases.flatMap(([stage, phase]) => readStageCommands(file, node, stage, phase));
  reportUnsupportedStages(file, node, reportIgnored);
  const lines = [...stageCommands(STAGES_BEFORE_EXEC), ...node.getList('exec'), ...stageCommands(STAGES_AFTER_EXEC)];
  return lines.flatMap(splitLine);
}

function readStageCommands(file: LabFile, node: InheritedNode, stage: string, phase: string): readonly LocatedString[] {
  return node.listStageEntries(stage, 'exec').flatMap((path) => {
    const text = (key: string): string => file.textAt([...path, key]) ?? '';
    const isMatch = (text('phase') || 'on-enter') === phase && (text('target') || 'container') === 'container';
    return isMatch ? [{ text: text('command'), path: [...path, 'command'] }] : [];
  });
}

/** containerlab creates a node's links between the two phases of `create-links` (core/clab.go). */
function isBeforeLinks(stage: string, phase = 'on-enter'): boolean {
  return stage === 'create' ? phase === 'on-exit' : stage === 'create-links' && phase !== 'on-exit';
}

function reportUnsupportedStages(file: LabFile, node: InheritedNode, reportIgnored: ReportIgnoredKey): void {
  const [wait] = ['healthy', 'exit'].flatMap((stage) => node.listStageEntries(stage, 'wait-for'));
  if (wait !== undefined) {
    const message = 'wait-for is ignored in the healthy and exit stages; move it to create, create-links or configure';
    reportIgnored('stages', wait, message);
  }
  for (const stage of STAGES) {
    for (const path of node.listStageEntries(stage, 'exec')) {
      const message = describeUnsupportedCommand(
        stage,
        file.textAt([...path, 'phase']),
        file.textAt([...path, 'target']),
      );
      if (message !== undefined) reportIgnored('stages', path, message);
    }
  }
}

function describeUnsupportedCommand(stage: string, phase?: string, target?: string): string | undefined {
  if (target === 'host') {
    return 'commands with target: host are skipped because they would run outside the lab; run this one manually first';
  }
  if (isBeforeLinks(stage, phase)) {
    return 'this command runs after the links are created, because chaos creates all links first; containerlab would run it before that';
  }
  const hasNoContainer = stage === 'exit' || (stage === 'create' && phase !== 'on-exit');
  return hasNoContainer ? 'this command is skipped because the container does not exist at that stage' : undefined;
}
