import assert from 'node:assert/strict';
import type { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { planCopies } from '../../../../src/model/topology/plan-copies.ts';
import type { Topology, TopologyNode } from '../../../../src/model/topology/topology.ts';

function read(text: string, environment: Record<string, string> = {}): Topology {
  return readTopology(text, 'x/any-name.yaml', {
    environment,
    directory: '/lab',
    readFile: (path) => (path === '/lab/common.env' ? 'A=file\nB="from file" # why\n' : undefined),
  });
}

function getNode(topology: Topology, name: string): TopologyNode {
  const node = topology.nodes.find((candidate) => candidate.name === name);
  assert.ok(node);
  return node;
}

describe('readTopology', () => {
  const inherited = `
name: Lab.1
topology:
  defaults:
    kind: linux
    image: debian:12
    exec: [echo defaults]
    env: {A: defaults, B: defaults, C: defaults, D: defaults}
    labels: {site: x}
    binds: ['defaults.conf:/etc/x.conf', '~/home.conf:/etc/home.conf']
    sysctls: {net.ipv4.ip_forward: 0}
  kinds:
    linux:
      group: routers
      exec: [echo kind]
      env: {B: kind, C: kind, D: kind}
      binds: ['kind.conf:/etc/x.conf:ro']
  groups:
    routers:
      image: quay.io/frrouting/frr:10.5.1
      exec: [echo group]
      env: {C: group, D: group}
    hosts:
      image: alpine
  nodes:
    R1.Core: {}
    r2:
      exec: [echo __clabNodeName__ __clabLabName__ __clabDir__]
      env: {D: node}
      binds: ['__clabNodeName__.conf:/etc/x.conf']
      sysctls: {net.ipv4.ip_forward: 1}
    h1: {group: hosts}
    br: {kind: bridge}
    labelled: {group: anything, image: busybox}
`;

  it('inherits from group, kind and defaults, key by key', () => {
    const topology = read(inherited, { HOME: '/home/me' });
    const r1 = getNode(topology, 'R1.Core');
    assert.equal(topology.name, 'Lab.1');
    assert.equal(r1.image, 'quay.io/frrouting/frr:10.5.1');
    assert.equal(r1.mappedImage, 'frr');
    assert.deepEqual(r1.exec, [
      ['echo', 'defaults'],
      ['echo', 'kind'],
      ['echo', 'group'],
    ]);
    assert.deepEqual(r1.env, { A: 'defaults', B: 'kind', C: 'group', D: 'group' });
    assert.deepEqual(r1.labels, { site: 'x' });
    assert.deepEqual(r1.binds, [
      { source: '/home/me/home.conf', target: '/etc/home.conf', readOnly: false },
      { source: '/lab/kind.conf', target: '/etc/x.conf', readOnly: true },
    ]);
    assert.deepEqual(r1.position, { file: 'x/any-name.yaml', line: 26, column: 5 });
  });

  it('lets the node override inherited values, and expands magic variables', () => {
    const r2 = getNode(read(inherited, { HOME: '/h' }), 'r2');
    assert.equal(r2.env['D'], 'node');
    assert.deepEqual(r2.exec.at(-1), ['echo', 'r2', 'clab-Lab.1', '/lab/clab-Lab.1']);
    assert.deepEqual(r2.binds[1], {
      source: '/lab/r2.conf',
      target: '/etc/x.conf',
      readOnly: false,
    });
    assert.equal(r2.sysctls['net.ipv4.ip_forward'], '1');
  });

  it("lets the file's sysctls override the image's", () => {
    const topology = read(inherited, { HOME: '/h' });
    // The frr image sets 1, and the file's defaults set 0.
    assert.equal(getNode(topology, 'R1.Core').sysctls['net.ipv4.ip_forward'], '0');
    assert.equal(getNode(topology, 'R1.Core').sysctls['net.ipv6.conf.all.forwarding'], '1');
  });

  it('inherits the kind from the group, and treats an undefined group as a label', () => {
    const topology = read(`
name: lab
topology:
  groups: {switches: {kind: bridge}}
  nodes:
    s: {group: switches}
    h: {group: nothing, kind: LINUX, image: alpine}
`);
    assert.deepEqual(
      topology.nodes.map((n) => [n.name, n.kind, n.image, n.mappedImage]),
      [
        ['s', 'bridge', '', 'bridge'],
        ['h', 'linux', 'alpine', 'tools'],
      ],
    );
  });

  it('keeps the source text of values like Go: 010, on, 1e3, null', () => {
    const { nodes } = read(`
name: lab
topology:
  nodes:
    a: {kind: linux, image: alpine, env: {A: 010, B: on, C: 1e3, D: , E: 'x: y'}, labels: {n: 1.50}}
`);
    assert.deepEqual(nodes[0]?.env, { A: '010', B: 'on', C: '1e3', D: '', E: 'x: y' });
    assert.deepEqual(nodes[0].labels, { n: '1.50' });
  });

  it('lets env override env files', () => {
    const { nodes } = read(`
name: lab
topology:
  nodes:
    a: {kind: linux, image: alpine, env-files: [common.env], env: {A: node}}
`);
    assert.deepEqual(nodes[0]?.env, { A: 'node', B: 'from file' });
  });

  it('substitutes environment variables before parsing', () => {
    const text = `
name: \${LAB:=lab}
topology:
  nodes:
    a: {kind: linux, image: alpine, env: {ADVERT: "\${ADVERT:=1}", KEEP: $NOT_SET}}
`;
    assert.deepEqual(read(text).nodes[0]?.env, { ADVERT: '1', KEEP: '$NOT_SET' });
    assert.equal(read(text, { ADVERT: '0.1' }).nodes[0]?.env['ADVERT'], '0.1');
  });

  it('resolves anchors and merges', () => {
    const { nodes } = read(`
name: lab
topology:
  nodes:
    a: &host
      kind: linux
      image: alpine
    b:
      <<: *host
      labels: {role: other}
`);
    assert.deepEqual(
      nodes.map((n) => n.mappedImage),
      ['tools', 'tools'],
    );
  });

  it('reports ignored settings by node and key', () => {
    const { notHonoured } = read(`
name: lab
mgmt: {network: x}
topology:
  defaults: {kind: linux, image: alpine, memory: 1Gb}
  nodes:
    a: {ports: ['80:80'], binds: ['/lib/modules:/lib/modules'], env: {__IMPORT_ENVS: true}}
  links:
    - endpoints: ['a:eth1', 'host:veth1']
    - type: dummy
      endpoint: {node: a, interface: eth2}
`);
    assert.deepEqual(
      notHonoured.map((n) => [n.node, n.key, n.position.line]),
      [
        [undefined, 'mgmt', 3],
        ['a', 'ports', 7],
        ['a', 'memory', 5],
        ['a', 'binds', 7],
        ['a', 'env', 7],
        ['a', 'links', 9],
      ],
    );
  });
});

describe('readTopology: containerlab compatibility', () => {
  it('keeps the first of equal list entries across all levels', () => {
    const { nodes } = read(`
name: lab
topology:
  defaults: {kind: linux, image: alpine, exec: [echo 1, echo 2], binds: ['a:/x', 'b:/x']}
  nodes:
    a: {exec: [echo 3, echo 1, echo 3], binds: ['a:/x']}
`);
    assert.deepEqual(nodes[0]?.exec, [
      ['echo', '1'],
      ['echo', '2'],
      ['echo', '3'],
    ]);
    assert.deepEqual(
      nodes[0].binds.map(({ source }) => source),
      ['/lab/b'],
    );
  });

  it('treats 0 and null as unset', () => {
    const { nodes, notHonoured } = read(`
name: lab
topology:
  defaults: {kind: linux, image: alpine, startup-delay: 5, cpu: 1.5, dns: {servers: [10.0.0.1]}}
  nodes:
    a: {startup-delay: 0, cpu: 0, dns: , ports: }
`);
    assert.equal(nodes[0]?.settings?.startupDelayS, 5);
    assert.equal(nodes[0].settings.container?.['cpu'], 1.5);
    assert.deepEqual(nodes[0].settings.dns?.servers, ['10.0.0.1']);
    assert(!notHonoured.some(({ key }) => key === 'ports'));
  });

  it('looks up kinds in any case, and prefers an exact match', () => {
    const { nodes } = read(`
name: lab
topology:
  defaults: {image: alpine}
  kinds: {Linux: {env: {A: 1}}, LINUX: {env: {A: 2}}}
  nodes: {a: {kind: Linux}, b: {kind: linux}}
`);
    assert.deepEqual(
      nodes.map(({ kind, env }) => `${kind} ${env.A}`),
      ['linux 1', 'linux 2'],
    );
  });

  it("does not apply the kind's group to a node without keys", () => {
    const { nodes } = read(`
name: lab
topology:
  defaults: {kind: linux, image: alpine}
  kinds: {linux: {group: g}}
  groups: {g: {env: {A: 1}}}
  nodes: {a: , b: {}}
`);
    assert.deepEqual(
      nodes.map(({ env }) => env),
      [{}, { A: '1' }],
    );
  });

  it('renames an interface whose name is too long, and keeps the original as an alternative name', () => {
    const { links, nodes } = read(`
name: lab
topology:
  defaults: {kind: linux, image: alpine}
  nodes: {a: , b: }
  links: [{endpoints: ['a:ethernet-1/1-uplink', 'b:eth1']}]
`);
    const [link] = links;
    assert.match(link?.a.interface ?? '', /^clab-[0-9a-f]{8}$/);
    assert.equal(link?.a.altName, 'ethernet-1-1-uplink');
    const words = ['ip', 'link', 'property', 'add', 'dev', link.a.interface, 'altname'];
    assert.deepEqual(nodes[0]?.exec, [[...words, 'ethernet-1-1-uplink']]);
    assert.deepEqual(nodes[1]?.exec, []);
  });

  it('skips binds of files that containerlab generates, with a notice', () => {
    const text = `
name: lab
topology:
  defaults: {kind: linux, image: alpine}
  nodes:
    a: {binds: ['clab-lab/topology-data.json:/t.json', '__clabDir__/.tls/ca:/ca']}
`;
    const options = { environment: {}, directory: '/lab', exists: () => false };
    const { nodes, notHonoured } = readTopology(text, 'x.yml', options);
    assert.deepEqual(nodes[0]?.binds, []);
    assert.deepEqual(
      notHonoured.map(({ key }) => key),
      ['binds', 'binds'],
    );
  });

  it("reports unset variables, except in commands for a node's shell", () => {
    const { notHonoured } = read(`
name: lab # $COMMENT
topology:
  nodes:
    a: {kind: linux, image: 'alpine:\${TAG}', exec: ['sh -c "echo $HOSTNAME"'], env: {A: $A}}
`);
    assert.deepEqual(
      notHonoured.map(({ message, position }) => [/variable (\w+)/.exec(message)?.[1], position.column]),
      [
        ['TAG', 37],
        ['A', 89],
      ],
    );
  });

  it('reports an invalid line in an env file once for all nodes', () => {
    const text = `
name: lab
topology:
  defaults: {kind: linux, image: alpine, env-files: [bad.env, none.env]}
  nodes: {a: , b: }
`;
    const readFile = (path: string): string | undefined => (path === '/lab/bad.env' ? 'A=1\nno' : undefined);
    assert.throws(
      () => readTopology(text, 'x.yml', { environment: {}, directory: '/lab', readFile }),
      ({ problems }: ChaosError) => {
        assert.deepEqual(
          problems.map(({ position: { file, line, column } }) => [file, line, column]),
          [
            ['x.yml', 4, 63],
            ['/lab/bad.env', 2, 1],
          ],
        );
        return true;
      },
    );
  });
});

describe('readTopology: links', () => {
  const nodes = 'nodes: {a: , b: , c: {network-mode: none}}';
  const withLinks = (...links: string[]): Topology =>
    read(
      ['name: lab', 'topology:', '  defaults: {kind: linux, image: alpine}', `  ${nodes}`, '  links:']
        .concat(links.map((link) => `    ${link}`))
        .join('\n'),
    );

  it('names a link by its own name, a~b if unique, or its endpoints', () => {
    const { links } = withLinks(
      "- endpoints: ['a:eth1', 'b:eth1']",
      "- endpoints: ['b:eth2', 'a:eth2']",
      "- endpoints: ['a:eth3', 'c:eth0']",
      '- {type: veth, endpoints: [{node: b, interface: e.1}, {node: c, interface: xy}]}',
      "- {endpoints: ['a:eth4', 'b:eth4'], vars: {chaos: {name: wan}}}",
    );
    assert.deepEqual(
      links.map((link) => link.id),
      ['a:eth1~b:eth1', 'b:eth2~a:eth2', 'a~c', 'b~c', 'wan'],
    );
  });

  it('reads rate, limit and mtu from the chaos vars, with defaults', () => {
    const { links } = withLinks(
      "- {endpoints: ['a:eth1', 'b:eth1'], vars: {chaos: {rate: 10mbit, limit: 50, mtu: 1500}, other: 1}}",
      "- {endpoints: ['a:eth2', 'c:eth2'], mtu: 9000, labels: {x: y}}",
      "- {endpoints: ['b:eth3', 'c:eth3']}",
    );
    assert.deepEqual(
      links.map((link) => [link.rateBitPerSec, link.queueLimitPackets, link.mtu]),
      [
        [10e6, 50, 1500],
        [100e6, 1000, 9000],
        [100e6, 1000, 9500],
      ],
    );
  });

  it('gives each endpoint a deterministic MAC unless one is configured', () => {
    const { links } = withLinks(
      "- endpoints: ['a:eth1', 'b:eth1']",
      '- {type: veth-stitch, endpoints: [{node: b, interface: e1, mac: "02:00:00:00:00:AA"}, {node: c, interface: e1}]}',
    );
    // The first bytes of sha256('a:eth1') and sha256('b:eth1'), from sha256sum.
    assert.equal(links[0]?.a.mac, 'aa:c1:ab:5d:9f:6a');
    assert.equal(links[0].b.mac, 'aa:c1:ab:97:c3:fd');
    assert.equal(links[1]?.a.mac, '02:00:00:00:00:aa');
  });
});

describe('planCopies', () => {
  it('plans one copy of each source and rewrites the binds', () => {
    const topology = read(`
name: lab
topology:
  defaults: {kind: linux, image: alpine, binds: ['common.conf:/etc/c.conf:ro']}
  nodes:
    a: {binds: ['a/x.conf:/etc/x.conf']}
    b: {binds: ['b/x.conf:/etc/x.conf']}
`);
    const planned = planCopies(topology);
    assert.deepEqual(planned.copies, [
      { from: '/lab/common.conf', to: 'lab/0/common.conf' },
      { from: '/lab/a/x.conf', to: 'lab/1/x.conf' },
      { from: '/lab/b/x.conf', to: 'lab/2/x.conf' },
    ]);
    assert.deepEqual(getNode(planned.topology, 'b').binds, [
      { source: 'lab/0/common.conf', target: '/etc/c.conf', readOnly: true },
      { source: 'lab/2/x.conf', target: '/etc/x.conf', readOnly: false },
    ]);
    assert.equal(getNode(topology, 'b').binds[1]?.source, '/lab/b/x.conf');
  });
});

describe('readTopology: warnings', () => {
  it('warns about a misspelled group and about shell operators in exec', () => {
    const { nodes, notHonoured } = read(`
name: x
topology:
  defaults: {kind: linux, image: linux}
  groups: {routers: {image: frr}}
  nodes:
    a: {group: Routers}
    b: {group: left}
    c:
      exec:
        - echo 1 > /proc/sys/net/ipv4/ip_forward
        - sh -c 'echo 1 > /dev/null && true'
`);
    assert.deepEqual(
      nodes.map(({ mappedImage }) => mappedImage),
      ['linux', 'linux', 'linux'],
    );
    assert.deepEqual(
      notHonoured.map(({ node, key, message, position }) => [
        `${String(node)} ${key} ${String(position.line)}`,
        /'[^']*'(?= is not defined| is passed to )/u.exec(message)?.[0],
      ]),
      [
        ['a group 7', "'Routers'"],
        ['c no shell 11', "'>'"],
      ],
    );
  });
});

describe('readTopology without options', () => {
  it('uses an empty environment', () => {
    const text = 'name: ${NAME:=ring}\ntopology: { nodes: { a: { kind: linux, image: chaos/frr } } }\n';
    assert.equal(readTopology(text, 'x.yml').name, 'ring');
    assert.equal(readTopology(text, 'x.yml', {}).name, 'ring');
    assert.throws(() => readTopology('a: 1', 'x.yml'), { name: 'ChaosError', code: 'invalid' });
  });
});
