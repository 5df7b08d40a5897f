import type { LocatedString } from './node-definition.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from './lab-file.ts';
import { UnclosedQuoteError, splitCommand } from './shlex.ts';

type ReportIgnoredKey = (key: string, written: LocatedString, message: string) => void;

/** In the order in which containerlab runs them (core/clab.go): the node's `exec` stands after `configure`. */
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

/** `echo 1 > /proc/sys/…` succeeds, and sets nothing. */
const SHELL_OPERATORS: readonly string[] = ['>', '>>', '<', '|', '&&', '||'];

/**
 * The commands of a node: its `exec` and those of its stages that run in the container, split as containerlab does.
 * What waits for another node is in settings.ts.
 */
export function readExec(
  file: LabFile,
  node: InheritedNode,
  expand: (text: string) => string,
  reportIgnored: ReportIgnoredKey,
): readonly (readonly string[])[] {
  const split = (line: LocatedString): readonly (readonly string[])[] => {
    try {
      const words = splitCommand(expand(line.text));
      const operator = words.find((word) => SHELL_OPERATORS.includes(word));
      if (operator !== undefined) {
        const message = `exec lines run without a shell, so '${operator}' is passed to '${words[0] ?? ''}' as an argument; to use a shell, write sh -c '…'`;
        // not 'exec': under that key stands what failed
        reportIgnored('no shell', line, message);
      }
      return words.length === 0 ? [] : [words];
    } catch (error) {
      if (!(error instanceof UnclosedQuoteError)) throw error;
      const hint = 'exec lines run without a shell; to use one, write sh -c "…"';
      file.reportInside(line.path, error.index, { message: error.message, hint });
      return [];
    }
  };
  const stageCommands = (
    phases: typeof STAGES_BEFORE_EXEC | typeof STAGES_AFTER_EXEC,
  ): readonly LocatedString[] =>
    phases.flatMap(([stage, phase]) => readStageCommands(file, node, stage, phase));
  reportUnsupportedStages(file, node, reportIgnored);
  return [
    ...stageCommands(STAGES_BEFORE_EXEC),
    ...node.list('exec'),
    ...stageCommands(STAGES_AFTER_EXEC),
  ].flatMap(split);
}

function readStageCommands(
  file: LabFile,
  node: InheritedNode,
  stage: string,
  phase: string,
): readonly LocatedString[] {
  return listStageEntries(file, node, stage, 'exec').flatMap((path) => {
    const text = (key: string): string => file.textAt([...path, key]) ?? '';
    const isMatch =
      (text('phase') || 'on-enter') === phase && (text('target') || 'container') === 'container';
    return isMatch ? [{ text: text('command'), path: [...path, 'command'] }] : [];
  });
}

/** The entries of a list of a stage, from the general to the special. */
function listStageEntries(
  file: LabFile,
  node: InheritedNode,
  stage: string,
  key: string,
): readonly LocatedString['path'][] {
  return node.levels.toReversed().flatMap((level) => {
    const path = [...level.path, 'stages', stage, key];
    const list = file.valueAt(path);
    return Array.isArray(list) ? list.map((_, index) => [...path, index]) : [];
  });
}

/** containerlab makes the links of a node between those two (core/clab.go). */
function isBeforeLinks(stage: string, phase = 'on-enter'): boolean {
  return stage === 'create' ? phase === 'on-exit' : stage === 'create-links' && phase !== 'on-exit';
}

function reportUnsupportedStages(
  file: LabFile,
  node: InheritedNode,
  reportIgnored: ReportIgnoredKey,
): void {
  const [wait] = ['healthy', 'exit'].flatMap((stage) =>
    listStageEntries(file, node, stage, 'wait-for'),
  );
  if (wait !== undefined) {
    const message =
      'wait-for is ignored in the healthy and exit stages; move it to create, create-links or configure';
    reportIgnored('stages', { text: '', path: wait }, message);
  }
  const all = STAGES.flatMap((stage) =>
    listStageEntries(file, node, stage, 'exec').map((path) => ({ stage, path })),
  );
  for (const { stage, path } of all) {
    if (file.textAt([...path, 'target']) === 'host') {
      const message =
        'commands with target: host are skipped because they would run outside the lab; run this one manually first';
      reportIgnored('stages', { text: '', path }, message);
    } else if (isBeforeLinks(stage, file.textAt([...path, 'phase']))) {
      const message =
        'this command runs after the links are created, because chaos creates all links first; containerlab would run it before that';
      reportIgnored('stages', { text: '', path }, message);
    } else if (
      stage === 'exit' ||
      (stage === 'create' && file.textAt([...path, 'phase']) !== 'on-exit')
    ) {
      reportIgnored(
        'stages',
        { text: '', path },
        'this command is skipped because the container does not exist at that stage',
      );
    }
  }
}
