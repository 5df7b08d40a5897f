import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

const [V4, V6] = ['192.0.2.53', '2001:db8:9::1'];
const ROUTE4 = 'ip route replace 192.0.2.0/24';
const ROUTE6 = `ip -6 route replace ${V6}`;
const [RESTORE_ROUTE4, RESTORE_ROUTE6] = [`${ROUTE4} via 10.0.1.2`, `${ROUTE6} via fd00:1::2`];
const addNftChain = (family, text) => `nft 'add table ${family} t { chain c { ${text}; }; }'`;
const FLUSH = 'nft flush ruleset';

/**
 * Each entry has a change on the router, its undo, the destination, and the expected outcome or the feature that the
 * notice must name.
 */
const CHANGES = [
  ['ip rule add pref 9 fwmark 1 table 7', 'ip rule del pref 9', V4, /routing rule 9 with "fwmark" \(router\)/u],
  ['ip route add blackhole default table 700; ip rule add pref 9 to 192.0.2.0/25 table 700', 'ip rule del pref 9', V4, 'black-hole'],
  ['ip link add t0 up type gre remote 10.0.1.2; ip route replace 192.0.2.0/24 dev t0', RESTORE_ROUTE4, V4, /an interface of type gre \(router:t0\)/u],
  [`${ROUTE4} encap mpls 100 via 10.0.1.2`, RESTORE_ROUTE4, V4, /a route with encap mpls/u],
  [`${ROUTE6} encap seg6 mode encap segs fd00:1::2 dev eth2`, RESTORE_ROUTE6, V6, /a route with encap seg6/u],
  [`ip -6 route add blackhole ${V6} from fd00::/64 metric 2000`, `ip -6 route del ${V6} from fd00::/64`, V6, /a source-specific route/u],
  [addNftChain('inet', 'type filter hook forward priority 0; udp dport 9 drop'), FLUSH, V6, /nftables chain 'c' in table 't'/u],
  [addNftChain('ip', 'type filter hook forward priority 0; policy drop'), FLUSH, V4, /nftables chain 'c' in table 't'/u],
  [addNftChain('ip', 'type filter hook forward priority 0; tcp dport 22 counter accept'), FLUSH, V4, 'delivered'],
  ['iptables-nft -t nat -A POSTROUTING -o eth2 -j MASQUERADE; iptables-nft -t nat -A OUTPUT -d 127.0.0.11 -j DNAT --to 127.0.0.12', FLUSH, V4, 'delivered'],
  ['iptables-nft -A FORWARD -j REJECT', FLUSH, V4, /nftables chain 'FORWARD' in table 'filter'/u],
  ['ip xfrm policy add dst 192.0.2.0/24 dir fwd action block', 'ip xfrm policy flush', V4, /an IPsec policy/u],
  ['tc qdisc add dev eth1 clsact', 'tc qdisc del dev eth1 clsact', V4, /the tc qdisc clsact \(router:eth1\)/u],
  ['tc qdisc add dev eth2 root netem loss 100%', 'tc qdisc del dev eth2 root', V4, /netem qdisc with 100% loss/u],
  ['tc qdisc add dev eth2 root handle 1: prio; tc filter add dev eth2 parent 1: matchall action drop', 'tc qdisc del dev eth2 root', V4, /a tc filter/u],
  ['tc qdisc add dev eth2 root pfifo limit 0', 'tc qdisc del dev eth2 root', V4, /a pfifo qdisc that is too small/u],
  ['tc qdisc add dev eth2 root bfifo limit 20', 'tc qdisc del dev eth2 root', V4, /a bfifo qdisc that is too small/u],
  ['tc qdisc add dev eth2 root netem limit 0', 'tc qdisc del dev eth2 root', V4, /a netem qdisc that is too small/u],
  ['tc qdisc add dev eth2 root fq limit 0', 'tc qdisc del dev eth2 root', V4, /a fq qdisc that is too small/u],
  ['tc qdisc add dev eth2 root tbf rate 1mbit burst 20 limit 9000', 'tc qdisc del dev eth2 root', V4, /a tbf qdisc that is too small/u],
  ['tc qdisc add dev eth2 root tbf rate 1mbit burst 1600 limit 9000', 'tc qdisc del dev eth2 root', V4, 'delivered'],
  ['tc qdisc add dev eth2 root fq_codel', 'tc qdisc del dev eth2 root', V4, 'delivered'],
  ['tc qdisc add dev eth2 root netem delay 1ms', 'tc qdisc del dev eth2 root', V4, 'delivered'],
  [`ip nexthop add id 1 via 10.0.1.2 dev eth2; ip nexthop add id 2 via 10.0.1.9 dev eth2; ip nexthop add id 3 group 1/2; ${ROUTE4} nhid 3`, 'ip nexthop del id 2', V4, 'black-hole'],
  ['ip nexthop add id 4 blackhole; ip nexthop replace id 3 group 4', RESTORE_ROUTE4, V4, 'black-hole'],
  [`${ROUTE4} via inet6 fd00:1::2 dev eth2`, RESTORE_ROUTE4, V4, 'delivered'],
  ['ip neigh replace 10.0.1.2 dev eth2 lladdr 02:00:00:00:00:99', 'ip neigh del 10.0.1.2 dev eth2', V4, 'black-hole'],
  ['sysctl net.ipv4.conf.all.rp_filter=1', 'sysctl net.ipv4.conf.all.rp_filter=0', V4, /rp_filter \(router:eth1\)/u],
  ['sysctl net.ipv4.conf.eth1.forwarding=0', 'sysctl net.ipv4.conf.eth1.forwarding=1', V4, 'black-hole'],
  ['sysctl net.ipv6.conf.all.forwarding=0', 'sysctl net.ipv6.conf.all.forwarding=1', V6, 'black-hole'],
]; // prettier-ignore
const EXPIRY_S = CHANGES.length + 1;

