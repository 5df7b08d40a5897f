import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { startNodeFault } from '../../../src/plugins/fault/start-node-fault-runtime.ts';
import type { EffectCheck } from '../../../src/plugins/fault/inject.ts';
import type { PlannedFault } from '../../../src/plugins/fault/planned-fault.ts';
import { closeNamespaces, inNetns, createNamespaces } from '../../../src/base/linux/syscall/namespaces.ts';
import type { NamespaceFds } from '../../../src/base/linux/syscall/namespaces.ts';
import type { StartedLab, StartedNode } from '../../../src/lab/drivers/lab.ts';
import { EngineUndoContext } from '../../../src/experiment/engine/engine-undo-context.ts';
import { NetworkRepair, REPAIR_JOURNAL_OWNER } from '../../../src/experiment/engine/network-repair.ts';
import { NodeFaultInjector } from '../../../src/experiment/engine/node-fault-injector.ts';
import { UndoJournal } from '../../../src/lab/undo/journal.ts';
import { IGNORED_CALLBACKS } from '../../contract/programs/ignored-callbacks.mjs';

/** A network namespace that acts as a node. The tests add the veth pair e0 and p0 to it. */
class TestNode {
  readonly #fds: NamespaceFds = createNamespaces({ files: false, pid: false }, () => undefined);

