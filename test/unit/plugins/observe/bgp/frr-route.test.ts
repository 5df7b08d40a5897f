import assert from 'node:assert/strict';
import { FrrRouteReader } from '../../../../../src/plugins/observe/bgp/frr-route.ts';

const PREFIX = '10.7.0.0/24';

/** Shortened output from FRR 8.4.4 and 10.3. */
const LEARNED = {
  aspath: { string: '65001', length: 1 },
  valid: true,
  bestpath: { overall: true },
  nexthops: [{ ip: '10.0.1.1', afi: 'ipv4' }],
  peer: { peerId: '10.0.9.9', routerId: '0.0.0.1', type: 'external' },
};
const LOCAL = { ...LEARNED, sourced: true, local: true, peer: { peerId: '0.0.0.0' } };
const leakedFrom = (nhVrfName) => ({ ...LOCAL, nhVrfName });

/** Returns a function that reads the prefix from a simulated FRR. It takes the paths of each VRF, and of `vpn`. */
function createReader(vrf?) {
  const { query } = new FrrRouteReader({ prefix: PREFIX, vrf });
  return ({ vpn, ...tables }) =>
    query(async (command) => {
      if (command === 'show bgp vrfs json') return JSON.stringify({ vrfs: tables });
      if (command.includes(' vpn ')) return JSON.stringify(vpn ? { '1:1': { paths: vpn } } : {});
      const paths = tables[/ vrf (\S+)/.exec(command)?.[1] ?? 'default'];
      return JSON.stringify(paths.length === 0 ? {} : { prefix: PREFIX, paths });
    });
}

describe('FrrRouteReader', () => {
  it('does not count invalid, dampened, history or removed paths', async () => {
    const variants = [
      { valid: false },
      { dampeningSuppressed: true },
      { valid: undefined, dampeningHistoryEntry: true },
      { removed: true },
    ];
    const paths = variants.map((variant) => ({ ...LEARNED, ...variant }));
    assert.deepEqual(await createReader()({ default: paths }), { paths: 0, stalePathCount: 0 });
  });

  it('counts stale paths, which stay in use', async () => {
    const variants = [{ stale: true }, { community: { string: '1:1 llgr-stale' } }, {}];
    const found = await createReader()({
      default: variants.map((variant) => ({ ...LEARNED, ...variant })),
    });
    assert.deepEqual([found.paths, found.stalePathCount], [3, 2]);
  });

  it('does not treat the stale path of an unnumbered neighbor as local', async () => {
    for (const peerId of ['0.0.0.0', '(unspec)']) {
      const path = { ...LEARNED, stale: true, peer: { peerId, interface: 'eth1' } };
      const { neighbor } = (await createReader()({ default: [path] })).best;
      assert.deepEqual([neighbor.address, neighbor.interface], [undefined, 'eth1']);
    }
  });

  it('follows a leaked path to its sender, in a VRF or in the VPN table', async () => {
    const fromVrf = await createReader()({
      default: [leakedFrom('red')],
      red: [{ ...LEARNED, stale: true }],
    });
    assert.deepEqual([fromVrf.best.neighbor.address, fromVrf.best.neighbor.vrf], ['10.0.9.9', 'red']);
    assert.equal(fromVrf.stalePathCount, 1);
    const fromVpn = await createReader('red')({
      default: [],
      red: [leakedFrom('default')],
      vpn: [LEARNED],
    });
    assert.equal(fromVpn.best.neighbor.address, '10.0.9.9');
    assert.equal((await createReader()({ default: [leakedFrom('red')], red: [LOCAL] })).best.neighbor, null);
  });

  it('keeps the sender of a leaked path that outlives its original, and does not guess one', async () => {
    const orphan = { default: [leakedFrom('red')], red: [] };
    const read = createReader();
    await assert.rejects(read(orphan), /leaked from the VRF 'red'/);
    await read({ ...orphan, red: [LEARNED] });
    assert.equal((await read(orphan)).best.neighbor.address, '10.0.9.9');
  });

  it('requires `vrf` if the prefix has only ever been in another VRF', async () => {
    const onlyRed = { default: [], red: [LEARNED] };
    const read = createReader();
    await assert.rejects(read(onlyRed), /only in the VRF 'red'/);
    await read({ ...onlyRed, default: [LEARNED] });
    assert.equal((await read(onlyRed)).paths, 0);
    assert.equal((await createReader('default')(onlyRed)).paths, 0);
    await assert.rejects(createReader('rde')(onlyRed), /no BGP instance in the VRF 'rde'/);
  });

  it('does not treat an unknown response as an empty table', async () => {
    const { query } = new FrrRouteReader({ prefix: PREFIX, vrf: undefined });
    const sendCommand = async (command) => (command.includes('vrfs') ? '{"vrfs":{"default":{}}}' : '{"routes":[]}');
    await assert.rejects(query(sendCommand), /unknown format/);
  });
});
