import assert from 'node:assert/strict';
import type { BuiltInImageName } from '../../../../src/lab/image/recipes.ts';
import {
  resolveBuiltInImage,
  upstreamVersion,
  getImageVersionNotices,
  withContainerRelease,
  withVersionAdvice,
} from '../../../../src/lab/image/resolve.ts';
import { dockerImageName } from '../../../../src/lab/drivers/containerlab/deploy-document.ts';
import { listContainerImages } from '../../../../src/lab/drivers/containerlab/image-sets.ts';
import type { Topology } from '../../../../src/model/topology/topology.ts';

const versions: Readonly<Record<string, string>> = {
  'frr@bookworm': '8.4.4',
  'frr@trixie': '10.3',
  'keepalived@bookworm': '2.2.7',
  'keepalived@trixie': '2.3.3',
  'postgres@bookworm': '15',
  'postgres@trixie': '17',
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
    ['frrouting/frr:8', 'frr', 'frr', 'bookworm'],
    ['frrouting/frr:8.4.4', 'frr', 'frr', 'bookworm'],
    ['quay.io/frrouting/frr:8.4.5', 'frr', 'frr', 'trixie'],
    ['quay.io/frrouting/frr:9.1.0', 'frr', 'frr', 'trixie'],
    ['quay.io/frrouting/frr:10.7.1', 'frr', 'frr', 'trixie'],
    ['quay.io/frrouting/frr:master', 'frr', 'frr', 'trixie'],
    ['acme/frr', 'frr', 'frr', 'trixie'],
    ['chaos/frr:latest', 'frr', 'frr', 'bookworm'],
    ['postgres', 'postgres', 'postgres', 'bookworm'],
    ['postgres:15.4', 'postgres', 'postgres', 'bookworm'],
    ['postgres:16-alpine', 'postgres', 'postgres', 'trixie'],
    ['postgres:latest', 'postgres', 'postgres', 'trixie'],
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
        'frrouting/frr:8.40: using the built-in image "frr" 10.3 from Debian trixie instead of 8.40',
        'frrouting/frr: using the built-in image "frr" 8.4.4 from Debian bookworm instead',
        'alpine:3: using the built-in image "tools" from Debian bookworm instead',
      ],
    );
  });

  it('selects the same release for a container', () => {
    const nodes = ['frrouting/frr:9.1', 'frrouting/frr:8.1', 'frr@trixie'].map((image) =>
      withContainerRelease(node(image, 'frr'), lookUpVersion),
    );
    assert.deepEqual(nodes.map(dockerImageName), ['chaos/frr:trixie', 'chaos/frr:latest', 'chaos/frr:trixie']);
    assert.deepEqual(listContainerImages({ nodes }), ['frr@trixie', 'frr', 'frr@trixie']);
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
      'chaos ran frr 10.3 instead of frrouting/frr:9.1.0; to run that image: chaos images pull frrouting/frr:9.1.0',
    );
    assert.match(getAdvice('quay.io/frrouting/frr:master'), /images pull .*=frr@RELEASE: frr@bookworm is 8.4.4/u);
    for (const image of ['frrouting/frr:7.5', 'frrouting/frr:v8.3.1', 'quay.io/frrouting/frr:master', 'acme/router'])
      assert.ok(getAdvice(image), image);
  });

  it('leaves a node alone if it runs the requested release', () => {
    const tags = ['8.4', 'v8.4.1', 'latest', '10.3.1'];
    for (const image of [...tags.map((tag) => `frrouting/frr:${tag}`), 'chaos/frr', 'frr@trixie'])
      assert.equal(getAdvice(image), undefined, image);
  });
});
