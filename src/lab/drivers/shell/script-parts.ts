import {
  forEachChild,
  parse,
  type Command,
  type Pipeline,
  type Redirect,
  type Redirected,
  type Statement,
  type SyntaxNode,
} from 'unbash';
import { getOrCreate } from '../../../base/collections/maps.ts';

/** The error handling and the redirections around a command. */
interface Context {
  /** Whether the script tests for the failure, as with `||`, `if` or `$?`. */
  readonly isHandled: boolean;
  /** Whether `|| true` follows. */
  readonly isOptional: boolean;
  /** Whether `&&` follows. */
  readonly isChained: boolean;
  /** Whether the script exits with the command's exit code. */
  readonly isFinal: boolean;
  /** Whether a background job exits with the command's exit code. */
  readonly endsJob: boolean;
  readonly scope: 'script' | 'job' | 'substitution';
  readonly outputs: Outputs;
  /** The calls of the enclosing function. */
  readonly calls?: readonly ScriptPart[];
  readonly isInLoop?: boolean;
  /** The enclosing loop, if it looks like one that repeats a command until it works. */
  readonly retryLoop?: SyntaxNode | undefined;
  /** Whether the script has an answer to the failure other than a new attempt. */
  readonly hasAlternative: boolean;
  /** Whether `|` follows. */
  readonly isPiped?: boolean;
  /** The text to which positions refer. It differs from the script inside backticks with escapes. */
  readonly source: string;
}

/** The file to which each descriptor is redirected. */
export type Outputs = Readonly<Partial<Record<string, string>>>;

export interface ScriptPart extends Context {
  /** A statement stands for a background job. */
  readonly node: Command | Redirected | Statement;
  readonly text: string;
  readonly isFunctionCall: boolean;
  /** Whether a loop handles the failure by trying again. The last attempt must then succeed. */
  readonly isRetried: boolean;
  /** The file that gets the shell's error if it cannot open the part's last redirected file. */
  readonly openErrorFile: string | undefined;
}

