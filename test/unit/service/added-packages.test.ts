import assert from 'node:assert/strict';
import { imageOfNode } from '../../../src/service/added-packages.ts';
import { images } from '../../../src/service/registry.ts';

const CONFIGURATIONS = {
  '/etc/haproxy/haproxy.cfg': 'defaults\n',
  '/etc/keepalived/keepalived.conf': 'vrrp_instance a {}\n',
  '/etc/frr/daemons': 'bgpd=yes\n',
  '/etc/bird/bird.conf': 'protocol device {}\n',
  '/etc/nginx/conf.d/app.conf': 'server {}\n',
};

/** Names of what is started in a node with these packages that binds these files. */
function startedIn(mappedImage, packages, bound) {
  const binds = bound.map((target) => ({ source: '/x', target, readOnly: false }));
  const plain = { name: 'a', kind: 'linux', image: mappedImage, exec: [], env: {} };
  const node = { ...plain, mappedImage, packages, binds };
  const files = (path) => (bound.includes(path) ? CONFIGURATIONS[path] : undefined);
  const start = imageOfNode(node)?.start(node, [], files);
  return start?.services.filter(({ ifPresent }) => !ifPresent).map(({ name }) => name);
}

const KEEPALIVED = '/etc/keepalived/keepalived.conf';
const HAPROXY = '/etc/haproxy/haproxy.cfg';

describe('daemons of added packages', () => {
  it('starts a daemon like its built-in image if its configuration is bound', () => {
    const pair = ['haproxy', 'keepalived'];
    assert.deepEqual(startedIn('linux', pair, [KEEPALIVED, HAPROXY]), ['haproxy', 'keepalived']);
    assert.deepEqual(startedIn('linux', pair, [HAPROXY]), ['haproxy']);
    assert.deepEqual(startedIn('linux', pair, []), []);
    assert.deepEqual(startedIn('keepalived', ['haproxy'], [HAPROXY]), ['keepalived', 'haproxy']);
    const all = ['frr', 'bird2', 'nginx'];
    assert.deepEqual(startedIn('linux', all, Object.keys(CONFIGURATIONS)), [
      'zebra',
      'bgpd',
      'bird',
      'nginx',
    ]);
  });

  it('starts a daemon only once if the image already has it', () => {
    assert.deepEqual(startedIn('keepalived', ['keepalived'], [KEEPALIVED]), ['keepalived']);
    assert.deepEqual(startedIn('firewall', ['keepalived'], [KEEPALIVED]), ['keepalived']);
    assert.deepEqual(startedIn('haproxy', ['haproxy'], [HAPROXY]), ['haproxy']);
  });

  it("adds the daemon's sysctls below those of the image", () => {
    const sysctls = imageOfNode({ mappedImage: 'linux', packages: ['keepalived'] })?.sysctls;
    assert.deepEqual(sysctls, images['keepalived']?.sysctls);
  });

  it('leaves the image unchanged if no added package is a known daemon', () => {
    assert.equal(imageOfNode({ mappedImage: 'linux', packages: ['zsh'] }), images['linux']);
    assert.equal(imageOfNode({ mappedImage: '', packages: ['haproxy'] }), undefined);
  });
});
