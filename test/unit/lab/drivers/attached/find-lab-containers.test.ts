import assert from 'node:assert/strict';
import { selectLabContainers } from '../../../../../src/lab/drivers/attached/find-lab-containers.ts';

const container = (lab: string, node: string, extraLabels = {}) => ({
  Id: `${lab}${node}`,
  Names: [`/clab-${lab}-${node}`],
  Labels: {
    containerlab: lab,
    'clab-node-name': node,
    'clab-topo-file': `/${lab}.clab.yml`,
    ...extraLabels,
  },
  State: 'running',
});
const external = [container('ring', 'r2'), container('ring', 'r1'), container('other', 'a')];
const startedByChaos = container('chaos-two-nodes-6ae98dd0', 'left', { 'chaos-run': '6ae98dd0' });

describe('selectLabContainers', () => {
  it('finds a lab by name and sorts its containers by node', () => {
    const found = selectLabContainers([...external, startedByChaos], 'ring', undefined);
    assert.deepEqual(
      found.map(({ name, node, file }) => [name, node, file]),
      [
        ['clab-ring-r1', 'r1', '/ring.clab.yml'],
        ['clab-ring-r2', 'r2', '/ring.clab.yml'],
      ],
    );
  });

  it('lists the running labs in the error, except those started by chaos', () => {
    const message = "lab 'rign' was not found; running labs: other, ring";
    assert.throws(() => selectLabContainers([...external, startedByChaos], 'rign', undefined), {
      message,
    });
    const noLabMessage = "lab 'ring' was not found; no containerlab lab is running";
    assert.throws(() => selectLabContainers([startedByChaos], 'ring', undefined), {
      message: noLabMessage,
    });
  });

  it('rejects a lab started by chaos under either of its names, with a hint', () => {
    for (const name of ['two-nodes', 'chaos-two-nodes-6ae98dd0']) {
      const message = `cannot attach to lab '${name}': it was started by chaos, and only labs deployed with containerlab are supported`;
      assert.throws(() => selectLabContainers([...external, startedByChaos], name, undefined), {
        message,
      });
    }
    // The lab is held by chaos, but has no containers.
    assert.throws(() => selectLabContainers(external, 'held', '/labs/held.clab.yml'), {
      code: 'cannot-run-here',
      hint: /^set "lab: \/labs\/held\.clab\.yml" in the scenario, .*\n {2}or: containerlab deploy --topo \/labs\/held\.clab\.yml$/,
    });
    // A containerlab lab with the same name takes precedence.
    assert.equal(selectLabContainers(external, 'other', '/labs/other.clab.yml').length, 1);
  });
});
