import assert from 'node:assert/strict';
import type { BuiltInImageName } from '../../../src/image/recipes.ts';
import {
  resolveBuiltInImage,
  resolveContainerImage,
  upstreamVersion,
  getImageVersionNotices,
  withVersionAdvice,
} from '../../../src/image/resolve.ts';
import type { Topology } from '../../../src/lab/topology.ts';

const versions: Readonly<Record<string, string>> = {
  'frr@bookworm': '8.4.4',
  'frr@trixie': '10.3',
  'keepalived@bookworm': '2.2.7',
  'keepalived@trixie': '2.3.3',
};
const lookUpVersion = ({ name, release }: BuiltInImageName): string | undefined => versions[`${name}@${release}`];

const node = (image: string, mappedImage: string) => ({
  name: 'r',
  kind: 'linux',
  image,
  mappedImage,
  position: { file: 'l', line: 1, column: 1 },
  binds: [],
  exec: [],
  env: {},
  labels: {},
  sysctls: {},
});

describe('built-in image resolution', () => {
  // Each row has the image in the lab file, the mapped image, and the expected built-in image and Debian release.
  const cases = [
    ['quay.io/frrouting/frr:10.2.1', 'frr', 'frr', 'trixie'],
    ['frrouting/frr:v8.1.0', 'frr', 'frr', 'bookworm'],
    ['frrouting/frr:7', 'frr', 'frr', 'bookworm'],
    ['frrouting/frr:9.5', 'frr', 'frr', 'trixie'],
    ['frrouting/frr', 'frr', 'frr', 'bookworm'],
    ['frrouting/frr:latest', 'frr', 'frr', 'bookworm'],
    ['frr@trixie', 'frr', 'frr', 'trixie'],
    ['osixia/keepalived:2.3', 'keepalived', 'keepalived', 'trixie'],
    ['alpine:3', 'tools', 'tools', 'bookworm'],
    ['nicolaka/netshoot', 'tools', 'tools', 'bookworm'],
    ['linux', 'linux', 'linux', 'bookworm'],
    ['', 'bridge', 'bridge', 'bookworm'],
  ] as const;
  for (const [image, mapped, name, release] of cases) {
    it(`resolves ${image || 'none'} to ${name} from ${release}`, () => {
      assert.deepEqual(resolveBuiltInImage(node(image, mapped), lookUpVersion), { name, release });
    });
  }

  it('returns undefined for a pulled image', () => {
    const pulled = { ...node('frrouting/frr:10.2.1', ''), foreign: {} };
    assert.equal(resolveBuiltInImage(pulled, lookUpVersion), undefined);
  });

  it('reports each version difference once', () => {
    const nodes = [
      node('frrouting/frr:10.2.1', 'frr'),
      node('frrouting/frr:10.2.1', 'frr'),
      node('frrouting/frr:10.3', 'frr'),
      node('frrouting/frr:8.4', 'frr'),
      node('frrouting/frr:8.40', 'frr'),
      node('frrouting/frr', 'frr'),
      node('alpine:3', 'tools'),
      node('chaos/frr', 'frr'),
      node('acme/by-label', 'frr'),
    ];
    const topology = { name: 'l', file: 'l', nodes, links: [], notHonoured: [] } as Topology;
    assert.deepEqual(
      getImageVersionNotices(topology, lookUpVersion).map(({ message }) => message),
      [
        'frrouting/frr:10.2.1: using the built-in image "frr" 10.3 from Debian trixie instead of 10.2.1',
        'frrouting/frr:8.40: using the built-in image "frr" 8.4.4 from Debian bookworm instead of 8.40',
        'frrouting/frr: using the built-in image "frr" 8.4.4 from Debian bookworm instead',
        'alpine:3: using the built-in image "tools" from Debian bookworm instead',
      ],
    );
  });

  it('uses the default release for a container unless another is named, and suggests the closer one', () => {
    const nodes = [node('frrouting/frr:10.2.1', 'frr'), node('frr@trixie', 'frr')];
    assert.deepEqual(
      nodes.map((topologyNode) => resolveContainerImage(topologyNode)?.release),
      ['bookworm', 'trixie'],
    );
    const topology = { name: 'l', file: 'l', nodes, links: [], notHonoured: [] } as Topology;
    const notices = getImageVersionNotices(topology, lookUpVersion, 'containerlab');
    assert.deepEqual(
      notices.map(({ driver, message }) => [driver, message]),
      [
        [
          'containerlab',
          'frrouting/frr:10.2.1: using the built-in image "frr" 8.4.4 from Debian bookworm instead of 10.2.1; use --image frrouting/frr:10.2.1=frr@trixie to run 10.3',
        ],
      ],
    );
  });

  it('extracts the upstream version', () => {
    const packaged = ['8.4.4-1.1~deb12u2', '1:2.2.7-1+b2', '2.4.72-1~deb12u1', '0.17+2.4-2'];
    assert.deepEqual(packaged.map(upstreamVersion), ['8.4.4', '2.2.7', '2.4.72', '0.17']);
  });
});

describe('withVersionAdvice', () => {
  const getAdvice = (image) => withVersionAdvice(node(image, 'frr'), lookUpVersion).versionAdvice;

  it('marks a node whose requested version is different or unknown', () => {
    assert.equal(
      getAdvice('frrouting/frr:9.1.0'),
      'chaos ran frr 8.4.4 instead of frrouting/frr:9.1.0; choose a version with --image frrouting/frr:9.1.0=frr@RELEASE: frr@bookworm is 8.4.4, frr@trixie is 10.3',
    );
    for (const image of ['frrouting/frr:7.5', 'frrouting/frr:latest', 'acme/router'])
      assert.ok(getAdvice(image), image);
  });

  it('leaves a node alone if it runs the requested version', () => {
    for (const image of ['frrouting/frr:8.4', 'chaos/frr', 'frr@trixie'])
      assert.equal(getAdvice(image), undefined, image);
  });
});
