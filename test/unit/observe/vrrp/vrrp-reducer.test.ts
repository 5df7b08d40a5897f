import assert from 'node:assert/strict';
import type { FrameBody } from '../../../../src/observe/decode/frame.ts';
import { vrrp, type VrrpParams } from '../../../../src/observe/vrrp/vrrp.ts';
import { VrrpReducer } from '../../../../src/observe/vrrp/vrrp-reducer.ts';
import {
  createAddressObservation,
  SignalRecorder,
  createFrame,
  lab,
  createLinkObservation,
  S,
} from '../two-site-lab.ts';

const VIP = '10.0.0.1/24';

function advert(vrid = 51, priority = 150): FrameBody {
  return {
    protocol: 'vrrp',
    version: 2,
    family: 'ipv4',
    vrid,
    priority,
    advertIntervalMs: 1000,
    source: '10.0.0.2',
    addresses: ['10.0.0.1'],
  };
}

function start(params: VrrpParams): { board: SignalRecorder; gw: VrrpReducer } {
  const board = new SignalRecorder(vrrp.signals('gw', params, lab));
  return { board, gw: new VrrpReducer('gw', params, lab, board.set) };
}

const fromA = ['fw-a~sw-a', 'a>b', 'in'] as const;
const fromB = ['fw-b~sw-b', 'a>b', 'in'] as const;

describe('VrrpReducer', () => {
  it('counts the routers that hold a given address, at the exact event times', () => {
    const { board, gw } = start({ group: 51, address: '10.0.0.1' });
    gw.onAddress(createAddressObservation(1, 'fw-a:eth1', '10.0.0.2/24'));
    assert.equal(board.get('gw.masters'), 0);
    assert.equal(board.get('gw.master'), 'none');
    gw.onAddress(createAddressObservation(2, 'fw-a:eth1', VIP));
    gw.onAddress(createAddressObservation(5.5, 'fw-b:eth1', VIP));
    gw.onAddress(createAddressObservation(7.25, 'fw-a:eth1', VIP, false));
    assert.deepEqual(board.history('gw.masters'), [[0, 1], [1, 2], [2, 5.5], [1, 7.25]]); // prettier-ignore
    assert.deepEqual(board.history('gw.master'), [['none', 1], ['fw-a', 2], ['several', 5.5], ['fw-b', 7.25]]); // prettier-ignore
    assert.deepEqual(board.history('gw.holds["fw-a"]'), [[false, 1], [true, 2], [false, 7.25]]); // prettier-ignore
    assert.deepEqual(board.history('gw.transitions'), [[0, 1], [1, 2], [2, 5.5]]); // prettier-ignore
  });

  it('leaves the masters unset until it learns the address from an advertisement', () => {
    const { board, gw } = start({ group: 51 });
    gw.onAddress(createAddressObservation(1, 'fw-a:eth1', VIP));
    gw.onFrame(createFrame(1.5, fromA, advert(52)));
    assert.equal(board.get('gw.masters'), undefined);
    gw.onFrame(createFrame(2, fromA, advert()));
    assert.deepEqual(board.history('gw.masters'), [[1, 2]]);
    assert.equal(board.get('gw.master'), 'fw-a');
  });

  it('does not count an address on an interface that is down or has no carrier', () => {
    const { board, gw } = start({ group: 51, address: '10.0.0.1' });
    gw.onAddress(createAddressObservation(1, 'fw-a:eth1', VIP));
    gw.onLink(createLinkObservation(2, 'fw-a:eth1', { carrier: false }));
    gw.onLink(createLinkObservation(3, 'fw-a:eth1'));
    gw.onLink(createLinkObservation(4, 'fw-a:eth1', { adminUp: false, carrier: false }));
    gw.onLink(createLinkObservation(5, 'fw-a:eth1'));
    gw.onLink(createLinkObservation(6, 'fw-a:eth1', { gone: true }));
    gw.onLink(createLinkObservation(7, 'fw-a:eth1'));
    const expected = [[1, 1], [0, 2], [1, 3], [0, 4], [1, 5], [0, 6]]; // prettier-ignore
    assert.deepEqual(board.history('gw.masters'), expected);
  });

  it('ignores unobserved nodes', () => {
    const { board, gw } = start({ group: 51, address: '10.0.0.1' });
    gw.onAddress(createAddressObservation(1, 'client-a:eth1', VIP));
    gw.onAddress(createAddressObservation(1, 'fw-a:lo', '127.0.0.1/8'));
    assert.equal(board.get('gw.masters'), 0);
  });

  it('counts claims from advertisements that a router sends, not from those that bridges forward', () => {
    const { board, gw } = start({ group: 51 });
    gw.onFrame(createFrame(1, fromA, advert()));
    gw.onFrame(createFrame(1, ['fw-a~sw-a', 'a>b', 'out'], advert()));
    gw.onFrame(createFrame(1, ['dci', 'a>b', 'in'], advert()));
    gw.onFrame(createFrame(1, ['fw-b~sw-b', 'b>a', 'in'], advert()));
    assert.equal(board.get('gw.advertising["fw-a"]'), true);
    assert.equal(board.get('gw.advertising["fw-b"]'), false);
    assert.equal(board.get('gw.claimants'), 1);
  });

  it('backdates the end of a claim to when the missing advertisement was due', () => {
    const { board, gw } = start({ group: 51 });
    gw.onFrame(createFrame(1, fromA, advert()));
    gw.onFrame(createFrame(2, fromA, advert()));
    gw.tick(3.9 * S);
    assert.equal(board.get('gw.claimants'), 1);
    gw.tick(6 * S);
    assert.deepEqual(board.history('gw.claimants'), [[0, 1], [1, 1], [0, 3]]); // prettier-ignore
    assert.equal(board.log.at(-1)?.atNs, 6 * S);
  });

  it('tolerates a slightly late advertisement', () => {
    const { board, gw } = start({ group: 51 });
    for (const t of [1, 2.2, 3.6, 4.6]) {
      gw.onFrame(createFrame(t, fromA, advert()));
      gw.tick(t * S);
    }
    assert.deepEqual(board.history('gw.advertising["fw-a"]'), [[false, 1], [true, 1]]); // prettier-ignore
  });

  it('ends a claim before it starts the next one, in chronological order', () => {
    const { board, gw } = start({ group: 51 });
    gw.onFrame(createFrame(1, fromA, advert()));
    gw.onFrame(createFrame(5, fromB, advert()));
    assert.deepEqual(board.history('gw.claimants').slice(1), [[1, 1], [0, 2], [1, 5]]); // prettier-ignore
  });

  it('ends a claim immediately when the router resigns (priority 0)', () => {
    const { board, gw } = start({ group: 51 });
    gw.onFrame(createFrame(1, fromA, advert()));
    gw.onFrame(createFrame(1.5, fromA, advert(51, 0)));
    assert.deepEqual(board.history('gw.advertising["fw-a"]').at(-1), [false, 1.5]);
  });
});

