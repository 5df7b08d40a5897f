import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { faultKinds } from '../../../../src/plugins/fault/registry.ts';
import { RunEvents } from '../run-events.ts';

const router = { node: 'router' };
const peer = { node: 'peer' };
const bird = { node: 'router', service: 'bird' };
const bgpd = { node: 'peer', service: 'bgpd' };
const trunk = { link: 'trunk' };
const fromPeer = { end: 'peer:eth1', direction: 'out' };
const ADDRESS_ARGS = ['10.7.7.7/32', 'dev', 'lo'];

type Fault = Readonly<Record<string, object>>;

interface HealingCase {
  readonly name: string;
  readonly faults: readonly Fault[];
  /** The nodes whose state is compared afterwards. Default: the router. */
  readonly nodes?: readonly string[];
  /** Set if Linux deletes configuration. It names the case that causes the same damage with a command. */
  readonly like?: string;
}

const BOTH_ROUTERS = ['router', 'peer'];
const REBOOT: HealingCase = { name: 'node-stop', faults: [{ 'node-stop': router }] };

function bounce(node: string, device: string): Fault {
  const set = ['ip', 'link', 'set', device];
  return { exec: { node, argv: [...set, 'down'], undo: [...set, 'up'] } };
}

/** Faults that do not interfere share a case, because reading the state costs more than a fault. */
const CASES: readonly HealingCase[] = [
  { name: 'faults that drop frames', faults: [
    { impair: { ...trunk, loss: '10%', delay: '20ms' } },
    { drop: { ...trunk, protocol: 'udp' } },
    { refuse: { ...trunk, protocol: 'tcp', connections: 'new' } },
    { 'black-hole': { link: 'bonded' } },
    { partition: { groups: [['router'], ['peer', 'sw']] } },
    { loop: { deaf: 'sw:eth1' } },
  ] },
  { name: 'faults that send frames', faults: [
    { storm: { ...fromPeer, rate: '50/s' } },
    { 'superior-bpdu': { end: 'sw:eth1', direction: 'out' } },
    { 'topology-change': { end: 'sw:eth1', direction: 'out' } },
    { 'rogue-vrrp': { ...fromPeer, group: 51, source: '10.0.0.9', addresses: '10.0.0.254' } },
    { 'duplicate-ip': { ...fromPeer, address: '10.0.0.1' } },
    { 'mac-flapping': { ...fromPeer, of: 'router:eth2' } },
  ] },
  { name: 'a move', faults: [{ move: { node: 'router:eth1', to: 'new-sw', downtime: '100ms' } }] },
  { name: 'withdrawn, leaked and discarded routes', nodes: BOTH_ROUTERS, faults: [
    ...['10.250.0.0/24', '10.3.0.0/16', '10.4.0.0/16', '10.7.0.0/16', 'FD03:0::/64'].map((withdraw) => ({ route: { ...router, withdraw } })),
    ...['10.200.0.0/24', '10.201.0.0/24'].map((withdraw) => ({ route: { ...peer, withdraw } })),
    { route: { ...peer, leak: '10.99.0.0/16' } },
    { route: { ...router, 'black-hole': '10.1.0.0/16' } },
  ] },
  { name: 'configuration changes', nodes: BOTH_ROUTERS, faults: [
    { config: { ...peer, vtysh: ['interface eth1', 'description other', 'do write memory'], undo: ['interface eth1', 'description trunk'] } },
    { config: { ...router, file: '/etc/bird/extra', text: 'x' } },
    { exec: { ...router, argv: ['ip', 'address', 'add', ...ADDRESS_ARGS], undo: ['ip', 'address', 'del', ...ADDRESS_ARGS] } },
    { dns: { ...router, answer: 'servfail' } },
    { 'bgp-reset': router },
  ] },
  { name: 'clock skew and resource pressure', faults: [
    { 'clock-skew': { ...bird, ahead: '1h' } },
    { 'disk-full': { ...router, path: '/run', free: '64KiB' } },
    { 'disk-slow': { ...bird, delay: '1ms' } },
    { 'memory-pressure': { ...bird, headroom: '10MiB' } },
    { 'cpu-pressure': { ...router, share: '50%' } },
  ] },
  { name: 'pauses', nodes: BOTH_ROUTERS, faults: [{ pause: bgpd }, { 'node-pause': router }] },
  { name: 'daemon restarts', nodes: BOTH_ROUTERS, faults: [{ kill: bird }, { restart: bgpd }] },
  REBOOT,
  { name: 'ip link set down', faults: [bounce('router', 'eth1')], like: 'itself' },
  REBOOT,
  { name: 'admin-down', faults: [{ 'admin-down': { end: 'router:eth1' } }], like: 'ip link set down' },
  REBOOT,
  { name: 'ip link set down in the peer', faults: [bounce('peer', 'eth1'), bounce('peer', 'eth2')], like: 'itself' },
  REBOOT,
  { name: 'carrier-loss', faults: ['trunk', 'bonded'].map((link) => ({ 'carrier-loss': { link } })), like: 'ip link set down in the peer' },
  REBOOT,
  { name: 'node-stop of a neighbor', faults: [{ 'node-stop': peer }], like: 'ip link set down in the peer' },
]; // prettier-ignore

