import assert from 'node:assert/strict';
import { countMentions } from '../../../../../src/lab/drivers/attached/startup-text.ts';
import { findUnsavedFrrLines } from '../../../../../src/lab/drivers/attached/unsaved-frr-lines.ts';

const SAVED = `interface eth1
 ip  ospf cost 10
ip prefix-list LAN permit 10.0.0.0/8
router bgp 65001
 neighbor 10.0.0.12 remote-as 65002
 address-family ipv4
  network 10.1.0.0/16
`;

const RUNNING = `Building configuration...

Current configuration:
!
frr version 8.4.4
hostname r1
no ipv6 forwarding
service integrated-vtysh-config
!
interface eth1
 ip ospf cost 10
exit
router bgp 65001
 neighbor 10.0.0.12 remote-as 65002
 address-family ipv4 unicast
  network 10.1.0.0/16
 exit-address-family
exit
ip prefix-list LAN seq 5 permit 10.0.0.0/8
end
`;

describe('unsaved configuration', () => {
  it('is not found in what FRR prints for its saved configuration', () => {
    assert.deepEqual(findUnsavedFrrLines(RUNNING, SAVED), []);
  });

  for (const [saved, printed, changed] of [
    ['passive-interface eth3', 'ip ospf passive', 'ip ospf passive\nip ospf passive'],
    ['passive-interface default\nno passive-interface eth3', 'no ip ospf passive', 'ip ospf cost 5'],
    ['router-id 10.0.0.1', 'ospf router-id 10.0.0.1', 'ospf router-id 10.0.0.2'],
    ['interface eth1 area 0.0.0.0', 'ipv6 ospf6 area 0', 'ipv6 ospf6 area 1'],
    ['network 10.0.0.1/24 area 0', 'network 10.0.0.0/24 area 0', 'network 10.0.0.0/16 area 0'],
    ['ip route 10.1.0.0 255.255.0.0 eth1', 'ip route 10.1.0.0/16 eth1', 'ip route 10.1.0.0/24 eth1'],
    ['ipv6 address 2001:0DB8:0::1/64', 'ipv6 address 2001:db8::1/64', 'ipv6 address 2001:db8::2/64'],
    [
      'neighbor eth1 interface\nneighbor eth1 peer-group a',
      'neighbor eth1 interface peer-group a',
      'neighbor eth1 interface peer-group b',
    ],
    ['frr version 7.5', 'no bgp suppress-duplicates', 'no bgp default ipv4-unicast'],
  ] as const) {
    it(`is not found if FRR prints a saved command as '${printed}'`, () => {
      assert.deepEqual(findUnsavedFrrLines(printed, saved), []);
      assert.equal(findUnsavedFrrLines(changed, saved).length, 1);
    });
  }

  it('includes a new line, a changed value, and a saved line that another section now has too', () => {
    for (const line of ['neighbor 10.0.0.1 remote-as 65002', 'ip ospf cost 1', 'ip ospf cost 10'])
      assert.deepEqual(findUnsavedFrrLines(`${RUNNING}interface eth2\n ${line}\n`, SAVED), [line]);
  });

  it('does not mistake a longer address or name for a mention', () => {
    const text = 'ip address add 10.0.0.12/24 dev br0.10; ip address add 2001:db8::1:2/64 dev lo';
    assert.deepEqual(
      ['10.0.0.12', 'br0.10', '10.0.0.1', '0.0.12', 'br0', '2001:db8::1'].map((phrase) => countMentions(text, phrase)),
      [1, 1, 0, 0, 0, 0],
    );
  });
});
