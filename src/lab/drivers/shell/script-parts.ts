import { forEachChild, parse, type Command, type Redirected, type Statement, type SyntaxNode } from 'unbash';

/** The error handling around a command. */
interface Context {
  /** Whether the script tests for the failure, as with `||`, `if` or `$?`. */
  readonly isHandled: boolean;
  /** Whether `|| true` follows. */
  readonly isOptional: boolean;
  /** Whether `&&` follows, and a failure skips more than a message or a pause. */
  readonly isChained: boolean;
  /** False in a background job and in a substitution. */
  readonly isForeground: boolean;
  /** The calls of the enclosing function. */
  readonly calls?: readonly ScriptPart[];
  readonly isInLoop?: boolean;
  /** The enclosing loop, if it looks like one that repeats a command until it works. */
  readonly retryLoop?: SyntaxNode | undefined;
  /** Whether the script has an answer to the failure other than a new attempt. */
  readonly hasAlternative: boolean;
  /** The text to which positions refer. It differs from the script inside backticks with escapes. */
  readonly source: string;
}

type Callee = 'watched' | 'forwarder' | 'tested';

export interface ScriptPart extends Context {
  /** A statement stands for a background job. */
  readonly node: Command | Redirected | Statement;
  readonly text: string;
  /**
   * Set for a call of one of the script's functions. Its commands are `watched`, unless it is a `forwarder` that runs its
   * arguments, or unless another call has `tested` its exit code.
   */
  readonly callee: Callee | undefined;
  /** Whether a loop handles the failure by trying again. The last attempt must then succeed. */
  readonly isRetried: boolean;
}

