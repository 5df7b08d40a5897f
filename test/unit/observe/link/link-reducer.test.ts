import assert from 'node:assert/strict';
import { link, type LinkParams } from '../../../../src/observe/link/link.ts';
import { LinkReducer } from '../../../../src/observe/link/link-reducer.ts';
import { SignalRecorder, lab, createLinkObservation } from '../two-site-lab.ts';

function start(params: LinkParams): { board: SignalRecorder; reducer: LinkReducer } {
  const board = new SignalRecorder(link.signals('l', params, lab));
  return { board, reducer: new LinkReducer('l', params, lab, board.set) };
}

describe('LinkReducer', () => {
  it('reports a link as up when both ends are up and have carrier', () => {
    const { board, reducer } = start({ link: 'dci' });
    reducer.onLink(createLinkObservation(1, 'sw-a:eth1'));
    assert.equal(board.get('l.up'), undefined);
    reducer.onLink(createLinkObservation(2, 'sw-b:eth1'));
    reducer.onLink(createLinkObservation(3, 'sw-b:eth1', { carrier: false }));
    reducer.onLink(createLinkObservation(4, 'sw-b:eth1'));
    reducer.onLink(createLinkObservation(5, 'sw-a:eth1', { adminUp: false, carrier: false }));
    assert.deepEqual(board.history('l.up'), [[true, 2], [false, 3], [true, 4], [false, 5]]); // prettier-ignore
    assert.deepEqual(board.history('l.up["dci"]'), board.history('l.up'));
    assert.deepEqual(board.history('l.carrier["sw-b:eth1"]'), [[true, 2], [false, 3], [true, 4]]); // prettier-ignore
  });

  it('reports a link as down as soon as one end is down, even if the other is unknown', () => {
    const { board, reducer } = start({ link: 'sw-a~sw-b' });
    reducer.onLink(createLinkObservation(1, 'sw-a:eth1', { gone: true }));
    assert.equal(board.get('l.up'), false);
  });

  it('observes every link by default', () => {
    const { board, reducer } = start({});
    for (const { a, b } of lab.links) {
      for (const end of [a, b]) reducer.onLink(createLinkObservation(1, `${end.node}:${end.interface}`));
    }
    assert.equal(board.get('l.up'), true);
    reducer.onLink(createLinkObservation(2, 'r1:eth3', { carrier: false }));
    assert.equal(board.get('l.up'), false);
    assert.equal(board.get('l.up["spare"]'), false);
    assert.equal(board.get('l.up["core"]'), true);
  });

  it('ignores interfaces that are not endpoints of its links', () => {
    const { board, reducer } = start({ link: 'dci' });
    reducer.onLink(createLinkObservation(1, 'sw-a:br0'));
    reducer.onLink(createLinkObservation(1, 'sw-a:eth2'));
    assert.deepEqual(board.log, []);
  });
});
