import { linkUses } from './link-uses.ts';
import { nodeKeys, TABLE_DRIVERS, type KeyUse } from './node-keys.ts';

/** What docs/reference/lab-keys.md says: every key of a node, by driver, and every type of link, from the tables. Markdown. */
export function keyDocs(): string {
  const rows = Object.entries(nodeKeys).map(([key, use]) => {
    const [netns = '', containers = ''] = TABLE_DRIVERS.map((driver) => textOf(use[driver]));
    return `| \`${key}\` | ${netns} | ${containers === netns ? 'same as netns' : containers} |`;
  });
  return [
    '# Lab file keys by driver',
    '',
    'A lab file is a containerlab topology. chaos accepts every key that containerlab 0.79 accepts. The table shows how each node',
    'key behaves with `--driver netns` and `--driver containerlab`. If your lab uses a key that is marked **ignored**,',
    '`chaos validate` prints a note with the node and the key, and every run records the note in its event log.',
    '',
    'This page is generated from `src/lab/clab/node-keys.ts` and `link-uses.ts`. The tests in `test/lab/containerlab/keys.test.ts`',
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
    '| type | behavior |',
    '| --- | --- |',
    ...Object.entries(linkUses).map(([type, use]) => `| \`${type}\` | ${use} |`),
    '',
  ].join('\n');
}

function textOf(use: KeyUse): string {
  if ('does' in use) return use.does;
  const unless = use.unless === undefined ? '' : ` (\`${use.unless}\` works as expected)`;
  const but = use.but === undefined ? '' : `. Exception: ${use.but}`;
  return `**ignored**: ${use.lost}${unless}${but}`;
}
