// Runs in a sandbox, and checks every node fault kind against the contract on two real routers. Prints one JSON line
// per kind.
//
// Arguments: the run directory with the bound files, the driver, and the directory of the compiled modules, which
// differs in the embedded kernel.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { IGNORED_CALLBACKS } from './ignored-callbacks.mjs';
import { difference, readNodeState } from './node-state.mjs';

const [, , runDirectory, driver, dist] = process.argv;
// Resolve the package relative to dist, whose location varies.
const { load } = createRequire(join(dist, 'index.js'))('js-yaml');
const { clockSkew } = await import(`${dist}/plugins/fault/clock-skew/clock-skew.js`);
const { faultKinds } = await import(`${dist}/plugins/fault/registry.js`);
const { startNodeFault } = await import(`${dist}/plugins/fault/start-node-fault-runtime.js`);
const { processesInNetns, readProcess } = await import(`${dist}/base/linux/process/processes.js`);
const { drivers } = await import(`${dist}/lab/drivers/registry.js`);
const { locateImageLayers } = await import(`${dist}/experiment/engine/lab-lifecycle.js`);
const { EngineUndoContext } = await import(`${dist}/experiment/engine/engine-undo-context.js`);
const { UndoJournal } = await import(`${dist}/lab/undo/journal.js`);
const { endEngineSession } = await import(`${dist}/lab/undo/end-session.js`);
const { replayJournal, readRemainingSteps } = await import(`${dist}/lab/undo/replay-journal.js`);
const { startLinkNamespace } = await import(`${dist}/lab/wire/namespace/client.js`);

/** Parameters for the kinds whose example uses daemons or addresses that these routers do not have. */
const PARAMS_BY_KIND = {
  'bgp-reset': { neighbor: '10.0.12.2' },
  'clock-skew': { service: 'bgpd', ahead: '1h' },
  config: { file: '/etc/frr/extra.conf', text: 'x', reload: 'zebra' },
  'disk-slow': { service: 'bgpd', delay: '1ms' },
  kill: { service: 'bgpd' },
  'memory-pressure': { service: 'bgpd', headroom: '1MiB' },
  pause: { service: 'zebra' },
  restart: { service: 'bgpd', downtime: '1m' },
  route: { 'black-hole': '10.9.0.0/16' },
};

/** Kinds that leave no visible change in the node while they are active. */
const TRANSIENT_KINDS = ['bgp-reset', 'cpu-pressure'];

/** Kinds whose undo starts daemons or nodes, which only the engine can do. */
const ENGINE_ONLY_KINDS = ['kill', 'node-stop', 'restart'];

process.stdin.on('end', () => process.exit(9)).resume();

const position = { file: 'lab.clab.yml', line: 1, column: 1 };
const router = (n) => ({
  name: `r${n}`,
  kind: 'linux',
  image: 'frr',
  mappedImage: 'frr',
  labels: {},
  env: {},
  binds: [
    { source: 'daemons', target: '/etc/frr/daemons', readOnly: true },
    { source: `r${n}.frr.conf`, target: '/etc/frr/frr.conf', readOnly: true },
  ],
  exec: [['ip', 'address', 'add', `10.0.12.${n}/30`, 'dev', 'eth1']],
  sysctls: {},
  position,
});
const endpoint = (n) => ({ node: `r${n}`, interface: 'eth1', mac: `aa:c1:ab:00:00:0${n}` });
const topology = {
  name: 'pair',
  file: 'lab.clab.yml',
  notHonoured: [],
  nodes: [router(1), router(2)],
  links: [
    {
      id: 'core',
      a: endpoint(1),
      b: endpoint(2),
      mtu: 1500,
      rateBitPerSec: 1e8,
      queueLimitPackets: 1000,
      position,
    },
  ],
};