describe('VrrpReducer with several groups that share a VRID', () => {
  const inside = advert();
  const outside = { ...advert(), source: '192.0.2.2', addresses: ['192.0.2.1'] } as FrameBody;
  const ipv6Advert = {
    ...advert(),
    version: 3,
    family: 'ipv6',
    source: 'fe80::2',
    addresses: ['fe80::51'],
  } as FrameBody;
  const fromAOutside = ['fw-a~r1', 'a>b', 'in'] as const;
  const fromBOutside = ['fw-b~r2', 'a>b', 'in'] as const;

  /** Starts with one master in each group: fw-a inside and fw-b outside. */
  function startHealthy(params: VrrpParams): { board: SignalRecorder; gw: VrrpReducer } {
    const { board, gw } = start(params);
    gw.onAddress(createAddressObservation(1, 'fw-a:eth1', VIP));
    gw.onAddress(createAddressObservation(1, 'fw-b:eth2', '192.0.2.1/24'));
    gw.onFrame(createFrame(1, fromA, inside));
    gw.onFrame(createFrame(1, fromBOutside, outside));
    return { board, gw };
  }

  it('counts the masters of each group separately', () => {
    const { board, gw } = startHealthy({ group: 51 });
    assert.equal(board.get('gw.masters'), 1);
    assert.equal(board.get('gw.claimants'), 1);
    assert.equal(board.get('gw.master'), null, 'the groups have different masters');
    gw.onAddress(createAddressObservation(2, 'fw-b:eth1', VIP));
    assert.equal(board.get('gw.masters'), 2, 'shows the group in the worst state');
    gw.onAddress(createAddressObservation(3, 'fw-b:eth1', VIP, false));
    gw.onAddress(createAddressObservation(4, 'fw-a:eth1', VIP, false));
    assert.equal(board.get('gw.masters'), 0);
  });

  it('reports the group that is selected by address, LAN or family', () => {
    const named: readonly (readonly [Partial<VrrpParams>, string])[] = [
      [{ address: '10.0.0.1' }, 'fw-a'],
      [{ address: '192.0.2.1' }, 'fw-b'],
      [{ on: 'dci' }, 'fw-a'],
      [{ on: 'fw-b:eth2' }, 'fw-b'],
    ];
    for (const [params, master] of named) {
      const { board } = startHealthy({ group: 51, ...params });
      assert.equal(board.get('gw.master'), master);
      assert.equal(board.get(`gw.advertising["${master}"]`), true);
      assert.equal(board.get('gw.claimants'), 1);
    }
    for (const [family, master] of [
      ['ipv4', 'fw-a'],
      ['ipv6', 'fw-b'],
    ] as const) {
      // prettier-ignore
      const { board, gw } = start({ group: 51, family });
      gw.onFrame(createFrame(1, fromA, inside));
      gw.onFrame(createFrame(1, fromB, ipv6Advert));
      gw.onAddress(createAddressObservation(1, 'fw-a:eth1', VIP));
      gw.onAddress(createAddressObservation(1, 'fw-b:eth1', 'fe80::51/64'));
      assert.equal(board.get('gw.master'), master, family);
    }
  });

  it('distinguishes VLANs that use the same addresses', () => {
    for (const [vlan, master] of [
      ['10', 'fw-a'],
      ['20', 'fw-b'],
      ['100.10', 'fw-b'],
    ] as const) {
      // prettier-ignore
      const { board, gw } = start({ group: 51, vlan });
      for (const node of ['fw-a', 'fw-b']) {
        const on = (name: string, ifindex: number, lower: number, tag: number): void => {
          gw.onLink(createLinkObservation(0, `${node}:${name}`, { ifindex, lower, vlan: tag }));
        };
        gw.onLink(createLinkObservation(0, `${node}:eth1`, { ifindex: 2 }));
        on('eth1.10', 3, 2, 10);
        on('twenty', 4, 2, 20);
        on('outer', 5, 2, 100);
        on('inner', 6, 5, 10);
      }
      gw.onAddress(createAddressObservation(1, 'fw-a:eth1.10', VIP));
      gw.onAddress(createAddressObservation(1, 'fw-b:twenty', VIP));
      gw.onAddress(createAddressObservation(1, 'fw-b:inner', VIP));
      gw.onFrame(createFrame(1, fromA, inside, [10]));
      gw.onFrame(createFrame(1, fromB, inside, [20]));
      gw.onFrame(createFrame(1, fromB, inside, [100, 10]));
      assert.equal(board.get('gw.master'), master, vlan);
      assert.equal(board.get('gw.masters'), 1);
    }
  });

  it("merges groups whose routers receive each other's advertisements through changed tags or a tunnel", () => {
    const { board, gw } = start({ group: 51 });
    gw.onAddress(createAddressObservation(1, 'fw-a:eth2', VIP));
    gw.onAddress(createAddressObservation(1, 'fw-b:eth2', VIP));
    const other = { ...advert(), source: '10.0.0.3' } as FrameBody;
    gw.onFrame(createFrame(1, fromAOutside, inside));
    gw.onFrame(createFrame(1, fromBOutside, other, [7]));
    gw.onFrame(createFrame(1.1, ['fw-b~r2', 'b>a', 'out'], inside, [7]));
    assert.equal(board.get('gw.masters'), 2);
    assert.equal(board.get('gw.claimants'), 2);
    assert.equal(gw.tick(20 * S), undefined, 'no warning is expected');
  });

  it('warns once about several groups, and explains how to select one', () => {
    const { gw } = startHealthy({ group: 51 });
    assert.equal(gw.tick(2 * S), undefined, 'the groups may still be merged');
    const notice = gw.tick(7 * S) ?? '';
    assert.match(notice, /2 VRRP groups use VRID 51: 10\.0\.0\.1 \(ipv4, on fw-a~sw-a\); 192\.0\.2\.1 /);
    assert.match(notice, /set address, family, vlan or on/);
    assert.equal(gw.tick(8 * S), undefined);
  });

  it('accepts an address in any notation, and an address that advertisements do not list', () => {
    const { board, gw } = start({ group: 51, address: 'FE80:0::51' });
    gw.onAddress(createAddressObservation(1, 'fw-a:eth1', 'fe80::51/64'));
    assert.equal(board.get('gw.master'), 'fw-a');
    const excluded = start({ group: 51, address: '10.0.0.9' });
    excluded.gw.onFrame(createFrame(1, fromA, inside));
    assert.equal(excluded.board.get('gw.claimants'), 1);
  });
});

