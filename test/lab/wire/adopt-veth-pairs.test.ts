import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import type { WireEndSpec, WireSpec } from '../../../src/lab/wire/link-namespace.ts';
import { LinkLab } from './link-lab.ts';

/** Tests the adoption of veth pairs that another tool created, as containerlab does. Requires root. */
describe('the link namespace with externally created veth pairs', function () {
  this.timeout(600_000);
  let lab: LinkLab;

  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });

  beforeEach(async () => {
    lab = await LinkLab.start();
    await lab.linkNamespace.addWires(LINKS.map((link) => createExternalPairs(lab.buildWireSpec(...link))));
  });

  afterEach(async () => {
    await lab.close();
  });

  const LINKS: readonly [link: string, a: string, b: string][] = [
    ['l1', 'n1', 'n2'],
    ['l2', 'n1:eth2', 'n2:eth2'],
  ];

  /** Each node numbers its interfaces separately, so the same index occurs in every node. */
  function createExternalPairs(spec: WireSpec): WireSpec {
    const end = (side: WireEndSpec): WireEndSpec => {
      const device = `c${side.node}${side.interface}`;
      const host = `/proc/${String(process.pid)}/fd/${String(lab.getNodeNetnsFd('host'))}`;
      const nodeEnd = [side.interface, 'index', spec.link === 'l1' ? '7' : '8', 'address', side.mac];
      const peer = ['peer', 'name', device, 'netns', host];
      lab.ip(side.node, 'link', 'add', ...nodeEnd, 'type', 'veth', ...peer);
      lab.ip(side.node, 'link', 'set', side.interface, 'up');
      return { ...side, hostEnd: { netnsFd: lab.getNodeNetnsFd('host'), device } };
    };
    return { ...spec, a: end(spec.a), b: end(spec.b) };
  }

  it('moves the outer ends out of the host and forwards on each wire', () => {
    assert.equal(lab.ip('host', '-o', 'link', 'show', 'type', 'veth'), '');
    for (const n of [1, 2]) {
      lab.ip('n1', 'addr', 'add', `10.0.${String(n)}.1/24`, 'dev', `eth${String(n)}`);
      lab.ip('n2', 'addr', 'add', `10.0.${String(n)}.2/24`, 'dev', `eth${String(n)}`);
    }
    for (const n of [1, 2]) {
      lab.in('n1', () => execFileSync('ping', ['-c1', '-W2', `10.0.${String(n)}.2`]));
      const [neighbor] = JSON.parse(lab.ip('n1', '-j', 'neigh', 'show', 'dev', `eth${String(n)}`)) as {
        lladdr: string;
      }[];
      assert.equal(neighbor?.lladdr, `aa:c1:ab:00:0b:0${String(n)}`);
    }
  });

  it('limits GSO to one segment, so that faults count real frames', () => {
    const [link] = JSON.parse(lab.ip('n1', '-d', '-j', 'link', 'show', 'eth1')) as {
      gso_max_segs: number;
    }[];
    assert.equal(link?.gso_max_segs, 1);
  });

  it('mirrors the carrier of each wire separately', async () => {
    lab.ip('n2', 'link', 'set', 'eth1', 'down');
    await lab.waitForCarrier('n1', false);
    assert.equal(lab.link('n1', 'eth2')?.carrier, true);
    lab.ip('n2', 'link', 'set', 'eth1', 'up');
    await lab.waitForCarrier('n1', true);
    const { readBacks } = await lab.applyBoundary('carrier lost', [
      { link: 'l2', direction: 'a>b', fault: 'f', kind: 'carrier' },
    ]);
    await lab.waitForCarrier('n1', false, 'eth2');
    assert.deepEqual(readBacks, [{ link: 'l2', direction: 'a>b', readBack: 'w2a down' }]);
  });
});
