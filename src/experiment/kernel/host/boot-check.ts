import { spawn } from 'node:child_process';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { onEachLine } from '../sandbox-process.ts';
import { requireMemoryDirectory } from './memory-directory.ts';

const BOOT_MARKER = 'chaos-kernel-boots';
const DEFAULT_TIMEOUT_MS = 20_000;
const MEMORY_MB = 128;

export interface BootResult {
  /** The kernel's last output, if it did not boot. */
  readonly problem: string | undefined;
  /** The reason why the kernel's process could not be isolated from the host, or undefined if it is isolated. */
  readonly confinementProblem: string | undefined;
}

interface BootOptions {
  /** Additional kernel command-line parameters. */
  readonly parameters?: readonly string[];
  readonly timeoutMs?: number;
}

/** @throws ChaosError 'cannot-run-here' if no directory has space for the guest memory of a test boot */
export function requireBootMemory(): void {
  requireMemoryDirectory(MEMORY_MB);
}

/** Tests a User-Mode Linux kernel: boots it until a shell runs, and then kills it. */
export async function checkKernelBoots(
  kernel: string,
  { parameters = [], timeoutMs = DEFAULT_TIMEOUT_MS }: BootOptions = {},
): Promise<BootResult> {
  const [program, ...argv] = dieWithParent([
    kernel,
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
    ...parameters,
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
  const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  for (const stream of [child.stdout, child.stderr])
    onEachLine(stream, (line) => {
      output.push(line);
      if (line === BOOT_MARKER) child.kill('SIGKILL');
    });
  await new Promise<void>((resolve) => {
    child.once('error', (error) => {
      output.push(error.message);
      resolve();
    });
    child.once('close', () => resolve());
  });
  clearTimeout(timer);
  return {
    problem: output.includes(BOOT_MARKER) ? undefined : output.slice(-5).join(' | '),
    confinementProblem: findConfinementProblem(output),
  };
}

/** Extracts the warnings that a kernel prints if it cannot isolate its process from the host (kernel patch 0014). */
export function findConfinementProblem(lines: readonly string[]): string | undefined {
  const found = lines.filter((line) => line.includes(' not confined: '));
  return found.length === 0 ? undefined : found.join('; ');
}
