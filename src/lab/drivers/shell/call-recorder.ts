import { groupBy } from '../../../base/collections/group-by.ts';
import { unique } from '../../../base/collections/lists.ts';
import { isShortCall, LASTING_ARGUMENTS, mayExpandTo, toPattern } from './call-patterns.ts';
import { SHORT_PROGRAMS } from './instrument-script.ts';
import { isRunning, mayBeRunning } from './running-jobs.ts';
import { existsInNode, MAX_SCRIPT_BYTES, readUserText, type ShellNode } from './script-files.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import type { InnerFailure, UntracedCode, UntracedCommand } from './traced-result.ts';

export interface RecordedCalls {
  readonly failures: readonly InnerFailure[];
  /** Returns whether `failures` would show that the command has failed. */
  readonly covers: (command: UntracedCommand) => boolean;
  /** Returns whether the node lacks the command's program, so that the shell would print an error. */
  readonly isMissing: (command: UntracedCommand) => boolean;
  /** Returns whether a background job has ended with an unknown exit code. */
  readonly hasJobEnded: (command: UntracedCommand) => boolean;
}

interface Call {
  /** Undefined for a background job, which has only been started. */
  readonly code: number | undefined;
  readonly pid: number;
  readonly isMuted: boolean;
  readonly stderr: string;
  readonly words: readonly string[];
}

const RUN = '"$chaos_program" "$@"';

let recorderCount = 0;

/**
 * Records the exit codes of the programs that untraced shell code runs. It puts a wrapper for each program first in PATH.
 * The wrappers stay in the node, because a background job may remember their paths.
 */
export class CallRecorder {
  readonly #directory = `/var/tmp/.chaos-calls-${process.pid}-${++recorderCount}`;
  readonly #node: ShellNode;
  readonly #branchesByProgram = new Map<string, readonly string[]>();

  /** @param hasMissingScript whether the code may write a script and run it */
  constructor(node: ShellNode, commands: readonly UntracedCommand[], hasMissingScript: boolean) {
    this.#node = node;
    if (hasMissingScript) for (const program of SHORT_PROGRAMS) this.#branchesByProgram.set(program, []);
    for (const [program, calls] of groupBy(commands.filter(isFoundInPath), ({ words }) => words[0]!)) {
      // If a call may belong to a job or not, the wrapper waits for it.
      const sorted = calls.filter((call) => !isShortCall(call)).sort((a, b) => Number(a.endsJob) - Number(b.endsJob));
      this.#branchesByProgram.set(program, unique(sorted.map(toBranch)));
    }
  }

