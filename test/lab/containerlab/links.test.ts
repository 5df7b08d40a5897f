import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { readTopology } from '../../../src/input/clab/read-topology.ts';
import { findTestGuestDocker } from './find-guest-docker.ts';
import { runLabInGuest } from './run-lab-in-guest.ts';

const LAB = 'test/lab/containerlab/labs/links.clab.yml';

interface LinkCheck {
  readonly node: string;
  readonly argv: readonly string[];
  readonly code: number;
  readonly stdoutPattern?: string;
}

const ping = (node: string, to: string, code = 0): LinkCheck => ({
  node,
  code,
  argv: ['ping', '-c1', '-W1', to],
});
const isUp = (name: string): LinkCheck => ({
  node: 'isolated',
  code: 0,
  stdoutPattern: '<[^>]*UP',
  argv: ['ip', '-o', 'link', 'show', 'dev', name],
});

const CHECKS: Readonly<Record<string, LinkCheck>> = {
  'bridge: its ports reach each other': ping('a', '10.1.0.2'),
  'ovs-bridge: a Linux bridge replaces it': ping('a', '10.2.0.2'),
  'macvlan in bridge mode: nodes with the same parent reach each other': ping('a', '10.3.0.2'),
  'mgmt-net: its nodes reach each other': ping('a', '10.4.0.2'),
  'dummy: the node reaches its own address': ping('a', '10.5.0.1'),
  'dummy: other addresses are unreachable': ping('a', '10.5.0.3', 1),
  'macvlan in private mode: other nodes are unreachable': ping('isolated', '10.3.0.1', 1),
  'host: the interface is up': isUp('eth1'),
  'vxlan: the interface is up': isUp('eth3'),
};

describe('links that do not end at another node', function () {
  this.timeout(600_000);
  const path = fileURLToPath(new URL(`../../../${LAB}`, import.meta.url));
  const lab = readTopology(readFileSync(path, 'utf8'), path, { environment: {} });

  it('reports external links and the nodes that are reachable through them', () => {
    assert.deepEqual(
      lab.notHonoured.map(({ node, key, message }) => `${node ?? ''} ${key}: ${message}`),
      [
        'ovs kind: using a Linux bridge instead of Open vSwitch',
        ...['a', 'b'].map(
          (node) =>
            `${node} links: 'eth3' is an external link (macvlan): the nodes on it are connected through the switch 'macvlan-eth0', but outside hosts are unreachable`,
        ),
        ...['a', 'b'].map(
          (node) =>
            `${node} links: 'eth4' is an external link (mgmt-net): the nodes on it are connected through the switch 'mgmt-lan', but outside hosts are unreachable`,
        ),
        ...['eth1 host', 'eth2 macvlan', 'eth3 vxlan'].map((link) => {
          const [name = '', type = ''] = link.split(' ');
          return `isolated links: '${name}' is an external link (${type}): the interface exists but has no peer; add a node if it needs a neighbor`;
        }),
      ],
    );
  });

  it('creates links that faults can target for shared external networks', () => {
    const ids = lab.links.map(({ id }) => id);
    assert.deepEqual(ids.slice(4), ['a~macvlan-eth0', 'office', 'a~mgmt-lan', 'b~mgmt-lan']);
  });

  for (const driver of ['netns', 'containerlab']) {
    describe(driver === 'netns' ? driver : `${driver} @soak`, () => {
      let results: readonly { readonly code: number; readonly stdout: string }[] = [];

      before(async function () {
        if (findTestGuestDocker() === undefined) this.skip();
        const files = { 'checks.json': JSON.stringify(Object.values(CHECKS)) };
        const lines = await runLabInGuest({ program: 'check-lab.mjs', lab: LAB, driver, files });
        assert.deepEqual(lines.at(-1), { notices: [] });
        results = lines.slice(0, -1) as typeof results;
      });

      for (const [index, [label, { code, stdoutPattern = '' }]] of Object.entries(CHECKS).entries()) {
        it(label, () => {
          assert.equal(results[index]?.code, code, JSON.stringify(results[index]));
          assert.match(results[index].stdout, new RegExp(stdoutPattern));
        });
      }
    });
  }
});
