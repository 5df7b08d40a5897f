import { forEachChild, parse, type Command, type Redirected, type Statement, type SyntaxNode } from 'unbash';

/** A command whose failure the instrumented script reports. */
export interface WatchedCommand {
  /** Ends with `&` for a background job, and with `&& ...` if a failure skips other commands. */
  readonly text: string;
  /** Whether the script tests for the failure, as with `||`, `if` or `$?`. */
  readonly isHandled: boolean;
  /** Whether the script discards the command's error messages. */
  readonly isMuted: boolean;
  /** Set if only a failed redirection counts, because the exit code means something else, as for a loop. */
  readonly isRedirectionOnly?: boolean;
}

export interface InstrumentedScript {
  readonly text: string;
  /** The reports refer to these by index. */
  readonly commands: readonly WatchedCommand[];
}

/** Matches the built-in commands that only test something or control the shell. */
const SHELL_COMMAND =
  /^(?:[.:[]|"?\$[@*]"?|source|exec|jobs|unalias|exit|return|break|continue|shift|set|shopt|trap|export|local|declare|typeset|readonly|unset|read|wait|let|test|true|false|command|type|hash|getopts)$/u;
/** Matches the programs that read standard input even if they have arguments. */
const READER =
  /(?:^|\/)(?:read|mapfile|exec|su|sudo|chroot|tee|xargs|dd|head|\w*sh|birdc|python\d?|mysql|psql|redis-cli|sqlite3)$/u;
const FLOW_COMMAND = /^(?:break|continue|exit|return|)$/u;
/** Matches the commands that leave no daemon behind, which could keep writing to its stderr. */
const SHORT_COMMAND =
  /^(?:\S*\/)?(?:ip(?! .*\bexec\b)|tc|bridge|brctl|ifconfig|route|vconfig|ethtool|sysctl|ip6?tables|nft|ovs-vsctl|mkdir|ln|mknod|cp|mv|(?:user|group)add|add(?:user|group)) /su;
/** Matches the features with which a script would notice the added calls. */
const INTROSPECTION =
  /\$\{?_\b|\b(?:export|declare|typeset) +-\w*f|\btrap .*\b(?:ERR|DEBUG|RETURN)\b|\bset +-\w*v|FUNCNAME/u;
/** Matches a statement whose first command uses the previous exit code for more than a message. */
const STATUS_TEST = /^(?!echo |printf |\w+ ?\(\))[^;\n]*(?:\$\?|PIPESTATUS)/u;
const EXIT_ON_ERROR = /\bset +(?:-\w+ +)*(?:-\w*e|-o +errexit)/u;

interface Context {
  readonly isHandled: boolean;
  /** Whether `&&` follows. */
  readonly isChained?: boolean;
}

/**
 * Adds calls of the shell functions in traced-shell.ts to a script. The script keeps its output, exit codes and
 * line numbers. Returns undefined if it has a syntax error, inspects itself or has no command to watch.
 * @param fd a copy of the original stderr
 */
export function instrumentScript(source: string, fd: number, exitsOnError: boolean): InstrumentedScript | undefined {
  const script = parse(source);
  if ((script.errors ?? []).length > 0 || INTROSPECTION.test(source)) return undefined;
  const isStrict = exitsOnError || EXIT_ON_ERROR.test(source);
  const managesJobs = /(?:^|[;&|{(]|\b(?:then|do|else))\s*(?:wait|p?kill|killall)\b/mu.test(source);
  const functions = new Set<string>();
  const handledFunctions = new Set<string>();
  let edits: (readonly [from: number, to: number, text: string])[] = [];
  let commands: WatchedCommand[] = [];

  // The shell reports the last command itself, and may replace itself with it.
  const isLast = ({ end }: Command | Redirected): boolean =>
    end === script.commands.at(-1)?.end && script.commands.at(-1)?.command.type !== 'Pipeline';

  const watchRedirections = (node: Command | Redirected, isHandled: boolean, visitBody?: () => void): void => {
    const files = isLast(node) ? '' : formatRedirectedFiles(node);
    if (files !== '') edits.push([node.pos, node.pos, '{ ']);
    visitBody?.();
    if (files === '') return;
    const text = source.slice(node.pos, node.end).replace(/\n(?:.*\n)?\s*/su, ' ... ');
    const index = commands.push({ text, isHandled, isMuted: false, isRedirectionOnly: true }) - 1;
    // With `&&`, the repeated exit code does not trigger `set -e`.
    edits.push([node.end, node.end, `; chaos_status ${index} $?${files} && chaos_status 0 0; }`]);
  };

  const watchCommand = (command: Command, { isHandled, isChained = false }: Context): void => {
    const name = command.name?.text ?? ':';
    const text = source.slice(command.pos, command.end);
    if (isHandled) handledFunctions.add(name);
    if (SHELL_COMMAND.test(name) || functions.has(name) || isLast(command) || (isStrict && !isHandled && !isChained)) {
      watchRedirections(command, isHandled);
      return;
    }
    const muting = findMuting(command);
    const index =
      commands.push({ text: isChained ? `${text} && ...` : text, isHandled, isMuted: muting !== undefined }) - 1;
    const report = `chaos_status ${index} $?${formatRedirectedFiles(command)}`;
    if (muting === undefined || !SHORT_COMMAND.test(text) || text.includes('$?')) {
      edits.push([command.pos, command.pos, '{ '], [command.end, command.end, `; ${report}; }`]);
      return;
    }
    edits.push([command.pos, command.pos, '{ chaos_report mute 0; '], [muting.pos, muting.end, `2>&${fd}`]);
    edits.push([command.end, command.end, ` && chaos_report ${index} 0 || ${report}; }`]);
  };

  const watchStatements = (statements: readonly Statement[], context: Context): void => {
    for (const [i, { command, background, end }] of statements.entries()) {
      const next = statements[i + 1];
      const nextText = next === undefined ? '' : source.slice(next.pos, Math.min(next.end, next.pos + 200));
      const testsStatus = STATUS_TEST.test(nextText);
      // The code around a list can handle only the failure of its last command.
      if (background !== true) visit(command, next === undefined ? context : { isHandled: testsStatus });
      // A script that waits for its jobs or stops them expects their exit codes.
      else if (!managesJobs) {
        const index = commands.push({ text: source.slice(command.pos, end), isHandled: false, isMuted: false }) - 1;
        edits.push([end, end, ` chaos_job ${index} $!;`]);
      }
    }
  };

  const visit = (node: SyntaxNode, context: Context): void => {
    if (node.type === 'Command') watchCommand(node, context);
    else if (node.type === 'Script' || node.type === 'CompoundList') watchStatements(node.commands, context);
    else if (node.type === 'AndOr') {
      for (const [i, member] of node.commands.entries()) {
        const next = node.commands[i + 1];
        const branches = next?.type === 'Command' && FLOW_COMMAND.test(next.name?.text ?? '');
        const isHandled = context.isHandled || branches || node.operators.includes('||', i);
        visit(member, next === undefined ? context : { isHandled, isChained: !isHandled });
      }
    } else if (node.type === 'Redirected') {
      watchRedirections(node, context.isHandled, () => {
        visit(node.command, context);
      });
    } else if (node.type === 'Function') {
      functions.add(node.name.text);
      visit(node.body, { isHandled: handledFunctions.has(node.name.text) });
    } else if (!['Word', 'HereDoc', 'Coproc'].includes(node.type)) {
      const isNegated = node.type === 'Pipeline' && node.prefixes.some(({ type }) => type === 'Negation');
      forEachChild(node, (child) => {
        visit(child, isNegated || ('clause' in node && child === node.clause) ? { isHandled: true } : context);
      });
    }
  };

  // The first pass finds the functions, and the calls whose failure is handled.
  visit(script, { isHandled: false });
  [edits, commands] = [[], []];
  visit(script, { isHandled: false });
  if (commands.length === 0) return undefined;
  const parts = edits.map(([from, , text], i) => source.slice(edits[i - 1]?.[1] ?? 0, from) + text);
  return { text: parts.join('') + source.slice(edits.at(-1)?.[1]), commands };
}

/** Returns the words that name redirected files, each after a space. Omits devices, and words that cannot be expanded twice. */
function formatRedirectedFiles({ redirects }: Command | Redirected): string {
  return redirects
    .flatMap((each) => (each.type === 'Redirect' && !each.operator.endsWith('&') ? (each.target?.text ?? []) : []))
    .filter((word) => !/^["']?\/dev\/|[(`?\n]|RANDOM/u.test(word))
    .map((word) => ` ${word}`)
    .join('');
}

/** Returns the redirection that sends stderr to /dev/null: `2>/dev/null`, or `2>&1` after `>/dev/null`. */
function findMuting({ redirects }: Command): Command['redirects'][number] | undefined {
  const texts = redirects.map((each) => {
    const fd = each.descriptor?.type === 'FileDescriptor' ? each.descriptor.value : '';
    return each.type === 'Redirect' ? `${fd}${each.operator}${each.target?.text ?? ''}` : '';
  });
  return /(?:^|,)(?:2>\/dev\/null|1?>\/dev\/null,2>&1)$/u.test(texts.join()) ? redirects.at(-1) : undefined;
}

/** Returns whether a command of a script that a shell reads from standard input may take the following lines as its data. */
export function mayReadScript(source: string): boolean {
  const functions = new Set<string>();
  const reads = (node: SyntaxNode): boolean => {
    if (node.type === 'Function') functions.add(node.name.text);
    if ('redirects' in node && node.redirects.some(({ operator }) => operator.startsWith('<'))) return false;
    if (node.type === 'Pipeline') return node.commands.slice(0, 1).some(reads);
    if (node.type === 'Command') {
      const words = [node.name ?? [], node.args].flat().map(({ text }) => text);
      const isConfigured = words.some((word) => /^-\w*[cef]$/u.test(word)) && !words.includes('-');
      if (words.length === 1 && !/^(?:echo|sync|pwd|date|ls)$/u.test(words.join())) {
        return !SHELL_COMMAND.test(words.join()) && !functions.has(words.join());
      }
      return !isConfigured && (READER.test(words[0] ?? '') || words.includes('-'));
    }
    let found = false;
    forEachChild(node, (child) => void (found ||= reads(child)));
    return found;
  };
  return reads(parse(source));
}
