import assert from 'node:assert/strict';
import { AbsentProtocolDetector } from '../../../../../src/plugins/observe/clients/absent-protocol.ts';

function getNotice(responses) {
  const detector = new AbsentProtocolDetector();
  for (const response of responses) detector.onResponse(response);
  return detector.getNotice('core', 'ospf');
}

describe('the notice about a protocol that no node runs', () => {
  it('names the observer and the protocol if every daemon was always down', () => {
    assert.match(getNotice(['down', 'down']), /^core: no observed node ran OSPF during this run\./);
  });

  it('is omitted if a daemon ran, may have run, or was never queried', () => {
    for (const responses of [['down', [], 'down'], ['down', null], []]) assert.equal(getNotice(responses), undefined);
  });
});
