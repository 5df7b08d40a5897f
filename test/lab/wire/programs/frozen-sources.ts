// Runs in the embedded kernel with the warp clock. It starts the observers and probes that need no daemon, and then
// freezes their sources: no report of the link namespace arrives, and no timer fires. It prints what the engine knew.
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { SignalBoard } from '../../../../src/experiment/engine/signal-board.ts';
import { WatchManager } from '../../../../src/experiment/engine/watch-manager.ts';
import { observerKinds } from '../../../../src/plugins/observe/registry.ts';
import { listSignals } from '../../../../src/plugins/observe/signals.ts';
import { probeKinds } from '../../../../src/plugins/probe/registry.ts';
import { createNode } from '../../../unit/plugins/observe/two-site-lab.ts';
import { ENGINE_SOURCES } from '../../observe/frozen/engine-sources.ts';
import { LinkLab } from '../link-lab.ts';

const print = (name, value) => console.log(JSON.stringify({ name, value }));

const links = await LinkLab.start();
const { linkNamespace } = links;
const wires = [links.buildWireSpec('w1', 'a', 'b'), links.buildWireSpec('w2', 'a:eth2', 'b:eth2')];
const topology = {
  name: 'frozen',
  nodes: ['a', 'b'].map((name) => createNode(name, 'linux')),
  links: wires.map(({ link, ...wire }) => ({ id: link, mtu: 1500, ...wire })),
};
const nodes = topology.nodes.map((node) => ({
  name: node.name,
  topology: node,
  netnsFd: links.getNodeNetnsFd(node.name),
  initPid: null,
  services: [],
  power: null,
  inNet: (body) => links.in(node.name, body),
  async exec([program, ...args]) {
    return {
      code: 0,
      stdout: links.in(node.name, () => execFileSync(program, args, { encoding: 'utf8' })),
      stderr: '',
    };
  },
}));

const listProducers = (kinds) =>
  Object.entries(ENGINE_SOURCES).flatMap(([kind, { params }]) =>
    kind in kinds
      ? { id: kind, kind, params: kinds[kind].schema.parse(params), ok: { lossBelow: 1, windowNs: 0 } }
      : [],
  );
const plan = { topology, observers: listProducers(observerKinds), probes: listProducers(probeKinds) };
const events = [];
const log = { add: (t, event) => events.push({ t, ...event }) };
const board = new SignalBoard(log, listSignals(plan));
const manager = new WatchManager({
  plan,
  linkNamespace,
  log,
  board,
  signal: new AbortController().signal,
  onFrame: () => undefined,
  onFailure: (error) => {
    console.error(error);
    process.exit(1);
  },
});

let isFrozen = false;
linkNamespace.onReport((reports) => {
  if (!isFrozen) for (const report of reports) manager.onReport(report);
});
const { setTimeout } = globalThis;
globalThis.setTimeout = (callback, ms) => setTimeout(() => isFrozen || callback(), ms);

for (const { name, netnsFd } of nodes) await linkNamespace.watchNode(name, netnsFd);
await linkNamespace.addWires(wires);
for (const [index, { name }] of nodes.entries()) {
  links.ip(name, 'link', 'set', 'lo', 'up');
  links.ip(name, 'address', 'add', `10.0.0.${index + 1}/24`, 'dev', 'eth1');
}
links.ip('a', 'link', 'add', 'bond0', 'type', 'bond');
links.ip('a', 'link', 'set', 'eth2', 'down');
links.ip('a', 'link', 'set', 'eth2', 'master', 'bond0');
await manager.start({ topology, node: (name) => nodes.find((node) => node.name === name) });
await sleep(5000);
await manager.prepare(linkNamespace.now());
await sleep(1000);

const listKnown = () =>
  Object.keys(ENGINE_SOURCES).filter((id) => board.listPaths(id).some((path) => board.get(path) !== null));
print('known before', listKnown());
let knownInGap;
board.onChange(() => (knownInGap ??= listKnown()));
manager.onReport({ type: 'gap', source: 'netlink', lost: 1, sinceNs: linkNamespace.now(), tNs: linkNamespace.now() });
print('known in the gap', knownInGap);

isFrozen = true;
await sleep(5000);
const endNs = linkNamespace.now();
await manager.finish(endNs);
print('end', endNs);
print(
  'events',
  events.filter(
    ({ type, signal }) => type === 'signal' && Object.values(ENGINE_SOURCES).some((source) => source.signal === signal),
  ),
);
process.exit(0);