  /** Returns a command that installs the wrappers, and then replaces itself with the given one. */
  wrap(argv: readonly string[]): readonly string[] {
    if (this.#branchesByProgram.size === 0) return argv;
    const calls = [...this.#branchesByProgram].map(([program, branches]) =>
      formatShellCommand(['wrap', program, this.#buildWrapper(program, branches)]),
    );
    const script = String.raw`(
d=${this.#directory}; mkdir -p -m 755 $d && : >$d/.calls && echo "$PATH" >$d/.programs || exit
wrap() { p=$(command -v $1); case $p in /*) printf '#!/bin/sh\nchaos_program="%s"\n%s\n' "$p" "$2" >$d/$1 || rm $d/$1; esac; }
${calls.join('\n')}
cd $d && chmod 755 * && for p in *; do if [ -x $p ]; then echo $p >>.programs; else rm $p; fi; done
) 2>/dev/null; PATH=${this.#directory}:$PATH; exec "$@"`;
    return Buffer.byteLength(script) > MAX_SCRIPT_BYTES ? argv : ['/bin/sh', '-c', script, 'sh', ...argv];
  }

  /** Takes the code as it was read after the run. */
  read({ commands, silenced, extendsPath }: UntracedCode): RecordedCalls {
    const node = this.#node;
    const readFile = (name: string): string | undefined =>
      this.#branchesByProgram.size === 0 ? undefined : readUserText(node, `${this.#directory}/${name}`);
    const log = readFile('.calls');
    const calls = parseCalls(log ?? '');
    const [searchPath, ...programs] = log === undefined ? [] : (readFile('.programs')?.split('\n') ?? []);
    const covers = (command: UntracedCommand): boolean => {
      const [program = ''] = command.words;
      if (!isFoundInPath(command) || !programs.includes(program)) return false;
      return isShortCall(command) || this.#branchesByProgram.get(program)?.includes(toBranch(command)) === true;
    };
    const isMissing = (command: UntracedCommand): boolean => {
      if (searchPath === undefined || extendsPath || !isFoundInPath(command) || covers(command)) return false;
      return !searchPath.split(':').some((directory) => existsInNode(node, `${directory}/${command.words[0]}`));
    };
    const hasJobEnded = (command: UntracedCommand): boolean => {
      if (!covers(command)) return !mayBeRunning(node, command.words);
      const starts = calls.filter(({ code, words }) => code === undefined && mayExpandTo(command, words));
      return starts.some(({ pid }) => !isRunning(node, pid));
    };
    return { failures: listFailedCalls(calls, commands.filter(covers), silenced), covers, isMissing, hasJobEnded };
  }

  /**
   * A call whose exit code is not needed leaves no extra process. Otherwise, the wrapper gives up the program's process name.
   * A success matters only as the last attempt after a failure. If the log misses a call, no program counts as recorded.
   */
  #buildWrapper(program: string, branches: readonly string[]): string {
    const log = `${this.#directory}/.calls`;
    const other = `case "$*" in ${branches.join(' ')} *) exec ${RUN};; esac`;
    const lasting = LASTING_ARGUMENTS.map((word) => `*${word}*`).join('|');
    // Programs print their name as it was given.
    const captured = `{ chaos_error=$(PATH=\${chaos_program%/*}:$PATH ${program} "$@" 2>&1 >&7); } 7>&1`;
    return String.raw`printf sh 2>/dev/null >/proc/self/comm
[ /proc/self/fd/2 -ef /dev/null ] && chaos_muted=1
chaos_log() {
  IFS='${'\x1f'}'; set -- "$chaos_code" $$ "$chaos_muted" "$chaos_error" ${program} "$@"
  printf '%s\036' "$*" >>${log} || /bin/rm -f ${this.#directory}/.programs
} 2>/dev/null
${SHORT_PROGRAMS.includes(program) ? `case "$1 $2 $3" in ${lasting}) ${other};; *) ${captured};; esac` : other}
chaos_code=$?
[ $chaos_code = 0 ] && [ ! -s ${log} ] || chaos_log "$@"
[ -z "$chaos_error" ] || printf '%s\n' "$chaos_error" >&2
exit $chaos_code`;
  }
}

function isFoundInPath({ obstacle }: UntracedCommand): boolean {
  return obstacle === undefined;
}

function toBranch(command: UntracedCommand): string {
  return `${toPattern(command)}) ${command.endsJob ? 'chaos_log "$@"; exec ' : ''}${RUN};;`;
}

function parseCalls(log: string): readonly Call[] {
  const records = log.split('\x1e').slice(0, -1);
  return records.map((record) => {
    const [code, pid, muted, stderr = '', ...words] = record.split('\x1f');
    return { code: code === '' ? undefined : Number(code), pid: Number(pid), isMuted: muted === '1', stderr, words };
  });
}

/** A failed call counts for each command that may have made it. */
function listFailedCalls(
  calls: readonly Call[],
  commands: readonly UntracedCommand[],
  silenced: readonly UntracedCommand[],
): readonly InnerFailure[] {
  const lastCodes = new Map(calls.map(({ words, code }) => [words.join(' '), code]));
  return calls.flatMap((call) => {
    const { code, stderr, words } = call;
    if (code === 0 || code === undefined) return [];
    const isSilenced = call.isMuted && silenced.some((command) => mayExpandTo(command, words));
    const callers = commands.filter((command) => mayExpandTo(command, words) && (command.isMuted || !isSilenced));
    const hasWorkedLater = callers.length === 1 && lastCodes.get(words.join(' ')) === 0;
    return callers.map(({ files, isChained, isMuted, isRetried, path }) => {
      const redirections = files.map(({ word, isInput }) => ` ${isInput ? '<' : '>'}${word}`).join('');
      const argv = [`${formatShellCommand(words)}${redirections}${isChained ? ' && ...' : ''}`];
      const isHandled = isRetried && hasWorkedLater;
      return { argv, code, signal: null, stdout: '', stderr, path, isMuted, isRetried, isHandled };
    });
  });
}
