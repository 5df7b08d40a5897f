import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { checkBuiltInImages } from '../../../../../src/orchestration/runner/images/image-checks.ts';

const node = (image: string, mappedImage: string) => ({
  name: 'r',
  kind: 'linux',
  image,
  mappedImage,
  position: { file: 'l', line: 1, column: 1 },
  binds: [],
  exec: [],
  env: {},
  labels: {},
  sysctls: {},
});
const plan = (nodes, overrides = {}) => ({ topology: { name: 'l', nodes, links: [], ...overrides }, needs: {} });
const frr = { name: 'frr', release: 'bookworm', layers: [], packages: {}, config: {} };
const selectImageChecks = (checks) => checks.filter(({ name }) => name.startsWith('image '));

describe('checkBuiltInImages', () => {
  const nodes = [
    node('frrouting/frr:8.4', 'frr'),
    node('frrouting/frr:10.3', 'frr'),
    node('nginx', 'nginx'),
    node('bird', 'bird'),
  ];

  it('checks the images of the named scenarios, and suggests a command for missing ones', () => {
    const checks = selectImageChecks(
      checkBuiltInImages([plan(nodes)], [frr, { ...frr, name: 'base' }, { ...frr, name: 'engine' }]),
    );
    assert.deepEqual(
      checks.map(({ name, ok, fix }) => [name, ok, fix?.join(' ')]),
      [
        ['image base', true, undefined],
        ['image engine', true, undefined],
        ['image bird', false, 'chaos images build bird nginx'],
        ['image frr', true, undefined],
        ['image frr@trixie', false, 'chaos images build frr --release trixie'],
        ['image nginx', false, 'chaos images build bird nginx'],
      ],
    );
  });

  it('builds with the Node.js of this process if only root can build images', () => {
    const [{ fix }] = checkBuiltInImages([plan([node('bird', 'bird')])], [], 'root');
    assert.deepEqual(fix.slice(-5), ['images', 'build', 'base', 'engine', 'bird']);
    // Use an empty environment, because sudo replaces PATH.
    const argv = [...fix.slice(1, 3), '-p', 'process.execPath'];
    const nodePath = execFileSync('/usr/bin/env', argv, { env: {}, encoding: 'utf8' });
    assert.equal(nodePath.trim(), process.execPath);
  });

  it('suggests no fix if images cannot be built here', () => {
    assert(checkBuiltInImages([plan(nodes)], [], 'nobody').every(({ fix }) => fix === undefined));
  });

  it('treats missing images as optional if no scenario is named', () => {
    const checks = selectImageChecks(checkBuiltInImages(undefined, []));
    assert(checks.length > 10);
    assert(checks.every(({ ok, optional, fix }) => !ok && optional && fix === undefined));
  });

  it('checks no images for an existing lab', () => {
    const attached = { attached: { nodes: [] } };
    assert.deepEqual(selectImageChecks(checkBuiltInImages([plan(nodes, attached)], [])), []);
  });
});
