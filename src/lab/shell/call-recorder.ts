import { groupBy } from '../../collections/group-by.ts';
import { unique } from '../../collections/lists.ts';
import { SHORT_PROGRAMS } from './instrument-script.ts';
import { existsInNode, MAX_SCRIPT_BYTES, readScript, type ShellNode } from './script-files.ts';
import { formatShellCommand } from './shlex.ts';
import type { InnerFailure, UntracedCommand } from './traced-result.ts';

export interface RecordedCalls {
  readonly failures: readonly InnerFailure[];
  /** Returns whether `failures` would show that the command has failed. */
  readonly covers: (command: UntracedCommand) => boolean;
  /** Returns whether the node lacks the command's program, so that the shell would print an error. */
  readonly isMissing: (command: UntracedCommand) => boolean;
}

const PROGRAM_NAME = /^\w[\w.+-]*$/u;
const COMPUTED_WORD = /[$`*?[{(~\\]/u;
/** With these arguments, a short program can run for a long time. */
const LASTING_ARGUMENTS = ['exec', 'monitor'];

let recorderCount = 0;

/**
 * Records the exit codes of the programs that untraced shell code runs. It puts a wrapper for each program first in PATH.
 * The wrappers stay in the node, because a background job may remember their paths.
 */
export class CallRecorder {
  readonly #directory = `/tmp/.chaos-calls-${process.pid}-${++recorderCount}`;
  readonly #node: ShellNode;
  readonly #patternsByProgram = new Map<string, readonly string[]>();

  /** @param hasMissingScript whether the code may write a script and run it */
  constructor(node: ShellNode, commands: readonly UntracedCommand[], hasMissingScript: boolean) {
    this.#node = node;
    if (hasMissingScript) for (const program of SHORT_PROGRAMS) this.#patternsByProgram.set(program, []);
    for (const [program, calls] of groupBy(commands.filter(isFoundInPath), ({ words }) => words[0]!)) {
      this.#patternsByProgram.set(program, unique(calls.filter((call) => !isAlwaysRecorded(call)).map(toPattern)));
    }
  }

  /** Returns a command that installs the wrappers, and then replaces itself with the given one. */
  wrap(argv: readonly string[]): readonly string[] {
    if (this.#patternsByProgram.size === 0) return argv;
    const calls = [...this.#patternsByProgram].map(([program, patterns]) =>
      formatShellCommand(['wrap', program, this.#buildWrapper(program, patterns)]),
    );
    const script = String.raw`(
d=${this.#directory}; mkdir -p -m 755 $d && : >$d/.calls && echo "$PATH" >$d/.programs || exit
wrap() { p=$(command -v $1); case $p in /*) printf '#!/bin/sh\nchaos_program="%s"\n%s\n' "$p" "$2" >$d/$1 || rm $d/$1; esac; }
${calls.join('\n')}
cd $d && chmod 755 * && for p in *; do if [ -x $p ]; then echo $p >>.programs; else rm $p; fi; done
) 2>/dev/null; PATH=${this.#directory}:$PATH; exec "$@"`;
    return Buffer.byteLength(script) > MAX_SCRIPT_BYTES ? argv : ['/bin/sh', '-c', script, 'sh', ...argv];
  }

  /** @param commands the commands as they were read after the run */
  read(commands: readonly UntracedCommand[]): RecordedCalls {
    const readFile = (name: string): string | undefined =>
      this.#patternsByProgram.size === 0 ? undefined : readScript(this.#node, `${this.#directory}/${name}`);
    const log = readFile('.calls');
    const [searchPath, ...programs] = log === undefined ? [] : (readFile('.programs')?.split('\n') ?? []);
    const covers = (command: UntracedCommand): boolean => {
      const [program = ''] = command.words;
      if (!isFoundInPath(command) || !programs.includes(program)) return false;
      return isAlwaysRecorded(command) || this.#patternsByProgram.get(program)?.includes(toPattern(command)) === true;
    };
    const isMissing = (command: UntracedCommand): boolean =>
      isFoundInPath(command) &&
      searchPath?.split(':').every((directory) => !existsInNode(this.#node, `${directory}/${command.words[0]}`)) ===
        true;
    return { failures: parseCalls(log ?? '', commands.filter(covers)), covers, isMissing };
  }

  /** A call that needs no record, such as that of a daemon, leaves no extra process. */
  #buildWrapper(program: string, patterns: readonly string[]): string {
    const log = `${this.#directory}/.calls`;
    const run = '"$chaos_program" "$@"';
    // Programs print their name as it was given.
    const runByName = `PATH=\${chaos_program%/*}:$PATH ${program} "$@"`;
    const branches = patterns.map((pattern) => `${pattern}) ${run};;`);
    const other = `case "$*" in ${branches.join(' ')} *) exec ${run};; esac`;
    const lasting = LASTING_ARGUMENTS.map((word) => `*${word}*`).join('|');
    const short = `case "$1 $2 $3" in ${lasting}) ${other};; *) { chaos_error=$(${runByName} 2>&1 >&7); } 7>&1;; esac`;
    // A success matters only as the last attempt after a failure.
    return String.raw`${SHORT_PROGRAMS.includes(program) ? short : other}
chaos_code=$?; IFS='${'\x1f'}'
[ $chaos_code = 0 ] && [ ! -s ${log} ] || printf '%s\037%s\037%s\037%s\036' $chaos_code "$chaos_error" ${program} "$*" 2>/dev/null >>${log} ||
  /bin/rm -f ${log} 2>/dev/null
[ -z "$chaos_error" ] || printf '%s\n' "$chaos_error" >&2
exit $chaos_code`;
  }
}

function isFoundInPath({ words: [program = ''], usesPath }: UntracedCommand): boolean {
  return usesPath && PROGRAM_NAME.test(program);
}

function isAlwaysRecorded({ words: [program = '', ...args] }: UntracedCommand): boolean {
  const mayLast = (word: string): boolean =>
    COMPUTED_WORD.test(word) || LASTING_ARGUMENTS.some((each) => word.includes(each));
  return SHORT_PROGRAMS.includes(program) && !args.slice(0, 3).some(mayLast);
}

/** Returns the texts before, between and after the computed arguments. */
function listFixedTexts({ words }: UntracedCommand): readonly string[] {
  const args = words.slice(1).map((word) => (COMPUTED_WORD.test(word) ? '\0' : word));
  return args.join(' ').split(/ ?\0[\0 ]*/u);
}

/** Returns a shell pattern for the command's arguments. */
function toPattern(command: UntracedCommand): string {
  return listFixedTexts(command)
    .map((text) => `'${text.replaceAll("'", String.raw`'\''`)}'`)
    .join('*');
}

function containsInOrder(text: string, fixedTexts: readonly string[]): boolean {
  if (fixedTexts.length === 1) return text === fixedTexts[0];
  let position = 0;
  for (const fixed of fixedTexts) {
    const start = text.indexOf(fixed, position);
    if (start < 0) return false;
    position = start + fixed.length;
  }
  return text.startsWith(fixedTexts[0]!) && text.endsWith(fixedTexts.at(-1)!);
}

/** A failed call counts for each command that may have made it. */
function parseCalls(log: string, commands: readonly UntracedCommand[]): readonly InnerFailure[] {
  const candidates = commands.map((command) => ({ command, fixedTexts: listFixedTexts(command) }));
  const records = log.split('\x1e').slice(0, -1);
  const calls = records.map((record) => {
    const [code, stderr = '', program = '', ...args] = record.split('\x1f');
    return { code: Number(code), stderr, program, args: args.join('') === '' ? [] : args, text: args.join(' ') };
  });
  const lastCodes = new Map(calls.map(({ program, text, code }) => [`${program} ${text}`, code]));
  return calls.flatMap(({ code, stderr, program, args, text }) => {
    if (code === 0) return [];
    const callers = candidates.filter(
      ({ command, fixedTexts }) => command.words[0] === program && containsInOrder(text, fixedTexts),
    );
    const hasWorkedLater = callers.length === 1 && lastCodes.get(`${program} ${text}`) === 0;
    return callers.map(({ command: { files, isChained, isMuted, isRetried, path } }) => {
      const redirections = files.map(({ word, isInput }) => ` ${isInput ? '<' : '>'}${word}`).join('');
      const argv = [`${formatShellCommand([program, ...args])}${redirections}${isChained ? ' && ...' : ''}`];
      return {
        argv,
        code,
        signal: null,
        stdout: '',
        stderr,
        path,
        isMuted,
        isRetried,
        isHandled: isRetried && hasWorkedLater,
      };
    });
  });
}
