import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunEvents } from './run-events.ts';

/** The neighbor entries are static, because an ARP packet would move the shared address in the switch. */
const client = {
  exec: [
    'ip link set eth1 address 02:00:00:00:00:01',
    'ip a add 10.0.0.1/24 dev eth1',
    'ip neigh add 10.0.0.254 lladdr 00:00:5e:00:01:01 dev eth1',
  ],
};
const gateway = {
  exec: [
    'ip link add link eth1 name virtual address 00:00:5e:00:01:01 up type macvlan',
    'ip a add 10.0.0.254/24 dev virtual',
    'ip neigh add 10.0.0.1 lladdr 02:00:00:00:00:01 dev virtual',
  ],
};
/** Like a VRRP advertisement, the broadcast makes the switch learn the shared address. */
const ADVERTISE = 'ping -b -c 1 -W 0.1 10.0.0.255; true';

/** In each case but the first, r1 advertises. Then a rival does, and h1 pings the gateway. r3 is in another LAN. */
const CASES = {
  silent: { groups: [['h1', 'r1'], ['h2', 'r2']], rival: 'r2' },
  alone: { groups: [['h1', 'h2', 'r1'], ['r2']], rival: 'r2' },
  shared: { groups: [['h1', 'r1'], ['h2', 'r2']], rival: 'r2' },
  'other-lan': { groups: [['h1', 'r1'], ['h2', 'r2', 'r3']], rival: 'r3' },
  'same-side': { groups: [['h1', 'r1', 'r2'], ['h2']], rival: 'r2' },
  'switch-on-side': { groups: [['h1', 'r1', 'sw'], ['h2', 'r2']], rival: 'r2' },
}; // prettier-ignore

describe('a partition between routers with the same MAC address', () => {
  it('keeps the gateway of each side reachable, or is not verified', () => {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const lab = join(directory, 'gateways.clab.yml');
    const bridge = { image: 'chaos/bridge' };
    const nodes = { h1: client, h2: {}, r1: gateway, r2: gateway, r3: gateway, sw: bridge, other: bridge };
    const links = Object.entries({ sw: ['h1', 'h2', 'r1', 'r2'], other: ['r3'] }).flatMap(([name, peers]) =>
      peers.map((peer, i) => ({ endpoints: [`${peer}:eth1`, `${name}:eth${i + 1}`] })),
    );
    const defaults = { kind: 'linux', image: 'chaos/linux', sysctls: { 'net.ipv6.conf.default.disable_ipv6': 1 } };
    writeFileSync(lab, JSON.stringify({ name: 'gateways', topology: { defaults, nodes, links } }));
    const timeline = Object.entries(CASES).flatMap(([id, { groups, rival }], i) => {
      const act = (node, offsetS, script) => ({
        id: `${id}-${node}`,
        at: `${6 * i + offsetS}s`,
        act: { as: node, argv: ['sh', '-c', script] },
      });
      return [
        { id, at: `${6 * i + 1}s`, for: '5s', partition: { groups } },
        act('r1', 2, i === 0 ? 'true' : ADVERTISE),
        act(rival, 3, ADVERTISE),
        act('h1', 4, 'ping -c 1 -W 1 10.0.0.254; true'),
      ];
    });
    try {
      const run = new RunEvents({ name: 'gateways', lab, timeline, recovery: '1s' });
      run.assertCompleted();
      assert.deepEqual(
        Object.keys(CASES).filter((id) => !run.actionOutput(`${id}-h1`).includes(' 1 received')),
        ['silent', 'shared'],
      );
      assert.equal(run.exitCode, 2);
      const problem = /^step '(\w+)' could not be verified: frames on h1:eth1 .* shared MAC address.*/u;
      assert.deepEqual(
        run.faultProblems.map((text) => text.replace(problem, '$1')),
        ['silent', 'shared'],
      );
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
