import assert from 'node:assert/strict';
import { BgpReducer } from '../../../../src/observe/bgp/bgp-reducer.ts';
import { bgp } from '../../../../src/observe/bgp/bgp.ts';
import { parseBgpSessions } from '../../../../src/observe/bgp/frr-bgp.ts';
import { addressSeen, Board, lab, S } from '../two-site-lab.ts';

/** FRR 8.4.4 and 10.3, shortened: both answer with these keys */
function answer(neighbors: Readonly<Record<string, readonly [state: string, ...ends: unknown[]]>>) {
  const lines = Object.entries(neighbors).map(([name, [bgpState, ...ends]]) => {
    const [hostLocal = 'Unknown', portLocal = -1, hostForeign = 'Unknown', portForeign = -1] = ends;
    return [name, { remoteAs: 65002, bgpState, hostLocal, portLocal, hostForeign, portForeign }];
  });
  const vrf = { vrfId: 0, vrfName: 'default', ...Object.fromEntries(lines) };
  const sessions = parseBgpSessions(JSON.stringify({ default: vrf }));
  assert.ok(sessions);
  return sessions;
}

const R1 = answer({ '10.0.12.2': ['Established', '10.0.12.1', 179, '10.0.12.2', 38800] });
const R2 = answer({ '10.0.12.1': ['Established', '10.0.12.2', 38800, '10.0.12.1', 179] });

function start(nodes?: readonly string[]) {
  const params = { nodes, poll: S };
  const board = new Board(bgp.signals('core', params, lab));
  const core = new BgpReducer('core', params, lab, board.set);
  core.onAddress(addressSeen(0, 'r1:eth2', '10.0.12.1/30'));
  core.onAddress(addressSeen(0, 'r2:eth2', '10.0.12.2/30'));
  return { board, core };
}

describe('parseBgpSessions', () => {
  it('has no sessions where no BGP is configured, and nothing of another answer', () => {
    assert.deepEqual(parseBgpSessions('{\n}\n'), []);
    assert.equal(parseBgpSessions('% Unknown command'), undefined);
    assert.equal(parseBgpSessions('{"default":{"10.0.12.2":{"state":"Idle"}}}'), undefined);
  });
});

describe('BgpReducer', () => {
  it('counts a session once, when both ends have it Established', () => {
    const { board, core } = start();
    core.onAnswer('r1', R1, 1 * S);
    assert.equal(board.get('core.sessions'), null);
    core.onAnswer('r2', answer({ '10.0.12.1': ['OpenConfirm'] }), 1 * S);
    assert.equal(board.get('core.sessions'), 0);
    assert.equal(board.get('core.state["r2","r1"]'), 'openconfirm');
    core.onAnswer('r2', R2, 2 * S);
    assert.equal(board.get('core.sessions'), 1);
    assert.equal(board.get('core.established'), true);
  });

  it('takes no connection that one end has lost for the next one between them', () => {
    const { board, core } = start();
    core.onAnswer('r1', R1, 1 * S);
    const next = ['Established', '10.0.12.2', 40000, '10.0.12.1', 179] as const;
    core.onAnswer('r2', answer({ '10.0.12.1': next }), 1 * S);
    assert.equal(board.get('core.sessions'), 0);
    assert.equal(board.get('core.established'), false);
  });

  it('misses the sessions of a daemon that is dead or starts', () => {
    const { board, core } = start(['r1', 'r2']);
    const outside = answer({ '10.0.9.9': ['Established', '10.0.9.1', 179, '10.0.9.9', 41000] });
    core.onAnswer('r1', R1, 1 * S);
    core.onAnswer('r2', [...R2, ...outside], 1 * S);
    assert.equal(board.get('core.sessions'), 2);
    core.onAnswer('r1', outside, 2 * S);
    core.onAnswer('r2', outside, 2 * S);
    assert.equal(board.get('core.established'), true);
    for (const bare of ['down', []] as const) {
      core.onAnswer('r2', null, 3 * S);
      core.onAnswer('r2', bare, 3 * S);
      assert.equal(board.get('core.sessions'), 1);
      assert.equal(board.get('core.established'), false);
    }
  });

  it('knows nothing of a silent daemon, since it was asked', () => {
    const { board, core } = start();
    core.onAnswer('r1', R1, 1 * S);
    core.onAnswer('r2', R2, 1 * S);
    core.onAnswer('r2', null, 5 * S, 2 * S);
    assert.deepEqual(board.history('core.state["r2","r1"]'), [['established', 1], [null, 2]]); // prettier-ignore
    assert.deepEqual(board.history('core.established'), [[null, 1], [true, 1], [null, 2]]); // prettier-ignore
    assert.equal(board.get('core.state["r1","r2"]'), 'established');
  });

  it("counts the flaps of a gap by the daemon's counter", () => {
    const { board, core } = start();
    core.onAnswer('r1', R1, 1 * S);
    core.onGap('r1');
    core.onAnswer(
      'r1',
      R1.map((row) => ({ ...row, drops: 2 })),
      2 * S,
    );
    assert.equal(board.get('core.flaps["r1","r2"]'), 2);
  });

  it('finds the neighbour at the far end of an interface, and the nearer one of two', () => {
    const { board, core } = start();
    core.onAnswer('r1', answer({ eth2: ['Idle'] }), 1 * S);
    assert.equal(board.get('core.state["r1","r2"]'), 'idle');
    for (const end of ['client-a:eth1', 'r2:eth3'])
      core.onAddress(addressSeen(1, end, '10.0.9.2/30'));
    core.onAnswer('r1', answer({ '10.0.9.2': ['Active'] }), 2 * S);
    assert.equal(board.get('core.state["r1","r2"]'), 'active');
  });
});
