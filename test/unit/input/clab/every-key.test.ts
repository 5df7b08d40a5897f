import assert from 'node:assert/strict';
import { labFields, nodeShape } from '../../../../src/input/clab/lab-fields.ts';
import { LAB_FILE_DRIVERS } from '../../../../src/input/clab/node-keys.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { linkTypes } from '../../../../src/input/clab/shape.ts';
import { getSettingsIgnoredBy } from '../../../../src/model/topology/topology.ts';
import { findEffect, withValue } from '../key-effects.ts';

const LAB = {
  name: 'lab',
  topology: {
    defaults: { kind: 'linux', image: 'chaos/linux' },
    groups: { other: { hostname: 'member' } },
    nodes: { a: {}, b: {}, other: {} },
  },
};
const SCALARS = { text: 'other', any: 'other', integer: 1400, unsigned: 7, number: 2, flag: false, duration: '1h' };
/** Values for the keys that do not take any value of their type. */
const SAMPLES = {
  kind: 'bridge', image: 'chaos/frr', binds: ['/x:/x'], 'network-mode': 'none', tmpfs: { '/data': '' }, 'shm-size': '1MB',
  memory: '1GB', 'restart-policy': 'always', 'mgmt-ipv4': '172.20.20.9', mgmt_ipv4: '172.20.20.9', test: ['CMD', 'true'],
  'ipv4-subnet': '10.9.0.0/24', ipv4_subnet: '10.9.0.0/24', mac: '02:00:00:00:00:09', ipv4: '10.0.0.1/24',
  ipv6: '2001:db8::1/64', stage: 'create', target: 'container', phase: 'on-exit', mode: 'private',
}; // prettier-ignore

function createSample(shape, key) {
  if (key in SAMPLES) return shape.list ? [SAMPLES[key]].flat() : SAMPLES[key];
  if (shape.list) return [createSample(shape.list)];
  if (shape.map) return { name: createSample(shape.map) };
  if (!shape.fields) return SCALARS[shape];
  return Object.fromEntries(Object.entries(shape.fields).map(([name, field]) => [name, createSample(field, name)]));
}

function read(document, driver = 'netns') {
  const options = { readFile: () => 'A=1', foreignImages: driver === 'containerlab' };
  const lab = readTopology(JSON.stringify(document), 'lab.clab.yml', options);
  // Only Docker reads `container`.
  const nodes = lab.nodes.map((node) =>
    driver === 'netns' ? withValue(node, ['settings', 'container'], undefined) : node,
  );
  return { ...lab, nodes, notHonoured: getSettingsIgnoredBy(lab, driver) };
}

function listSilentKeys(document, parent, fields, driver) {
  const before = read(document, driver);
  return Object.entries(fields).flatMap(([key, shape]) => {
    const path = [...parent, key];
    const nested = key === 'endpoints' ? [[...path, '0'], shape.list.fields ?? {}] : [path, shape.fields];
    if (nested[1]) return listSilentKeys(document, ...nested, driver).map((name) => `${key}.${name}`);
    const after = read(withValue(document, path, createSample(shape, key)), driver);
    return findEffect(before, after) === 'silent' ? [key] : [];
  });
}

describe('every key of a containerlab file changes the lab or gets a note', () => {
  it('at the top level', () => {
    const { topology: _, ...fields } = labFields;
    assert.deepEqual(listSilentKeys(LAB, [], fields), []);
  });

  for (const driver of LAB_FILE_DRIVERS) {
    it(`in a node, with the ${driver} driver @slow`, () => {
      const mgmt = [{ network: 'first' }, { network: 'other', 'ipv4-subnet': '10.8.0.0/24' }];
      const lab = withValue(
        { ...LAB, mgmt },
        ['topology', 'defaults', 'image'],
        driver === 'netns' ? 'linux' : 'acme/app',
      );
      // A node in namespaces has every capability already.
      const expected = driver === 'netns' ? ['cap-add'] : [];
      assert.deepEqual(listSilentKeys(lab, ['topology', 'nodes', 'a'], nodeShape.fields, driver), expected);
    });
  }

  for (const [type, { type: _, ...fields }] of Object.entries(linkTypes)) {
    it(`in a link of type ${type}`, () => {
      const ends = ['a', 'b'].map((node) => (type === 'brief' ? `${node}:eth1` : { node, interface: 'eth1' }));
      // One note covers the keys that describe the end outside the lab.
      const outside = Object.keys(fields).filter((key) => !(key in linkTypes.dummy) && key !== 'endpoints');
      const link = {
        type,
        ...(fields.endpoints ? { endpoints: ends } : { endpoint: ends[0] }),
        ...Object.fromEntries(outside.map((key) => [key, createSample(fields[key], key)])),
      };
      const lab = withValue(LAB, ['topology', 'links'], [link]);
      assert.equal(
        read(lab).notHonoured.some(({ message }) => message.includes('external link')),
        outside.length > 0,
      );
      assert.deepEqual(listSilentKeys(lab, ['topology', 'links', '0'], fields), outside);
    });
  }

  it('in the addresses of a link, unless chaos or an exec line adds them', () => {
    const lab = withValue(LAB, ['topology', 'links'], [{ endpoints: ['a:eth1', 'b:eth1'], ipv4: ['10.0.0.1/24'] }]);
    const listNotes = (a) => read(withValue(lab, ['topology', 'nodes', 'a'], a)).notHonoured;
    assert.match(listNotes({})[0].message, /not applied.*addresses: auto/);
    assert.deepEqual(listNotes({ config: { vars: { chaos: { addresses: 'auto' } } } }), []);
    assert.deepEqual(listNotes({ exec: ['ip address add 10.0.0.1/24 dev eth1'] }), []);
  });

  it('in sysctls', () => {
    const shared = ['net.core.rmem_max', 'net/netfilter/nf_conntrack_max', 'kernel.panic'];
    const sysctls = Object.fromEntries(
      [...shared, 'kernel.shmmax', 'vm.max_map_count', 'net.core.somaxconn'].map((key) => [key, '1']),
    );
    const { notHonoured } = read(withValue(LAB, ['topology', 'nodes', 'a'], { sysctls }));
    assert.deepEqual(
      notHonoured.map(({ message }) => /cannot change (\S+),/.exec(message)[1]),
      shared,
    );
  });

  it('in vars.chaos of a lab with vendor nodes', () => {
    const nodes = { a: { kind: 'ceos' }, b: { config: { vars: { chaos: { addresses: 'auto' } } } } };
    const links = [{ endpoints: ['a:eth1', 'b:eth1'], vars: { chaos: { name: 'wan', mtu: 1400 } } }];
    const { notHonoured } = read({ ...LAB, topology: { ...LAB.topology, nodes, links } });
    assert.deepEqual(
      notHonoured.map(({ key }) => key),
      ['vars.chaos.addresses', 'vars.chaos.mtu'],
    );
  });
});
