import assert from 'node:assert/strict';
import { createEnvironmentBuilder } from '../../../../../src/model/topology/container/container-environment.ts';
import { readTopology } from '../../../../../src/input/clab/read-topology.ts';

describe('node environment', () => {
  it("adds containerlab's labels, interface count and NO_PROXY to the node's variables", () => {
    const text = `
name: lab
topology:
  defaults: {kind: linux, image: alpine}
  nodes:
    b: {env: {A: 1, no_proxy: 10.0.0.1}, labels: {my.site-name: x}}
    a:
  links: [{endpoints: ['a:eth1', 'b:eth1']}, {endpoints: ['a:eth2', 'b:eth2']}]
`;
    const topology = readTopology(text, 'x.yml', { environment: {}, directory: '/lab' });
    const [b, a] = topology.nodes.map(createEnvironmentBuilder(topology));
    const noProxy = '10.0.0.1,localhost,127.0.0.1,::1,*.local,a,b';
    assert.deepEqual(b, {
      A: '1',
      CLAB_INTFS: '2',
      CLAB_LABEL_CLAB_NODE_KIND: 'linux',
      CLAB_LABEL_CLAB_NODE_LONGNAME: 'clab-lab-b',
      CLAB_LABEL_CLAB_NODE_NAME: 'b',
      CLAB_LABEL_CONTAINERLAB: 'lab',
      CLAB_LABEL_MY_SITE_NAME: 'x',
      NO_PROXY: noProxy,
      no_proxy: noProxy,
    });
    assert.equal(a?.['NO_PROXY'], 'localhost,127.0.0.1,::1,*.local,a,b');
  });
});
