import assert from 'node:assert/strict';
import type { Topology, TopologyNode } from '../../../../../src/model/topology/topology.ts';
import { assertions } from '../../../../../src/plugins/observe/assertions/assertions.ts';
import { toParamRejection } from '../../../../../src/input/scenario/rejection.ts';
import { createNode, lab } from '../two-site-lab.ts';

const params = { nodes: ['app'] };

function labWith(settings: Partial<TopologyNode>): Topology {
  return { ...lab, nodes: [{ ...createNode('app', 'linux'), ...settings }] };
}

function reject(topology: Topology): string {
  return toParamRejection(assertions.validate?.(params, topology) ?? '').message;
}

describe('the assertions observer', () => {
  it('rejects an existing lab', () => {
    const attached = { lab: 'x', socket: '/docker.sock', nodes: [], limits: [] };
    assert.match(reject({ ...labWith({}), attached }), /existing lab/);
  });

  it('rejects a node that sends its assertions elsewhere', () => {
    assert.match(reject(labWith({ env: { ANTITHESIS_OUTPUT_DIR: '/tmp' } })), /sets ANTITHESIS_OUTPUT_DIR/);
  });

  it('rejects a third-party image only if Docker starts it', () => {
    assert.match(assertions.checkDriver?.(params, labWith({ foreign: {} }), 'containerlab') ?? '', /--driver netns/);
    assert.equal(assertions.checkDriver?.(params, labWith({ foreign: {} }), 'netns'), undefined);
    assert.equal(assertions.checkDriver?.(params, labWith({}), 'containerlab'), undefined);
  });
});
