import assert from 'node:assert/strict';
import { link, type LinkParams } from '../../../../../src/plugins/observe/link/link.ts';
import { LinkReducer } from '../../../../../src/plugins/observe/link/link-reducer.ts';
import { SignalRecorder, lab, createLinkObservation } from '../two-site-lab.ts';

function start(params: LinkParams): { recorder: SignalRecorder; reducer: LinkReducer } {
  const recorder = new SignalRecorder(link.signals('l', params, lab));
  return { recorder, reducer: new LinkReducer('l', params, lab, recorder.set) };
}

describe('LinkReducer', () => {
  it('reports a link as up when both ends are up and have carrier', () => {
    const { recorder, reducer } = start({ link: 'dci' });
    reducer.onLink(createLinkObservation(1, 'sw-a:eth1'));
    assert.equal(recorder.get('l.up'), undefined);
    reducer.onLink(createLinkObservation(2, 'sw-b:eth1'));
    reducer.onLink(createLinkObservation(3, 'sw-b:eth1', { carrier: false }));
    reducer.onLink(createLinkObservation(4, 'sw-b:eth1'));
    reducer.onLink(createLinkObservation(5, 'sw-a:eth1', { adminUp: false, carrier: false }));
    assert.deepEqual(recorder.history('l.up'), [[true, 2], [false, 3], [true, 4], [false, 5]]); // prettier-ignore
    assert.deepEqual(recorder.history('l.up["dci"]'), recorder.history('l.up'));
    assert.deepEqual(recorder.history('l.carrier["sw-b:eth1"]'), [[true, 2], [false, 3], [true, 4]]); // prettier-ignore
  });

  it('reports a link as down as soon as one end is down, even if the other is unknown', () => {
    const { recorder, reducer } = start({ link: 'sw-a~sw-b' });
    reducer.onLink(createLinkObservation(1, 'sw-a:eth1', { gone: true }));
    assert.equal(recorder.get('l.up'), false);
  });

  it('observes every link by default', () => {
    const { recorder, reducer } = start({});
    for (const { a, b } of lab.links) {
      for (const end of [a, b]) reducer.onLink(createLinkObservation(1, `${end.node}:${end.interface}`));
    }
    assert.equal(recorder.get('l.up'), true);
    reducer.onLink(createLinkObservation(2, 'r1:eth3', { carrier: false }));
    assert.equal(recorder.get('l.up'), false);
    assert.equal(recorder.get('l.up["spare"]'), false);
    assert.equal(recorder.get('l.up["core"]'), true);
  });

  it('ignores interfaces that are not endpoints of its links', () => {
    const { recorder, reducer } = start({ link: 'dci' });
    reducer.onLink(createLinkObservation(1, 'sw-a:br0'));
    reducer.onLink(createLinkObservation(1, 'sw-a:eth2'));
    assert.deepEqual(recorder.log, []);
  });
});
