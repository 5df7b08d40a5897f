import { existsSync, readlinkSync, statSync } from 'node:fs';
import { readFileStart } from '../linux/fs/read-file-start.ts';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import { OUTPUT_LIMIT_BYTES } from '../linux/process/spawn.ts';
import type { CommandResult, NodeExecOptions, StartedNode } from './lab.ts';

export interface TracedResult extends CommandResult {
  /** The commands that failed inside the shell. Absent if the command was not traced. */
  readonly innerFailures?: readonly CommandResult[];
}

type ShellNode = Pick<StartedNode, 'topology' | 'runInNamespaces' | 'exec'>;

const BASH = '/bin/bash';
const SHELL = /^(?:(?:\/usr)?\/bin\/)?((?:ba|a)?sh)$/u;
const SHEBANG = /^#! ?(?:\/usr\/bin\/env +)?(\S+)(?: +(-\w+))? *\n/u;
/** Makes Bash read a script that was written for dash or BusyBox. Only the `echo` of dash expands escapes. */
const SH_OPTIONS = ['+B', '-O', 'inherit_errexit', '-O', 'expand_aliases'];
const DASH_OPTIONS = [...SH_OPTIONS, '-O', 'xpg_echo'];

/**
 * Writes a line to the original stderr for each failure that would stop a shell with `set -e`, for each missing program
 * and for each background job that fails at once. Redirections do not hide these lines.
 */
const PRELUDE = String.raw`unset CHAOS_PRELUDE; exec 59>&2
chaos_report() { printf '\036%s %s\036\n' "$1" "$2" >&59; }
command_not_found_handle() { echo "$0: $1: not found" >&2; chaos_report missing "$*"; return 127; }
chaos_check_jobs() {
  [ -z "$!" ] || sleep 0.1
  for chaos_job in $(jobs -p) $!; do
    kill -0 $chaos_job || wait $chaos_job || { chaos_code=$?; [ $chaos_code -gt 127 ] || chaos_report $chaos_code '&'; }
  done
}
trap '{ chaos_code=$?; [ $BASH_SUBSHELL != 0 ] || chaos_report $chaos_code "$BASH_COMMAND"; } 2>/dev/null' ERR
trap '{ set +eu; chaos_check_jobs; } 2>/dev/null' EXIT
set -E`;
const RUN_PRELUDE = 'eval "$CHAOS_PRELUDE"';
// eslint-disable-next-line no-control-regex -- The prelude encloses each report in record separators.
const REPORT = /\x1e(\w+) ([^\x1e]*)\x1e\n/gu;
const MAX_ERROR_LINES = 2;

/**
 * Runs a command that configures a node. A shell returns only the exit code of its last command, so a shell script runs
 * under Bash, which can report the other failures. A third-party image keeps its own `sh`.
 */
export async function execTraced(
  node: ShellNode,
  argv: readonly string[],
  options: NodeExecOptions,
  prefix: readonly string[] = [],
): Promise<TracedResult> {
  const traced = toTracedCommand(node, argv, options.input);
  if (traced === undefined) return { ...(await node.exec([...prefix, ...argv], options)), argv };
  const env = { ...options.env, CHAOS_PRELUDE: traced.prelude };
  const result = await node.exec([...prefix, ...traced.argv], {
    ...options,
    ...traced.options,
    env,
    isStderrInherited: true,
  });
  return takeReports({ ...result, argv });
}

/** Moves the reports of a traced shell from its stderr to `innerFailures`. */
export function takeReports(result: CommandResult): TracedResult {
  const { argv, stderr } = result;
  const overflow = { argv, code: 0, signal: null, stdout: '', stderr: 'it printed too many errors to be checked' };
  const innerFailures = [
    ...parseReports(stderr),
    ...(Buffer.byteLength(stderr) >= OUTPUT_LIMIT_BYTES ? [overflow] : []),
  ];
  return { ...result, stderr: stderr.replaceAll(REPORT, ''), innerFailures };
}