/** The seconds between two cases. The state is read one second before the next case starts. */
const SLOT_S = 12;

function buildReadStateStep(id: string, node: string, atS: number): object {
  const act = { as: node, argv: ['sh', '/usr/local/bin/state'] };
  return { id: `${id}-${node}`, at: `${atS}s`, act };
}

const scenario = {
  name: 'healing',
  lab: fileURLToPath(new URL('healing.clab.yml', import.meta.url)),
  observe: { wires: { link: {} } },
  ready: { that: ['wires.up'] },
  timeline: [
    ...BOTH_ROUTERS.map((node) => buildReadStateStep('before', node, SLOT_S - 1)),
    ...CASES.flatMap(({ faults, nodes = ['router'] }, k) => [
      { id: `case-${k}`, at: `${(k + 1) * SLOT_S}s`, for: '2s', faults },
      ...nodes.map((node) => buildReadStateStep(`after-${k}`, node, (k + 2) * SLOT_S - 1)),
    ]),
  ],
  recovery: '1s',
};

describe('healing', function () {
  this.timeout(600_000);

  it('has a case for every fault kind', () => {
    const kinds = new Set(CASES.flatMap(({ faults }) => faults.flatMap((fault) => Object.keys(fault))));
    assert.deepEqual([...kinds].sort(), Object.keys(faultKinds).sort());
  });

  describe('node state', () => {
    let run: RunEvents;
    before(() => {
      run = new RunEvents(scenario);
    });

    it('injects and undoes every fault without a problem', () => {
      run.assertCompleted();
      assert.deepEqual([...run.injectedKinds()].sort(), Object.keys(faultKinds).sort());
      const problems = run.events.flatMap((each) => (each.type === 'node-fault' ? each.problems : []));
      assert.deepEqual(problems, []);
    });

    CASES.forEach(({ name, nodes = ['router'], like }, k) => {
      if (like === 'itself') return;
      if (like !== undefined) {
        it(`has the same damage after ${name} as after ${like}`, () => {
          const damaged = run.actionOutput(`after-${CASES.findIndex((each) => each.name === like)}-router`);
          assert.notEqual(damaged, run.actionOutput('before-router'));
          assert.equal(run.actionOutput(`after-${k}-router`), damaged);
        });
        return;
      }
      it(`is restored after case ${k}: ${name}`, () => {
        for (const node of nodes) {
          assert.equal(run.actionOutput(`after-${k}-${node}`), run.actionOutput(`before-${node}`), node);
        }
      });
    });
  });
});
