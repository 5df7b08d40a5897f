import { basename, dirname, resolve } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { findExitCodeUse, findObstacle, runsGeneratedScript, type Caller } from './exit-code-use.ts';
import { isRemoval, SHELL } from '../../../model/topology/harmless-failure.ts';
import {
  existsInNode,
  isTooLargeToRead,
  listPossiblePaths,
  readUserText,
  SHEBANG,
  type ShellNode,
} from './script-files.ts';
import {
  DISCARDED,
  findInputText,
  formatPart,
  getName,
  hasWaitCommand,
  listRedirectedFiles,
  listScriptParts,
  listWords,
  isManagedJob,
  SHELL_COMMAND,
} from './script-parts.ts';
import type { ScriptPart } from './script-parts.ts';
import { ScriptVariables } from './script-variables.ts';
import type { UntracedCode, UntracedCommand } from './traced-result.ts';

export interface ShellCall {
  readonly argv: readonly string[];
  readonly input?: string | undefined;
  readonly directory?: string | undefined;
  /** Whether the outermost script reports its failures. */
  readonly isTraced: boolean;
}

const WRAPPER =
  /^(?:\S*\/)?(?:env|exec|sudo|nohup|setsid|nice|timeout|flock|stdbuf|xargs|find|busybox|chroot|runuser|gosu|su-exec|setpriv|nsenter|unshare|taskset|ip (?:netns|vrf) exec) /u;
/** Matches the wrappers that give a command another PATH, other files or other arguments. */
const ISOLATING_WRAPPER =
  /(?:^|[ /])(?:sudo|su|xargs|busybox|chroot|runuser|gosu|su-exec|setpriv|nsenter) |\benv -|\bPATH=/u;
