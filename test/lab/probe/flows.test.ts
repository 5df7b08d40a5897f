import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunEvents } from '../fault/run-events.ts';

const FLOWS = 64;

/**
 * h1 =bond= r1 =a1,a2= r2 =c1,c2= r3 - h2. The routes are static, so a cut hits a flow for as long as it lasts. A VXLAN
 * connects r1 and r3. h2 and h3 both have the address 10.9.9.9, but r3 routes it only to h2.
 */
function createLab(routePolicy: number, bondPolicy: string): object {
  const bond = (address) => [
    `ip link add bond0 type bond mode balance-xor xmit_hash_policy ${bondPolicy}`,
    ...['eth1', 'eth2'].flatMap((port) => [`ip link set ${port} down`, `ip link set ${port} master bond0`]),
    'ip link set bond0 up',
    `ip address add ${address}/24 dev bond0`,
  ];
  const addresses = (firstPort, ...hosts) =>
    hosts.map((host, i) => `ip address add 10.${host}/24 dev eth${firstPort + i}`);
  const route = (prefix, ...hops) => `ip route add ${prefix} ${hops.map((hop) => `nexthop via 10.${hop}`).join(' ')}`;
  const vtep = (subnet, own, other) => [
    `ip address add 10.${subnet}.255.1/32 dev lo`,
    `ip link add vx type vxlan id 7 local 10.${subnet}.255.1 remote 10.${other}.255.1 dstport 4789`,
    `ip address add 192.168.7.${own}/24 dev vx`,
    'ip link set vx up',
  ];
  const router = (...exec) => ({
    sysctls: { 'net.ipv4.ip_forward': 1, 'net.ipv4.fib_multipath_hash_policy': routePolicy },
    exec: exec.flat(),
  });
  const server = (subnet) => ({
    exec: [...addresses(1, `${subnet}.2`), 'ip address add 10.9.9.9/32 dev lo', route('10.0.0.0/8', `${subnet}.1`)],
  });
  const nodes = {
    h1: { exec: [...bond('10.1.0.2'), route('10.0.0.0/8', '1.0.1')] },
    r1: router(bond('10.1.0.1'), addresses(3, '5.1.1', '5.2.1'), route('10.0.0.0/8', '5.1.2', '5.2.2'), vtep(1, 1, 3)),
    r2: router(
      addresses(1, '5.1.2', '5.2.2', '6.1.1', '6.2.1'),
      route('10.1.0.0/16', '5.1.1', '5.2.1'),
      route('10.0.0.0/8', '6.1.2', '6.2.2'),
    ),
    r3: router(
      addresses(1, '6.1.2', '6.2.2', '3.0.1', '3.1.1'),
      route('10.0.0.0/8', '6.1.1', '6.2.1'),
      route('10.9.9.9', '3.0.2'),
      vtep(3, 3, 1),
    ),
    h2: server('3.0'),
    h3: server('3.1'),
  };
  const links = Object.entries({
    b1: 'h1:eth1 r1:eth1',
    b2: 'h1:eth2 r1:eth2',
    a1: 'r1:eth3 r2:eth1',
    a2: 'r1:eth4 r2:eth2',
    c1: 'r2:eth3 r3:eth1',
    c2: 'r2:eth4 r3:eth2',
    d1: 'r3:eth3 h2:eth1',
    d2: 'r3:eth4 h3:eth1',
  }).map(([name, ends]) => ({ endpoints: ends.split(' '), vars: { chaos: { name } } }));
  return { name: 'paths', topology: { defaults: { kind: 'linux', image: 'linux' }, nodes, links } };
}

