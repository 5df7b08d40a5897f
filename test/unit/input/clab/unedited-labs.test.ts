import assert from 'node:assert/strict';
import { readDocument, readTopology } from '../../../../src/input/clab/read-topology.ts';
import { getFrrNotices, planFrrStart } from '../../../../src/model/service/daemons/frr-start.ts';

function readError(text, options = {}) {
  try {
    readTopology(text, 'my lab.yml', { directory: '/lab', ...options });
  } catch (error) {
    return error;
  }
  return assert.fail('the lab is valid');
}

describe('the command that fixes a lab', () => {
  const lab = (nodes) => `name: l
topology:
  defaults: {kind: linux, image: alpine}
  nodes:
    b:
${nodes.map((node) => `    ${node}`).join('\n')}
  links: [{endpoints: ['a:eth1', 'b:eth1']}]
`;
  const exists = (path) => path.endsWith('.env.example');
  const getCommand = (nodes, options = {}) => readError(lab(nodes), { exists, ...options }).hint?.split('\n')[0];
  const nodes = [
    'a: {image: acme/r, binds: [a/logs:/var/log/r, r.env:/r.env]}',
    'grafana: {image: grafana/grafana, binds: [data:/data]}',
    'grafana2: {image: grafana/grafana}',
    'k: {kind: k8s-kind}',
    'side: {network-mode: "container:a"}',
  ];

  it('covers all problems, and repeats the options', () => {
    const target = "'my lab.yml' --image x=y --without old,grafana,grafana2,k,side";
    assert.equal(
      getCommand([...nodes, 'old:'], { without: ['old'], invocation: { images: { x: 'y' }, without: ['old'] } }),
      `run: cp -r /lab/r.env.example /lab/r.env && mkdir -p /lab/a/logs && chaos images pull ${target} && chaos validate ${target}`,
    );
    const fixed = { exists: () => true, isPulled: (image) => image === 'acme/r', without: ['grafana*,k,side'] };
    assert.equal(readTopology(lab(nodes), 'l', fixed).nodes.length, 2);
  });

  it('names the key of a scenario instead of an option', () => {
    assert.equal(
      getCommand(['a: {image: acme/r}', 'k: {kind: k8s-kind}'], { invocation: { scenario: 's.yml' } }),
      "set without: [k] under 'lab' in s.yml, then run: chaos images pull s.yml",
    );
  });

  it('does not offer an empty directory for a configuration, or claim to fix other problems', () => {
    assert.equal(
      getCommand(['a: {binds: [r1:/etc/frr, www:/usr/share/nginx/html, data/x.conf:/x.conf]}']),
      "to leave out the nodes whose files are missing, run: chaos validate 'my lab.yml' --without a",
    );
    for (const key of ['binds: [r1:/etc/frr]', 'imag: x']) {
      assert.equal(
        getCommand([`a: {image: acme/r, ${key}}`]),
        "to fix some of them, run: chaos images pull 'my lab.yml'",
      );
    }
  });

  it('does not offer a directory for a file in /etc, or the same command twice', () => {
    assert.doesNotMatch(getCommand(['a: {binds: [data/daemons:/etc/frr/daemons]}']), /mkdir/u);
    const { hint } = readError(lab(['a: {image: acme/r}', 'prom: {binds: [prom.yml:/prom.yml]}']), { exists });
    assert.equal(hint.match(/run: /gu).length, 1);
  });

  it('also offers built-in images if the names of all missing images suggest one', () => {
    const getOffer = (images) => readError(lab(images)).hint.split('\n')[1]?.trim();
    assert.equal(
      getOffer(['a: {image: "frr-ssh:latest"}']),
      "to use built-in images instead, run: chaos validate 'my lab.yml' --image frr-ssh:latest=frr",
    );
    assert.equal(getOffer(['a: {image: acme-router}']), undefined);
  });

  it('keeps all nodes of a lab without links', () => {
    const { hint } = readError('name: l\ntopology: {nodes: {a: {kind: linux, image: acme/r}, b: {kind: bridge}}}');
    assert.equal(hint, "run: chaos images pull 'my lab.yml'");
  });
});

describe('syntax that containerlab accepts', () => {
  const text = `name: "l"#comment
# docker ps --format {{.Names}}
topology:
  nodes:
    a:
      kind: linux
      image: 'alpine'#comment
      cmd: echo
        "x"#y
      entrypoint: |
        ["x"]#y
      exec:
      - "echo 'one
      two' #three"
      labels: {a: b#c,#comment
      d: e}#comment
  links:
    - endpoints: [
      "a:eth1", # it's ]
host:x
    ]#comment
`;

  for (const ending of ['\n', '\r\n']) {
    it(`reads comments without a space and short indentation, with ${JSON.stringify(ending)}`, () => {
      const exec = ["echo 'one two' #three"];
      const a = {
        kind: 'linux',
        image: 'alpine',
        cmd: 'echo "x"#y',
        entrypoint: '["x"]#y\n',
        exec,
        labels: { a: 'b#c', d: 'e' },
      };
      assert.deepEqual(readDocument(text.replaceAll('\n', ending), 'l', { environment: {} }), {
        name: 'l',
        topology: { nodes: { a }, links: [{ endpoints: ['a:eth1', 'host:x'] }] },
      });
    });
  }

  it('reports a problem at its position in the unchanged file', () => {
    const { line, column } = readError(text.replace('"a:eth1"', '"z:eth1"')).problems[0].position;
    assert.deepEqual([line, column], [19, 7]);
  });

  it('starts the daemons of the kind frr with its startup configuration', () => {
    const lab = `name: l
topology:
  defaults: {kind: frr, image: 'quay.io/frrouting/frr:containerlab-10.7.1', startup-config: __clabNodeName__.conf}
  nodes: {a: {daemons: [ospfd, zebra]}, b: {}}`;
    const config = 'router rip\n';
    const { nodes, notHonoured } = readTopology(lab, '/lab/l.yml', { readFile: () => config });
    assert.deepEqual(notHonoured, []);
    assert.deepEqual(nodes[0].binds, [{ source: '/lab/a.conf', target: '/etc/frr/frr.conf', readOnly: false }]);
    const files = (path) => (path === '/etc/frr/frr.conf' ? config : undefined);
    const [a, b] = nodes.map((node) => planFrrStart(node, files).services.map(({ name }) => name));
    assert.deepEqual(a, ['mgmtd', 'zebra', 'ospfd', 'staticd']);
    assert.ok(b.includes('ripd') && b.includes('bgpd'));
    assert.deepEqual(
      nodes.map((node) => getFrrNotices(node, files).length),
      [1, 0],
    );
    assert.match(readError(lab, { readFile: () => 'hostname {{ .ShortName }}' }).problems[0].message, /template/);
  });

  it('reads the keys of earlier versions', () => {
    const node = '{kind: linux, image: alpine, mgmt_ipv4: 10.9.0.7, publish: [tcp/22]}';
    const { nodes, notHonoured } = readTopology(
      `name: l\nmgmt: {ipv4_subnet: 10.9.0.0/16}\ntopology: {nodes: {a: ${node}}}`,
      'l',
    );
    assert.equal(nodes[0].management.address, '10.9.0.7/16');
    assert.deepEqual(
      notHonoured.map(({ key }) => key),
      ['mgmt', 'publish'],
    );
  });
});
