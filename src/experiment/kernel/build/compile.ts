import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { runBuildCommand, tryBuildCommand, type BuildCommandOptions } from './build-command.ts';
import type { BuildListener } from './build-progress.ts';
import { parseObjectCommands, writeObjectMakefile } from './compile-objects.ts';
import { COMPILER_FLAGS, readRecipeConfig, readRecipeHeaders, type KernelConfig } from '../recipe.ts';

export interface CompileOptions extends BuildListener {
  readonly config: KernelConfig;
  /** The number of parallel compilers. Defaults to one per processor. */
  readonly jobs?: number;
}

/** The name of the binary that `compileKernel` writes to its output directory. */
export const STRIPPED_KERNEL = 'linux.stripped';

/**
 * The total number of object files, relative to the number that the makefile from `writeObjectMakefile` compiles. The
 * other objects depend on generated files. Used to estimate progress.
 */
const TOTAL_OBJECTS_FACTOR = 1.05;

/** The kernel is useless without these options, so a renamed option must fail the build. */
const REQUIRED_OPTIONS = [
  'UML_TIME_TRAVEL_SUPPORT',
  'HOSTFS',
  'OVERLAY_FS',
  'TMPFS',
  'CGROUPS',
  'MAGIC_SYSRQ',
  'NET_NS',
  'PID_NS',
  'VETH',
  'BRIDGE',
  'PACKET',
  'NET_SCH_NETEM',
  'NFT_FWD_NETDEV',
];

/** These make the binary identical on all machines with the same compiler. A guest sees them in uname(2). */
const REPRODUCIBLE_ENV = {
  KBUILD_BUILD_TIMESTAMP: 'Tue Nov 14 22:13:20 UTC 2023',
  KBUILD_BUILD_USER: 'chaos',
  KBUILD_BUILD_HOST: 'chaos',
  KBUILD_BUILD_VERSION: '1',
  LOCALVERSION: '',
};

/** Configures and compiles the patched kernel source. Object files that are already in `out` are reused. */
export async function compileKernel(
  sourceTree: string,
  out: string,
  command: BuildCommandOptions,
  options: CompileOptions,
): Promise<void> {
  await configure(sourceTree, out, command, options.config);
  try {
    await compileWith(COMPILER_FLAGS, sourceTree, out, command, options);
  } catch (error) {
    if (error instanceof ChaosError && error.code === 'interrupted') throw error;
    options.onStep(`compiling with ${COMPILER_FLAGS[0]} failed; trying the kernel's own flags`);
    rmSync(out, { recursive: true });
    mkdirSync(out);
    await configure(sourceTree, out, command, options.config);
    await compileWith([], sourceTree, out, command, options);
  }
}

function makeCommand(sourceTree: string, out: string): readonly [string, ...string[]] {
  return ['make', '-C', sourceTree, 'ARCH=um', `O=${out}`, 'CC=gcc'];
}

async function configure(
  sourceTree: string,
  out: string,
  command: BuildCommandOptions,
  config: KernelConfig,
): Promise<void> {
  const allConfig = join(out, 'chaos.config');
  writeFileSync(allConfig, readRecipeConfig(config));
  const env = { ...REPRODUCIBLE_ENV, KCONFIG_ALLCONFIG: allConfig };
  await runBuildCommand([...makeCommand(sourceTree, out), 'allnoconfig'], { ...command, env });
  const result = readFileSync(join(out, '.config'), 'utf8');
  const missing = REQUIRED_OPTIONS.filter((name) => !result.includes(`\nCONFIG_${name}=y\n`));
  if (missing.length > 0)
    throw new ChaosError('cannot-run-here', `this kernel source lacks required options: ${missing.join(', ')}`);
}

async function compileWith(
  flags: readonly string[],
  sourceTree: string,
  out: string,
  command: BuildCommandOptions,
  options: CompileOptions,
): Promise<void> {
  const make = [...makeCommand(sourceTree, out), ...flags] as const;
  const env = REPRODUCIBLE_ENV;
  const jobs = options.jobs ?? availableParallelism();
  options.onStep('compiling');
  await runBuildCommand([...make, `-j${jobs}`, 'prepare'], { ...command, env });
  const lines: string[] = [];
  const dryRun = { ...command, env, onLine: (line: string) => lines.push(line) };
  // Use one job, because parallel make processes share one pipe, where lines above 4 kB can interleave. The dry run
  // always ends with an error, because the files that it would link do not exist yet.
  await tryBuildCommand([...make, '-j1', '--dry-run', 'linux'], dryRun);
  const makefile = join(out, 'chaos', 'objects.mk');
  mkdirSync(dirname(makefile), { recursive: true });
  const objects = parseObjectCommands(lines);
  writeObjectMakefile(makefile, objects, { out, headers: readRecipeHeaders() });
  let compiledCount = 0;
  let lastReportMs = Date.now();
  const onLine = (line: string): void => {
    if (!/^ *(CC|AS) /.test(line)) return;
    compiledCount++;
    if (Date.now() - lastReportMs < 1000) return;
    lastReportMs = Date.now();
    options.onProgress?.(Math.min(compiledCount / (objects.length * TOTAL_OBJECTS_FACTOR), 0.99));
  };
  await runBuildCommand(['make', `-j${jobs}`, '-f', makefile], { ...command, env, cwd: out, onLine });
  await runBuildCommand([...make, `-j${jobs}`, 'linux'], { ...command, env, onLine });
  options.onProgress?.(1);
  await runBuildCommand(['strip', '-o', STRIPPED_KERNEL, 'linux'], { ...command, cwd: out });
}
