import assert from 'node:assert/strict';
import { getNodeImageDefinition } from '../../../../src/model/service/added-daemons.ts';
import { images } from '../../../../src/model/service/registry.ts';

const CONFIGURATIONS = {
  '/etc/haproxy/haproxy.cfg': 'defaults\n',
  '/etc/keepalived/keepalived.conf': 'vrrp_instance a {}\n',
  '/etc/frr/daemons': 'bgpd=yes\n',
  '/etc/bird/bird.conf': 'protocol device {}\n',
  '/etc/nginx/conf.d/app.conf': 'server {}\n',
};

/** Returns the names of the services that start in a node with these packages and bound files. */
function startedServices(mappedImage, packages, bound) {
  const binds = bound.map((target) => ({ source: '/x', target, readOnly: false }));
  const plain = { name: 'a', kind: 'linux', image: mappedImage, exec: [], env: {} };
  const node = { ...plain, mappedImage, packages, binds };
  const files = (path) => (bound.includes(path) ? CONFIGURATIONS[path] : undefined);
  const start = getNodeImageDefinition(node)?.start(node, [], files);
  return start?.services.filter(({ isOptional }) => !isOptional).map(({ name }) => name);
}

const KEEPALIVED = '/etc/keepalived/keepalived.conf';
const HAPROXY = '/etc/haproxy/haproxy.cfg';

describe('daemons of added packages', () => {
  it('starts an added daemon as its built-in image does, if its configuration file is bind-mounted', () => {
    const twoPackages = ['haproxy', 'keepalived'];
    assert.deepEqual(startedServices('linux', twoPackages, [KEEPALIVED, HAPROXY]), ['haproxy', 'keepalived']);
    assert.deepEqual(startedServices('linux', twoPackages, [HAPROXY]), ['haproxy']);
    assert.deepEqual(startedServices('linux', twoPackages, []), []);
    assert.deepEqual(startedServices('keepalived', ['haproxy'], [HAPROXY]), ['keepalived', 'haproxy']);
    const routingAndWebPackages = ['frr', 'bird2', 'nginx'];
    assert.deepEqual(startedServices('linux', routingAndWebPackages, Object.keys(CONFIGURATIONS)), [
      'zebra',
      'bgpd',
      'bird',
      'nginx',
    ]);
  });

  it('starts a daemon only once if the image already has it', () => {
    assert.deepEqual(startedServices('keepalived', ['keepalived'], [KEEPALIVED]), ['keepalived']);
    assert.deepEqual(startedServices('firewall', ['keepalived'], [KEEPALIVED]), ['keepalived']);
    assert.deepEqual(startedServices('haproxy', ['haproxy'], [HAPROXY]), ['haproxy']);
  });

  it('adds the sysctls that the added daemon needs', () => {
    const sysctls = getNodeImageDefinition({
      mappedImage: 'linux',
      packages: ['keepalived'],
    })?.sysctls;
    assert.deepEqual(sysctls, images['keepalived']?.sysctls);
  });

  it('leaves the image unchanged if no added package is a known daemon', () => {
    assert.equal(getNodeImageDefinition({ mappedImage: 'linux', packages: ['zsh'] }), images['linux']);
    assert.equal(getNodeImageDefinition({ mappedImage: '', packages: ['haproxy'] }), undefined);
  });
});