  inNet<T>(body: () => T): T {
    return inNetns(this.#fds.net, body);
  }

  sh(script: string): string {
    return this.inNet(() => execFileSync('sh', ['-ec', script], { encoding: 'utf8' }));
  }

  /** A fake lab with only the members that the fault needs. */
  get lab(): StartedLab {
    const inNet: StartedNode['inNet'] = (body) => this.inNet(body);
    const node: Partial<StartedNode> = { name: 'r1', initPid: null, power: null, inNet };
    const links = [0, 1].map((k) => ({ a: { node: 'r1', interface: `e${k}` }, b: { node: 'r1', interface: `p${k}` } }));
    const lab: Partial<StartedLab> = {
      topology: { nodes: [node], links } as StartedLab['topology'],
      node: () => node as StartedNode,
    };
    return lab as StartedLab;
  }

  close(): void {
    closeNamespaces(this.#fds);
  }
}

/** Injects faults with an undo journal, as the engine does in an existing lab. */
class FaultHarness {
  #repair: NetworkRepair | undefined;
  readonly undoContext = new EngineUndoContext();
  readonly effectChecks: EffectCheck[] = [];
  readonly journal: UndoJournal = new UndoJournal({ write: () => undefined, close: () => undefined }, (action) =>
    this.undoContext.execute(action),
  );

  async inject(fault: PlannedFault, lab: StartedLab, owner = 'down'): Promise<string> {
    this.undoContext.lab = lab;
    const { signal } = new AbortController();
    const verifyEffect = (check: EffectCheck): void => void this.effectChecks.push(check);
    this.#repair ??= new NetworkRepair(lab);
    await this.#repair.journal(fault.target, this.journal.scope(REPAIR_JOURNAL_OWNER, signal));
    const undo = this.journal.scope(owner, signal);
    return startNodeFault({ ...IGNORED_CALLBACKS, fault, lab, undo, signal, now: () => 0, verifyEffect });
  }

  async heal(): Promise<void> {
    assert.deepEqual((await this.journal.undoAll()).failures, []);
  }
}

function adminDownFault(...endpoints: string[]): PlannedFault {
  return { kind: 'admin-down', params: {}, target: { directions: [], endpoints } };
}

describe('admin-down in a node', () => {
  let node: TestNode;
  let harness: FaultHarness;
  beforeEach(() => {
    node = new TestNode();
    harness = new FaultHarness();
    // Disable link-local addresses, which would be missing during duplicate address detection.
    node.sh(`
      ip link add e0 type veth peer name p0
      for dev in e0 p0; do ip link set $dev addrgenmode none; done
      for dev in lo e0 p0; do ip link set $dev up; done
      ip addr add 10.1.0.1/24 dev e0
      ip -6 addr add fd00::1/64 nodad dev e0
      ip route add 10.9.0.0/16 via 10.1.0.2
      ip route add 10.8.0.0/16 via 10.9.0.1 dev e0 onlink metric 5
      ip route add 10.7.0.0/16 dev e0 table 77
      ip -6 route add fd09::/64 via fd00::2`);
  });
  afterEach(() => {
    node.close();
  });

  // Sort the lines, because routes with equal metrics appear in the order in which their interfaces got carrier.
  const readNetworkState = (): readonly string[] =>
    node.sh('ip -br addr show e0; ip route show table all; ip -6 route show table all').split('\n').sort();
  /** Polls, because the kernel adds the local route of an IPv6 address asynchronously (addrconf_dad_work). */
  const assertRestored = async (before: readonly string[]): Promise<void> => {
    for (let attempts = 100; attempts > 0 && readNetworkState().join() !== before.join(); attempts--) await sleep(50);
    assert.deepEqual(readNetworkState(), before);
  };
  const isUp = (): boolean => /\bUP\b/.test(node.sh('ip -br link show e0').split('<')[1] ?? '');

  it('takes the interface down, and restores what Linux deletes only in the repair', async () => {
    const before = readNetworkState();
    assert.equal(await harness.inject(adminDownFault('r1:e0'), node.lab), 'r1:e0 down');
    assert.equal(isUp(), false);
    assert.doesNotMatch(readNetworkState().join('\n'), /10\.9\.0\.0|fd00::1/);
    await harness.journal.undo('down');
    assert.equal(isUp(), true);
    assert.doesNotMatch(readNetworkState().join('\n'), /10\.9\.0\.0|fd00::1/);
    const { messages } = await harness.journal.undoAll();
    assert.match(messages.join('\n'), /^r1:e0 lost .* chaos restored: address fd00::1, .*route 10\.9\.0\.0\/16.*$/);
    await assertRestored(before);
  });

  it('logs the repair of an existing lab at the end of the run', async () => {
    const before = readNetworkState();
    const lab = { ...node.lab, topology: { ...node.lab.topology, attached: { nodes: [] } } };
    const { journal, undoContext } = harness;
    undoContext.lab = lab;
    const events = [];
    const log = { add: (_, event) => events.push(event) };
    const injector = new NodeFaultInjector({
      linkNamespace: { now: () => 0 },
      log,
      journal,
      undoContext,
      beforeFault: () => undefined,
    });
    const fault = adminDownFault('r1:e0');
    await injector.prepare([{ faults: [fault] }]);
    for (const isInjection of [true, false, true, false]) {
      await injector.apply([{ faultName: 'flap', fault, isInjection }], 0, lab, new AbortController().signal);
    }
    assert.equal(node.sh('ip route show 10.9.0.0/16'), '');
    await injector.undoAll();
    assert.deepEqual(
      events.slice(4).map(({ type, key }) => `${type} ${key}`),
      ['notice cleanup'],
    );
    await assertRestored(before);
  });

  it('repairs the next hops of the peer, and names only those that were lost', async () => {
    node.sh('ip link show e0; ip nexthop add id 1 via 10.1.0.2 dev e0; ip route add 10.6.0.0/16 nhid 1');
    const before = readNetworkState();
    await harness.inject(adminDownFault('r1:p0'), node.lab);
    assert.equal(node.sh('ip link show e0 >/dev/null; ip nexthop'), '');
    const { messages } = await harness.journal.undoAll();
    assert.match(messages.at(-1), /chaos restored: next hop 1, route 10\.6\.0\.0\/16$/);
    await assertRestored(before);
  });

  for (const [first, second] of [
    ['e0', 'e1'],
    ['e1', 'e0'],
  ] as const) {
    it(`restores multipath routes and groups when ${first} comes back before ${second}`, async () => {
      node.sh(`
        ip link add e1 type veth peer name p1
        for dev in e1 p1; do ip link set $dev addrgenmode none; ip link set $dev up; done
        ip addr add 10.2.0.1/24 dev e1
        ip link show e1
        ip route add 10.5.0.0/16 nexthop via 10.1.0.2 weight 2 nexthop via 10.2.0.2
        ip nexthop add id 1 via 10.1.0.2 dev e0
        ip nexthop add id 2 via 10.2.0.2 dev e1
        ip nexthop add id 3 group 1/2,5
        ip route add 10.6.0.0/16 nhid 3`);
      const multipath = (): string => node.sh('ip route show root 10.4.0.0/14 | sort');
      const before = multipath();
      for (const dev of ['e0', 'e1']) await harness.inject(adminDownFault(`r1:${dev}`), node.lab, dev);
      assert.equal(multipath(), '');
      assert.deepEqual((await harness.journal.undo(first)).failures, []);
      assert.equal(multipath(), '');
      await harness.heal();
      for (let attempts = 100; attempts > 0 && multipath() !== before; attempts--) await sleep(50);
      assert.equal(multipath(), before);
    });
  }

  it('keeps the order of competing routes', async () => {
    node.sh(`
      ip route add 10.4.0.0/16 via 10.1.0.2
      ip route append 10.4.0.0/16 dev lo
      ip route append 10.4.0.0/16 via 10.1.0.3`);
    const before = node.sh('ip route show 10.4.0.0/16');
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    await harness.heal();
    assert.deepEqual(node.sh('ip route show 10.4.0.0/16').match(/via \S+|dev lo/g), before.match(/via \S+|dev lo/g));
  });

  it('keeps the lifetimes of addresses and routes', async () => {
    node.sh(`
      ip address add fd01::1/64 dev e0 nodad valid_lft 900 preferred_lft 900
      ip route add fd08::/64 via fd00::2 expires 900`);
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    await harness.heal();
    assert.match(node.sh('ip -o address show to fd01::1'), /valid_lft \d{3}sec/);
    assert.match(node.sh('ip -6 route show fd08::/64'), /expires \d{3}sec/);
  });

  it('leaves the routes of daemons to the daemons', async () => {
    // Routing protocol 186 is BGP (RTPROT_BGP).
    node.sh('ip route add 10.4.0.0/16 via 10.1.0.2 proto 186');
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    await harness.heal();
    assert.equal(node.sh('ip route show 10.4.0.0/16'), '');
  });

  it('names a route that it cannot restore, and restores the others', async () => {
    node.sh('ip address add 10.3.0.1/24 dev e0; ip route add 10.4.0.0/16 via 10.3.0.2');
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    node.sh('ip address del 10.3.0.1/24 dev e0');
    const { failures } = await harness.journal.undoAll();
    assert.match(failures.join(), /could not restore route 10\.4\.0\.0\/16: ENETUNREACH[^;]*$/);
    assert.match(readNetworkState().join('\n'), /10\.9\.0\.0[^]*fd09::/);
  });

  it('reports an interface that came up before the fault ended', async () => {
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    assert.equal(await harness.effectChecks[0]?.(), undefined);
    node.sh('ip link set e0 up');
    assert.deepEqual(await harness.effectChecks[0]?.(), { partial: 'r1:e0 came up again before the fault ended' });
  });

  it('heals idempotently', async () => {
    const before = readNetworkState();
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    await harness.heal();
    await harness.heal();
    await assertRestored(before);
  });

  it('leaves an interface down if it was already down', async () => {
    node.sh('ip link set e0 down');
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    assert.deepEqual(await harness.effectChecks.at(-1)?.(), { idle: 'r1:e0 was already down' });
    await harness.heal();
    assert.equal(isUp(), false);
  });

  it('keeps replaced connected routes and restores a manual proto kernel route', async () => {
    node.sh(`
      ip route del 10.1.0.0/24 dev e0
      ip route add 10.1.0.0/24 dev e0 metric 70 mtu 1300
      ip route del fd00::/64 dev e0
      ip route add fd00::/64 dev e0 metric 700
      ip route add 10.4.0.0/16 via 10.1.0.2 proto kernel`);
    const before = readNetworkState();
    await harness.inject(adminDownFault('r1:e0'), node.lab);
    await harness.heal();
    await assertRestored(before);
  });

  it('undoes a partial injection', async () => {
    const before = readNetworkState();
    const withMissingInterface = adminDownFault('r1:e0', 'r1:e9');
    await assert.rejects(harness.inject(withMissingInterface, node.lab), /r1:e9 does not exist/);
    await harness.heal();
    await assertRestored(before);
  });

  it('rejects a link fault', async () => {
    const linkFault = { ...adminDownFault('r1:e0'), kind: 'black-hole' };
    await assert.rejects(harness.inject(linkFault, node.lab), /is not a node fault/);
  });
});
