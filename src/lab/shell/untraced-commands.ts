import { basename, dirname, resolve } from 'node:path';
import { unique } from '../../collections/lists.ts';
import { isRemoval, SHELL } from './harmless-failure.ts';
import { existsInNode, listPossiblePaths, readScript, SHEBANG, type ShellNode } from './script-files.ts';
import { DISCARDED, formatPart, getName, listRedirectedFiles, listScriptParts, SHELL_COMMAND } from './script-parts.ts';
import type { Outputs, ScriptPart } from './script-parts.ts';
import type { UntracedCode, UntracedCommand } from './traced-result.ts';

export interface ShellCall {
  readonly argv: readonly string[];
  readonly input?: string | undefined;
  readonly directory?: string | undefined;
  /** Whether the outermost script reports its failures. */
  readonly isTraced: boolean;
}

interface Caller {
  /** The caller's use of the exit code. After `|| true`, all failures inside the command are `optional`. */
  readonly exitCode: 'reported' | 'handled' | 'optional' | 'lost';
  readonly outputs: Outputs;
  readonly directories: readonly string[];
  readonly isTraced?: boolean;
  readonly isStrict?: boolean;
  readonly isSubstituted?: boolean;
  readonly isRetried?: boolean;
  readonly isSourced?: boolean;
  readonly hasOtherPath?: boolean;
  readonly path?: string | undefined;
}

const WRAPPER =
  /^(?:\S*\/)?(?:env|exec|sudo|nohup|setsid|nice|timeout|flock|stdbuf|xargs|find|busybox|chroot|ip (?:netns|vrf) exec) /u;
