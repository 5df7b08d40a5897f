/**
 * The former names of the checks in the bundled scenarios: scenario, current name, former name. An entry has the same
 * effect as `formerly` in the scenario. The names are kept here because users copy the scenario files.
 */
export const BUNDLED_RENAMES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'anycast-drain': {
    'draining site A does not affect site B sessions': 'draining site a leaves the sessions of site b alone',
  },
  'dns-failover': {
    'the DNS server returns the other site within 25 s': 'the server answers with the other site',
    'clients that honor the TTL move to site B': 'clients that honour the TTL move',
    'clients that resolve only once move to site B': 'clients that resolve once move',
  },
  'evpn-blast-radius': {
    'traffic within site B is not affected by the storms': 'site b serves itself through the storms',
  },
  'flaky-wan': {
    'time with two masters during burst loss is within budget': 'two masters in bursts stay within their budget',
    'time with two masters during flapping is within budget': 'two masters in flaps stay within their budget',
    'there is always a master': 'never without a master',
    'outage for site A users is within budget': 'the blackout of users of site a stays within its budget',
    'site B users reach the server while their own firewall is master':
      'users of site b are served while their own firewall is master',
    'only one master remains soon after the link recovers': 'one master soon after the link heals',
    'all users recover within 15 s': 'everybody is served again',
  },
  'flap-and-black-hole': {
    'flaps shorter than three advertisements do not cause a second master':
      'flaps shorter than three adverts make no second master',
    'the backup becomes master soon after the link fails':
      'the dead link makes a second master within the master-down time',
    'there is always a master': 'never without a master',
    'the link keeps its carrier': 'nobody is told that the link is dead',
    'outage for site A users is at most 5 s': 'users of site a notice little',
    'only one master remains soon after the link recovers': 'one master soon after the link heals',
    'all users recover within 15 s': 'everybody is served again',
  },
  'flat-vlan-storm': {
    'the blocked port does not forward in the first 48 s of the storm':
      'even starved, spanning tree keeps the ring open for its timers',
    'without a loop, no frame crosses a link twice': 'without a loop no frame passes a segment twice',
    'ten frames keep circulating while the loop exists': 'ten frames in a ring never end',
    'the storm stops when the loop is removed': 'and they end with the loop',
  },
  'floating-ip': {
    'the address is active on at most one node': 'the address is active once',
  },
  'galera-two-sites': {
    'no acknowledged write is lost': 'nothing that was acknowledged is lost',
    'the site that reaches the arbitrator has quorum within 20 s': 'the site with the arbitrator goes on',
    'the isolated site loses quorum within 15 s': 'the site that is cut off stops',
  },
  'gateway-per-site': {
    'each site uses its own gateway after the filter is repaired': 'and again after the repair',
    'a broken filter causes at most 2 s of outage': 'a broken filter cuts nobody off',
    'the other site takes over when a gateway fails': 'the other site stands in for a lost gateway',
  },
  'lte-drive': {
    'loss stays below 20 % in every second': 'no second is as bad as an outage',
    'delay stays below 200 ms': 'late, but never by more than the trace and a queue',
  },
  'ospf-convergence': {
    'traffic recovers when the dead interval expires': 'users are served when the dead interval is over',
    'traffic recovers within 500 ms after loss of carrier': 'and at once when the carrier tells',
    'no routing loop lasts longer than 500 ms': 'no loop lasts',
  },
  'postgres-two-primaries': {
    'no acknowledged write is lost': 'no acknowledged order may be lost',
  },
  'redis-behind-haproxy': {
    'the isolated site loses at most 10 s of writes':
      'the site that is cut off loses the orders of a few seconds, not more',
    'the other site loses at most 1 s of writes': 'the other site loses those of a second, not more',
    'the other site can write again during the cut': 'the other site goes on',
    'only one master remains soon after the link recovers': 'one master soon after the heal',
  },
  'redis-two-masters': {
    'lost writes span at most max-lag plus 2 s': 'the orders of a few seconds may be lost, not more',
    'the other site can write again during the cut': 'the other site goes on',
    'only one master remains soon after the link recovers': 'one master soon after the heal',
  },
  'resync-after-a-split': {
    'no acknowledged write is lost': 'nothing that was acknowledged is lost',
    'outage at site B during the resync is at most 5 s':
      'the site that went on serves its users after the split as well',
  },
  'route-health-injection': {
    'a hung server fails over within 4 s with one health check': 'one failed check moves the users of a hung server',
    'a hung server fails over within 8 s with three health checks': 'three failed checks move them too',
  },
  'rstp-cut': {
    'the alternate port forwards within 1 s after loss of carrier':
      'without carrier the alternate port takes over within a second',
    'traffic recovers within 1 s after loss of carrier': 'and users are served again',
    'the alternate port waits for three missed hellos after a silent cut': 'in silence it waits for three hellos',
    'the alternate port forwards within 6.2 s after a silent cut': 'and forwards then',
    'the root bridge does not change': 'the root stays',
  },
  'second-failure': {
    'the second failure starts during convergence': 'the second failure comes while the first converges',
    'the second failure does not delay the blocked port on sw3': 'the port that was asked first is not disturbed',
    'the port on sw2 waits twice the forward delay after its link recovers':
      'the other waits for twice the forward delay from its return on',
    'traffic recovers within 36 s after the second link recovers': 'users are served again when it forwards',
  },
  'stp-carrier-cut': {
    'the blocked port forwards within 32.5 s': 'and forwards then',
    'the link loses its carrier within 100 ms': 'both ends were told',
    'traffic recovers over the other path': 'users are served again over the other way',
  },
  'stp-silent-cut': {
    'the blocked port forwards within 52.5 s': 'and forwards then',
    'the link keeps its carrier': 'no switch was told',
    'traffic recovers over the other path': 'users are served again over the other way',
  },
  tromboning: {
    'the open session keeps working': 'the session goes on',
  },
  'two-nodes': {
    'ping detects the black hole': 'the black hole is seen',
    'ping recovers within 2 s': 'ping is well again soon',
  },
  'two-sites-and-a-witness': {
    'no acknowledged write is lost': 'nothing that was acknowledged is lost',
    'time without a leader during the cut is within budget': 'the site with the witness goes on',
    'the isolated site has no leader after the election timeout': 'the site that is cut off stops within an election',
  },
  'vrrp-loss': {
    'there is always a master': 'never without a master',
    'r1 is the only master soon after the loss ends': 'one master again',
  },
  'vrrp-silent-cut': {
    'the link keeps its carrier': 'nobody is told that the link is dead',
    'r1 is the only master soon after the link recovers': 'one master again',
  },
  'vxlan-storm': {
    'traffic within the site of the faulty card keeps working': 'the site of the card serves itself',
    'inter-site traffic recovers within 30 s after the storm': "everything is back without anybody's help",
  },
};

/**
 * The values that the bundled scenarios ran with before they had a sweep or variants. Runs do not show which variant
 * continues them, and older history files have no parameter values.
 */
export const BUNDLED_DEFAULTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'dns-failover': { ttl: '30', at: '5s' },
  'evpn-blast-radius': { interconnect: 'evpn' },
  'firewall-policy-sync': { layout: 'one-file' },
  'flat-vlan-storm': { rate: '5k/s' },
  'gateway-per-site': { leak: 'both' },
  'host-route-failover': { timers: 'tuned', offset: '0s' },
  'live-migration': { garp: 'lost' },
  'postgres-snapshots': { interval: '5m' },
  'tun-or-tap': { tap: 'bridged' },
  'vpn-tunnel-flap': { sites: '3', dead: '40s' },
  'vrrp-loss': { loss: '50%', advert: '1s' },
  'vxlan-storm': { dci: '2mbit' },
  'zebra-restart': { 'restart-ospfd': 'false' },
};
