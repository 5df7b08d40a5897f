import { nodeKeys, LAB_FILE_DRIVERS, type KeySupport } from './node-keys.ts';
import type { LinkType } from './shape.ts';

const NO_PEER_DESCRIPTION =
  'the node gets a dummy interface that is up and has no peer. chaos prints a note that suggests adding a node';

const linkTypeDescriptions: Readonly<Record<LinkType, string>> = {
  brief:
    'a link that you can inject faults into; if one endpoint is `host:`, `macvlan:` or `mgmt-net:`, see that type below',
  veth: 'a link that you can inject faults into',
  'veth-stitch': 'a link that you can inject faults into',
  dummy: 'a dummy interface that is up',
  macvlan:
    'in bridge mode, nodes with the same parent interface are connected through a switch (`macvlan-<parent>`), and you can inject faults into its links. Hosts outside the lab are unreachable, and chaos prints a note. In other modes, or with only one node, ' +
    NO_PEER_DESCRIPTION,
  'mgmt-net':
    'the nodes are connected through a switch (`mgmt-lan`), and you can inject faults into its links. Hosts outside the lab are unreachable, and chaos prints a note. With only one node, ' +
    NO_PEER_DESCRIPTION,
  host: NO_PEER_DESCRIPTION,
  vxlan: NO_PEER_DESCRIPTION,
  'vxlan-stitch': NO_PEER_DESCRIPTION,
};

/** Generates docs/reference/lab-keys.md from the tables of node keys and link types. */
export function renderLabKeyDocs(): string {
  const rows = Object.entries(nodeKeys).map(([key, support]) => {
    const [netns = '', containers = ''] = LAB_FILE_DRIVERS.map((driver) => formatKeySupport(support[driver]));
    return `| \`${key}\` | ${netns} | ${containers === netns ? 'same as netns' : containers} |`;
  });
  return [
    '# Lab file keys by driver',
    '',
    'A lab file is a containerlab topology. chaos accepts every key that containerlab 0.79 accepts. The table shows how each node',
    'key behaves with `--driver netns` and `--driver containerlab`. If your lab uses a key that is marked **ignored**,',
    '`chaos validate` prints a note with the node and the key, and every run records the note in its event log.',
    'In a [lab with vendor nodes](../guides/existing-labs.md#deploy-a-lab-with-vendor-nodes), containerlab applies all keys itself.',
    '',
    'This page is generated from `src/lab/clab/node-keys.ts` and `key-docs.ts`. The tests in `test/lab/containerlab/keys.test.ts`',
    'and `links.test.ts` verify it on running nodes.',
    '',
    '## Node keys',
    '',
    '| key | netns | containerlab |',
    '| --- | --- | --- |',
    ...rows,
    '',
    '## Link types',
    '',
    'Links behave the same with both drivers. A node of kind `bridge` is a switch (a Linux bridge). A node of kind `ovs-bridge` also',
    'gets a Linux bridge, and chaos prints a note. Nodes of kind `host` are not supported.',
    '',
    'A link that you can inject faults into takes the [settings](lab-files.md#link-settings) `name`, `rate`, `delay`, `jitter`, `loss`,',
    '`limit` and `mtu` under `vars.chaos`.',
    '',
    '| type | behavior |',
    '| --- | --- |',
    ...Object.entries(linkTypeDescriptions).map(([type, support]) => `| \`${type}\` | ${support} |`),
    '',
  ].join('\n');
}

function formatKeySupport(support: KeySupport): string {
  if ('behavior' in support) return support.behavior;
  const supportedValueNote =
    support.supportedValue === undefined ? '' : ` (\`${support.supportedValue}\` works as expected)`;
  const exception = support.exception === undefined ? '' : `. Exception: ${support.exception}`;
  return `**ignored**: ${support.ignoredNote}${supportedValueNote}${exception}`;
}
