import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMPOSE_KEYS } from '../../../../src/input/compose/key-table.ts';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { findEffect, withValue } from '../key-effects.ts';

/** The entry under test is named `x`, or is the first of its list. */
const PROJECT = {
  name: 'shop',
  services: {
    s: {
      build: { context: '.' },
      depends_on: { x: { condition: 'service_started' } },
      networks: { x: {}, other: {} },
      volumes: [{ type: 'volume', source: 'x', target: '/data' }],
      ports: [{ target: 80, published: '80' }],
      secrets: [{ source: 'x' }],
      configs: [{ source: 'x' }],
    },
    x: { image: 'app' },
    other: { image: 'app', user: 'nobody', volumes: ['other:/more'] },
  },
  networks: {
    x: { enable_ipv6: true, ipam: { config: [{ subnet: '10.1.0.0/24' }, { subnet: 'fd00:1::/64' }] } },
    other: {},
  },
  volumes: { x: {}, other: {} },
  secrets: { x: { environment: 'first' }, other: { environment: 'other' } },
  configs: { x: { environment: 'first' }, other: { environment: 'other' } },
};
const LISTS = /^services\.s\.(?!depends_on$|networks$)|\.config$/;

/** A key gets the first of these values that the reader accepts and that has an effect. */
const VALUES = [true, 'other', ['other'], 2, '7s', '/other', false, { other: '1' }, [{ command: ['true'] }]];
/** Values for the keys with a syntax of their own, by the end of their path. */
const SAMPLES = {
  include: ['more.yaml'], pull_policy: 'never', cap_add: ['NET_ADMIN'], cap_drop: ['CHOWN'], ulimits: { nofile: 99 },
  sysctls: { 'net.core.somaxconn': '9' }, 's.restart': 'always', stop_signal: 'SIGINT', network_mode: 'none',
  mac_address: '02:00:00:00:00:09', dns: ['10.1.0.9'], extra_hosts: ['db:10.1.0.9'], 'policy.condition': 'any',
  'x.condition': 'service_completed_successfully', type: 'bind', ipv4_address: '10.1.0.9', ipv6_address: 'fd00:1::9',
  host_ip: '127.0.0.1', protocol: 'udp', 'networks.x.driver': 'macvlan', subnet: '10.2.0.0/24', gateway: '10.1.0.9',
  ip_range: '10.1.0.128/25', aux_addresses: { a: '10.1.0.2' }, uid: '7', gid: '7', mem_limit: '1g', memory: '1g',
  'volumes.x.driver_opts': { type: 'tmpfs', device: 'tmpfs', o: 'size=1m' },
}; // prettier-ignore
/** Changes to the project that a key needs. */
const CONTEXTS = [
  [/network_mode/, 'services.s.networks', undefined],
  [/expose|scale|replicas/, 'services.s.ports', undefined],
  [/max_attempts/, 'services.s.deploy.restart_policy.condition', 'on-failure'],
  [/\.bind\./, 'services.s.volumes.0', { type: 'bind', source: './missing', target: '/data', bind: {} }],
  [/\.tmpfs\./, 'services.s.volumes.0', { type: 'tmpfs', target: '/data' }],
  [/s\.read_only/, 'services.s', { image: 'app' }],
  [/post_start/, 'services.s.post_start', [{ command: ['true'] }]],
  [/gw_priority/, 'services.s.networks.other.gw_priority', 1],
  [/x\.priority/, 'services.s.mac_address', '02:00:00:00:00:09'],
];

function listKeys(table, parent = []) {
  return [...table].flatMap(([key, { type, keys }]) => {
    const path = [...parent, key];
    if (keys === undefined) return [{ path, type }];
    const entry = key === 'services' ? 's' : LISTS.test(path.join('.')) ? '0' : 'x';
    return listKeys(keys, type === 'map' ? path : [...path, entry]);
  });
}

describe('every key of a Compose file @slow', () => {
  const directory = useTempDirectory();
  /** Returns undefined for a rejected file. */
  const read = (project) => {
    const file = join(directory.path(), 'compose.yaml');
    writeFileSync(file, JSON.stringify(project));
    try {
      return readLab(file, { first: '1', other: '2' }, 'netns', {}, { installedImages: [] }).topology;
    } catch (error) {
      if (error.code !== 'invalid') throw error;
      return undefined;
    }
  };

  it('changes the lab, gets a note or is rejected', () => {
    const files = { Dockerfile: 'FROM scratch', other: 'A=1', x: '', 'more.yaml': 'services: {more: {image: app}}' };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory.path(), name), text);
    const plain = read(PROJECT);
    const outcomes = listKeys(COMPOSE_KEYS).flatMap(({ path, type }) => {
      const name = path.join('.');
      const [, at, context] = CONTEXTS.find(([pattern]) => pattern.test(name)) ?? [];
      let project = at === undefined ? PROJECT : withValue(PROJECT, at.split('.'), context);
      const before = at === undefined ? plain : read(project);
      // A secret or a config has only one source.
      if (/\.x\.(?:file|content)$/.test(name)) project = withValue(project, path.slice(0, -1), {});
      const sample = Object.entries(SAMPLES).find(([end]) => name.endsWith(end));
      let outcome = 'rejected';
      for (const value of [...(sample?.slice(1) ?? []), ...VALUES]) {
        const after = read(withValue(project, path, value));
        if (after === undefined) continue;
        if (findEffect(before, after) !== 'silent') return [];
        // The default value changes nothing.
        if (value !== name.endsWith('create_host_path')) outcome = 'silent';
      }
      return type === 'refused' && outcome === 'rejected' ? [] : [`${name}: ${outcome}`];
    });
    assert.deepEqual(outcomes, [
      // Docker Compose does not use the silent keys either.
      'version: silent',
      'services.s.volumes.0.bind.create_host_path: rejected',
      'volumes.x.driver: rejected',
      'secrets.x.name: silent',
      'secrets.x.content: rejected',
      'secrets.x.external: rejected',
      'configs.x.name: silent',
      'configs.x.external: rejected',
    ]);
  });
});
