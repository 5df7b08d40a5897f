import { isAbsolute, relative } from 'node:path';
import { joinFirst, unique } from '../../base/collections/lists.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

/** How a problem of a node can be fixed without editing the lab file. */
export type NodeFix = { readonly node: string } & (
  | { readonly type: 'leave-out' }
  /** `builtIn` is the built-in image that the image's name suggests. */
  | { readonly type: 'pull'; readonly image: string; readonly builtIn: string | undefined }
  /** `command` creates the missing file or directory. It is absent if the content is unknown. */
  | { readonly type: 'create'; readonly command?: readonly string[] | undefined }
);

/** The command line that names the lab. */
export interface LabInvocation {
  /** Absent if the command line names the lab file itself. */
  readonly scenario?: string | undefined;
  readonly images?: Readonly<Record<string, string>> | undefined;
  readonly without?: readonly string[] | undefined;
  readonly setup?: readonly string[] | undefined;
  readonly driver?: string | undefined;
}

export interface LabToFix extends LabInvocation {
  readonly file: string;
  readonly nodes: readonly string[];
  readonly linkedNodes: ReadonlySet<string>;
}

/**
 * Combines the fixes of a lab's problems into one command. A node without links is left out instead of being repaired,
 * because it could only use the management network. Monitoring stacks are the usual case.
 */
export function describeFixes(fixes: readonly NodeFix[], hasOtherProblems: boolean, lab: LabToFix): string | undefined {
  const preferred = describeCommand(fixes, hasOtherProblems, lab);
  const withoutFiles = fixes.map((fix): NodeFix => (hasCommand(fix) ? fix : { node: fix.node, type: 'leave-out' }));
  const fallback = describeCommand(withoutFiles, hasOtherProblems, lab);
  if (hasOtherProblems || fallback === undefined) return preferred;
  const alternative =
    fallback.split('\n', 1)[0] === preferred?.split('\n', 1)[0]
      ? describeReplacement(fixes, lab)
      : `to leave out the nodes whose files are missing, ${fallback}`;
  return [preferred ?? [], alternative ?? []].flat().join('\n        ');
}

/** An image such as `frr-ssh` is in no registry, and its Dockerfile may be missing. Its name shows what can replace it. */
function describeReplacement(fixes: readonly NodeFix[], lab: LabToFix): string | undefined {
  const pairs = fixes.flatMap((fix) => {
    const builtIn = fix.type === 'pull' && !fix.image.includes('/') && fix.builtIn;
    return builtIn ? [[fix.image, builtIn] as const] : [];
  });
  if (pairs.length === 0 || pairs.length < fixes.length) return undefined;
  const replaced = { ...lab, images: { ...lab.images, ...Object.fromEntries(pairs) } };
  const command = ['chaos', 'validate', ...listTarget(replaced, lab.without ?? []), ...listValidateOptions(lab)];
  return `to use built-in images instead, run: ${formatShellCommand(command)}`;
}

function listTarget({ scenario, file, images = {} }: LabToFix, without: readonly string[]): readonly string[] {
  return [
    scenario ?? file,
    ...Object.entries(images).flatMap(([from, to]) => ['--image', `${from}=${to}`]),
    ...(scenario === undefined && without.length > 0 ? ['--without', without.join(',')] : []),
  ];
}

function listValidateOptions({ setup = [], driver = 'netns' }: LabToFix): readonly string[] {
  return [...setup.flatMap((script) => ['--setup', script]), ...(driver === 'netns' ? [] : ['--driver', driver])];
}

function hasCommand(fix: NodeFix): boolean {
  return fix.type !== 'create' || fix.command !== undefined;
}

function describeCommand(fixes: readonly NodeFix[], hasOtherProblems: boolean, lab: LabToFix): string | undefined {
  const isUnreachable = (node: string): boolean => lab.linkedNodes.size > 0 && !lab.linkedNodes.has(node);
  const isDropped = (fix: NodeFix): boolean =>
    fix.type === 'leave-out' || (isUnreachable(fix.node) && (fix.type === 'pull' || !hasCommand(fix)));
  const leftOut = unique(fixes.filter(isDropped).map(({ node }) => node));
  if (leftOut.length === lab.nodes.length) return undefined;
  const remaining = fixes.filter(({ node }) => !leftOut.includes(node));
  const { scenario } = lab;
  const without = [...(lab.without ?? []), ...leftOut];
  const target = listTarget(lab, without);
  const creations = remaining.flatMap((fix) =>
    fix.type === 'create' && fix.command ? [fix.command.map(shortenPath)] : [],
  );
  const directories = unique(creations.flatMap(([program, , path]) => (program === 'mkdir' && path ? path : [])));
  const commands = unique(
    [
      ...creations.filter(([program]) => program !== 'mkdir'),
      ...(directories.length > 0 ? [['mkdir', '-p', ...directories]] : []),
      ...(remaining.some(({ type }) => type === 'pull') ? [['chaos', 'images', 'pull', ...target]] : []),
      ...(scenario === undefined && leftOut.length > 0
        ? [['chaos', 'validate', ...target, ...listValidateOptions(lab)]]
        : []),
    ].map(formatShellCommand),
  );
  const key = `without: [${without.map((name) => (/^[\w.-]+$/u.test(name) ? name : `'${name}'`)).join(', ')}]`;
  const steps = [
    ...(scenario !== undefined && leftOut.length > 0 ? [`set ${key} under 'lab' in ${scenario}`] : []),
    ...(commands.length > 0 ? [`run: ${commands.join(' && ')}`] : []),
  ];
  if (steps.length === 0) return undefined;
  // A node that cannot run may have been connected in another way, for example through a shared network namespace.
  const unreachable = leftOut.filter(
    (name) => !fixes.some(({ node, type }) => node === name && type === 'leave-out') && isUnreachable(name),
  );
  return [
    `${hasOtherProblems || !remaining.every(hasCommand) ? 'to fix some of them, ' : ''}${steps.join(', then ')}`,
    ...(unreachable.length > 0
      ? [
          `no link connects ${joinFirst(unreachable, 10)} to the lab, so no fault would affect ${unreachable.length === 1 ? 'it' : 'them'}`,
        ]
      : []),
    ...(scenario === undefined && leftOut.length > 0 ? [`in a scenario, write lab: {file: LAB, ${key}}`] : []),
  ].join('\n        ');
}

function shortenPath(word: string): string {
  const short = isAbsolute(word) ? relative('.', word) : word;
  return /^(?:\.\.|-)/u.test(short) ? word : short;
}