const linkNamespace = await startLinkNamespace(process.hrtime.bigint(), { sendAhead: false });
const images = join(runDirectory, 'images.json');
const lab = await drivers[driver].start(topology, {
  ...(existsSync(images) && locateImageLayers(JSON.parse(readFileSync(images, 'utf8')), process.env.CHAOS_LAYERS)),

  linkNamespace,
  runDirectory,
  signal: new AbortController().signal,
  onEvent: () => undefined,
  extraEnvironment: (_, service) => clockSkew.getServiceEnvironment({ service: 'bgpd' }, service),
});
const r1 = lab.node('r1');
const undoContext = new EngineUndoContext();
undoContext.lab = lab;
let isUndoFailing = false;

for (const name of Object.keys(faultKinds).filter((kind) => faultKinds[kind].scope === 'node')) {
  const result = await checkKind(name).catch((error) => ({ failed: error.stack }));
  console.log(JSON.stringify({ kind: name, ...result }));
}
process.exit(0);

async function checkKind(kind) {
  const { example, targetType, schema } = faultKinds[kind];
  const { node: _node, end: _end, link: _link, ...input } = load(example)[kind];
  const target = targetType === 'ends' ? { endpoints: ['r1:eth1'] } : { endpoints: [], nodes: ['r1'] };
  const params = schema.parse(PARAMS_BY_KIND[kind] ?? input);
  const fault = { kind, params, target: { directions: [], ...target } };
  await waitForBgpSession();
  const before = await readNodeState(r1, processesInNetns);
  return {
    journaledFirst: await journaledFirst(fault, before),
    honorsAbort: await honorsAbort(fault, before),
    ...(await undone(fault, before)),
    // Finding a node by its init process does not depend on the driver, and containers are slow, so test it only once.
    ...(driver === 'netns' && {
      replayed: await waitForBgpSession().then(() => replayed(fault, before)),
    }),
    survivesFailure: await waitForBgpSession().then(() => survivesFailure(fault, before)),
  };
}

/** Simulates a crash between the journal entry and the change. The node must still be unchanged. */
async function journaledFirst(fault, before) {
  const planned = [];
  const undo = {
    step: ({ about }) => {
      planned.push(about);
      return Promise.reject(new Error('simulated crash'));
    },
  };
  const outcome = await injectFault(fault, undo).catch((error) => error.message);
  const changed = await waitForRestoredState(before);
  return outcome === 'simulated crash' && planned.length === 1 && changed === '' ? 'yes' : `${outcome} ${changed}`;
}

/** Injects the fault after an abort. Nothing may be journaled or changed. */
async function honorsAbort(fault, before) {
  const { journal, lines } = createRecordingJournal();
  const abort = new AbortController();
  abort.abort(new Error('aborted'));
  const undo = journal.scope('x', abort.signal);
  const outcome = await injectFault(fault, undo, abort.signal).catch((error) => error.message);
  const changed = await waitForRestoredState(before);
  return outcome === 'aborted' && lines.length === 0 && changed === '' ? 'yes' : `${outcome} ${changed}`;
}

/** Injects the fault and undoes it twice. The first undo must restore the node, and the second must do nothing. */
async function undone(fault, before) {
  const { journal, lines } = createRecordingJournal();
  const readBack = await injectFault(fault, journal.scope('x', new AbortController().signal));
  const during = difference(before, await readNodeState(r1, processesInNetns));
  const changesNode = TRANSIENT_KINDS.includes(fault.kind) || during !== '' ? 'yes' : 'the node did not change';
  const failures = listFailures(await journal.undo('x'));
  const after = await waitForRestoredState(before);
  const steps = lines.length;
  const secondUndo = await journal.undo('x');
  const afterSecondUndo = await waitForRestoredState(before);
  return {
    readBack,
    changesNode,
    undone: failures.length === 0 && after === '' ? 'yes' : `${failures.join()} ${after}`,
    idempotent:
      listFailures(secondUndo).length === 0 && lines.length === steps && afterSecondUndo === ''
        ? 'yes'
        : afterSecondUndo,
  };
}

