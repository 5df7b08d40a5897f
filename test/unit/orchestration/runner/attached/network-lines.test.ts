import assert from 'node:assert/strict';
import {
  formatAddressSettings,
  formatLinkSettings,
  formatQdiscSettings,
  parseJsonLists,
  formatRouteSettings,
  formatNftRules,
} from '../../../../../src/orchestration/runner/attached/network-lines.ts';

/** Shortened iproute2 6.1 output for an STP bridge and its port, 5 s apart. */
const BRIDGE = {
  listening: `[{"ifindex":2,"ifname":"br0","flags":["NO-CARRIER","BROADCAST","MULTICAST","UP"],"mtu":1500,"qdisc":"noqueue","operstate":"DOWN","address":"86:df:c3:2f:74:43","promiscuity":0,"linkinfo":{"info_kind":"bridge","info_data":{"forward_delay":200,"ageing_time":30000,"stp_state":1,"priority":32768,"bridge_id":"8000.86:df:c3:2f:74:43","root_id":"8000.86:df:c3:2f:74:43","root_port":0,"root_path_cost":0,"topology_change":0,"topology_change_detected":0,"hello_timer":1.89,"tcn_timer":0.0,"topology_change_timer":0.0,"gc_timer":0.0}}},{"ifindex":4,"link":"q0","ifname":"p0","flags":["BROADCAST","MULTICAST","UP","LOWER_UP"],"mtu":1500,"master":"br0","operstate":"UP","promiscuity":1,"linkinfo":{"info_kind":"veth","info_slave_kind":"bridge","info_slave_data":{"state":"listening","priority":32,"cost":2,"hairpin":false,"hold_timer":0.0,"message_age_timer":0.0,"forward_delay_timer":1.92,"root_id":"8000.86:df:c3:2f:74:43"}}}]`,
  forwarding: `[{"ifindex":2,"ifname":"br0","flags":["BROADCAST","MULTICAST","UP","LOWER_UP"],"mtu":1500,"qdisc":"noqueue","operstate":"UP","address":"86:df:c3:2f:74:43","promiscuity":0,"linkinfo":{"info_kind":"bridge","info_data":{"forward_delay":200,"ageing_time":400,"stp_state":1,"priority":32768,"bridge_id":"8000.86:df:c3:2f:74:43","root_id":"1000.02:00:00:00:00:01","root_port":1,"root_path_cost":2,"topology_change":1,"topology_change_detected":1,"hello_timer":1.62,"tcn_timer":0.0,"topology_change_timer":19.83,"gc_timer":293.88}}},{"ifindex":4,"link":"q0","ifname":"p0","flags":["BROADCAST","MULTICAST","UP","LOWER_UP"],"mtu":1500,"master":"br0","operstate":"UP","promiscuity":2,"linkinfo":{"info_kind":"veth","info_slave_kind":"bridge","info_slave_data":{"state":"forwarding","priority":32,"cost":2,"hairpin":false,"hold_timer":0.62,"message_age_timer":0.0,"forward_delay_timer":0.0,"root_id":"1000.02:00:00:00:00:01"}}}]`,
};