function runInLab(lab: object, scenario: object, ...args: readonly string[]): RunEvents {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  try {
    writeFileSync(join(directory, 'paths.clab.yml'), JSON.stringify(lab));
    return new RunEvents({ name: 'flows', lab: join(directory, 'paths.clab.yml'), ...scenario }, ...args);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const listNotices = (run: RunEvents): string =>
  run.events.flatMap((event) => (event.type === 'notice' ? event.message : [])).join('\n');

/** Returns the value of a signal at a time of the timeline. */
function getValue(run: RunEvents, path: string, atS: number): number {
  const atNs = run.events.find(({ type }) => type === 'ready')!.t + atS * 1e9;
  const found = run.events.findLast(
    (event) => event.type === 'signal' && event.signal === path && (event.since ?? event.t) <= atNs,
  );
  assert.ok(found?.type === 'signal', path);
  return found.value as number;
}

const users = { udp: { from: 'h1', to: 'h2', address: '10.3.0.2', flows: FLOWS, rate: '20/s' } };
const overlay = { udp: { from: 'r1', to: 'r3', address: '192.168.7.3', flows: FLOWS, rate: '20/s' } };
const cut = (link, atS, length = '500ms') => ({
  id: `${link}-${atS}`,
  at: `${atS}s`,
  for: length,
  'black-hole': { link },
});

describe('a probe with flows', () => {
  let run: RunEvents;
  const hit = (probe, atS): number => getValue(run, `${probe}.hit`, atS + 0.25);

  before(() => {
    run = runInLab(createLab(1, 'layer3+4'), {
      probes: {
        users,
        overlay,
        tolerant: { udp: { ...users.udp, ok: { loss: '< 90%', over: '200ms' } } },
        slow: { udp: { ...users.udp, rate: '1/s' } },
        pings: { icmp: { from: 'h1', to: 'r1', address: '10.1.0.1', flows: FLOWS, rate: '20/s' } },
      },
      ready: { that: ['users.ok', 'overlay.ok', 'slow.ok', 'pings.ok', 'tolerant.ok'] },
      timeline: [
        ...['b1', 'b2', 'a1', 'a2', 'c1', 'c2'].map((link, i) => cut(link, i + 1)),
        cut('a1', 7),
        cut('c2', 7),
        cut('a1', 8, '20ms'),
        cut('a2', 10, '3s'),
      ],
      recovery: '2s',
      measure: {
        outage: { longest: 'not users.answered', during: 'a1-3.start .. a1-3.end + 400ms' },
        share: { max: 'users.hit' },
      },
      expect: [
        { that: 'outage > 400ms and outage < 600ms' },
        { that: 'share > 50% and share < 100%' },
        { never: 'users.answered', during: 'a2-10.start + 100ms .. a2-10.end - 100ms' },
        { always: 'tolerant.ok', during: 'a2-10' },
        { always: 'users.loss > 20% and users.loss < 80%', during: 'a2-10.start + 1s .. a2-10.end - 1s' },
      ],
    });
  });

  it('is not answered while some flows are down, and counts single packets in its loss and in ok', () => {
    assert.equal(run.exitCode, 0, run.output);
    assert.equal(getValue(run, 'users.loss', 12.5), hit('users', 11));
  });

  for (const [paths, probe, firstS] of [
    ['the members of a bond', 'users', 1],
    ['equal-cost routes', 'users', 3],
    ['the equal-cost routes of a second router', 'users', 5],
    ['the uplinks of a VTEP', 'overlay', 3],
    ['equal-cost routes behind a VTEP', 'overlay', 5],
  ] as const) {
    it(`divides its flows among ${paths}`, () => {
      const shares = [hit(probe, firstS), hit(probe, firstS + 1)];
      assert.equal(shares[0]! + shares[1]!, 1);
      assert.ok(Math.min(...shares) > 0.2, String(shares));
    });
  }

  it('spreads pings over the members of a bond', () => {
    for (const atS of [1, 2]) assert.ok(hit('pings', atS) > 0.2 && hit('pings', atS) < 1, String(hit('pings', atS)));
  });

  it('gets independent choices from two routers in a row', () => {
    for (const probe of ['users', 'overlay']) assert.ok(hit(probe, 7) > 0.55 && hit(probe, 7) < 0.95, probe);
  });

  it('samples a short fault on all flows', () => {
    assert.equal(getValue(run, 'slow.hit', 8.015) + hit('slow', 11), 1);
    assert.equal(getValue(run, 'slow.hit', 8.04), 0);
  });

  it('names the worst flow, and does not warn about the lab', () => {
    assert.match(
      listNotices(run),
      /users: 64 of 64 flows lost packets\. The worst was flow \d+ \(source port \d+\), with an outage from 10(\.0\d+)? s/u,
    );
    assert.doesNotMatch(listNotices(run), /one path|bond member|uplink/u);
  });

  it('names the TCP sessions that a rehash broke', () => {
    const rehash = 'ip route replace 10.9.9.9 nexthop via 10.3.0.2 nexthop via 10.3.1.2';
    const listSessions = `awk '$4 == "01" { print $3 }' /proc/net/tcp | tr '\\n' ' '`;
    const act = (id, at, as, script) => ({ id, at, act: { as, argv: ['sh', '-c', script] } });
    const rehashed = runInLab(createLab(1, 'layer3+4'), {
      probes: { ssh: { tcp: { from: 'h1', to: 'h2', address: '10.9.9.9', session: true, flows: 8 } } },
      ready: { that: ['ssh.ok', 'ssh.session == "open"'] },
      timeline: [
        act('before', '500ms', 'h2', listSessions),
        act('rehash', '1s', 'r3', rehash),
        act('after', '2s', 'h1', listSessions.replace('$3', '$2')),
      ],
      recovery: '2s',
    });
    const listPorts = (step) =>
      [...rehashed.actionOutput(step).matchAll(/:(\w{4})/gu)].map(([, hex]) => Number.parseInt(hex!, 16));
    const broken = listPorts('before').filter((port) => !listPorts('after').includes(port));
    assert.ok(broken.length > 0 && broken.length < 8, rehashed.output);
    assert.equal(getValue(rehashed, 'ssh.lost', 3), broken.length);
    const note = /sessions lost their connection.*/u.exec(listNotices(rehashed))![0];
    const named = [...note.matchAll(/port (\d+)/gu)].map(([, port]) => Number(port));
    assert.deepEqual(new Set(named), new Set(broken));
    const shares = rehashed.events.flatMap((event) =>
      event.type === 'signal' && event.signal === 'ssh.hit' ? event.value : [],
    );
    assert.ok(shares.includes(broken.length / 8), String(shares));
  });

  it('says so if the hash policies of the lab put all flows on one path', () => {
    const unspread = runInLab(createLab(0, 'layer2'), {
      probes: { users, pings: { icmp: { ...overlay.udp, flows: 2 } } },
      ready: { that: ['users.ok'] },
      timeline: ['b1', 'b2', 'a1', 'a2'].map((link, i) => cut(link, i + 1)),
      recovery: '2s',
    });
    const shares = [1, 2, 3, 4].map((atS) => getValue(unspread, 'users.hit', atS + 0.25));
    assert.deepEqual(
      shares.toSorted((a, b) => a - b),
      [0, 0, 1, 1],
    );
    assert.match(unspread.output, /the flows may not have spread/u);
    assert.match(listNotices(unspread), /routes of r1, r2 ignore ports.*net\.ipv4\.fib_multipath_hash_policy to 1/u);
    assert.match(listNotices(unspread), /routes of r1, r2, r3 put all pings/u);
    assert.match(listNotices(unspread), /h1:bond0.*xmit_hash_policy layer3\+4/u);
  });
});
