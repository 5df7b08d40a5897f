import { spawn } from 'node:child_process';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { setFairTimeout } from '../fair-timeout.ts';
import type { EmbeddedKernel } from '../find-kernel.ts';
import { onEachLine } from '../sandbox-process.ts';
import { requireMemoryDirectory } from './memory-directory.ts';

const BOOT_MARKER = 'chaos-kernel-boots';
const DEFAULT_TIMEOUT_MS = 20_000;
const MEMORY_MB = 128;

export const BOOT_HINT =
  'the embedded kernel needs Linux 5.9 or later, and the C library that it was built with or a newer one. A container or a security policy must allow seccomp, ptrace and executable memory files';

export interface BootResult {
  /** The reason why the kernel did not boot, in one line. */
  readonly problem: string | undefined;
  /** The reason why the kernel's process could not be isolated from the host, or undefined if it is isolated. */
  readonly confinementProblem: string | undefined;
}

type BootableKernel = Pick<EmbeddedKernel, 'path' | 'warp' | 'seccomp'>;

/** @throws ChaosError 'cannot-run-here' if no directory has space for the guest memory of a test boot */
export function requireBootMemory(): void {
  requireMemoryDirectory(MEMORY_MB);
}

/** The paths of the kernels that this process has seen boot. */
const bootedKernels = new Set<string>();

/** Returns the reason why a kernel does not boot on this machine. A kernel that boots is tested only once. */
export async function findBootFailure(kernel: BootableKernel): Promise<string | undefined> {
  if (bootedKernels.has(kernel.path)) return undefined;
  const { problem } = await checkKernelBoots(kernel);
  if (problem === undefined) bootedKernels.add(kernel.path);
  return problem;
}

/** Tests a User-Mode Linux kernel: boots it in the modes of a run until a shell starts, and then kills it. */
export async function checkKernelBoots(kernel: BootableKernel, timeoutMs = DEFAULT_TIMEOUT_MS): Promise<BootResult> {
  const [program, ...argv] = dieWithParent([
    kernel.path,
    `mem=${MEMORY_MB}M`,
    'root=/dev/root',
    'rootfstype=hostfs',
    'rootflags=/',
    'ro',
    'quiet',
    'uml_dir=none',
    'console=tty0',
    'con=null',
    'con0=null,fd:1',
    ...(kernel.warp ? ['time-travel=inf-cpu'] : []),
    ...(kernel.seccomp ? ['seccomp=on'] : []),
    'init=/bin/sh',
    '--',
    '-c',
    `"echo ${BOOT_MARKER}; while :; do :; done"`,
  ]);
  const child = spawn(program, argv, {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    cwd: '/',
    env: { TMPDIR: requireMemoryDirectory(MEMORY_MB), UML_CONFINED_TO: 'r/ w/dev/null' },
  });
  const output: string[] = [];
  // The load of the machine must not decide which kernel a run uses.
  using _timeout = setFairTimeout(child.pid ?? 0, timeoutMs, () => child.kill('SIGKILL'), Infinity);
  for (const stream of [child.stdout, child.stderr])
    onEachLine(stream, (line) => {
      output.push(line);
      if (line === BOOT_MARKER) child.kill('SIGKILL');
    });
  const ending = await new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => resolve(`it ended with ${signal ?? `exit code ${String(code)}`}`));
  });
  const cause = child.killed ? 'it hangs' : (findCause(output) ?? ending);
  return {
    problem: output.includes(BOOT_MARKER) ? undefined : cause,
    confinementProblem: findConfinementProblem(output),
  };
}

/** A panic is followed by a stack trace. Any other fatal error is the last line. */
function findCause(output: readonly string[]): string | undefined {
  return /Kernel panic.*/.exec(output.join('\n'))?.[0] ?? output.findLast((line) => line !== '');
}

/** Extracts the warnings that a kernel prints if it cannot isolate its process from the host (kernel patch 0014). */
export function findConfinementProblem(lines: readonly string[]): string | undefined {
  const found = lines.filter((line) => line.includes(' not confined: '));
  return found.length === 0 ? undefined : found.join('; ');
}