describe('VrrpReducer with a router that does not run keepalived', () => {
  function mastersAfterAdvert(params: VrrpParams, source: string) {
    const { board, gw } = start(params);
    gw.onAddress(createAddressObservation(0, 'client-a:eth1', '10.0.0.9/24'));
    gw.onAddress(createAddressObservation(0, 'client-a:eth1', VIP));
    gw.onAddress(createAddressObservation(0, 'fw-a:eth1', VIP));
    gw.onFrame(createFrame(1, fromA, advert()));
    gw.onFrame(createFrame(2, ['client-a~sw-a', 'a>b', 'in'], { ...advert(), source }));
    gw.onFrame(createFrame(2.1, fromA, advert()));
    gw.onLink(createLinkObservation(3, 'fw-a:eth1'));
    return board.get('gw.masters');
  }

  it('reports an unknown number of masters', () => {
    assert.equal(mastersAfterAdvert({ group: 51 }, '10.0.0.9'), null);
  });

  it('ignores forged advertisements, and routers that the scenario does not list', () => {
    assert.equal(mastersAfterAdvert({ group: 51 }, '10.0.0.77'), 1);
    assert.equal(mastersAfterAdvert({ group: 51, nodes: ['fw-a'] }, '10.0.0.9'), 1);
  });

  it('does not count transitions for a group that was never advertised', () => {
    const { board, gw } = start({ group: 15 });
    gw.onAddress(createAddressObservation(0, 'fw-a:eth1', VIP));
    gw.onFrame(createFrame(1, fromA, advert()));
    assert.equal(board.get('gw.transitions'), undefined);
  });
});
