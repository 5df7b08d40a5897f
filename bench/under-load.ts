import { spawn, type ChildProcess } from 'node:child_process';
import { chainBenchmark, compileChainProgram, measureChain, type ChainKind } from './chain.ts';
import { createMeasurement, median, type Benchmark } from './benchmark.ts';

const ROUNDS = 3;
const NODES = 300;
const LOAD_NODES = 20;

/** Starts and destroys a small lab in a loop, so that the kernel is constantly tearing down namespaces. */
const LOAD_SCRIPT = `
nodes=$(seq ${LOAD_NODES})
while :; do
  for n in $nodes; do echo "netns add n$n"; done | ip -batch -
  for n in $nodes; do echo "link add eth1 netns n$n type veth peer name eth2 netns n$((n % ${LOAD_NODES} + 1))"; done | ip -batch -
  for n in $nodes; do echo "netns del n$n"; done | ip -batch -
done`;

function startBackgroundLoad(): ChildProcess {
  // A private /run and private namespaces make everything disappear with the shell.
  const argv = ['--mount', '--net', '--pid', '--fork', '--kill-child=KILL', 'sh', '-c'];
  const script = `mount -t tmpfs run /run; ${LOAD_SCRIPT}`;
  return spawn('unshare', [...argv, script], { stdio: 'ignore' });
}

/** Compares bare nodes with plain iproute2, in alternating rounds, while other labs constantly start and stop. */
export const underLoadBenchmark: Benchmark = {
  name: 'under-load',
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
          if (process.env['BENCH_VERBOSE'] !== undefined) console.error(kind, upMs, downMs);
        }
      }
    } finally {
      load.kill('SIGKILL');
    }
    const ip = { name: 'ip -batch under the same load', value: median(times.ip) };
    return [
      createMeasurement(`${String(NODES)} bare nodes while other labs start and stop`, median(times.net), 'ms', ip),
    ];
  },
};