/** Matches the built-in commands that only test something or control the shell. */
export const SHELL_COMMAND: RegExp =
  /^(?:[.:[]|"?\$[@*]"?|source|exec|jobs|unalias|exit|return|break|continue|shift|set|shopt|trap|export|local|declare|typeset|readonly|unset|read|wait|let|test|true|false|command|type|hash|getopts)$/u;
/** Captures the arguments of `pkill` and `killall`. */
const JOB_CONTROL = /(?:^|[;&|{(]|\b(?:then|do|else))\s*(?:wait\b|kill\b|(?:pkill|killall) ([^;&|>\n]*))/gmu;
const FLOW_COMMAND = /^(?:break|continue|exit|return|)$/u;
/** Matches a statement whose first command uses the previous exit code for more than a message. */
const STATUS_TEST = /^(?!echo |printf |\w+ ?\(\))[^;\n]*(?:\$\?|PIPESTATUS)/u;
export const DISCARDED = '/dev/null';
const UNHANDLED = {
  isHandled: false,
  isOptional: false,
  isChained: false,
  isFinal: false,
  endsJob: false,
  hasAlternative: false,
};
const RETRY_LOOP = /^(?:until|while +!) |\b(?:sleep|break|return|exit 0)\b|&& *\w+=/u;
/** Matches the code after `||` that waits for the next attempt, or counts the attempts. */
const NEXT_ATTEMPT = /\b(?:sleep|continue)\b|^(?:\[|test |\(\(|\w+=)/u;
const LEAVES_LOOP = /\b(?:break|return|exit 0)\b/u;
const TRUNCATION = /(?<!>)> *((?:"[^"\n]*"|'[^'\n]*'|[^\s;&|<>()"'])+)/gu;
const MAX_CACHED_SCRIPTS = 16;
/** Each pass carries the context of a call one function deeper. */
const PASSES = 4;

interface ParsedScript {
  readonly script: ReturnType<typeof parse>;
  /** The position of the last redirection that overwrites each file. */
  readonly truncations: ReadonlyMap<string | undefined, number>;
  readonly jobControls: readonly RegExpExecArray[];
}

const parsedScripts = new Map<string, ParsedScript>();

/** The result is cached, because a script is read before and after it runs, and often in several nodes. */
export function parseScript(source: string): ParsedScript {
  if (parsedScripts.size > MAX_CACHED_SCRIPTS) parsedScripts.clear();
  return getOrCreate(parsedScripts, source, () => ({
    script: parse(source),
    jobControls: [...source.matchAll(JOB_CONTROL)],
    truncations: new Map(
      [...source.matchAll(TRUNCATION)].map((match) => [match[1]?.replaceAll(/["']/gu, ''), match.index]),
    ),
  }));
}

/** Lists the commands, redirected blocks and background jobs of a script, in order. */
export function listScriptParts(source: string, outputs: Outputs = {}): readonly ScriptPart[] {
  const { script } = parseScript(source);
  const functions = new Set<string>();
  let earlierParts: readonly ScriptPart[] = [];
  let parts: ScriptPart[] = [];

  const add = (node: ScriptPart['node'], context: Context): ScriptPart => {
    const text = context.source.slice(node.pos, node.end);
    const part = { ...context, ...redirect(node, context), node, text };
    parts.push({ ...part, isRetried: isRetried(context), isFunctionCall: functions.has(getName(node) ?? '') });
    return parts.at(-1)!;
  };

  const visitStatements = (statements: readonly Statement[], listContext: Context): void => {
    let context = listContext;
    for (const [i, statement] of statements.entries()) {
      const { command, background } = statement;
      const next = statements[i + 1];
      if (background === true) {
        add(statement, { ...context, ...UNHANDLED });
        visit(command, { ...context, ...UNHANDLED, scope: 'job', endsJob: true });
      } else if (next === undefined) visit(command, context);
      else {
        // The code around a list can handle only the failure of its last command.
        const isHandled = STATUS_TEST.test(context.source.slice(next.pos, Math.min(next.end, next.pos + 200)));
        visit(command, { ...context, ...UNHANDLED, isHandled });
      }
      if (command.type === 'Command' && getName(command) === 'exec') {
        context = { ...context, outputs: redirect(command, context).outputs };
      }
    }
  };

  const visit = (node: SyntaxNode, context: Context): void => {
    if (node.type === 'Command') {
      add(node, context);
      forEachChild(node, (child) => {
        visit(child, context);
      });
    } else if (node.type === 'Redirected') visit(node.command, { ...context, outputs: add(node, context).outputs });
    else if (node.type === 'CompoundList') visitStatements(node.commands, context);
    else if (node.type === 'Script') {
      visitStatements(node.commands, {
        ...context,
        isFinal: false,
        endsJob: false,
        scope: context.scope === 'job' ? 'job' : 'substitution',
        outputs: { ...context.outputs, 1: DISCARDED },
        source: node.source ?? context.source,
      });
    } else if (node.type === 'AndOr') {
      const isOptional = node.operators.at(-1) === '||' && /^(?:true|:)$/u.test(getName(node.commands.at(-1)) ?? '');
      for (const [i, member] of node.commands.entries()) {
        const next = node.commands[i + 1];
        const endsRetries =
          context.retryLoop !== undefined && LEAVES_LOOP.test(context.source.slice(member.end, node.end));
        const branches = endsRetries || (next?.type === 'Command' && FLOW_COMMAND.test(getName(next) ?? ''));
        const isHandled = context.isHandled || branches || node.operators.includes('||', i);
        const isFallback = node.operators[i] === '||' && !NEXT_ATTEMPT.test(context.source.slice(next?.pos, next?.end));
        const hasAlternative = context.hasAlternative || isOptional || isFallback;
        const inner = { ...context, isHandled, isOptional, hasAlternative, endsJob: false, isChained: !isHandled };
        visit(member, next === undefined ? context : inner);
      }
    } else if (node.type === 'Function') {
      functions.add(node.name.text);
      const calls = earlierParts.filter((part) => getName(part.node) === node.name.text);
      const isHandled = calls.length > 0 && calls.every((call) => call.isHandled);
      const { outputs } = calls.find((call) => call.outputs[2] !== undefined) ?? context;
      const endsJob = calls.length > 0 && calls.every((call) => call.endsJob);
      const retryLoop = calls.find((call) => call.isRetried)?.retryLoop;
      visit(node.body, { ...context, ...UNHANDLED, isHandled, outputs, calls, retryLoop, endsJob });
    } else if (node.type !== 'Coproc') {
      const isNegated = node.type === 'Pipeline' && node.prefixes.some(({ type }) => type === 'Negation');
      const isLoop = ['For', 'ArithmeticFor', 'While'].includes(node.type);
      const loopText = isLoop ? context.source.slice(node.pos, node.end) : '';
      const mayGiveUp =
        context.isOptional || (context.calls?.every((call) => call.isHandled && !call.isRetried) ?? false);
      const retryLoop = RETRY_LOOP.test(loopText) && !mayGiveUp ? node : undefined;
      forEachChild(node, (child) => {
        const isTest = isNegated || ('clause' in node && child === node.clause);
        const isPiped = node.type === 'Pipeline' && child !== node.commands.at(-1);
        visit(child, {
          ...context,
          ...(isLoop && { isFinal: false, endsJob: false, isInLoop: true, retryLoop }),
          ...(isPiped && {
            isPiped,
            isFinal: false,
            outputs: { ...context.outputs, 1: findPipeOutput(node, context) },
          }),
          // A failure is the normal end of `while COMMAND`.
          ...(isTest && { ...UNHANDLED, isHandled: true, hasAlternative: loopText.startsWith('while') }),
        });
      });
    }
  };

  for (let pass = 0; pass < (functions.size === 0 ? 1 : PASSES); pass++) {
    [earlierParts, parts] = [parts, []];
    visitStatements(script.commands, { ...UNHANDLED, isFinal: true, scope: 'script', outputs, source });
  }
  return parts;
}

function isRetried({ retryLoop, isHandled, hasAlternative, calls, isInLoop }: Context): boolean {
  const isInRetriedFunction = calls?.length === 1 && isInLoop !== true;
  return retryLoop !== undefined && !hasAlternative && (isHandled || isInRetriedFunction);
}

/** Returns whether the command is the only condition of a loop that nothing but its success ends. */
export function repeatsUntilSuccess({ retryLoop, source, text }: ScriptPart): boolean {
  const loop = retryLoop === undefined ? '' : source.slice(retryLoop.pos, retryLoop.end);
  return /^(?:until|while +!) +(.*?)[;\n]\s*do\b/u.exec(loop)?.[1] === text && !LEAVES_LOOP.test(loop);
}

export function hasWaitCommand(source: string): boolean {
  return parseScript(source).jobControls.some(([command, names]) => names === undefined && command.endsWith('wait'));
}

/** Returns whether a later command may wait for the job or stop it. The script then expects its exit code. */
export function isManagedJob({ source, node, text }: ScriptPart): boolean {
  const namesJob = (word: string): boolean => word.includes('$') || (/^[a-z]/iu.test(word) && text.includes(word));
  return parseScript(source).jobControls.some(
    ({ index, 1: names }) => index >= node.pos && (names?.split(/[ '"]/u).some(namesJob) ?? true),
  );
}

/** Returns the first and the last line, for a message. */
export function formatPart({ text }: ScriptPart): string {
  return text.replace(/\n(?:.*\n)?\s*/su, ' ... ');
}

/** Tells `command PROGRAM` from the test `command -v`. */
export function getName(node: SyntaxNode | undefined): string | undefined {
  if (node?.type !== 'Command') return undefined;
  const operand = node.args[0]?.text ?? '-';
  return node.name?.text === 'command' && !operand.startsWith('-') ? `command ${operand}` : node.name?.text;
}

export function listWords({ node }: ScriptPart): readonly string[] {
  if (node.type !== 'Command') return [];
  const words = [node.name ?? [], node.args].flat().map((word) => (word.type === 'Word' ? word.value : word.text));
  return /^(?:command|exec) [^-]/u.test(words.join(' ')) ? words.slice(1) : words;
}

/** Returns a here-document or a here-string. */
export function findInputText({ redirects }: Pick<Command, 'redirects'>): string | undefined {
  const input = redirects.findLast(({ operator }) => operator.startsWith('<<'));
  return input?.type === 'HereDoc' ? input.body.text : input?.target?.value;
}

export interface RedirectedFile {
  /** The word as the script has it, with quotes and variables. */
  readonly word: string;
  readonly isInput: boolean;
}

/** Omits devices, descriptors and process substitutions. */
export function listRedirectedFiles({ redirects }: Pick<Command, 'redirects'>): readonly RedirectedFile[] {
  return redirects.flatMap((each) => {
    const word = each.type === 'Redirect' && !each.operator.endsWith('&') ? each.target?.text : undefined;
    return word === undefined || /^(?:["']?\/dev\/|[<>]\()/u.test(word) ? [] : { word, isInput: each.operator === '<' };
  });
}

/** Only a few programs pass on all of their input. */
function findPipeOutput({ commands }: Pipeline, context: Context): string | undefined {
  const last = commands.at(-1);
  const passesOn = commands.slice(1).every((each) => /^(?:cat|sed|tee)$/u.test(getName(each) ?? ''));
  return passesOn && last?.type === 'Command' ? redirect(last, context).outputs[1] : DISCARDED;
}

/** Returns undefined for a stream. A file that the script may overwrite counts as discarded. */
function findOutputFile(
  { operator, target, end }: Redirect,
  { source, calls = [], isInLoop }: Context,
): string | undefined {
  if (target === undefined || /^(?:>\(|\/dev\/std)/u.test(target.value)) return undefined;
  const isRepeated = isInLoop === true || calls.length > 1;
  if (target.value === DISCARDED || (isRepeated && !operator.endsWith('>>'))) return DISCARDED;
  const isOverwritten = (parseScript(source).truncations.get(target.value) ?? 0) >= end;
  return isOverwritten ? DISCARDED : target.value;
}

function redirect(node: ScriptPart['node'], context: Context): Pick<ScriptPart, 'outputs' | 'openErrorFile'> {
  const outputs = { ...context.outputs };
  let openErrorFile: string | undefined;
  for (const each of node.type === 'Statement' ? [] : node.redirects) {
    if (listRedirectedFiles({ redirects: [each] }).length > 0) openErrorFile = outputs[2];
    if (each.type !== 'Redirect' || each.operator.startsWith('<')) continue;
    const target = each.target?.value ?? '';
    const isCopy = each.operator === '>&' && /^\d+$/u.test(target);
    const file = isCopy ? outputs[target] : findOutputFile(each, context);
    if (each.descriptor?.type === 'FileDescriptor') outputs[each.descriptor.value] = file;
    else for (const fd of each.operator.includes('&') && !isCopy ? [1, 2] : [1]) outputs[fd] = file;
  }
  return { outputs, openErrorFile };
}
