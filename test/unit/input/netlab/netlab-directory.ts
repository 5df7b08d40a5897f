import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const IMAGES = {
  frr: 'chaos/frr',
  linux: 'python:3.13-alpine',
  bird: 'netlab/bird:latest',
  dnsmasq: 'netlab/dnsmasq:latest',
};

/**
 * Writes a lab in the layout of `netlab create`, and returns the path of its clab.yml. Each node has a `device`, its
 * `files` as [name, target, mode, text], and optionally more host `vars` and `clab` keys. A file without a target and a
 * mode is left to Ansible.
 */
export function writeNetlabDirectory(directory, nodes, links = [], moreFiles = {}) {
  const output = { 'group_vars/all/topology.json': JSON.stringify({ netlab_name: 'demo', netlab_provider: 'clab' }) };
  const groups = {};
  const lines = ['name: demo', 'mgmt:', '  network: netlab_mgmt', '  ipv4-subnet: 192.168.121.0/24'];
  lines.push('topology:', '  nodes:');
  for (const [index, [name, { device, files = [], vars = {}, clab = {} }]] of Object.entries(nodes).entries()) {
    lines.push(`    ${name}:`);
    if (device === undefined) {
      lines.push('      kind: bridge');
      continue;
    }
    const own = files.filter(([, target, mode]) => target !== '' || mode !== '');
    const binds = own.flatMap(([source, target]) => (target === '' ? [] : `node_files/${name}/${source}:${target}`));
    const keys = { 'mgmt-ipv4': `192.168.121.${101 + index}`, kind: 'linux', image: IMAGES[device], binds, ...clab };
    for (const [key, value] of Object.entries(keys)) lines.push(`      ${key}: ${JSON.stringify(value)}`);
    for (const [source, , , text = ''] of files) output[`node_files/${name}/${source}`] = text;
    groups[device] ??= { hosts: {} };
    groups[device].hosts[name] = { ansible_host: `clab-demo-${name}`, id: index + 1 };
    const host = {
      clab: { config_templates: own.map(([source, target, mode]) => ({ source, target, ...(mode && { mode }) })) },
      netlab_ansible_skip_module: own.map(([source]) => source),
      ...vars,
    };
    output[`host_vars/${name}/topology.json`] = JSON.stringify(host, null, 2);
  }
  output['hosts.yml'] = JSON.stringify(groups);
  output['clab.yml'] = [...lines, `  links: ${JSON.stringify(links.map((endpoints) => ({ endpoints })))}\n`].join('\n');
  for (const [path, text] of Object.entries({ ...output, ...moreFiles })) {
    if (text === undefined) continue;
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
  return join(directory, 'clab.yml');
}