function diffLines(before: readonly string[], after: readonly string[]): readonly string[] {
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `- ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `+ ${line}`),
  ];
}

describe('the network settings of a node', () => {
  it('ignores the timers and STP state of a bridge', () => {
    const [before, after] = [BRIDGE.listening, BRIDGE.forwarding].map((text) =>
      formatLinkSettings(parseJsonLists(text)),
    );
    assert.ok(before.includes('br0: bridge stp_state 1'));
    assert.deepEqual(diffLines(before, after), []);
  });

  it('ignores the device of a tunnel module, unless it is up', () => {
    const isListed = (ifname, ...flags) => formatLinkSettings([{ ifname, flags }]).length > 0;
    for (const name of ['gre0', 'gretap0', 'erspan0', 'tunl0', 'sit0', 'ip6tnl0']) assert.ok(!isListed(name), name);
    assert.ok(isListed('gre0', 'UP'));
    assert.ok(isListed('gre1'));
  });

  it('detects changed settings of links, bridges and ports', () => {
    const changed = BRIDGE.listening
      .replace('"stp_state":1', '"stp_state":0')
      .replace('"hairpin":false', '"hairpin":true')
      .replace('"mtu":1500,"master":"br0"', '"mtu":1400')
      .replace('"MULTICAST","UP","LOWER_UP"', '"MULTICAST"');
    const [before, after] = [BRIDGE.listening, changed].map((text) => formatLinkSettings(parseJsonLists(text)));
    assert.deepEqual(diffLines(before, after).toSorted(), [
      '+ br0: bridge stp_state 0',
      '+ p0: mtu 1400',
      '+ p0: port of bridge hairpin',
      '- br0: bridge stp_state 1',
      '- p0: master br0',
      '- p0: mtu 1500',
      '- p0: port of bridge hairpin false',
      '- p0: up',
    ]);
  });

  it('lists addresses without their lifetimes, and omits IPv6 addresses that expire', () => {
    const output = (lifetimeS: number, slaac: string): string =>
      `[{"ifname":"eth0","operstate":"UP","addr_info":[{"family":"inet","local":"10.0.0.7","prefixlen":24,"scope":"global","dynamic":true,"label":"eth0","valid_life_time":${String(lifetimeS)},"preferred_life_time":${String(lifetimeS)}},{"family":"inet6","local":"${slaac}","prefixlen":64,"scope":"global","mngtmpaddr":true,"dynamic":true,"valid_life_time":${String(lifetimeS)}}]}]`;
    const lines = formatAddressSettings(parseJsonLists(output(3600, '2001:db8::1')));
    assert.deepEqual(lines, ['10.0.0.7/24 on eth0 family inet scope global dynamic label eth0']);
    assert.deepEqual(formatAddressSettings(parseJsonLists(output(3540, '2001:db8::2'))), lines);
  });

  it('lists routes without their next hop state, and omits local routes and those that expire', () => {
    const output = `[{"dst":"default","gateway":"10.0.0.1","dev":"eth0","flags":["linkdown"]}]
[ ]
[{"type":"local","dst":"10.0.0.7","dev":"eth0","table":"local","prefsrc":"10.0.0.7","flags":[]}]
[{"dst":"2001:db8::/64","dev":"eth0","metric":256,"expires":86,"flags":[],"pref":"medium"}]
[{"dst":"10.9.0.0/16","flags":[],"nexthops":[{"gateway":"10.0.0.2","dev":"eth1","weight":1,"flags":["dead","onlink"]}]}]
`;
    assert.deepEqual(formatRouteSettings(parseJsonLists(output)), [
      'dst default gateway 10.0.0.1 dev eth0',
      'dst 10.9.0.0/16 nexthops [{"gateway":"10.0.0.2","dev":"eth1","weight":1,"flags":["onlink"]}]',
    ]);
  });

  it('lists qdiscs without the htb counter', () => {
    const output = (count: number): string =>
      `[{"kind":"htb","handle":"1:","dev":"eth1","root":true,"refcnt":3,"options":{"r2q":10,"default":"0x1","direct_packets_stat":${String(count)},"direct_qlen":1000}}]`;
    const lines = formatQdiscSettings(parseJsonLists(output(0)));
    assert.deepEqual(lines, ['kind htb handle 1: dev eth1 root r2q 10 default 0x1 direct_qlen 1000']);
    assert.deepEqual(formatQdiscSettings(parseJsonLists(output(12))), lines);
  });

  it('lists nftables rules without the elements of dynamic sets', () => {
    const output = (dynamicElements: string, staticElements: string): string => `table ip a {
	set learned {
		type ipv4_addr
		flags dynamic,timeout
		timeout 1m
${dynamicElements}	}

	set fixed {
		type ipv4_addr
		elements = { ${staticElements} }
	}
}
`;
    const dynamicElements = '\t\telements = { 1.2.3.4, 1.2.3.5,\n\t\t\t     1.2.3.9 }\n';
    const lines = formatNftRules(output('', '1.1.1.1'));
    assert.deepEqual(formatNftRules(output(dynamicElements, '1.1.1.1')), lines);
    assert.deepEqual(diffLines(lines, formatNftRules(output(dynamicElements, '1.1.1.2'))), [
      '- \t\telements = { 1.1.1.1 }',
      '+ \t\telements = { 1.1.1.2 }',
    ]);
  });
});