/** Injects the fault in a separate process, kills that process, and replays its journal. */
async function replayed(fault, before) {
  const isListedAsEngineOnly = ENGINE_ONLY_KINDS.includes(fault.kind);
  if ((await collectUndoActions(fault)).some(requiresEngine))
    return isListedAsEngineOnly ? 'yes' : 'only the engine can undo it';
  if (isListedAsEngineOnly) return 'it is listed as engine-only, but does not need the engine';
  const path = join(mkdtempSync('/run/replay-'), 'undo.ndjson');
  const services = r1.services.map(({ name, pid }) => ({ name, pid }));
  const program = fileURLToPath(new URL('./inject-and-wait.mjs', import.meta.url));
  const argv = [program, dist, path, String(r1.initPid), JSON.stringify({ fault, services })];
  const child = spawn(process.execPath, argv, {
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const leader = readProcess(child.pid);
  const firstEvent = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  const wasJournaled = readRemainingSteps(path).length > 0;
  child.kill('SIGKILL');
  await endEngineSession(leader);
  const { failures } = await replayJournal(path);
  const after = await waitForRestoredState(before);
  const ok = wasJournaled && failures.length === 0 && after === '' && readRemainingSteps(path).length === 0;
  return ok ? 'yes' : `${String(firstEvent)} ${failures.join()} ${after}`;
}

/** Returns whether `executeUndo` rejects the action outside the engine. */
function requiresEngine(undo) {
  return undo.do === 'start-service' || undo.do === 'turn-on' || undo.in === 'engine';
}

/** Injects and undoes a fault, and returns the undo actions that it journaled. */
async function collectUndoActions(fault) {
  const { journal, lines } = createRecordingJournal();
  await injectFault(fault, journal.scope('x', new AbortController().signal));
  await journal.undoAll();
  await waitForBgpSession();
  return lines.flatMap(({ undo }) => undo ?? []);
}

/** Makes each undo step fail once. The other steps must still run, and the next attempt must finish the undo. */
async function survivesFailure(fault, before) {
  const { journal, lines } = createRecordingJournal();
  const scope = journal.scope('x', new AbortController().signal);
  // Also run the undo actions that only an existing lab needs.
  await injectFault(fault, { step: (step) => scope.step({ ...step, isReverted: () => false }) });
  const steps = lines.filter(({ state }) => state === 'planned').length;
  isUndoFailing = true;
  const firstFailures = listFailures(await journal.undo('x'));
  isUndoFailing = false;
  const secondFailures = listFailures(await journal.undoAll());
  const changed = await waitForRestoredState(before);
  const ok = firstFailures.length === steps && secondFailures.length === 0 && changed === '';
  return ok ? 'yes' : `${firstFailures.length} of ${steps}; ${secondFailures.join()} ${changed}`;
}

/** Returns all undo problems, including daemons that did not restart. */
function listFailures({ failures, notRecovered, notReady }) {
  return [...failures, ...notRecovered, ...notReady];
}

function injectFault(fault, undo, signal = new AbortController().signal) {
  return startNodeFault({ ...IGNORED_CALLBACKS, fault, lab, undo, signal, now: () => linkNamespace.now() });
}

function createRecordingJournal() {
  const lines = [];
  const file = { write: (entry) => lines.push(entry), close: () => undefined };
  const execute = (action) =>
    isUndoFailing ? Promise.reject(new Error('simulated failure')) : undoContext.execute(action);
  const journal = new UndoJournal(file, execute);
  return { journal, lines };
}

/**
 * Polls until the node matches its earlier state, and returns any remaining difference. Daemons and the kernel need
 * time to settle.
 */
async function waitForRestoredState(before) {
  for (let tries = 1; ; tries++) {
    const remaining = difference(before, await readNodeState(r1, processesInNetns));
    if (remaining === '' || tries === 200) return remaining;
    await sleep(100);
  }
}

async function waitForBgpSession() {
  for (let tries = 0; tries < 300; tries++) {
    const { stdout } = await r1.exec(['vtysh', '-c', 'show bgp neighbors 10.0.12.2 json']);
    if (stdout.includes('"bgpState":"Established"')) return;
    await sleep(100);
  }
  throw new Error('no BGP session');
}