/** Matches the built-in commands that only test something or control the shell. */
export const SHELL_COMMAND: RegExp =
  /^(?:[.:[]|"?\$[@*]"?|source|exec|jobs|unalias|exit|return|break|continue|shift|set|shopt|trap|export|local|declare|typeset|readonly|unset|read|wait|let|test|true|false|command|type|hash|getopts)$/u;
/** Captures the arguments of `pkill` and `killall`. */
const JOB_CONTROL = /(?:^|[;&|{(]|\b(?:then|do|else))\s*(?:(?:wait|kill|disown)\b|(?:pkill|killall) ([^;&|>\n]*))/gmu;
const FLOW_COMMAND = /^(?:break|continue|exit|return|)$/u;
const IDLE_COMMAND = /^(?:echo|printf|sleep)$/u;
/** Matches a statement whose first command uses the previous exit code for more than a message. */
const STATUS_TEST = /^(?!echo |printf |\w+ ?\(\))[^;\n]*(?:\$\?|PIPESTATUS)/u;
const UNHANDLED = { isHandled: false, isOptional: false, isChained: false, hasAlternative: false };
const RETRY_LOOP = /^(?:until|while +!) |\b(?:break|return|exit 0)\b/u;
/** Matches the code after `||` that waits for the next attempt, or counts the attempts. */
const NEXT_ATTEMPT = /\b(?:sleep|continue)\b|^(?:\[|test |\(\(|\w+=)/u;
const LEAVES_LOOP = /\b(?:break|return|exit 0)\b/u;
const FUNCTION = /(?:^|;)[ \t]*(?:function +([\w.:-]+)|([\w.:-]+) *\(\))/gmu;
/** Matches the body of a function that runs its arguments. */
const FORWARDER = /^(?!.*\bshift\b).*(?:[{;\n!]|\b(?:if|until|do|then))\s*"?\$[@*]/su;
export const ENDLESS_LOOP: RegExp = /\bwhile (?:true|:|sleep|\[ (?:1|true) \])/u;
const MAX_CACHED_SCRIPTS = 16;
/** Each pass carries the context of a call one function deeper. */
const PASSES = 4;

interface ParsedScript {
  readonly script: ReturnType<typeof parse>;
  readonly jobControls: readonly RegExpExecArray[];
}

const parsedScripts = new Map<string, ParsedScript>();

/** The result is cached, because several nodes often run the same script. */
export function parseScript(source: string): ParsedScript {
  if (parsedScripts.size > MAX_CACHED_SCRIPTS) parsedScripts.clear();
  return parsedScripts.getOrInsertComputed(source, () => ({
    script: parse(source),
    jobControls: [...source.matchAll(JOB_CONTROL)],
  }));
}

/** Lists the commands, redirected blocks and background jobs of a script, in order. */
export function listScriptParts(source: string): readonly ScriptPart[] {
  const { script } = parseScript(source);
  const functions = new Map<string, Callee>();
  let earlierParts: readonly ScriptPart[] = [];
  let parts: ScriptPart[] = [];

  const add = (node: ScriptPart['node'], context: Context): void => {
    const text = context.source.slice(node.pos, node.end);
    parts.push({ ...context, node, text, isRetried: isRetried(context), callee: functions.get(getName(node) ?? '') });
  };

  const visitStatements = (statements: readonly Statement[], context: Context): void => {
    for (const [i, statement] of statements.entries()) {
      const { command, background } = statement;
      const next = statements[i + 1];
      if (background === true) {
        add(statement, { ...context, ...UNHANDLED });
        visit(command, { ...context, ...UNHANDLED, isForeground: false });
      } else if (next === undefined) visit(command, context);
      else {
        // The code around a list can handle only the failure of its last command.
        const isHandled = STATUS_TEST.test(context.source.slice(next.pos, Math.min(next.end, next.pos + 200)));
        visit(command, { ...context, ...UNHANDLED, isHandled });
      }
    }
  };

  const visit = (node: SyntaxNode, context: Context): void => {
    if (node.type === 'Command') {
      add(node, context);
      forEachChild(node, (child) => {
        visit(child, context);
      });
    } else if (node.type === 'Redirected') {
      add(node, context);
      visit(node.command, context);
    } else if (node.type === 'CompoundList') visitStatements(node.commands, context);
    else if (node.type === 'Script') {
      visitStatements(node.commands, { ...context, isForeground: false, source: node.source ?? context.source });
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
        const isChained =
          !isHandled && !node.commands.slice(i + 1).every((each) => IDLE_COMMAND.test(getName(each) ?? ''));
        const inner = { ...context, isHandled, isOptional, hasAlternative, isChained };
        visit(member, next === undefined ? context : inner);
      }
    } else if (node.type === 'Function') {
      const calls = earlierParts.filter((part) => getName(part.node) === node.name.text);
      const isHandled = calls.some((call) => call.isHandled);
      const isForwarder = FORWARDER.test(context.source.slice(node.body.pos, node.body.end));
      const isMixed = isHandled && calls.some((call) => !call.isHandled);
      functions.set(node.name.text, isForwarder ? 'forwarder' : isMixed ? 'tested' : 'watched');
      const retryLoop = calls.find((call) => call.isRetried)?.retryLoop;
      visit(node.body, { ...context, ...UNHANDLED, isHandled, calls, retryLoop });
    } else if (node.type !== 'Coproc') {
      const isNegated = node.type === 'Pipeline' && node.prefixes.some(({ type }) => type === 'Negation');
      const isLoop = ['For', 'ArithmeticFor', 'While'].includes(node.type);
      const loopText = isLoop ? context.source.slice(node.pos, node.end) : '';
      const mayGiveUp =
        context.isOptional || (context.calls?.every((call) => call.isHandled && !call.isRetried) ?? false);
      const retryLoop = RETRY_LOOP.test(loopText) && !mayGiveUp ? node : undefined;
      forEachChild(node, (child) => {
        const isTest = isNegated || ('clause' in node && child === node.clause);
        visit(child, {
          ...context,
          ...(isLoop && { isInLoop: true, retryLoop }),
          // A failure is the normal end of `while COMMAND`.
          ...(isTest && { ...UNHANDLED, isHandled: true, hasAlternative: loopText.startsWith('while') }),
        });
      });
    }
  };

  for (let pass = 0; pass < (functions.size === 0 ? 1 : PASSES); pass++) {
    [earlierParts, parts] = [parts, []];
    visitStatements(script.commands, { ...UNHANDLED, isForeground: true, source });
  }
  return parts;
}

function isRetried({ retryLoop, isHandled, hasAlternative, calls, isInLoop }: Context): boolean {
  const isInRetriedFunction = calls?.length === 1 && isInLoop !== true;
  return retryLoop !== undefined && !hasAlternative && (isHandled || isInRetriedFunction);
}

export function listFunctions(source: string): ReadonlySet<string> {
  return new Set([...source.matchAll(FUNCTION)].map(([, first, second = '']) => first ?? second));
}

/** Returns whether the script may never end, or starts a background job that is a subshell and not a program. */
export function keepsShellRunning(source: string): boolean {
  const functions = listFunctions(source);
  const isProgram = (node: SyntaxNode): boolean => {
    if (node.type === 'Pipeline') return node.commands.every(isProgram);
    const name = getName(node) ?? '.';
    return !functions.has(name) && !/^(?:\.|source|eval|"?\$[@*]"?)$/u.test(name);
  };
  const mayLoopForever = ENDLESS_LOOP.test(source) && !/\b(?:break|return|exit)\b/u.test(source);
  return listScriptParts(source).some(({ node, isInLoop }) =>
    node.type === 'Statement' ? !isProgram(node.command) : mayLoopForever && isInLoop,
  );
}

/** Returns whether a later command may wait for the job, stop it or disown it. Its exit code is then up to the script. */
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

interface RedirectedFile {
  /** The word as the script has it, with quotes and variables. */
  readonly word: string;
  readonly isInput: boolean;
}

/** Includes the operand of a plain `source`. Omits devices, descriptors and process substitutions. */
export function listRedirectedFiles(node: Command | Redirected): readonly RedirectedFile[] {
  const library = node.type === 'Command' && /^(?:\.|source)$/u.test(getName(node) ?? '') ? node.args[0] : undefined;
  const files = node.redirects.flatMap((each) => {
    const word = each.type === 'Redirect' && !each.operator.endsWith('&') ? each.target?.text : undefined;
    return word === undefined ? [] : { word, isInput: each.operator === '<' };
  });
  if (library !== undefined && node.redirects.length === 0) files.push({ word: library.text, isInput: true });
  return files.filter(({ word }) => !/^(?:["']?\/dev\/|[<>]\()/u.test(word));
}
