import assert from 'node:assert/strict';
import { readDocument, readTopology } from '../../../../../src/input/clab/read-topology.ts';
import { serializeLabDocument } from '../../../../../src/input/clab/write-document.ts';
import { createDeployDocument } from '../../../../../src/lab/drivers/containerlab/deploy-document.ts';

const LAB = `
name: pair
topology:
  nodes:
    a:
      kind: linux
      image: chaos/frr
      env: { PRICE: $$5 }
      exec: [ip address add 10.0.0.1/24 dev eth1]
      binds: [a.conf:/etc/frr/frr.conf:ro, data:/data]
      labels: { site: a }
      sysctls: { net.ipv4.conf.eth1/10.rp_filter: 1, net.ipv4.tcp_fin_timeout: 7 }
    b: { kind: linux, image: chaos/linux }
  links:
    - endpoints: [a:eth1, b:eth1]
      mtu: 1500
    - endpoints: [a:eth2, b:eth2]
`;

describe('createDeployDocument', () => {
  const topology = readTopology(LAB, 'pair.clab.yml', { environment: {}, directory: '/lab' });
  const document = createDeployDocument(topology, {
    name: 'chaos-pair',
    runId: 'a1b2',
    getBindSource: (node, index) => `/run/binds/${node}/${String(index)}`,
  });
  const { nodes, links } = document['topology'] as unknown as {
    nodes: Record<string, Record<string, unknown>>;
    links: Record<string, unknown>[];
  };

  it("creates two host links per link, with its MTU and the endpoint's MAC", () => {
    assert.deepEqual(
      links.map((link) => [link['type'], link['host-interface'], link['mtu']]),
      [
        ['host', 'chaos0a', 1500],
        ['host', 'chaos0b', 1500],
        ['host', 'chaos1a', 9500],
        ['host', 'chaos1b', 9500],
      ],
    );
    const [end] = links.map((link) => link['endpoint']);
    const mac = topology.links[0]?.a.mac;
    assert.deepEqual(end, { node: 'a', interface: 'eth1', mac });
  });

  it('disables restarts, the management network and pulls', () => {
    for (const node of Object.values(nodes)) {
      assert.equal(node['restart-policy'], 'no');
      assert.equal(node['network-mode'], 'none');
      assert.equal(node['image-pull-policy'], 'Never');
    }
  });

  it('omits the settings that need daemons or interfaces', () => {
    assert.equal(nodes['a']?.['exec'], undefined);
    const sysctls = nodes['a']?.['sysctls'] as Record<string, string>;
    assert.equal(sysctls['net.ipv4.conf.eth1/10.rp_filter'], undefined);
    assert.equal(sysctls['net.ipv4.tcp_fin_timeout'], '7');
    assert.equal(sysctls['net.ipv4.ip_forward'], '1', 'the frr image enables forwarding');
  });

  it("binds the run's copies and keeps the read-only flag", () => {
    assert.deepEqual(nodes['a']?.['binds'], ['/run/binds/a/0:/data', '/run/binds/a/1:/etc/frr/frr.conf:ro']);
  });

  it('survives writing and reading', () => {
    const text = serializeLabDocument(document);
    assert.match(text, /PRICE: "\$\$5"/);
    assert.deepEqual(readDocument(text, 'deploy.clab.yml', { environment: {} }), document);
  });
});
