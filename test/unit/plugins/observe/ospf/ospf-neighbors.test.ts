import assert from 'node:assert/strict';
import { parseOspf6Neighbors, parseOspfNeighbors } from '../../../../../src/plugins/observe/ospf/ospf-neighbors.ts';

// Output from FRR 8.4.4, shortened to one of two neighbors.
const FRR_8 = `{
  "neighbors":{
    "2.2.2.2":[
      {
        "priority":1,
        "state":"Full\\/Backup",
        "nbrPriority":1,
        "nbrState":"Full\\/Backup",
        "converged":"Full",
        "role":"Backup",
        "upTimeInMsec":17168,
        "deadTimeMsecs":3837,
        "routerDeadIntervalTimerDueMsec":3837,
        "address":"10.0.12.2",
        "ifaceAddress":"10.0.12.2",
        "ifaceName":"eth1:10.0.12.1",
        "retransmitCounter":0
      }
    ]
  }
}
`;

// FRR 10 omits the old field names (FRRouting/frr#10837). Two interfaces lead to one router, and one of them has a dot
// in its name.
const FRR_10 = `{"neighbors":{"3.3.3.3":[
  {"nbrState":"2-Way\\/DROther","nbrPriority":1,"converged":"2-Way","role":"DROther","upTimeInMsec":156006170,
   "routerDeadIntervalTimerDueMsec":"inactive","ifaceAddress":"10.0.13.3","ifaceName":"bond15.4093:10.0.13.1"},
  {"nbrState":"ExStart\\/-","nbrPriority":1,"converged":"ExStart","role":"DROther",
   "ifaceAddress":"10.0.23.3","ifaceName":"eth2:10.0.23.1"}]}}`;

const inVrf = (table: string): string => `{"red":${table}}`;

describe('parseOspfNeighbors', () => {
  it('parses the output of FRR 8', () => {
    assert.deepEqual(parseOspfNeighbors(inVrf(FRR_8)), [
      {
        routerId: '2.2.2.2',
        address: '10.0.12.2',
        interface: 'eth1',
        localAddress: '10.0.12.1',
        state: 'full',
        uptimeNs: 17_168_000_000,
      },
    ]);
  });

  it('parses the output of FRR 10, including several adjacencies with one router', () => {
    const neighbors = parseOspfNeighbors(inVrf(FRR_10))?.map((n) => [n.interface, n.localAddress, n.state]);
    assert.deepEqual(neighbors, [
      ['bond15.4093', '10.0.13.1', 'two-way'],
      ['eth2', '10.0.23.1', 'exstart'],
    ]);
  });

  it('parses the oldest format, which has only `state` and `address`', () => {
    const row = { state: 'Init/DROther', address: '10.0.12.2', ifaceName: 'eth1:10.0.12.1' };
    const neighbors = parseOspfNeighbors(inVrf(JSON.stringify({ neighbors: { '2.2.2.2': [row] } })));
    assert.deepEqual(
      neighbors?.map(({ address, state }) => [address, state]),
      [['10.0.12.2', 'init']],
    );
  });

  it('returns no neighbors without OSPF, and skips pseudo states', () => {
    assert.deepEqual(parseOspfNeighbors('{}'), []);
    const row = { nbrState: 'Deleted/-', ifaceAddress: '10.0.12.2', ifaceName: 'eth1:10.0.12.1' };
    const text = inVrf(JSON.stringify({ neighbors: { '2.2.2.2': [row] } }));
    assert.deepEqual(parseOspfNeighbors(text), []);
  });

  it('reads every VRF', () => {
    assert.equal(parseOspfNeighbors(`{"default":${FRR_8},"red":${FRR_10}}`)?.length, 3);
  });

  it('rejects an unknown state instead of dropping the neighbor', () => {
    assert.throws(() => parseOspfNeighbors(inVrf(FRR_10.replace('ExStart', 'Resync'))), /unknown OSPF state 'Resync'/);
  });

  it('returns undefined for an invalid response', () => {
    assert.equal(parseOspfNeighbors(inVrf('{"neighbors":{"2.2.2.2":[7]}}')), undefined);
    for (const text of ['', '% Unknown command', '[]', '{"neighbors":3}', '{"neighbors"']) {
      assert.equal(parseOspfNeighbors(text), undefined, text);
    }
  });
});

describe('parseOspf6Neighbors', () => {
  // Output from FRR 8.4.4.
  const response = (state: string): string => `{
    "neighbors":[{"neighborId":"2.2.2.2","priority":1,"deadTime":"00:00:03","state":"${state}",
      "ifState":"DR","duration":"00:00:05","interfaceName":"eth1","interfaceState":"BDR"}]}`;

  it('reads the router ID, the local interface and the state', () => {
    assert.deepEqual(parseOspf6Neighbors(response('Full')), [
      {
        routerId: '2.2.2.2',
        address: '',
        interface: 'eth1',
        localAddress: '',
        state: 'full',
        uptimeNs: 5e9,
      },
    ]);
    assert.equal(parseOspf6Neighbors(response('Twoway'))?.[0]?.state, 'two-way');
  });

  it('reads one JSON object for each VRF', () => {
    const neighbors = parseOspf6Neighbors(`${response('Full')}\n{"neighbors":[]}\n${response('Init')}\n`);
    assert.deepEqual(
      neighbors?.map(({ state }) => state),
      ['full', 'init'],
    );
  });

  it('does not treat an error or a truncated response as an empty table', () => {
    assert.equal(parseOspf6Neighbors('% Unknown command: show'), undefined);
    assert.equal(parseOspf6Neighbors(`${response('Full')}{"neighbors":[`), undefined);
    assert.throws(() => parseOspf6Neighbors(response('Resync')), /unknown OSPFv3 state/);
  });

  it('returns no neighbors without OSPFv3, and undefined for another format', () => {
    assert.deepEqual(parseOspf6Neighbors('{"neighbors":[]}'), []);
    assert.deepEqual(parseOspf6Neighbors('% OSPFv3 is not running\n'), []);
    assert.equal(parseOspf6Neighbors('{}'), undefined);
    assert.equal(parseOspf6Neighbors('Neighbor ID  Pri'), undefined);
  });
});
