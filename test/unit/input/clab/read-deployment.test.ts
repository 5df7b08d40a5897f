import assert from 'node:assert/strict';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';

const read = (topology, options = {}) => readTopology(`name: x\ntopology:\n  ${topology}`, '/labs/x.clab.yml', options);

describe('a lab file with vendor nodes', () => {
  it('is deployed only if a node that runs needs a vendor image', () => {
    const vm = 'kind: linux, image: registry.example/vrnetlab/vr-veos:4';
    for (const [node, options, vendor] of [
      ['kind: Nokia_SRLinux, image: x', {}, 'container'],
      ['kind: vr-nokia_sros, image: x', {}, 'vm'],
      ['kind: linux, image: ceos:4.34', {}, 'container'],
      [vm, {}, 'vm'],
      [`${vm}, labels: {chaos.image: frr}`, {}, undefined],
      [vm, { mapImage: () => 'frr' }, undefined],
      [vm, { without: ['a'] }, undefined],
    ]) {
      const { nodes, attached } = read(`nodes: {a: {${node}}, b: {kind: linux, image: alpine}}`, options);
      assert.deepEqual([nodes[0].vendor, attached !== undefined], [vendor, vendor !== undefined], node);
    }
  });

  it('accepts the nodes and links that only containerlab supports, and lists what the machine needs', () => {
    const { attached } = read(
      `kinds: {srl: {image: srlinux, license: ~/srl.key}}
  nodes:
    a: {kind: srl, startup-config: __clabNodeDir__/a.cli}
    b: {kind: srl, startup-config: 'https://configs.example/b.cli', image-pull-policy: Never}
    tap: {kind: linux, image: own/tap, network-mode: 'container:a'}
    machine: {kind: host}
    lan: {kind: bridge}
    inner|a: {kind: bridge, network-mode: 'container:a'}
  links:
    - endpoints: ['a:ethernet-1/1', 'b:e1-1']
    - endpoints: ['a:e1-2', 'lan:eth0']
    - endpoints: ['a:e1-3', 'macvlan:eno1']
    - {type: vxlan-stitch, endpoint: {node: b, interface: e1-2}, remote: 192.0.2.1, vni: 1}`,
      { exists: (path) => path === '/labs/clab-x/a/a.cli', environment: { HOME: '/root' }, sudoUserHome: '/home/me' },
    );
    assert.deepEqual(attached.deploy, {
      file: '/labs/x.clab.yml',
      network: 'clab',
      images: [
        { node: 'a', name: 'srlinux' },
        { node: 'b', name: 'srlinux', isNeverPulled: true },
        { node: 'tap', name: 'own/tap' },
      ],
      licenses: ['/home/me/srl.key'],
      labDirectoryFiles: ['clab-x/a/a.cli'],
      bridges: ['lan'],
    });
    assert.deepEqual(
      attached.limits.map(({ end }) => end),
      ['a:e1-2', 'lan:eth0'],
    );
  });

  it('reports each mistake that would make the deployment fail, with its line', () => {
    const nodes = `nodes:
    a: {kind: ceos, image: ceos, startup-config: a.cfg}
    b: {kind: ceos}
    c: {kind: arista_coes, image: ceos}
    d: {kind: k8s-kind}
    e: {kind: linux, image: alpine}`;
    const options = { exists: () => false, mapImage: (image) => (image === 'alpine' ? 'linux' : image) };
    assert.throws(
      () => read(nodes, options),
      ({ problems }) => {
        const expected = [
          /^4 .*a\.cfg' does not/,
          /^5 .*no image/,
          /^6 unknown kind/,
          /^7 .*k8s-kind/,
          /^8 cannot replace/,
        ];
        assert.equal(problems.length, expected.length);
        for (const [i, { position, message }] of problems.entries())
          assert.match(`${position.line} ${message}`, expected[i]);
        return true;
      },
    );
  });
});