const shellStep = (id, atS, line) => ({
  id,
  at: `${atS}s`,
  act: { as: 'router', argv: ['sh', '-ec', line] },
});
const scenario = {
  name: 'constructs',
  lab: fileURLToPath(new URL('one-router/one-router.clab.yml', import.meta.url)),
  observe: { fib: { routes: { nodes: ['client'], prefixes: [V4, V6] } } },

  timeline: [
    ...CHANGES.flatMap(([change, undo], i) => [
      shellStep(`on-${i}`, i + 1, change),
      shellStep(`off-${i}`, i + 1.5, undo),
    ]),
    shellStep('expire', EXPIRY_S, `${RESTORE_ROUTE6} expires 2`),
    { id: 'partition', at: `${EXPIRY_S + 3}s`, for: '1s', partition: { groups: ['client', 'router'] } },
    { id: 'bond-member', at: `${EXPIRY_S + 5}s`, for: '1s', 'black-hole': { link: 'router:eth3' } },
    shellStep('renew', EXPIRY_S + 2.8, RESTORE_ROUTE6),
    shellStep('bond', EXPIRY_S + 4.5, `${ROUTE4} via 10.0.2.2`),
    shellStep('legacy', EXPIRY_S + 7, 'iptables-legacy -A FORWARD -j DROP'),
  ],
  recovery: '2s',
};

describe('routes observer with the routing and filtering features of a real kernel', () => {
  let run;
  const outcomeAt = (to, atS) => run.signalAt(`fib.fate["client","${to}"]`, atS);

  before(() => {
    run = new RunEvents(scenario);
    run.assertCompleted();
  });

  it('delivers to an address inside a network on the loopback interface', () => {
    assert.equal(outcomeAt(V4, 0.5), 'delivered');
    assert.ok(!run.events.some(({ type, t }) => type === 'notice' && t < 1e9));
  });

  for (const [i, [change, , to, expected]] of CHANGES.entries()) {
    const outcome = typeof expected === 'string' ? expected : null;
    it(`reports ${outcome ?? 'unknown'} after ${change}`, () => {
      assert.deepEqual([outcomeAt(to, i + 1.49), outcomeAt(to, i + 1.99)], [outcome, 'delivered']);
      if (outcome !== null) return;
      const notices = run.events.filter(({ type, t }) => type === 'notice' && t < (i + 1.5) * 1e9);
      assert.match(notices.at(-1).message, expected);
    });
  }

  it('stops using a route when its lifetime ends', () => {
    const { from, to } = run.events.find(({ type, step }) => type === 'act' && step === 'expire');
    assert.deepEqual([outcomeAt(V6, from / 1e9 + 1.98), outcomeAt(V6, to / 1e9 + 2.03)], ['delivered', 'black-hole']);
  });

  it('detects legacy iptables, for which the kernel sends no event', () => {
    assert.equal(outcomeAt(V4, EXPIRY_S + 8.5), null);
    assert.match(
      run.events.findLast(({ type }) => type === 'notice').message,
      /iptables-legacy table filter \(router\)/u,
    );
  });

  it('finds a partition behind a switch', () => {
    assert.deepEqual(
      [3.5, 4.4].map((s) => outcomeAt(V4, EXPIRY_S + s)),
      ['black-hole', 'delivered'],
    );
  });

  it('finds a black hole on the active member of a bond', () => {
    assert.deepEqual(
      [4.9, 5.5, 6.5].map((s) => outcomeAt(V4, EXPIRY_S + s)),
      ['delivered', 'black-hole', 'delivered'],
    );
  });
});
