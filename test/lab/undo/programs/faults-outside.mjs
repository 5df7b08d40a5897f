// Simulates a run outside a sandbox, with two processes like a real one. The runner starts the watchdog and then the
// engine. The engine repeatedly injects and heals every fault kind that a journal alone can undo, in an existing router
// and in a seeded order.
//
// Arguments: the role, the directory of the compiled modules, the run directory, the registry of active runs, the PID
// of the router's init process, and the seed.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { wrapExistingRouter } from '../../../contract/programs/existing-router.mjs';
import { IGNORED_CALLBACKS } from '../../../contract/programs/ignored-callbacks.mjs';

const [, , role, dist, runDirectory, registry, pid, seed] = process.argv;
const ADDRESS = ['10.7.7.7/32', 'dev', 'lo'];
// Each entry is [name in the journal, fault kind, parameters].
const CHANGING_FAULTS = [
  ['admin-down', 'admin-down', { endpoints: ['r1:eth1'] }],
  ['new file', 'config', { file: '/etc/frr/new/er/x.conf', text: 'x' }],
  ['changed file', 'config', { file: '/etc/frr/notes', text: 'x' }],
  ['vtysh', 'config', { vtysh: ['interface eth1', 'bandwidth 7'], undo: ['interface eth1', 'no bandwidth'] }],
  ['black hole', 'route', { 'black-hole': '10.9.0.0/16' }],
  ['withdraw', 'route', { withdraw: '10.99.0.0/16' }],
  ['leak', 'route', { leak: '10.98.0.0/16' }],
  ['dns', 'dns', { answer: 'servfail' }],
  ['disk-full', 'disk-full', { path: '/run' }],
  ['exec', 'exec', { argv: ['ip', 'address', 'add', ...ADDRESS], undo: ['ip', 'address', 'del', ...ADDRESS] }],
  ['kill', 'kill', { process: 'zebra', signal: 'USR1' }],
  ['memory-pressure', 'memory-pressure', { process: 'zebra', headroom: '1MiB' }],
  ['disk-slow', 'disk-slow', { process: 'bgpd', delay: '1ms' }],
]; // prettier-ignore
const FREEZING_FAULTS = [
  ['pause', 'pause', { process: 'zebra' }],
  ['cpu-pressure', 'cpu-pressure', { share: '50%', period: '20ms' }],
  ['node-pause', 'node-pause', {}],
]; // prettier-ignore

const load = (path) => import(`${dist}/${path}.js`);
await (role === 'runner' ? runRunner() : runEngine());

async function runRunner() {
  const { startWatchdog } = await load('orchestration/runner/engine/start-watchdog');
  const { ActiveRunRegistry } = await load('lab/undo/active-runs');
  const { dieWithParent } = await load('base/linux/process/die-with-parent');
  const watchdog = await startWatchdog({ runDirectory, registry: new ActiveRunRegistry(registry) });
  const rest = process.argv.slice(3);
  const [program, ...argv] = dieWithParent([process.execPath, fileURLToPath(import.meta.url), 'engine', ...rest]);
  const stdio = ['pipe', 'inherit', 'inherit'];
  const engine = spawn(program, argv, { detached: true, stdio });
  watchdog.registerEngine(engine.pid);
  console.log(JSON.stringify({ runner: process.pid, engine: engine.pid, watchdog: watchdog.pid }));
  await once(engine, 'exit');
  const { failures } = await watchdog.end();
  process.exit(failures.length === 0 ? 0 : 3);
}

async function runEngine() {
  process.stdin.on('close', () => process.exit(143)).resume();
  const { faultKinds } = await load('plugins/fault/registry');
  const { startNodeFault } = await load('plugins/fault/start-node-fault-runtime');
  const { lab, openJournal } = await wrapExistingRouter(dist, Number(pid));
  const journal = openJournal(`${runDirectory}/undo.ndjson`);
  const random = xoroshiro128plus(Number(seed));
  const signal = new AbortController().signal;
  const shuffled = (list) =>
    list
      .map((item) => [random.next(), item])
      .sort(([a], [b]) => a - b)
      .map(([, item]) => item);
  for (let round = 1; ; round++) {
    const names = [];
    // Frozen processes do not answer commands, so freeze them last and thaw them first.
    for (const [name, kind, input] of [...shuffled(CHANGING_FAULTS), ...shuffled(FREEZING_FAULTS)]) {
      const { endpoints = [], ...params } = input;
      const target = {
        directions: [],
        endpoints,
        ...(endpoints.length === 0 && { nodes: ['r1'] }),
      };
      const fault = { kind, params: faultKinds[kind].schema.parse(params), target };
      const undo = journal.scope(name, signal);
      try {
        await startNodeFault({ ...IGNORED_CALLBACKS, fault, lab, undo, signal, now: () => performance.now() * 1e6 });
        names.unshift(name);
      } catch (error) {
        console.log(JSON.stringify({ problem: `${name}: ${error.message}` }));
        await journal.undo(name);
      }
    }
    console.log(JSON.stringify({ round, active: names.length }));
    for (const name of names) {
      const { failures } = await journal.undo(name);
      for (const problem of failures) console.log(JSON.stringify({ problem }));
    }
  }
}
