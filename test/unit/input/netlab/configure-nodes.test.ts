import assert from 'node:assert/strict';
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostSchema } from '../../../../src/input/netlab/inventory.ts';
import { isBridge } from '../../../../src/model/topology/topology.ts';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { findEffect, withValue } from '../key-effects.ts';
import { writeNetlabDirectory } from './netlab-directory.ts';

describe('a directory that netlab has created', () => {
  const { path } = useTempDirectory();
  const INITIAL = ['initial', '', 'ns'];
  const HOST = { device: 'linux', files: [INITIAL] };

  const read = (...args) => readLab(writeNetlabDirectory(path(), ...args), {}).topology;
  const listCommands = ({ provisioning = [] }) => provisioning.map((argv) => argv.join(' '));
  const describeError = (body) => {
    try {
      body();
    } catch ({ code, message, hint, problems }) {
      const details = problems.map(
        (each) => `${each.position.file}:${each.position.line}: ${each.message} ${each.hint}`,
      );
      return [code, message, hint, ...details].join('\n');
    }
    return assert.fail('the lab was accepted');
  };

  it("runs netlab's own scripts in the order of the templates, and then the scripts that are left to Ansible", () => {
    const files = [
      ['vlan', '/etc/config/02-vlan.sh', 'sh', '#!/bin/sh'],
      ['initial', '/etc/cfg-01.sh', 'cp_sh', '#!/bin/sh'],
      ['ospf', '/etc/config/03-ospf.sh', 'sh', '#!/bin/sh'],
      ['wait', '/etc/wait.sh', 'sh', '#!/bin/sh'],
      ['daemons', '/etc/frr/daemons', ''],
      ['policy', '', '', 'route-map all permit 10'],
      ['tunnel', '', '', '#!/bin/bash'],
    ];
    const vars = { module: ['vlan', 'ospf'], config: ['tunnel', 'policy'], skip_config: ['ospf'] };
    const [router] = read({ r1: { device: 'frr', files, vars, clab: { exec: ['sleep 1'] } } }).nodes;
    assert.deepEqual(router.exec, [['sleep', '1']]);
    assert.deepEqual(listCommands(router), [
      'ip route flush type throw',
      '/etc/config/02-vlan.sh',
      '/etc/cfg-01.sh',
      'bash /etc/config/03-tunnel.sh',
      'vtysh -f /etc/config/04-policy.sh',
      'vtysh --writeconfig',
    ]);
    const bind = router.binds.find(({ target }) => target === '/etc/config/04-policy.sh');
    assert.equal(bind.source, join(path(), 'node_files/r1/policy'));
  });

  it('does not save the configuration of FRR to a read-only bind', () => {
    writeFileSync(join(path(), 'frr.conf'), '');
    const clab = { binds: ['frr.conf:/etc/frr/frr.conf:ro', 'node_files/r1/initial:/initial'] };
    const [router] = read({ r1: { device: 'frr', files: [INITIAL], clab } }).nodes;
    assert.equal(listCommands(router).at(-1), 'sh /etc/config/01-initial.sh');
  });

  it('starts BIRD and dnsmasq from built-in images, and does not run their configuration files', () => {
    const files = [INITIAL, ['ospf', '/etc/bird/ospf.mod.conf', '']];
    const DNSMASQ = '/usr/sbin/dnsmasq -R -C /etc/dnsmasq.conf --no-daemon';
    const START = `#!/bin/sh\necho "Starting"\n${DNSMASQ} &\n/usr/sbin/rsyslogd -n &\n`;
    const withStartScript = (text) => ({
      device: 'dnsmasq',
      files: [INITIAL, ['start', '/etc/netlab-start.sh', '', text]],
    });
    const { nodes, notHonoured } = read({
      b: { device: 'bird', files, vars: { module: ['ospf'] } },
      standard: withStartScript(START),
      custom: withStartScript(`${START}/usr/sbin/in.tftpd &\n`),
      old: { device: 'dnsmasq', files: [INITIAL] },
    });
    assert.equal(nodes[0].mappedImage, 'bird');
    assert.deepEqual(listCommands(nodes[0]), ['sh /etc/config/01-initial.sh']);
    const commands = nodes.slice(1).map(({ settings }) => settings.command.join(' '));
    assert.deepEqual(commands, [DNSMASQ, '/bin/sh /etc/netlab-start.sh', DNSMASQ]);
    assert.ok(notHonoured.every(({ otherLab }) => otherLab === undefined));
  });

  it('applies the tc attributes of links, and lets LANs forward LLDP', () => {
    const interfaces = [{ ifname: 'eth1', tc: { loss: 2, jitter: 5 } }, { ifname: 'eth2' }];
    const [host, lan] = read({ h: { ...HOST, vars: { interfaces } }, lan: {} }, [['h:eth1', 'lan:p1']]).nodes;
    assert.equal(listCommands(host)[0], 'tc qdisc add dev eth1 root netem delay 0ms 5ms loss 2');
    assert.deepEqual(listCommands(lan), ['ip link set br0 type bridge group_fwd_mask 65528']);
  });

  it('follows defaults.tc.enable, and notes that it may not see the setting', () => {
    const h = { ...HOST, vars: { interfaces: [{ ifname: 'eth1', tc: { loss: 2 } }] } };
    const inventory =
      "# Ansible inventory created from ['/old/wan.yml', '/old/own.yml', 'package:x.yml']\nlinux: {hosts: {h: {id: 1}}}";
    for (const [topology, defaults, expected] of [
      ['defaults.tc.enable: False', '', [false, false]],
      ['defaults: {device: frr, tc.enable: no}', '', [false, false]],
      ['nodes: [h]', 'tc: {enable: false}', [false, false]],
      ['defaults.tc: {enable: True}', 'tc.enable: false', [true, false]],
      ['defaults.stp.enable: False', '', [true, true]],
    ]) {
      const { nodes, notHonoured } = read({ h }, [], {
        'hosts.yml': inventory,
        'wan.yml': topology,
        'own.yml': defaults,
      });
      assert.deepEqual(
        [listCommands(nodes[0])[0].startsWith('tc '), notHonoured.some(({ key }) => key === 'tc')],
        expected,
        topology,
      );
    }
  });

  it('applies every variable that it reads', () => {
    const { provider: _refusedBelow, interfaces, clab, ...others } = hostSchema.shape;
    const paths = [
      ...Object.keys(others).map((key) => [key]),
      ...Object.keys(clab.unwrap().shape).map((key) => ['clab', key]),
      ...Object.keys(interfaces.unwrap().element.shape).map((key) => ['interfaces', '0', key]),
      ...['delay', 'jitter', 'loss', 'corrupt', 'duplicate', 'reorder', 'rate'].map((key) => [
        'interfaces',
        '0',
        'tc',
        key,
      ]),
    ];
    const samples = { role: 'host', module: [], config: ['ospf'], skip_config: ['ospf'], netlab_ansible_skip_module: [], config_templates: [], ifname: 'eth2', type: 'lan', tc: {} }; // prettier-ignore
    const readWith = (vars) => read({ h: { ...HOST, files: [INITIAL, ['ospf', '', '']], vars } });
    for (const path of paths) {
      const svi = { ifname: 'eth1', type: 'svi', tc: { loss: 1 }, ipv4: path[0] === 'role' };
      const vars = { role: 'router', module: ['ospf'], interfaces: [svi] };
      const changed = withValue(vars, path, samples[path.at(-1)] ?? 7);
      assert.equal(findEffect(readWith(vars), readWith(changed)), 'applied', path.join('.'));
    }
  });

  it('treats a node as a switch only if it bridges and has no routed interface', () => {
    const withInterfaces = (...interfaces) => ({ ...HOST, vars: { role: 'router', interfaces } });
    const svi = { ifname: 'vlan10', type: 'svi' };
    const { nodes } = read({
      layer2: withInterfaces({ ifname: 'eth1', type: 'lan' }, svi),
      layer3: withInterfaces({ ...svi, ipv6: true }),
      vtep: withInterfaces({ ifname: 'eth1', type: 'p2p', ipv4: '10.1.0.1/30' }, svi),
    });
    assert.deepEqual(nodes.map(isBridge), [true, false, false]);
    assert.equal(nodes[1].role, 'vlan-router');
  });

  it('reads YAML variables, templates as strings, and variables in the inventory file', () => {
    const variables = "{id: 1, interfaces: [], netlab_ansible_skip_module: [initial], clab: {config_templates: ['initial::ns']}}"; // prettier-ignore
    const withoutJson = { 'group_vars/all/topology.json': undefined, 'host_vars/h/topology.json': undefined };
    const inline = `all:\n  vars:\n    netlab_name: demo\nlinux: {hosts: {h: ${variables}}}\n`;
    const yaml = { 'group_vars/all/topology.yml': 'netlab_name: demo', 'host_vars/h/topology.yml': variables };
    for (const files of [{ 'hosts.yml': inline }, yaml]) {
      const [host] = read({ h: HOST }, [], { ...withoutJson, ...files }).nodes;
      assert.deepEqual(listCommands(host), ['sh /etc/config/01-initial.sh']);
    }
  });

  it('leaves unprovisioned nodes, and other labs in the directory, unconfigured', () => {
    const groups = { linux: { hosts: { h: { id: 1 } } }, unprovisioned: { hosts: { h: {} } } };
    const other = 'name: other\ntopology: {nodes: {h: {kind: linux, image: linux}}}\n';
    assert.deepEqual(listCommands(read({ h: HOST }, [], { 'hosts.yml': JSON.stringify(groups) }).nodes[0]), []);
    read({ h: HOST }, [], { 'other.clab.yml': other });
    assert.deepEqual(listCommands(readLab(join(path(), 'other.clab.yml'), {}).topology.nodes[0]), []);
  });

  const ROUTER = { device: 'frr', files: [['initial', '/etc/config/01-initial.sh', 'sh', '#!/bin/sh']] };
  const REFUSALS = [
    ['a missing script', { h: HOST }, { 'node_files/h/initial': undefined }, /clab\.yml:7: .*node_files\/h\/initial is missing .*netlab create/],
    ['a missing inventory', { r: ROUTER }, { 'hosts.yml': undefined }, /clab\.yml:7: .*inventory .* is missing .*netlab create/],
    ['missing group variables', { r: ROUTER }, { 'group_vars/all/topology.json': undefined }, /inventory .* is missing/],
    ['an outdated inventory', { r: ROUTER }, { 'hosts.yml': 'frr: {hosts: {}}' }, /node 'r': .*does not list it .*netlab create/],
    ['missing variables', { h: HOST }, { 'host_vars/h/topology.json': undefined }, /host_vars\/h is missing\n.*netlab create/],
    ['malformed variables', { h: { ...HOST, vars: { module: 'ospf' } } }, {}, /topology\.json:\d+: .*expected array/],
    ['another provider', { h: { ...HOST, vars: { provider: 'libvirt' } } }, {}, /provider libvirt[^]*netlab create -p clab/],
    ['an unknown mode', { h: { device: 'linux', files: [['initial', '', 'netmiko']] } }, {}, /only netlab can deploy .*'netlab up'.*attach: demo/],
    ['another device', { v: { device: 'vpp', files: [['initial', '', '']], clab: { image: 'linux' } } }, {}, /'initial' to a vpp device .*'netlab up'/],
    ['a vendor node', { s: { device: 'eos', clab: { kind: 'ceos', image: 'ceos:4' } } }, {}, /vendor's system.*'netlab up'/],
  ]; // prettier-ignore
  for (const [title, nodes, files, expected] of REFUSALS) {
    it(`refuses a lab with ${title}, and says what helps`, () => {
      const text = describeError(() => read(nodes, [], files));
      assert.match(text, /^invalid\n/);
      assert.match(text, expected);
    });
  }

  it("notes that netlab's topology was edited after the lab was created", () => {
    const file = writeNetlabDirectory(path(), { h1: HOST });
    const source = join(path(), 'topology.yml');
    const findNotice = () => readLab(file, {}).topology.notHonoured.find(({ key }) => key === 'netlab');
    writeFileSync(source, '');
    utimesSync(source, 1, 1);
    assert.equal(findNotice(), undefined);
    utimesSync(file, 1, 1);
    utimesSync(source, 60, 60);
    assert.match(findNotice().message, /run: netlab create topology\.yml/);
  });

  it('names clab.yml when it gets the directory or the netlab topology', () => {
    read({ h: HOST }, [], { 'topology.yml': 'provider: clab\nnodes: [h]\n' });
    assert.match(
      describeError(() => readLab(path(), {})),
      /did you mean .*\/clab\.yml\?/,
    );
    assert.match(
      describeError(() => readLab(join(path(), 'topology.yml'), {})),
      /a netlab topology.*netlab create -p clab/,
    );
  });
});
