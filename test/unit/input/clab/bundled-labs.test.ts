import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { findBuiltInImage } from '../../../../src/model/service/registry.ts';

describe('bundled labs', () => {
  const files = globSync('labs/*/*.clab.yml').sort();

  it('finds the lab files', () => {
    assert.ok(files.length >= 4, files.join(', '));
  });

  for (const file of files) {
    it(`reads ${file} without problems or ignored settings`, () => {
      const topology = readTopology(readFileSync(file, 'utf8'), file, {
        environment: {},
        exists: existsSync,
      });
      assert.deepEqual(topology.notHonoured, []);
      // These two labs share the scripts of vpn-sites.
      const folder = ['tun-and-tap', 'vpn-clients'].includes(topology.name) ? 'vpn-sites' : topology.name;
      assert.equal(file, `labs/${folder}/${topology.name}.clab.yml`);
      for (const node of topology.nodes.filter(({ kind }) => kind !== 'bridge'))
        assert.equal(findBuiltInImage(node.image)?.isExact, true, node.name);
    });
  }
});