/** Matches the code that changes which program a name stands for. */
const CHANGES_LOOKUP = /^[^#\n]*?(?:\bPATH=(?!"?\$\{?PATH\b)|(?:^|;)[ \t]*alias \w+=)/mu;
const PROGRAM_LOOKUP = /(?:\$\(|`) *(?:which|command -v|type -[pP]) +([\w.+-]+)/gu;
const FUNCTION = /^[ \t]*(?:function +([\w.:-]+)|([\w.:-]+) *\(\))/gmu;
const RUNS_FOUND_SCRIPTS =
  /^find .*-exec (?:(?:\S*\/)?(?:ba)?sh )?\{\}|^xargs (?:\S+ )*(?:\S*\/)?(?:ba)?sh(?: \{\})?$/u;
/** Matches code that is only a variable or a substitution. */
const COMPUTED_CODE = /^(?:\$[\w@*]+|\$\{.*\}|\$\(.*\)|`.*`)$/su;
/** Captures `-` if the command turns on `set -e`, and `+` if it turns it off. */
const SET_ERREXIT = /^set +(?:\S+ +)*?([-+])(?:\w*e|o +errexit)/u;
const ALL_ARGUMENTS = /^\$[@*]$/u;
const MAX_SCRIPTS = 500;
const UNKNOWN_COMMAND: Omit<UntracedCommand, 'text' | 'path'> = {
  words: ['sh'],
  files: [],
  obstacle: 'unknown-script',
  endsJob: false,
  isHandled: false,
  isRetried: false,
  isChained: false,
  isSubstituted: false,
  isMuted: false,
  isRedirectionMuted: false,
};
const USER_PROGRAM_DIRECTORIES = ['/usr/local/sbin', '/usr/local/bin'];

/**
 * Reads the shell code that a command runs without tracing: nested shells, other scripts and substitutions. A job for which
 * no script waits counts as a daemon, so only its last command is listed.
 */
export function readUntracedCode(node: ShellNode, { argv, input, directory, isTraced }: ShellCall): UntracedCode {
  const reader = new CodeReader(node);
  reader.readCall(argv, input, { exitCode: 'reported', outputs: {}, directories: [directory ?? '/'], isTraced });
  const { hasMissingScript, silenced, logs, sources } = reader;
  const code = [...sources].join('\n');
  const pathObstacle = CHANGES_LOOKUP.test(code) ? 'search-path' : undefined;
  const lookedUp = new Set([...code.matchAll(PROGRAM_LOOKUP)].map(([, program]) => program));
  const commands = reader.commands.map((each): UntracedCommand => ({
    ...each,
    obstacle: each.obstacle ?? (lookedUp.has(each.words[0]) ? 'looked-up' : pathObstacle),
  }));
  return {
    commands,
    silenced,
    hasMissingScript,
    extendsPath: /\bPATH\+?=/u.test(code),
    logs: [...logs.values()].join('\n'),
  };
}

class CodeReader {
  readonly commands: UntracedCommand[] = [];
  readonly logs = new Map<string, string>();
  readonly silenced: UntracedCommand[] = [];
  readonly sources = new Set<string>();
  hasMissingScript = false;
  readonly #node: ShellNode;
  #userPrograms: readonly string[] | undefined;
  readonly #visits = new Set<string>();
  readonly #variables = new ScriptVariables();

  constructor(node: ShellNode) {
    this.#node = node;
  }

  /** Returns whether the words run shell code that could be read. */
  readCall(words: readonly string[], input: string | undefined, caller: Caller): boolean {
    const [program = '', ...args] = words;
    if (RUNS_FOUND_SCRIPTS.test(words.join(' '))) this.#addUnknownScript(words.join(' '), caller);
    if (WRAPPER.test(words.join(' '))) {
      const isShell = (word: string): boolean => SHELL.test(word) || word === 'su';
      const shellIndex = args.findIndex(isShell);
      const start = shellIndex >= 0 ? shellIndex : args.findIndex((word) => /^[./]|\.sh$/u.test(word));
      const hasOtherPath =
        caller.hasOtherPath === true || ISOLATING_WRAPPER.test(`${words.slice(0, start + 1).join(' ')} `);
      const hasTimeLimit = caller.hasTimeLimit === true || words.some((word) => basename(word) === 'timeout');
      return start >= 0 && this.readCall(args.slice(start), input, { ...caller, hasOtherPath, hasTimeLimit });
    }
    if (program === 'eval') return this.#readTexts(args.join(' '), caller);
    if (program === '.' || program === 'source')
      return this.#readFiles(args[0] ?? '', { ...caller, isSourced: true }, false);
    if (program === 'run-parts') {
      this.hasMissingScript = true;
      return this.#readFiles(`${args.at(-1)}/*`, { ...caller, isStrict: false }, true);
    }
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
    const sources = this.#variables.expand(word);
    const isComputed = sources.some((source) => COMPUTED_CODE.test(source));
    if (isComputed && caller.isStrict !== true) this.#addUnknownScript(word, caller);
    return sources.every((source) => this.#readSource(source, caller));
  }

  #readFiles(word: string, caller: Caller, isProgram: boolean): boolean {
    const paths = this.#variables.expand(word).flatMap((name) => {
      if (!isProgram || name.includes('/')) return listPossiblePaths(this.#node, name, caller.directories);
      this.#userPrograms ??= listPossiblePaths(this.#node, '*', USER_PROGRAM_DIRECTORIES);
      return this.#userPrograms.filter((path) => basename(path) === name);
    });
    const results = paths.map((path) => {
      const source = readUserText(this.#node, path, isProgram ? 0o111 : 0o444);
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
    if (isScript && caller.isStrict !== true && paths.some((path) => isTooLargeToRead(this.#node, path))) {
      this.#addUnknownScript(word, caller);
    }
    return results.includes(true);
  }

  #addUnknownScript(text: string, { exitCode, path }: Caller): void {
    if (exitCode !== 'optional') this.commands.push({ ...UNKNOWN_COMMAND, text, path });
  }

  #readSource(source: string, caller: Caller): boolean {
    // Scripts may call each other.
    const visit = JSON.stringify({ ...caller, directories: undefined, source });
    if (this.#visits.has(visit)) return true;
    if (this.#visits.size >= MAX_SCRIPTS) {
      this.#addUnknownScript(caller.path ?? source, caller);
      return false;
    }
    this.#visits.add(visit);
    this.#variables.read(source);
    this.sources.add(source);
    const functions = (caller.isSourced === true ? caller.functions : undefined) ?? new Set<string>();
    for (const [, first, second = ''] of source.matchAll(FUNCTION)) functions.add(first ?? second);
    const waitsForJobs = hasWaitCommand(source);
    let script: Caller = { ...caller, functions };
    for (const part of listScriptParts(source, caller.outputs)) {
      // A traced script watches its jobs itself.
      const isWatchedJob = part.endsJob && caller.isTraced !== true && !isManagedJob(part);
      const isInForeground = !part.endsJob && part.scope !== 'job';
      if (waitsForJobs) this.#readPart({ ...part, endsJob: false }, script);
      else if (isInForeground || isWatchedJob) this.#readPart(part, script);
      const [, sign] = SET_ERREXIT.exec(part.text) ?? [];
      if (sign !== undefined) script = { ...script, isStrict: sign === '-' };
      const [program, target = ''] = listWords(part);
      if (program !== 'cd') continue;
      const added = this.#variables.expand(target).map((path) => resolve(script.directories.at(-1) ?? '/', path));
      script = { ...script, directories: unique([...script.directories, ...added]) };
    }
    return true;
  }

  #readPart(part: ScriptPart, script: Caller): void {
    const isFunction = part.isFunctionCall || script.functions?.has(getName(part.node) ?? '') === true;
    const words = isFunction ? [] : listWords(part);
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
    const { node, text, outputs, endsJob } = part;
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
    const input = findInputText(node);
    const caller = { ...script, exitCode, outputs, isSubstituted, isRetried, isTraced: false, isSourced: false };
    const isShellCode = !endsJob && this.readCall([...words, inputFile ?? []].flat(), input, caller);
    const isHandled = exitCode === 'handled' || exitCode === 'optional';
    const errorFile = outputs[basename(program) === 'vtysh' ? 1 : 2];
    // A traced command reports its own errors, unless they are mixed with its output.
    const printsErrors = errorFile !== DISCARDED && (!isTraced || part.source.includes('2>&1'));
    if (!isShellCode && runsGeneratedScript(part, words)) this.#addUnknownScript(formatPart(part), caller);
    const obstacle = findObstacle(part, words, script);
    const isSilenced = isHandled && errorFile === DISCARDED;
    if (exitCode !== 'lost' && !isSilenced && !(printsErrors && (isHandled || isRemoval(text)))) return;
    const mayFail = ALL_ARGUMENTS.test(program) || obstacle === 'lost-exit' || this.#sourcesMissingFile(part, script);
    const isBuiltIn = SHELL_COMMAND.test(program) && !mayFail;
    (isSilenced ? this.silenced : this.commands).push({
      text: formatPart(part),
      words: isShellCode || isBuiltIn ? [] : [basename(program), ...words.slice(1)],
      files,
      path: script.path,
      obstacle,
      endsJob,
      isHandled,
      isRetried,
      isChained: part.isChained && !isHandled,
      isSubstituted,
      isMuted: exitCode === 'lost' && (endsJob ? errorFile !== undefined : !this.#readLog(errorFile, script)),
      isRedirectionMuted: exitCode === 'lost' && !endsJob && !this.#readLog(part.openErrorFile, script),
    });
  }

  /** A file for which the script tests may be missing. */
  #sourcesMissingFile(part: ScriptPart, { directories }: Caller): boolean {
    const [program, word = ''] = listWords(part);
    if ((program !== '.' && program !== 'source') || part.source.includes(`-f ${word}`)) return false;
    const paths = this.#variables.expand(word).flatMap((name) => listPossiblePaths(this.#node, name, directories));
    return !paths.some((path) => existsInNode(this.#node, path));
  }

  /** Returns whether chaos can read the errors that go to the file. */
  #readLog(word: string | undefined, { directories }: Caller): boolean {
    if (word === undefined) return true;
    const paths = this.#variables
      .expand(word)
      .flatMap((name) => directories.map((directory) => resolve(directory, name)));
    for (const path of paths.filter((each) => !this.logs.has(each))) {
      const text = readUserText(this.#node, path);
      if (text !== undefined) this.logs.set(path, text);
    }
    return paths.some((path) => this.logs.has(path));
  }
}
