import assert from 'node:assert/strict';
import { prefixWithNode } from '../../../../src/experiment/engine/node-fault-injector.ts';

describe('prefixWithNode', () => {
  it("adds the node's name unless the message starts with it", () => {
    assert.equal(prefixWithNode('r1', 'nope: not found'), 'r1: nope: not found');
    assert.equal(prefixWithNode('r1', 'r10 is down'), 'r1: r10 is down');
    for (const message of ['r1: zebra is not running', 'r1:eth1: no such device', 'r1 has no FRR']) {
      assert.equal(prefixWithNode('r1', message), message);
    }
  });
});
