import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';

const options = { environment: {}, directory: '/lab' };
const packagesConfig = (...packages) => `config: {vars: {chaos: {packages: [${packages.join(', ')}]}}}`;

function read(lines, extraOptions = {}) {
  const text = ['name: x', 'topology:', ...lines.map((line) => `  ${line}`), ''].join('\n');
  return readTopology(text, 'x.clab.yml', { ...options, ...extraOptions });
}

function readProblems(lines, extraOptions) {
  try {
    read(lines, extraOptions);
  } catch (error) {
    if (error instanceof ChaosError) return error.problems;
    throw error;
  }
  return [];
}

function readPackagesByNode(lines) {
  return Object.fromEntries(read(lines).nodes.map(({ name, packages }) => [name, packages]));
}

describe('added packages', () => {
  it('uses the whole list of the most specific level: node, group, kind, defaults', () => {
    const packagesByNode = readPackagesByNode([
      `defaults: {kind: linux, image: linux, ${packagesConfig('mtr-tiny')}}`,
      `kinds: {linux: {${packagesConfig('haproxy', 'keepalived')}}}`,
      `groups: {g: {${packagesConfig('nginx')}}, h: {config: {vars: {other: 1}}}}`,
      'nodes:',
      `  a: {${packagesConfig('zsh', 'bird2', 'zsh')}}`,
      '  b: {group: g}',
      '  c: {group: h}',
      '  d:',
      `  e: {${packagesConfig()}}`,
    ]);
    assert.deepEqual(packagesByNode, {
      a: ['bird2', 'zsh'],
      b: ['nginx'],
      c: ['haproxy', 'keepalived'],
      d: ['haproxy', 'keepalived'],
      e: undefined,
    });
  });

  it('reports config as ignored only if it has other variables', () => {
    const ignoredKeys = (config) =>
      read([`nodes: {a: {kind: linux, image: linux, ${config}}}`]).notHonoured.map(({ key }) => key);
    assert.deepEqual(ignoredKeys(packagesConfig('mtr-tiny')), []);
    assert.deepEqual(ignoredKeys('config: {vars: {chaos: {packages: [mtr-tiny]}, role: spine}}'), ['config']);
  });

  it('rejects an unknown package and suggests a similar name', () => {
    const archive = new Set(['haproxy', 'keepalived']);
    const lines = [`nodes: {a: {kind: linux, image: linux, ${packagesConfig('keepalived', 'haproxi')}}}`];
    const [problem, ...others] = readProblems(lines, { packageNames: () => archive });
    assert.deepEqual(others, []);
    assert.equal(problem?.message, "Debian has no package 'haproxi'");
    assert.equal(problem.near, 'haproxy');
    assert.equal(problem.position.column, 89);
    assert.deepEqual(readProblems(lines), []);
  });

  it('rejects packages for containers and pulled images', () => {
    const lines = [`nodes: {a: {kind: linux, image: 'alpine:3', ${packagesConfig('haproxy')}}}`];
    const messages = (extraOptions) => readProblems(lines, extraOptions).map(({ message }) => message);
    assert.deepEqual(messages({ foreignImages: true }), ['packages cannot be added to containers']);
    assert.deepEqual(messages({ isPulled: () => true }), ["packages cannot be added to the pulled image 'alpine:3'"]);
  });

  it('ignores packages in an existing lab', () => {
    const lines = [`nodes: {a: {kind: linux, image: linux, ${packagesConfig('haproxy')}}}`];
    assert.equal(read(lines, { isRunning: true }).nodes[0]?.packages, undefined);
  });

  it('warns about a daemon that is neither configured nor started', () => {
    const noticesWith = (extraKeys) =>
      read([`nodes: {a: {kind: linux, image: linux, ${packagesConfig('haproxy')}${extraKeys}}}`]).notHonoured.map(
        ({ message }) => message,
      );
    assert.deepEqual(noticesWith(''), [
      'haproxy is installed but not started: bind /etc/haproxy/haproxy.cfg, or start it in exec',
    ]);
    assert.deepEqual(noticesWith(", binds: ['h.cfg:/etc/haproxy/haproxy.cfg']"), []);
    assert.deepEqual(noticesWith(", binds: ['haproxy:/etc/haproxy']"), []);
    assert.deepEqual(noticesWith(", exec: ['haproxy -D -f /h.cfg']"), []);
  });

  it('suggests a package when the configuration of a missing daemon is bound', () => {
    const notices = (image, target, packages = '') =>
      read([`nodes: {a: {kind: linux, image: ${image}, binds: ['x:${target}'] ${packages}}}`]).notHonoured.map(
        ({ message }) => message,
      );
    assert.deepEqual(notices('keepalived', '/etc/haproxy/haproxy.cfg'), [
      '/etc/haproxy/haproxy.cfg configures haproxy, which is not installed in the node; add it with config: {vars: {chaos: {packages: [haproxy]}}}',
    ]);
    assert.match(notices('linux', '/etc/frr').join(), /packages: \[frr\]/);
    assert.deepEqual(notices('haproxy', '/etc/haproxy/haproxy.cfg'), []);
    assert.deepEqual(notices('keepalived', '/etc/haproxy/haproxy.cfg', `, ${packagesConfig('haproxy')}`), []);
    assert.deepEqual(notices('firewall', '/etc/frr/daemons'), []);
    assert.deepEqual(notices('linux', '/etc'), []);
  });
});
