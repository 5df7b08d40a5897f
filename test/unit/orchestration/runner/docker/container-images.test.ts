import assert from 'node:assert/strict';
import { imageSetBuildCommand, listContainerImages } from '../../../../../src/lab/drivers/containerlab/image-sets.ts';
import { dockerImageName } from '../../../../../src/lab/drivers/containerlab/deploy-document.ts';
import type { TopologyNode } from '../../../../../src/model/topology/topology.ts';
import {
  findMissingImages,
  requireContainerImages,
} from '../../../../../src/orchestration/runner/docker/container-images.ts';

describe('the container images of a lab', () => {
  const build = 'chaos lab images build';

  it('uses the default set if it is sufficient', () => {
    assert.equal(imageSetBuildCommand([]).join(' '), build);
    assert.equal(imageSetBuildCommand(['frr', 'linux', 'frr']).join(' '), build);
  });

  it('uses a separate set for a lab with a database, regardless of the order', () => {
    assert.equal(imageSetBuildCommand(['linux', 'etcd', 'etcd']).join(' '), `${build} etcd linux`);
    assert.equal(imageSetBuildCommand(['etcd', 'linux']).join(' '), `${build} etcd linux`);
  });

  it('includes images of other releases and third-party images', () => {
    const nodes = [
      { image: 'quay.io/frrouting/frr:10.2.1', mappedImage: 'frr' },
      { image: 'frr@trixie', mappedImage: 'frr' },
      { image: 'linux@bookworm', mappedImage: 'linux' },
      { image: 'acme/web:1', mappedImage: '', foreign: {} },
    ] as unknown as readonly TopologyNode[];
    const needed = listContainerImages({ nodes });
    assert.deepEqual(needed, ['frr', 'frr@trixie', 'linux', 'acme/web:1']);
    assert.equal(imageSetBuildCommand(needed).join(' '), `${build} acme/web:1 frr frr@trixie linux`);
    assert.deepEqual(nodes.map(dockerImageName), [
      'chaos/frr:latest',
      'chaos/frr:trixie',
      'chaos/linux:latest',
      'acme/web:1',
    ]);
    assert.deepEqual(findMissingImages({}, [...needed, 'acme/missing-image:7']).slice(-1), ['acme/missing-image:7']);
  });

  it('suggests the build command if they are missing', () => {
    // No lab uses this combination, so it has not been built.
    assert.throws(() => requireContainerImages({}, ['qnetd', 'haproxy', 'bird']), {
      code: 'cannot-run-here',
      hint: `sudo ${build} bird haproxy qnetd`,
    });
  });
});
