import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { abilities } from '../src/kernel/abilities.ts';
import { hostLacks } from '../src/kernel/choose.ts';
import { startSandbox } from '../src/kernel/start-sandbox.ts';
import { treesFor } from '../test/lab-trees.ts';
import { chainTopology } from './chain-topology.ts';
import { figure, median, type Benchmark, type Figure } from './benchmark.ts';

const ROUNDS = 5;
const SIZES = [10, 100, 300];
const here = fileURLToPath(new URL('.', import.meta.url));
/** below node_modules, so that koffi is found from there */
const out = join(here, '..', 'node_modules', '.cache', 'chaos-bench');

export type Kind = 'ip' | 'net' | 'init';

/** A sandbox runs compiled programs; the room looks for its worker beside the program. */
export async function compile(): Promise<string> {
  mkdirSync(out, { recursive: true });
  await build({
    entryPoints: {
      'chain-program': join(here, 'chain-program.ts'),
      worker: join(here, '..', 'src', 'wire', 'room', 'worker.ts'),
    },
    outdir: out,
    outExtension: { '.js': '.js' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    external: ['koffi', 'dockerode', 'execa'],
    banner: {
      js: "import { createRequire as chaosRequire } from 'node:module';\nconst require = chaosRequire(import.meta.url);",
    },
  });
  return join(out, 'chain-program.js');
}

interface Measured {
  readonly upMs: number;
  readonly downMs: number;
  readonly kilobytes: number;
}

/** Of every node: that of the smallest image with services. */
async function routerLayers(runDirectory: string): Promise<readonly string[]> {
  return treesFor(chainTopology(1, 'frr'), runDirectory);
}

export async function once(program: string, kind: Kind, n: number): Promise<Measured> {
  const runDirectory = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    const sandbox = await startSandbox({
      ...{ kernel: 'host', clock: 'real', seed: 1, memoryMb: 0, stallAfterMs: Infinity },
      runDirectory,
      layers: await routerLayers(runDirectory),
      module: program,
      args: [kind, String(n)],
    });
    let measured: Measured | undefined;
    sandbox.onLine((line) => {
      measured = (JSON.parse(line) as { result: Measured }).result;
    });
    await sandbox.exited;
    if (measured === undefined) throw new Error(`chain of ${n}, ${kind}: ${sandbox.output()}`);
    return measured;
  } finally {
    rmSync(runDirectory, { recursive: true, force: true });
  }
}

async function chainOf(program: string, n: number): Promise<Figure[]> {
  const rounds: Record<Kind, Measured>[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    // one right after the other: whatever else the machine does, it does to all
    const ip = await once(program, 'ip', n);
    const net = await once(program, 'net', n);
    rounds.push({ ip, net, init: await once(program, 'init', n) });
  }
  const raw = `ip -batch, chain of ${n}`;
  return [
    ...compare(rounds, 'net', `chain of ${n} bare nodes`, raw, n),
    ...compare(rounds, 'init', `chain of ${n} nodes with their own root filesystems`, raw, n),
  ];
}

/** The ratio is the median of those within a round. */
function compare(
  rounds: readonly Readonly<Record<Kind, Measured>>[],
  kind: Kind,
  name: string,
  raw: string,
  n: number,
): Figure[] {
  const timeOf = ({ upMs, downMs }: Measured): number => upMs + downMs;
  const memoryOf = ({ kilobytes }: Measured): number => kilobytes / n;
  const pair = (what: string, unit: string, of: (measured: Measured) => number): Figure => {
    const against = { name: raw, value: median(rounds.map(({ ip }) => of(ip))) };
    const value = median(rounds.map((round) => of(round[kind])));
    const ratio = median(rounds.map((round) => of(round[kind]) / of(round.ip)));
    return {
      ...figure(`${name}, ${what}`, value, unit, against),
      ratio: Number(ratio.toPrecision(3)),
    };
  };
  return [pair('up and down', 'ms', timeOf), pair('memory per node', 'kB', memoryOf)];
}

/** Chains of nodes, up and down, on the host's kernel, in turns with raw iproute2 doing nodes and links alone. */
export const chain: Benchmark = {
  name: 'chain',
  skip() {
    const lacks = hostLacks({ netem: false }, abilities());
    return lacks.length === 0 ? undefined : `the host has no ${lacks[0]?.what ?? ''}`;
  },
  async run() {
    const program = await compile();
    const figures: Figure[] = [];
    for (const n of SIZES) {
      try {
        figures.push(...(await chainOf(program, n)));
      } catch (error) {
        console.error(`bench: chain of ${n}: ${String(error)}`);
        process.exitCode = 1;
      }
    }
    return figures;
  },
};
