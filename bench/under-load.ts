import { spawn, type ChildProcess } from 'node:child_process';
import { chainBenchmark, compileChainProgram, measureChain, type ChainKind } from './chain.ts';
import { createMeasurement, median, type Benchmark } from './benchmark.ts';

const ROUNDS = 3;
const NODES = 300;
const LOAD_NODES = 20;

/** Somebody who raises a small lab and destroys it, again and again: the kernel takes namespaces apart in the meantime. */
const LOAD_SCRIPT = `
nodes=$(seq ${LOAD_NODES})
while :; do
  for n in $nodes; do echo "netns add n$n"; done | ip -batch -
  for n in $nodes; do echo "link add eth1 netns n$n type veth peer name eth2 netns n$((n % ${LOAD_NODES} + 1))"; done | ip -batch -
  for n in $nodes; do echo "netns del n$n"; done | ip -batch -
done`;

function startBackgroundLoad(): ChildProcess {
  // a view of /run of its own, and a namespace of its own: all of it ends with the shell
  const argv = ['--mount', '--net', '--pid', '--fork', '--kill-child=KILL', 'sh', '-c'];
  const script = `mount -t tmpfs run /run; ${LOAD_SCRIPT}`;
  return spawn('unshare', [...argv, script], { stdio: 'ignore' });
}

/** Bare nodes beside a neighbour who raises and destroys labs all the time, in turns with raw iproute2 beside the same one. */
export const underLoadBenchmark: Benchmark = {
  name: 'beside',
  skip: () => (process.getuid?.() === 0 ? chainBenchmark.skip?.() : 'it needs root'),
  async run() {
    const program = await compileChainProgram();
    const times: Record<'ip' | 'net', number[]> = { ip: [], net: [] };
    const load = startBackgroundLoad();
    try {
      for (let round = 0; round < ROUNDS; round++) {
        for (const kind of ['ip', 'net'] satisfies ChainKind[]) {
          const { upMs, downMs } = await measureChain(program, kind, NODES);
          times[kind].push(upMs + downMs);
          if (process.env['BENCH_SAY'] !== undefined) console.error(kind, upMs, downMs);
        }
      }
    } finally {
      load.kill('SIGKILL');
    }
    const ip = { name: 'ip -batch under the same load', value: median(times.ip) };
    return [
      createMeasurement(
        `${String(NODES)} bare nodes while other labs start and stop`,
        median(times.net),
        'ms',
        ip,
      ),
    ];
  },
};
