import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { format, resolveConfig } from 'prettier';
import { renderFaultDocs } from '../../../src/fault/docs.ts';
import { faultKinds } from '../../../src/fault/registry.ts';
import { readTopology } from '../../../src/lab/clab/read-topology.ts';
import { generateObserverDocs } from '../../../src/observe/docs.ts';
import { observerKinds } from '../../../src/observe/registry.ts';
import { formatProbeDocs } from '../../../src/probe/docs.ts';
import { probeKinds } from '../../../src/probe/registry.ts';

const root = new URL('../../../', import.meta.url);
const labFile = 'labs/two-site-firewall/two-site-firewall.clab.yml';
const lab = readTopology(readFileSync(new URL(labFile, root), 'utf8'), labFile, {
  environment: {},
});
const labWithContainer = {
  ...lab,
  nodes: lab.nodes.map((node) => (node.name === 'server' ? { ...node, process: {} } : node)),
};

const pages = [
  { file: 'docs/reference/faults.md', text: renderFaultDocs(), kinds: faultKinds },
  { file: 'docs/reference/observers.md', text: generateObserverDocs(labWithContainer), kinds: observerKinds },
  { file: 'docs/reference/probes.md', text: formatProbeDocs(lab), kinds: probeKinds },
];

for (const { file, text, kinds } of pages) {
  describe(file, () => {
    it('matches the schemas (set CHAOS_UPDATE_DOCS=1 to regenerate it)', async () => {
      const path = new URL(file, root).pathname;
      const style = (await resolveConfig(path)) ?? {};
      const formatted = await format(text, { ...style, filepath: path });
      if (process.env['CHAOS_UPDATE_DOCS'] !== undefined) writeFileSync(path, formatted);
      assert.equal(readFileSync(path, 'utf8'), formatted);
    });

    it('has a section for every kind, with its example', () => {
      for (const { name, example } of Object.values(kinds)) {
        const section = text.split(`\n## \`${name}\`\n`)[1]?.split('\n## ')[0] ?? '';
        assert.ok(section.includes(`\`\`\`yaml\n${example}\n\`\`\``), name);
      }
    });

    it('documents the type and purpose of every parameter', () => {
      const rows = text.split('\n').filter((line) => line.startsWith('| `'));
      assert.ok(rows.length > 15);
      assert.deepEqual(
        rows.filter((row) => /\| +\|/.test(row)),
        [],
      );
    });
  });
}

describe('nested parameters', () => {
  it('are listed as a map if the user chooses their keys', () => {
    assert.match(formatProbeDocs(lab), /^\| `addresses` \| map \|/m);
  });

  it('are named by their path', () => {
    assert.match(renderFaultDocs(), /^\| `loss\.burst\.length` \| duration, `20ms` \| mean length of a burst \|$/m);
  });
});
