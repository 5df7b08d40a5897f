import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import type { DesiredEffect } from '../../../src/model/desired-state/desired-effect.ts';
import { forwardTaps, TAPS_TABLE } from '../../../src/lab/drivers/attached/forward-taps.ts';
import { guardStorms } from '../../../src/lab/drivers/attached/guard-storms.ts';
import { storm } from '../../../src/plugins/fault/storm/storm.ts';
import { restoreTaps } from '../../../src/lab/undo/network.ts';
import { arp, bpdu, ipv4, udp } from './frames.ts';
import { LinkLab, type VerificationReport } from './link-lab.ts';

/**
 * Tests externally created links between two nodes on the host kernel, with faults that need no netem. Requires root.
 */

const A_TO_B = { link: 'l1', direction: 'a>b', fault: 'f' } as const;

const EXISTING_RULESET = `table netdev existing {
  chain out { type filter hook egress device "eth1" priority 10; ether type ip6 counter drop; }
}
table inet filter {
  chain input { type filter hook input priority 0; policy accept; tcp dport 22 accept; }
}
`;

describe('direct wires', function () {
  this.timeout(600_000);
  let lab: LinkLab;
  let initialConfig: readonly string[];

  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });

  beforeEach(async () => {
    lab = await LinkLab.start();
    connectNodes('n1', 'n2');
    initialConfig = snapshot();
    await lab.linkNamespace.addWires([{ ...lab.buildWireSpec('l1', 'n1', 'n2'), isDirect: true }]);
  });

  afterEach(async () => {
    await lab.close();
  });

  /** Connects two nodes as containerlab does. Both get nftables rules, and `b` gets a root qdisc. */
  function connectNodes(a: string, b: string): void {
    const fd = (name: string): string => `/proc/${String(process.pid)}/fd/${String(lab.getNodeNetnsFd(name))}`;
    const peer = ['peer', 'name', 'eth1', 'netns', fd(b)];
    lab.ip(a, 'link', 'add', 'eth1', 'type', 'veth', ...peer);
    for (const [node, address] of [
      [a, '10.0.0.1/24'],
      [b, '10.0.0.2/24'],
    ] as const) {
      lab.ip(node, 'link', 'set', 'eth1', 'up');
      lab.ip(node, 'addr', 'add', address, 'dev', 'eth1');
      runIn(node, 'nft', '-f', '-');
    }
    runIn(b, 'tc', 'qdisc', 'add', 'dev', 'eth1', 'root', 'handle', '7:', 'pfifo', 'limit', '77');
  }

  function runIn(node: string, command: string, ...args: readonly string[]): string {
    const input = args.at(-1) === '-' ? EXISTING_RULESET : undefined;
    return lab.in(node, () => execFileSync(command, args, { encoding: 'utf8', input }));
  }

  /** Returns the network configuration of both nodes, without counters. */
  function snapshot(): readonly string[] {
    return ['n1', 'n2'].flatMap((node) => [
      runIn(node, 'nft', '-s', 'list', 'ruleset'),
      runIn(node, 'tc', 'qdisc', 'show'),
      runIn(node, 'ip', '-d', 'link', 'show'),
      runIn(node, 'ip', 'address', 'show'),
      runIn(node, 'ip', 'route', 'show', 'table', 'all'),
    ]);
  }

  /** Ends all active faults and returns their verification reports. */
  async function clearFaults(): Promise<readonly VerificationReport[]> {
    const from = lab.reports.length;
    await lab.applyBoundary('healed', []);
    return lab.reports.slice(from).filter((each) => each.type === 'verification');
  }

  function ping(): string {
    const args = ['-n', '-c', '3', '-i', '0.02', '-W', '0.3', '10.0.0.2'];
    try {
      return runIn('n1', 'ping', ...args);
    } catch (error) {
      return (error as { stdout: string }).stdout;
    }
  }

  it('drop and count frames in one direction', async () => {
    assert.match(ping(), /3 received/);
    const boundary = await lab.applyBoundary('1', [{ ...A_TO_B, kind: 'cut' }]);
    assert.deepEqual(boundary.readBacks, [
      { link: 'l1', direction: 'a>b', readBack: 'counter name "c_w1a_f"; fwd to 2147483647' },
    ]);
    assert.match(ping(), / 0 received/);
    const [report] = await clearFaults();
    assert.equal(report?.quantity, 'cut');
    assert.ok(report.hit >= 3 && report.hit === report.seen, JSON.stringify(report));
    assert.match(ping(), /3 received/);
  });

  it('drop frames without notifying the sender', async () => {
    await lab.applyBoundary('1', [{ ...A_TO_B, kind: 'drop', match: { protocol: 'udp' }, ratio: 1 }]);
    // With IP_RECVERR, the kernel would report a full queue.
    const send = `import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(0, 11, 1)
print([s.sendto(b"x" * 600, ("10.0.0.2", 9)) for _ in range(3)])`;
    assert.equal(runIn('n1', 'python3', '-c', send).trim(), '[600, 600, 600]');
    assert.equal((await clearFaults())[0]?.hit, 3);
  });

  it('deliver a reject reply even if the reverse direction is cut', async () => {
    assert.match(ping(), /3 received/);
    const match = { protocol: 'tcp', opens: true } as const;
    await lab.applyBoundary('1', [
      { ...A_TO_B, kind: 'drop', match, ratio: 1, answer: 'reset' },
      // The cut blocks any reply from the real host.
      { link: 'l1', direction: 'b>a', fault: 'g', kind: 'cut' },
    ]);
    const connect = `import socket
s = socket.socket()
s.settimeout(3)
print(s.connect_ex(("10.0.0.2", 9)))`;
    assert.equal(runIn('n1', 'python3', '-c', connect).trim(), '111', 'ECONNREFUSED');
    const rejects = (await clearFaults()).find(({ quantity }) => quantity === 'refused');
    assert.deepEqual([rejects?.seen, rejects?.hit], [1, 1]);
  });

  it('capture control frames before any fault and on arrival', async () => {
    // Three control frames (BPDU, ARP and VRRP), and one UDP datagram.
    const frames = [bpdu(), arp(1, '10.0.0.1', '10.0.0.2'), ipv4(112, Buffer.alloc(20)), ipv4(17, udp(1, 2))]; // prettier-ignore
    const waitForFrames = async (stage: 'in' | 'out', count: number, from: number): Promise<Buffer[]> => {
      const found: Buffer[] = [];
      await lab.waitForReport(
        `${String(count)} frames ${stage}`,
        (report) => {
          if (report.type !== 'frame' || report.stage !== stage) return undefined;
          // Ignore the neighbor's replies.
          if (report.direction !== 'a>b') return undefined;
          assert.ok(report.tNs > 0 && report.tNs <= lab.linkNamespace.now());
          found.push(Buffer.from(report.bytes));
          return found.length === count ? true : undefined;
        },
        from,
      );
      return found;
    };
    const controlFrames = frames.slice(0, 3);
    let from = lab.reports.length;
    for (const frame of frames) lab.sendFrame('n1', 'eth1', frame);
    assert.deepEqual(await waitForFrames('in', 3, from), controlFrames);
    assert.deepEqual(await waitForFrames('out', 3, from), controlFrames);
    await lab.applyBoundary('1', [{ ...A_TO_B, kind: 'drop', match: { protocol: 'vrrp' }, ratio: 1 }]);
    from = lab.reports.length;
    for (const frame of frames) lab.sendFrame('n1', 'eth1', frame);
    assert.deepEqual(await waitForFrames('in', 3, from), controlFrames);
    assert.deepEqual(await waitForFrames('out', 2, from), controlFrames.slice(0, 2));
  });

  it('duplicate frames without duplicating the copies', async () => {
    const duplicate: DesiredEffect = {
      ...A_TO_B,
      kind: 'impair',
      match: { protocol: 'icmp' },
      impairment: { duplicateRatio: 1 },
    };
    await lab.applyBoundary('1', [duplicate]);
    assert.match(ping(), /3 received, \+2 duplicates|3 received, \+3 duplicates/);
    const [report] = (await clearFaults()).filter(({ quantity }) => quantity === 'duplicate');
    assert.deepEqual([report?.seen, report?.hit], [3, 3]);
  });

  it('keep faults active when a node flushes its ruleset', async () => {
    assert.match(ping(), /3 received/);
    await lab.applyBoundary('1', [{ ...A_TO_B, kind: 'cut' }]);
    runIn('n1', 'nft', 'flush', 'ruleset');
    assert.match(ping(), / 0 received/);
    await lab.applyBoundary('2', []);
    assert.match(ping(), /3 received/);
    runIn('n1', 'nft', '-f', '-');
  });

  function addTap(): void {
    lab.ip('n1', 'tuntap', 'add', 'tap1', 'mode', 'tap');
    lab.ip('n1', 'link', 'set', 'tap1', 'up');
  }

  function redirectTap(hook = 'ingress'): void {
    runIn('n1', 'tc', 'qdisc', 'add', 'dev', 'tap1', 'clsact');
    const filter = `filter add dev tap1 ${hook} u32 match u8 0 0 action mirred egress redirect dev eth1`;
    runIn('n1', 'tc', ...filter.split(' '));
  }

  /** Sends five frames with `programs/send-around.py`. Returns how many arrived. */
  function sendAround(method: string): number {
    const countArrivals = (): number =>
      Number(/packets (\d+)/u.exec(runIn('n2', 'nft', 'list', 'counter', 'netdev', 'arrivals', 'test'))?.[1]);
    const chain = 'chain in { type filter hook ingress device eth1 priority 0; ether type 0x88b5 counter name test; }';
    runIn('n2', 'nft', `table netdev arrivals { counter test {}; ${chain}; }`);
    runIn('n1', 'python3', 'test/lab/wire/programs/send-around.py', method);
    const count = countArrivals();
    runIn('n2', 'nft', 'delete table netdev arrivals');
    return count;
  }

  function transferWithTcp(): void {
    const transfer = `import os, socket, sys, ctypes, threading
client = socket.socket()
ctypes.CDLL(None).setns(os.open(sys.argv[1], os.O_RDONLY), 0)
server = socket.create_server(("10.0.0.2", 9000))
client.connect(("10.0.0.2", 9000))
threading.Thread(target=client.sendall, args=[bytes(2000000)]).start()
print(len(server.accept()[0].recv(2000000, socket.MSG_WAITALL)))`;
    const peer = `/proc/${String(process.pid)}/fd/${String(lab.getNodeNetnsFd('n2'))}`;
    assert.equal(runIn('n1', 'python3', '-c', transfer, peer).trim(), '2000000');
  }

  const forwardTap = (): void =>
    forwardTaps({ name: 'n1', initPid: null, inNet: (body) => lab.in('n1', body) }, [['eth1', 'tap1']]);

  it('count the frames that tc redirects around a fault, until their tap is forwarded', async () => {
    addTap();
    redirectTap();
    const sendDuringCut = async (fault: string): Promise<readonly unknown[]> => {
      await lab.applyBoundary(fault, [{ ...A_TO_B, fault, kind: 'cut' }]);
      return [sendAround('tap'), (await clearFaults())[0]?.bypassed];
    };
    assert.deepEqual(await sendDuringCut('redirected'), [5, 5]);
    forwardTap();
    assert.deepEqual(await sendDuringCut('forwarded'), [0, undefined]);
    const node = { name: 'n1', initPid: null, inNet: (body) => lab.in('n1', body) };
    // An undo action may run twice.
    for (let i = 0; i < 2; i++) restoreTaps({ taps: ['tap1'], table: TAPS_TABLE }, node);
    assert.deepEqual(await sendDuringCut('restored'), [5, 5]);
  });

  const PULLED: readonly DesiredEffect[] = (['a>b', 'b>a'] as const).map((direction) => ({
    ...A_TO_B,
    direction,
    kind: 'carrier',
  }));

  it('lose their carrier, and keep their static routes and IPv6 addresses', async () => {
    runIn('n1', 'sysctl', '-qw', 'net.ipv6.conf.eth1.disable_ipv6=0');
    lab.ip('n1', 'address', 'add', '2001:db8::1/64', 'dev', 'eth1', 'nodad');
    lab.ip('n1', 'route', 'add', '192.0.2.0/24', 'via', '10.0.0.2');
    const read = (): string =>
      runIn('n1', 'sh', '-c', 'ip -o address show scope global; ip -4 route | sed "s/ linkdown//"');
    const before = read();
    await lab.applyBoundary('1', PULLED);
    for (const node of ['n1', 'n2']) assert.doesNotMatch(runIn(node, 'ip', 'link', 'show', 'eth1'), /LOWER_UP/u);
    assert.deepEqual(
      (await clearFaults()).map(({ raised }) => raised),
      [undefined, undefined],
    );
    assert.match(runIn('n2', 'ip', 'link', 'show', 'eth1'), /LOWER_UP/u);
    assert.equal(read(), before);
  });

  it('notice a port that was up for a moment during a carrier loss', async () => {
    await lab.applyBoundary('1', PULLED);
    for (const state of ['up', 'down']) lab.ip('n1', 'link', 'set', 'eth1', state);
    assert.deepEqual(
      (await clearFaults()).map(({ raised }) => raised),
      [true, true],
    );
  });

  const STORM = storm.getDesiredEffects(storm.schema.parse({ rate: '200/s' }), A_TO_B, 'f');
  const countReceived = (node: string, device: string): number =>
    JSON.parse(runIn(node, 'ip', '-j', '-s', 'link', 'show', device))[0].stats64.rx.packets;

  it('abort a storm that loops, and remove its frames', async () => {
    for (const node of ['n1', 'n2']) {
      runIn(
        node,
        'sh',
        '-c',
        'ip link add br0 up type bridge mcast_snooping 0; ip link set eth1 master br0; bridge link set dev eth1 hairpin on',
      );
    }
    await lab.applyBoundary('1', STORM);
    await lab.waitForReport('the abort', (report) => (report.type === 'storm-aborted' ? report : undefined));
    await lab.linkNamespace.flush();
    const counts = [countReceived('n2', 'eth1'), countReceived('n2', 'eth1')];
    assert.equal(counts[0], counts[1]);
  });

  it('keep a storm away from the management network', async () => {
    const outside = `/proc/${String(process.pid)}/fd/${String(lab.getNodeNetnsFd('n1'))}`;
    runIn(
      'n2',
      'sh',
      '-c',
      `ip link add br0 up type bridge; ip link add eth0 up master br0 type veth peer name host0 netns ${outside}; ip link set eth1 master br0`,
    );
    lab.ip('n1', 'link', 'set', 'host0', 'up');
    runIn(
      'n1',
      'nft',
      'table netdev host { chain in { type filter hook ingress device host0 priority 0; ether type 0x88b5 counter; }; }',
    );
    const countLeaked = async (id: string): Promise<number> => {
      const target = countReceived('n2', 'eth1') + 30;
      await lab.applyBoundary(id, STORM);
      while (countReceived('n2', 'eth1') < target);
      await clearFaults();
      return Number(/packets (\d+)/u.exec(runIn('n1', 'nft', 'list table netdev host'))?.[1]);
    };
    const unguarded = await countLeaked('unguarded');
    assert.ok(unguarded > 0);
    const topology = { links: [{ a: { node: 'n1', interface: 'eth1' }, b: { node: 'n2', interface: 'eth1' } }] };
    guardStorms({ name: 'n2', inNet: (body) => lab.in('n2', body) }, topology, ['eth1']);
    assert.equal(await countLeaked('guarded'), unguarded);
  });

  const DROP_UDP = { ...A_TO_B, kind: 'drop', match: { protocol: 'udp' }, ratio: 1 } as const;

  for (const [path, method, hook] of [
    ['a tc filter on ingress', 'tap', 'ingress'],
    ['a tc filter on egress', 'socket', 'egress'],
    ['an XDP program on another interface', 'xdp'],
    ['a tcx program', 'tcx'],
  ]) {
    it(`notice five frames from ${path} among TCP traffic`, async () => {
      addTap();
      if (hook !== undefined) redirectTap(hook);
      await lab.applyBoundary('1', [DROP_UDP]);
      transferWithTcp();
      assert.equal(sendAround(method), 5);
      assert.equal((await clearFaults())[0]?.bypassed, 5);
    });
  }

  it('do not count TCP segments as a bypass, even if the node has a forwarded tap', async () => {
    addTap();
    redirectTap();
    forwardTap();
    runIn('n1', 'ethtool', '-K', 'eth1', 'tx', 'off');
    await lab.applyBoundary('1', [DROP_UDP]);
    transferWithTcp();
    const [report] = await clearFaults();
    assert.deepEqual([report?.quantity, report?.bypassed], ['loss', undefined]);
  });

  it("restore the nodes' configuration exactly", async () => {
    await lab.applyBoundary('1', [
      { ...A_TO_B, kind: 'cut' },
      { ...A_TO_B, direction: 'b>a', kind: 'drop', match: {}, ratio: 0.5 },
    ]);
    ping();
    assert.notDeepEqual(snapshot(), initialConfig);
    // No final boundary is needed, because the rules are deleted with their owner.
    await lab.linkNamespace.close();
    assert.deepEqual(snapshot(), initialConfig);
  });
});