interface TracedCommand {
  readonly argv: readonly string[];
  readonly prelude: string;
  readonly options?: Pick<NodeExecOptions, 'input'>;
}

function toTracedCommand(
  node: ShellNode,
  argv: readonly string[],
  input: NodeExecOptions['input'],
): TracedCommand | undefined {
  const start = argv[0] === 'env' ? argv.findIndex((word, i) => i > 0 && !/^\w+=/u.test(word)) : 0;
  const [program = '', ...words] = withInterpreter(node, argv.slice(start));
  const [, name] = SHELL.exec(program) ?? [];
  if (name === undefined || (name !== 'bash' && node.topology.mappedImage === '')) return undefined;
  const operandsAt = words.findIndex((word) => !/^-[celsuvx]+$/u.test(word));
  const flags = words.slice(0, operandsAt < 0 ? undefined : operandsAt);
  const [first = '', ...rest] = words.slice(flags.length);
  if (/^[-+]/u.test(first) || !node.runInNamespaces(() => existsSync(BASH))) return undefined;
  const isDash =
    name === 'sh' && node.runInNamespaces(() => readOrDefault('', () => readlinkSync('/bin/sh'))) === 'dash';
  const shellOptions = isDash ? DASH_OPTIONS : name === 'bash' ? [] : SH_OPTIONS;
  const shell = [...argv.slice(0, start), BASH, '--norc', ...shellOptions, ...flags];
  // Faults select processes by name.
  const prelude = `${PRELUDE}; printf ${name} 2>/dev/null >/proc/self/comm || true`;
  if (flags.join().includes('c')) {
    if (!/[;&|\n]|\/dev\/null/u.test(first)) return undefined;
    return { prelude, argv: [...shell, `${RUN_PRELUDE}; ${first}`, ...(rest.length > 0 ? rest : [program])] };
  }
  if (first === '' || flags.join().includes('s')) {
    const script = Buffer.concat([Buffer.from(`${RUN_PRELUDE}; `), Buffer.from(input ?? '')]);
    return { prelude, argv: [...shell, ...words.slice(flags.length)], options: { input: script } };
  }
  const source = first.includes('/') ? '. "$0"' : '. "./$0"';
  return { prelude, argv: [...shell, '-c', `${RUN_PRELUDE}; ${source}`, first, ...rest] };
}

/** Puts the interpreter before an executable script, as the kernel does. */
function withInterpreter(node: ShellNode, argv: readonly string[]): readonly string[] {
  const [program = ''] = argv;
  if (!program.startsWith('/')) return argv;
  const readHead = (): string => {
    const stats = statSync(program);
    return stats.isFile() && (stats.mode & 0o111) !== 0 ? readFileStart(program, 64).toString('latin1') : '';
  };
  const head = readOrDefault('', () => node.runInNamespaces(readHead));
  const [, interpreter, flag] = SHEBANG.exec(head) ?? [];
  return interpreter === undefined ? argv : [interpreter, ...(flag === undefined ? [] : [flag]), ...argv];
}

function parseReports(stderr: string): readonly CommandResult[] {
  const failures: CommandResult[] = [];
  let [position, previous] = [0, ''];
  for (const { 0: whole, 1: status = '', 2: command = '', index } of stderr.matchAll(REPORT)) {
    const output = stderr.slice(position, index).trim().split('\n').slice(-MAX_ERROR_LINES).join('\n');
    // The shell also reports the exit code of a missing program.
    const isRepeated = previous === 'missing' && status === '127';
    [position, previous] = [index + whole.length, status];
    if (isRepeated) continue;
    const isMissing = status === 'missing';
    failures.push({
      argv: [command === '&' ? 'a background command' : command],
      code: isMissing ? 127 : Number(status),
      signal: null,
      stdout: '',
      stderr: isMissing ? `${command.split(' ', 1).join()}: not found` : command.includes('/dev/null') ? '' : output,
    });
  }
  return failures;
}