/** Matches the wrappers that give a command another PATH, other files or other arguments. */
const ISOLATING_WRAPPER = /(?:^|[ /])(?:sudo|su|xargs|busybox|chroot) |\benv -|\bPATH=/u;
/** Matches the code that changes which program a name stands for. */
const CHANGES_LOOKUP = /^[^#\n]*?(?:\bPATH\+?=|(?:^|;)[ \t]*alias \w+=)/mu;
const FUNCTION = /^[ \t]*(?:function +([\w.:-]+)|([\w.:-]+) *\(\))/gmu;
const FAILING_EXIT = /^exit +[^0 ]/u;
const WAITS_FOR_JOBS = /(?:^|[;&|{(]|\b(?:then|do|else))\s*wait\b/mu;
/** Captures `-` if the command turns on `set -e`, and `+` if it turns it off. */
const SET_ERREXIT = /^set +(?:\S+ +)*?([-+])(?:\w*e|o +errexit)/u;
const ALL_ARGUMENTS = /^\$[@*]$/u;
const ASSIGNMENT = /\b(\w+)=("[^"\n]*"|'[^'\n]*'|[^\s;&|]+)/gu;
const LOOP = /\bfor +(\w+) +in +([^;\n]+)/gu;
const MAX_VALUES = 100;
/** Any further script counts as an ordinary program. */
const MAX_SCRIPTS = 500;
const USER_PROGRAM_DIRECTORIES = ['/usr/local/sbin', '/usr/local/bin'];

/**
 * Reads the shell code that a command runs without tracing: nested shells, other scripts and substitutions. A job for which
 * no script waits counts as a daemon, and is left out.
 */
export function readUntracedCode(node: ShellNode, { argv, input, directory, isTraced }: ShellCall): UntracedCode {
  const reader = new CodeReader(node);
  reader.readCall(argv, input, { exitCode: 'reported', outputs: {}, directories: [directory ?? '/'], isTraced });
  const { changesLookup, hasMissingScript, logs } = reader;
  const commands = reader.commands.map((each) => ({ ...each, usesPath: each.usesPath && !changesLookup }));
  return { commands, hasMissingScript, logs: [...logs.values()].join('\n') };
}

class CodeReader {
  readonly commands: UntracedCommand[] = [];
  readonly logs = new Map<string, string>();
  changesLookup = false;
  hasMissingScript = false;
  readonly #node: ShellNode;
  readonly #functions = new Set<string>();
  #userPrograms: readonly string[] | undefined;
  readonly #visits = new Set<string>();
  readonly #variables = new Map<string, readonly string[]>();

  constructor(node: ShellNode) {
    this.#node = node;
  }

  /** Returns whether the words run shell code that could be read. */
  readCall(words: readonly string[], input: string | undefined, caller: Caller): boolean {
    const [program = '', ...args] = words;
    if (WRAPPER.test(words.join(' '))) {
      const isShell = (word: string): boolean => SHELL.test(word) || word === 'su';
      const shellIndex = args.findIndex(isShell);
      const start = shellIndex >= 0 ? shellIndex : args.findIndex((word) => /^[./]|\.sh$/u.test(word));
      const hasOtherPath =
        caller.hasOtherPath === true || ISOLATING_WRAPPER.test(`${words.slice(0, start + 1).join(' ')} `);
      return start >= 0 && this.readCall(args.slice(start), input, { ...caller, hasOtherPath });
    }
    if (program === 'eval') return this.#readTexts(args.join(' '), caller);
    if (program === '.' || program === 'source')
      return this.#readFiles(args[0] ?? '', { ...caller, isSourced: true }, false);
    if (program === 'su') {
      const shellWords = ['sh', ...args.slice(args.indexOf('-c'))];
      return args.includes('-c') && this.readCall(shellWords, input, { ...caller, hasOtherPath: true });
    }
    if (!SHELL.test(program)) return this.#readFiles(program, { ...caller, isStrict: false }, true);

    const flagCount = [...args, ''].findIndex((word) => !/^[-+]|^pipefail$/u.test(word));
    const flags = args
      .slice(0, flagCount)
      .filter((word) => /^-\w/u.test(word))
      .join('');
    const operand = args[flagCount];
    const hasOtherPath = caller.hasOtherPath === true || /[il]/u.test(flags) || args.includes('--login');
    const shell = { ...caller, hasOtherPath, isStrict: flags.includes('e') };
    if (flags.includes('c')) return this.#readTexts(operand ?? '', shell);
    if (operand !== undefined && !flags.includes('s')) return this.#readFiles(operand, shell, false);
    return input !== undefined && this.#readSource(input, shell);
  }

  #readTexts(word: string, caller: Caller): boolean {
    return this.#expand(word).every((source) => this.#readSource(source, caller));
  }

  #readFiles(word: string, caller: Caller, isProgram: boolean): boolean {
    const paths = this.#expand(word).flatMap((name) => {
      if (!isProgram || name.includes('/')) return listPossiblePaths(this.#node, name, caller.directories);
      this.#userPrograms ??= listPossiblePaths(this.#node, '*', USER_PROGRAM_DIRECTORIES);
      return this.#userPrograms.filter((path) => basename(path) === name);
    });
    const results = paths.map((path) => {
      const source = readScript(this.#node, path, isProgram ? 0o111 : 0o444);
      const [, interpreter = 'sh', flags = ''] = SHEBANG.exec(source ?? '') ?? [];
      if (source === undefined || !SHELL.test(interpreter)) return false;
      const isStrict = caller.isStrict === true || (isProgram && flags.includes('e'));
      return this.#readSource(source, {
        ...caller,
        path,
        isStrict,
        hasOtherPath: caller.hasOtherPath === true || flags.includes('l'),
        directories: [...caller.directories, dirname(path)],
      });
    });
    const isScript = !isProgram || /\/.*\.sh$/u.test(word);
    this.hasMissingScript ||= isScript && !paths.some((path) => existsInNode(this.#node, path));
    return results.includes(true);
  }

  #readSource(source: string, caller: Caller): boolean {
    // Scripts may call each other.
    const { exitCode, outputs, isTraced, isStrict, isRetried, isSubstituted, hasOtherPath } = caller;
    const visit = [exitCode, outputs[2], isTraced, isStrict, isRetried, isSubstituted, hasOtherPath, source].join('\0');
    if (this.#visits.has(visit)) return true;
    if (this.#visits.size >= MAX_SCRIPTS) return false;
    this.#visits.add(visit);
    this.#readVariables(source);
    this.changesLookup ||= CHANGES_LOOKUP.test(source);
    for (const [, first, second = ''] of source.matchAll(FUNCTION)) this.#functions.add(first ?? second);
    const waitsForJobs = WAITS_FOR_JOBS.test(source);
    let script = caller;
    for (const part of listScriptParts(source, caller.outputs)) {
      if (part.scope !== 'job' || waitsForJobs) this.#readPart(part, script);
      const [, sign] = SET_ERREXIT.exec(part.text) ?? [];
      if (sign !== undefined) script = { ...script, isStrict: sign === '-' };
      const [program, target = ''] = listWords(part);
      if (program !== 'cd') continue;
      const added = this.#expand(target).map((path) => resolve(script.directories.at(-1) ?? '/', path));
      script = { ...script, directories: unique([...script.directories, ...added]) };
    }
    return true;
  }

  #readPart(part: ScriptPart, script: Caller): void {
    const words = part.isFunctionCall || this.#functions.has(getName(part.node) ?? '') ? [] : listWords(part);
    if (part.calls === undefined || !ALL_ARGUMENTS.test(words[0] ?? '')) {
      this.#readCommand(part, words, script);
      return;
    }
    // The function runs its arguments.
    for (const call of part.calls) {
      const isRetried = call.isRetried || (part.isRetried && !call.isHandled);
      const inlined = { ...part, text: call.text, isRetried, isHandled: part.isHandled || call.isHandled };
      this.#readCommand(inlined, listWords(call).slice(1), { ...script, isTraced: false });
    }
  }

  #readCommand(part: ScriptPart, words: readonly string[], script: Caller): void {
    const { node, text, outputs } = part;
    if (node.type === 'Statement') return;
    const isTraced = script.isTraced === true && part.scope === 'script';
    const exitCode = findExitCodeUse(part, script);
    const isSubstituted = script.isSubstituted === true || part.scope === 'substitution';
    const files = listRedirectedFiles(node);
    const isRetried = script.isRetried === true || part.isRetried;
    const [program = ':'] = words;
    const inputFile = SHELL.test(program)
      ? files.find(({ isInput }) => isInput)?.word.replaceAll(/["']/gu, '')
      : undefined;
    const input = node.redirects.find((each) => each.type === 'HereDoc')?.body.text;
    const caller = { ...script, exitCode, outputs, isSubstituted, isRetried, isTraced: false, isSourced: false };
    const isShellCode = this.readCall([...words, inputFile ?? []].flat(), input, caller);
    const isHandled = exitCode === 'handled' || exitCode === 'optional';
    const errorFile = outputs[basename(program) === 'vtysh' ? 1 : 2];
    // A traced command reports its own errors, unless they are mixed with its output.
    const printsErrors = errorFile !== DISCARDED && (!isTraced || part.source.includes('2>&1'));
    if (exitCode !== 'lost' && !(printsErrors && (isHandled || isRemoval(text)))) return;
    const isBuiltIn = SHELL_COMMAND.test(program) && !ALL_ARGUMENTS.test(program) && !isLostExit(part, script);
    this.commands.push({
      text: formatPart(part),
      words: isShellCode || isBuiltIn ? [] : [basename(program), ...words.slice(1)],
      files,
      path: script.path,
      usesPath: script.hasOtherPath !== true && !program.includes('/') && !SHELL_COMMAND.test(program),
      isHandled,
      isRetried,
      isChained: part.isChained && !isHandled,
      isSubstituted,
      isMuted: exitCode === 'lost' && !this.#readLog(errorFile, script),
      isRedirectionMuted: exitCode === 'lost' && !this.#readLog(part.openErrorFile, script),
    });
  }

  /** Returns whether chaos can read the errors that go to the file. */
  #readLog(word: string | undefined, { directories }: Caller): boolean {
    if (word === undefined) return true;
    const paths = this.#expand(word).flatMap((name) => directories.map((directory) => resolve(directory, name)));
    for (const path of paths.filter((each) => !this.logs.has(each))) {
      const text = readScript(this.#node, path);
      if (text !== undefined) this.logs.set(path, text);
    }
    return paths.some((path) => this.logs.has(path));
  }

  #readVariables(source: string): void {
    const add = (name: string, word: string): void => {
      const text = word.replaceAll(/["']/gu, '').replace(/^\$\{\w+:?-(.*)\}/u, '$1');
      const values = /[(`]/u.test(text) ? [] : this.#expand(text);
      if (values.length === 0) return;
      this.#variables.set(name, unique([...(this.#variables.get(name) ?? []), ...values]).slice(0, MAX_VALUES));
    };
    for (const [, name = '', word = ''] of source.matchAll(ASSIGNMENT)) add(name, word);
    for (const [, name = '', list = ''] of source.matchAll(LOOP)) for (const word of list.split(' ')) add(name, word);
  }

  /** Replaces a variable at the start of a word with each of the values that the scripts assign to it. */
  #expand(word: string): readonly string[] {
    const [variable = ''] = /^\$(?:\w+|\{\w+\})/u.exec(word) ?? [];
    const values = this.#variables.get(variable.replaceAll(/\W/gu, '')) ?? [variable];
    return values
      .filter((value) => value === variable || !value.includes(variable))
      .map((value) => value + word.slice(variable.length));
  }
}

function findExitCodeUse(part: ScriptPart, script: Caller): Caller['exitCode'] {
  if (part.isOptional || script.exitCode === 'optional') return 'optional';
  if (part.isRetried && (script.isTraced !== true || part.scope !== 'script')) return 'lost';
  if (part.isHandled) return 'handled';
  // vtysh ignores errors in its input.
  if (basename(listWords(part).join(' ')) === 'vtysh') return 'lost';
  const isStrict = script.isStrict === true;
  // With `set -e`, a command before `|` ends its subshell before it can report anything.
  if (part.scope !== 'script' || (isStrict && part.isPiped === true && !part.source.includes('pipefail')))
    return 'lost';
  if (getName(part.node) === 'exec' && listWords(part)[0] !== 'exec') return script.exitCode;
  if (script.isTraced === true) return 'reported';
  const ignoresErrexit = part.isChained || part.calls?.some((call) => call.isHandled || call.isChained) === true;
  return part.isFinal || (isStrict && !ignoresErrexit) ? script.exitCode : 'lost';
}

/** Returns whether the command ends a script with a failure of which the caller takes no notice. */
function isLostExit({ text }: ScriptPart, { exitCode, isSourced }: Caller): boolean {
  return exitCode === 'lost' && isSourced !== true && FAILING_EXIT.test(text);
}

function listWords({ node }: ScriptPart): readonly string[] {
  if (node.type !== 'Command') return [];
  const words = [node.name ?? [], node.args].flat().map((word) => (word.type === 'Word' ? word.value : word.text));
  return /^(?:command|exec) [^-]/u.test(words.join(' ')) ? words.slice(1) : words;
}
